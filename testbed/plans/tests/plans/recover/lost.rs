//! Clusters that have lost their quorum.

use super::scene::{DOWN, Data, LOST, MEMBER, Member, Scene, TRIED, leaves, says, texts};
use etcd_errors::Code;
use etcd_facts::Backups;
use etcd_facts::recorder::RecorderStatus;
use etcd_plans::{acts, hosts_of};
use serde_json::json;
use test_case::test_case;

#[test]
fn a_stopped_quorum_is_started() {
    let scene = Scene::new(&[DOWN, DOWN, LOST]);
    assert_eq!(hosts_of(&scene.plan(), "start"), json!(["10.0.0.1", "10.0.0.2"]));
    // This comes first, whatever the request is.
    let plan = scene.ask("from", "10.0.0.1").plan();
    assert_eq!(hosts_of(&plan, "force_new_cluster"), json!([]));
    says(&plan, "intends", &["without a quorum, continue with the data of 10.0.0.1"]);
    let scene = Scene::new(&[TRIED, TRIED, LOST]).ask("from", "10.0.0.1");
    scene
        .refused(&[Code::QuorumOfData], &["no log reports damaged data", "it does not start", "-e etcd_force=replace"]);
    assert_eq!(hosts_of(&scene.set("etcd_force", "replace").plan(), "force_new_cluster"), json!(["10.0.0.1"]));
}

#[test]
fn no_data_is_given_up_for_an_error_of_a_host() {
    let scene = Scene::new(&[TRIED, Member { host_error: true, ..TRIED }, LOST]).ask("from", "10.0.0.1");
    scene.refused(&[Code::QuorumOfData], &["correct what keeps them from starting"]);
    let message = scene.try_plan().unwrap_err().msg;
    assert!(!message.contains("etcd_force"), "{message}");
}

#[test]
fn all_members_with_data_are_started_first() {
    // The inventory may name more hosts than ever were members.
    let never = Member { listed: false, certificate: false, ..LOST };
    for from in ["", "10.0.0.1"] {
        let plan = Scene::new(&[DOWN, DOWN, LOST, never, never]).ask("from", from).plan();
        assert_eq!(
            (&hosts_of(&plan, "start"), &hosts_of(&plan, "force_new_cluster")),
            (&json!(["10.0.0.1", "10.0.0.2"]), &json!([]))
        );
        let plan = Scene::new(&[DOWN, LOST, LOST]).ask("from", from).plan();
        assert_eq!(
            (&hosts_of(&plan, "start"), &hosts_of(&plan, "force_new_cluster")),
            (&json!(["10.0.0.1"]), &json!([]))
        );
    }
    // They do not count later either, and neither do learners.
    let learner = Member { learner: true, ..TRIED };
    for members in [[TRIED, TRIED, LOST, never, never], [TRIED, TRIED, LOST, learner, learner]] {
        Scene::new(&members)
            .ask("from", "10.0.0.1")
            .refused(&[Code::QuorumOfData], &["2 of its 3 members have their data, which is a quorum"]);
    }
    Scene::new(&[TRIED, LOST, LOST, learner, learner])
        .refused(&[Code::NoQuorum], &["has lost its quorum: of 3 members"]);
}

#[test]
fn lost_hosts_count_after_their_removal_from_the_inventory() {
    let mut scene = Scene::new(&[TRIED, TRIED]);
    scene.refused(&[Code::QuorumOfData], &["2 of its 2 members have their data, which is a quorum"]);
    scene.removed = 3;
    scene.refused(&[Code::NoQuorum], &["has lost its quorum: of 5 members", "-e etcd_recover_from="]);
}

#[test]
fn reinstalled_hosts_count_while_the_survivor_is_down() {
    let reinstalled = Member { certificate: false, ..LOST };
    let mut scene = Scene::new(&[TRIED, reinstalled, reinstalled]);
    scene.has_lists = true;
    scene.refused(&[Code::NoQuorum], &["has lost its quorum: of 3 members"]);
    assert_eq!(hosts_of(&scene.ask("from", "10.0.0.1").plan(), "join"), json!(["10.0.0.2", "10.0.0.3"]));
}

#[test_case(DOWN; "before the survivor is started")]
#[test_case(TRIED; "before force-new-cluster")]
fn a_recording_is_mentioned(survivor: Member) {
    let mut scene = Scene::new(&[survivor, LOST, LOST]).ask("from", "10.0.0.1");
    scene.backups = Some(Backups { recorder: Some(RecorderStatus::default()), ..Backups::default() });
    says(&scene.plan(), "found", &["may have later writes", "-e etcd_snapshot=latest"]);
}

#[test]
fn etcd_recover_from_uses_force_new_cluster() {
    let scene = Scene::new(&[LOST, MEMBER, LOST]);
    scene.refused(
        &[Code::NoQuorum],
        &["has lost its quorum", "./etcd-recover.yml -e etcd_snapshot=FILE", "-e etcd_recover_from=10.0.0.2"],
    );
    scene.clone().ask("from", "10.0.0.1").refused(&[Code::SurvivorUnusable], &["has no data", "10.0.0.2"]);
    scene.clone().ask("from", "10.0.0.9").refused(&[Code::InvalidRecovery], &["not a host of the run's clusters"]);
    let plan = scene.ask("from", "10.0.0.2").plan();
    assert_eq!(
        (&hosts_of(&plan, "force_new_cluster"), &hosts_of(&plan, "join")),
        (&json!(["10.0.0.2"]), &json!(["10.0.0.1", "10.0.0.3"]))
    );
    assert_eq!(texts(&hosts_of(&plan, "stop")).len(), 3);
}

#[test]
fn hosts_that_never_were_members_are_not_added() {
    let never = Member { listed: false, certificate: false, ..LOST };
    let plan = Scene::new(&[TRIED, LOST, never]).ask("from", "10.0.0.1").plan();
    assert_eq!(
        (&hosts_of(&plan, "join"), texts(&hosts_of(&plan, "stop"))),
        (&json!(["10.0.0.2"]), ["10.0.0.1", "10.0.0.2"].map(str::to_owned).to_vec())
    );
    // A host that the survivor lists was a member, even if it has lost everything.
    let bare = Member { certificate: false, ..LOST };
    let plan = Scene::new(&[MEMBER, bare, LOST]).ask("from", "10.0.0.1").plan();
    assert_eq!(hosts_of(&plan, "join"), json!(["10.0.0.2", "10.0.0.3"]));
}

#[test]
fn older_data_is_refused_and_unreachable_hosts_are_reported() {
    let older = Member { log: (2, 999, Some(90), Some(90)), ..TRIED };
    let newer = Member { log: (2, 95, Some(94), Some(95)), ..TRIED };
    let scene = Scene::new(&[older, newer, LOST, LOST, LOST]);
    // What is not known to be committed is dropped, however long it is.
    scene.clone().ask("from", "10.0.0.1").refused(
        &[Code::NewerData],
        &[
            "10.0.0.2 has newer data",
            "term 2, index 95",
            "index 999, the last 909 of which are not known to be committed",
            "-e etcd_recover_from=10.0.0.2",
        ],
    );
    scene.refused(&[Code::NoQuorum], &["to continue with the data of 10.0.0.2"]);
    assert_eq!(hosts_of(&scene.ask("from", "10.0.0.2").plan(), "force_new_cluster"), json!(["10.0.0.2"]));
    let away = Member { reachable: false, ..DOWN };
    let away = Scene::new(&[TRIED, away, away]);
    away.clone()
        .ask("from", "10.0.0.1")
        .refused(&[Code::HostUnreachable], &["10.0.0.2, 10.0.0.3 cannot be reached", "-e etcd_force=unreachable"]);
    let plan = away.set("etcd_force", "unreachable").ask("from", "10.0.0.1").plan();
    assert_eq!(plan["left"].as_array().unwrap().len(), 2);
    assert_eq!(hosts_of(&plan, "join"), json!([]));
}

#[test]
fn a_host_that_cannot_be_inspected_is_not_lost() {
    let failed = Member { failed: Some("no space left on device."), ..DOWN };
    let cause = "10.0.0.3 cannot be inspected (no space left on device)";
    let away = Member { reachable: false, ..DOWN };
    let scene = Scene::new(&[TRIED, away, failed]);
    scene.refused(&[Code::NoQuorum], &["10.0.0.2 cannot be reached over SSH", cause]);
    let both = [Code::HostNotInspected, Code::HostUnreachable];
    for (force, codes) in [("", &both[..]), ("unreachable", &both[..1])] {
        let scene = scene.clone().set("etcd_force", force);
        scene.clone().ask("from", "10.0.0.1").refused(codes, &[cause, "may have newer data", "the host answers"]);
        scene.ask("from", "10.0.0.3").refused(
            &[Code::SurvivorUnusable],
            &["cannot continue with the data of 10.0.0.3, which cannot be inspected"],
        );
    }
    Scene::new(&[LOST, LOST, failed]).refused(&[Code::NoData], &["none of the inspected hosts has data of it", cause]);
    // With a quorum it is reported too, even if its member serves.
    let runs = Member { runs: true, ..failed };
    let gone = Member { listed: false, ..failed };
    for (third, what) in [(failed, "is down"), (runs, "serves"), (gone, "is not a member of cluster etcd")] {
        let plan = Scene::new(&[MEMBER, MEMBER, third]).plan();
        assert!(!acts(&plan));
        leaves(&plan, Code::HostNotInspected, &[cause, what]);
    }
    let odd = Member { hash: 8, ..runs };
    leaves(
        &Scene::new(&[MEMBER, MEMBER, odd]).plan(),
        Code::DataDiffers,
        &["differs from that of the others", "cannot be inspected (no space"],
    );
}

#[test_case((3, 4, None, None), (2, 999, None, None); "by term, where nothing else is known")]
#[test_case((2, 9, Some(4), None), (2, 9, Some(3), None); "by what is committed")]
#[test_case((2, 9, Some(3), Some(5)), (2, 9, Some(4), Some(4)); "by what the database has")]
#[test_case((1, 9, Some(5), None), (2, 9, None, None); "by what is known at all")]
fn one_log_is_newer_than_another(
    newer: (u64, u64, Option<u64>, Option<u64>),
    older: (u64, u64, Option<u64>, Option<u64>),
) {
    let of = |log| Member { log, ..TRIED };
    let scene = Scene::new(&[of(older), of(newer), LOST, LOST, LOST]);
    scene.clone().ask("from", "10.0.0.1").refused(&[Code::NewerData], &["10.0.0.2 has newer data"]);
    assert_eq!(hosts_of(&scene.ask("from", "10.0.0.2").plan(), "force_new_cluster"), json!(["10.0.0.2"]));
}

#[test]
fn newer_damaged_data_is_not_ignored() {
    let damaged = Member { log: (5, 999, Some(999), None), tried: Some(true), ..DOWN };
    let scene = Scene::new(&[TRIED, damaged, LOST, LOST]).ask("from", "10.0.0.1");
    scene.refused(
        &[Code::DamagedDataNewer],
        &["the data of 10.0.0.2 (term 5, index 999) is damaged", "-e etcd_force=damaged"],
    );
    let plan = scene.clone().set("etcd_force", "damaged").plan();
    assert_eq!(hosts_of(&plan, "force_new_cluster"), json!(["10.0.0.1"]));
    says(&plan, "found", &["it is damaged on 10.0.0.2"]);
    scene.set("etcd_force", "replace").plan();
    // Unreadable data is not ignored either.
    Scene::new(&[TRIED, Member { data: Data::Unreadable, ..DOWN }, LOST])
        .ask("from", "10.0.0.1")
        .refused(&[Code::DamagedDataNewer], &["the data of 10.0.0.2 (no log) is damaged, and may be newer"]);
    // Older data does not matter.
    let older = Member { log: (1, 9, Some(9), None), ..damaged };
    assert_eq!(
        hosts_of(&Scene::new(&[TRIED, older, LOST]).ask("from", "10.0.0.1").plan(), "force_new_cluster"),
        json!(["10.0.0.1"])
    );
}

#[test]
fn a_running_member_is_not_lost() {
    let away = Member { reachable: false, log: (9, 999, Some(999), None), ..MEMBER };
    let gone = Member { reachable: false, ..DOWN };
    let scene = Scene::new(&[MEMBER, gone, away, gone, gone]).set("etcd_force", "unreachable").ask("from", "10.0.0.1");
    scene.refused(
        &[Code::HostUnreachable],
        &[
            "etcd still runs as etcd-3 (3) (term 9, index 999)",
            "before the cluster continues with the data of 10.0.0.1",
        ],
    );
}

#[test]
fn members_with_old_addresses_count_once() {
    let mut scene = Scene::new(&[TRIED; 3]).ask("snapshot", "/b/x.db");
    scene.moved = true;
    scene.refused(&[Code::QuorumOfData], &["3 of its 3 members have their data, which is a quorum"]);
}

#[test]
fn without_a_quorum_etcd_snapshot_is_restored() {
    let broken = Scene::new(&[LOST, MEMBER, LOST]).ask("snapshot", "/b/x.db");
    let plan = broken.plan();
    assert_eq!((&plan["restore"], &json!(acts(&plan))), (&json!("etcd"), &json!(false)));
    says(&plan, "intends", &["restore the snapshot /b/x.db"]);
    broken.ask("from", "10.0.0.2").refused(&[Code::InvalidRecovery], &["set only one of them"]);
    let all_lost = Scene::new(&[LOST; 3]);
    all_lost
        .refused(&[Code::NoData], &["all data of cluster etcd is lost", "./etcd-recover.yml -e etcd_snapshot=latest"]);
    assert_eq!(all_lost.ask("snapshot", "/b/x.db").plan()["restore"], "etcd");
    // Members with data are started first.
    let plan = Scene::new(&[DOWN, DOWN, LOST]).ask("snapshot", "/b/x.db").plan();
    assert_eq!((&plan["restore"], &hosts_of(&plan, "start")), (&json!(""), &json!(["10.0.0.1", "10.0.0.2"])));
    // Unless the restore would be refused afterwards.
    let away = Member { reachable: false, ..LOST };
    Scene::new(&[DOWN, away, away]).ask("snapshot", "/b/x.db").refused(
        &[Code::RestoreHostNotReady],
        &["10.0.0.2, 10.0.0.3 cannot be reached", "remove it from the inventory first"],
    );
    let plan = Scene::new(&[DOWN, DOWN, away]).ask("snapshot", "/b/x.db").plan();
    assert_eq!(hosts_of(&plan, "start"), json!(["10.0.0.1", "10.0.0.2"]));
}

#[test_case("restoring")]
#[test_case("returning")]
fn an_interrupted_restore_is_finished_first(phase: &'static str) {
    let fenced = Member { restoring: Some(phase), ..DOWN };
    for members in [[fenced; 3], [DOWN, fenced, LOST], [MEMBER, fenced, MEMBER]] {
        let scene = Scene::new(&members);
        let state =
            if phase == "restoring" { "a restore of cluster etcd was" } else { "a rollback of cluster etcd was" };
        scene.refused(&[Code::RestoreInterrupted], &[state, "./etcd-restore.yml -t etcd_rollback"]);
        scene.ask("from", "10.0.0.1").refused(&[Code::RestoreInterrupted], &[state]);
    }
    let plan = Scene::new(&[DOWN, fenced, LOST]).ask("snapshot", "/b/x.db").plan();
    assert_eq!(
        (&plan["restore"], &hosts_of(&plan, "start"), &json!(acts(&plan))),
        (&json!("etcd"), &json!([]), &json!(false))
    );
}

#[test]
fn a_missing_disk_is_not_lost_data() {
    let late = Member { unmounted: true, ..LOST };
    for request in ["from", "snapshot", "nothing"] {
        Scene::new(&[MEMBER, late, late])
            .ask(request, "10.0.0.1")
            .refused(&[Code::DiskNotMounted], &["/data of 10.0.0.2 should be mounted", "10.0.0.3"]);
        Scene::new(&[late; 3]).ask(request, "10.0.0.1").refused(&[Code::DiskNotMounted], &["mount /data"]);
    }
    // Without its disk, the directory does not hold the member's data.
    Scene::new(&[MEMBER, Member { unmounted: true, ..DOWN }, LOST])
        .refused(&[Code::DiskNotMounted], &["should be mounted"]);
}

#[test]
fn the_user_decides_between_data_of_two_clusters() {
    let own = Member { log: (9, 9999, Some(9999), None), ..TRIED };
    let other = Member { of: "ff", listed: false, ..TRIED };
    let scene = Scene::new(&[own, other, LOST]);
    scene.refused(
        &[Code::SplitCluster],
        &["data of several clusters", "c1 on 10.0.0.1 (term 9", "ff on 10.0.0.2 (term 2", "-e etcd_recover_from=HOST"],
    );
    let plan = scene.ask("from", "10.0.0.1").plan();
    assert_eq!(
        (&hosts_of(&plan, "force_new_cluster"), &hosts_of(&plan, "join")),
        (&json!(["10.0.0.1"]), &json!(["10.0.0.3"]))
    );
    // Data of another cluster is never moved.
    assert_eq!((texts(&hosts_of(&plan, "rename_data")).len(), texts(&hosts_of(&plan, "stop")).len()), (0, 2));
    leaves(&plan, Code::ForeignData, &["10.0.0.2 holds the data of another cluster (ff"]);
}

#[test_case("auth")]
#[test_case("tls")]
fn a_cluster_that_rejects_us_is_not_changed(kind: &'static str) {
    let shut_out = Member { shut_out: Some(kind), ..MEMBER };
    let away = Member { reachable: false, ..shut_out };
    let ask = |scene: Scene| scene.set("etcd_force", "unreachable").ask("from", "10.0.0.1");
    ask(Scene::new(&[shut_out, away, away]))
        .refused(&[Code::AccessDenied], &["cannot ask from 10.0.0.1", "correct that first"]);
    // The host that asks may be down itself.
    ask(Scene::new(&[Member { runs: false, ..shut_out }, away, away]))
        .refused(&[Code::AccessDenied], &["cannot ask from"]);
    // Every user may be allowed to read the member list.
    ask(Scene::new(&[MEMBER, away, DOWN, DOWN, DOWN])).refused(&[Code::AccessDenied], &["cannot ask from 10.0.0.1"]);
    // A reinstalled host has no certificate to ask with.
    let bare = Member { shut_out: Some("tls"), certificate: false, ..LOST };
    assert_eq!(
        hosts_of(&Scene::new(&[MEMBER, bare, bare]).ask("from", "10.0.0.1").plan(), "force_new_cluster"),
        json!(["10.0.0.1"])
    );
}
