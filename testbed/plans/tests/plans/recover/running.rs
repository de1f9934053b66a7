//! Clusters that have a quorum.

use super::scene::{DOWN, Data, LOST, MEMBER, Member, Scene, TRIED, leaves, says, texts};
use etcd_errors::Code;
use etcd_plans::{acts, hosts_of};
use serde_json::json;
use test_case::test_case;

#[test]
fn a_healthy_cluster_is_not_changed() {
    let plan = Scene::new(&[MEMBER; 3]).plan();
    assert_eq!((&json!(acts(&plan)), &plan["found"], &plan["left"]), (&json!(false), &json!([]), &json!([])));
    let mut unasked = Scene::new(&[MEMBER; 3]);
    unasked.compares = false;
    assert_eq!(unasked.plan()["compare"], json!([{ "cluster": "etcd", "host": "10.0.0.1" }]));
}

#[test_case(Member { data: Data::Gone, ..DOWN }; "data that is gone")]
#[test_case(Member { data: Data::Gone, left_wal: true, ..DOWN }; "data that is gone but for its log")]
#[test_case(Member { data: Data::Unreadable, ..DOWN }; "data that cannot be read")]
#[test_case(Member { tried: Some(true), ..DOWN }; "data that does not start")]
fn a_lost_member_is_replaced(lost: Member) {
    let plan = Scene::new(&[MEMBER, lost, MEMBER]).plan();
    let leaving = &plan["leaving"][0];
    assert_eq!(
        (&leaving["id"], &leaving["delegate"], &leaving["forced"]),
        (&json!("2"), &json!("10.0.0.1"), &json!(false))
    );
    assert_eq!(hosts_of(&plan, "join"), json!(["10.0.0.2"]));
    assert_eq!(texts(&hosts_of(&plan, "stop")), ["10.0.0.2"]);
    let nothing = lost.data == Data::Gone && !lost.left_wal;
    assert_eq!(texts(&hosts_of(&plan, "rename_data")).len(), usize::from(!nothing));
}

/// Its host may have the distribution's etcd, after an upgrade with releases from archives.
#[test]
fn a_member_that_could_not_join_again_is_not_removed() {
    let scene = |version| Scene::new(&[MEMBER, Member { version, ..LOST }, MEMBER]);
    let plan = scene(Some("3.5.16")).plan();
    assert_eq!((&json!(acts(&plan)), &plan["leaving"]), (&json!(false), &json!([])));
    leaves(
        &plan,
        Code::SeriesMismatch,
        &["10.0.0.2 has etcd 3.5.16", "-e etcd_version=3.6.14 -e etcd_install_method=archive"],
    );
    let archive = scene(Some("3.5.16")).set("etcd_install_method", "archive").set("etcd_archive", "/etcd.tar.gz");
    for scene in [scene(None), archive.set("etcd_version", "3.6.14")] {
        assert_eq!(scene.plan()["leaving"][0]["id"], "2");
    }
}

#[test_case(Member { data: Data::Gone, ..MEMBER }, "holds no data:"; "data that was deleted")]
#[test_case(Member { data: Data::Unreadable, ..MEMBER }, "no readable data (no log)"; "a log that was deleted")]
#[test_case(Member { holds: Some("ee"), ..MEMBER }, "the data of another member (ee)"; "data that is another member's")]
fn a_member_that_serves_without_data_is_not_stopped(odd: Member, what: &str) {
    for members in [[MEMBER, odd, MEMBER], [odd; 3]] {
        let plan = Scene::new(&members).plan();
        assert_eq!((&json!(acts(&plan)), &hosts_of(&plan, "stop")), (&json!(false), &json!([])));
        let sentence = ["etcd-2 (2) serves on 10.0.0.2", "/data/etcd", what, "./etcd-backup.yml", "etcd_data"];
        leaves(&plan, Code::ServesWithoutData, &sentence);
    }
    // Once it is stopped, it is recreated.
    let plan = Scene::new(&[MEMBER, LOST, MEMBER]).plan();
    assert_eq!(hosts_of(&plan, "join"), json!(["10.0.0.2"]));
}

#[test]
fn no_member_is_recreated_from_differing_data() {
    for joins in [LOST, Member { listed: false, ..LOST }] {
        let mut scene = Scene::new(&[Member { hash: 8, ..MEMBER }, MEMBER, joins]);
        if !joins.listed {
            // Two of two have to agree.
            scene.refused(&[Code::NoMajority], &[]);
        }
        scene.compares = false;
        let plan = scene.plan();
        assert_eq!(
            (&plan["compare"], &json!(acts(&plan))),
            (&json!([{ "cluster": "etcd", "host": "10.0.0.1" }]), &json!(false))
        );
    }
    Scene::new(&[Member { hash: 8, ..MEMBER }, MEMBER, LOST]).refused(&[Code::NoMajority], &["./etcd-restore.yml"]);
    // If the data could not be compared, no member is recreated either.
    let plan = Scene::new(&[MEMBER, MEMBER, LOST]).ask("hashes", json!({ "etcd": null })).plan();
    assert_eq!((&json!(acts(&plan)), &plan["compare"]), (&json!(false), &json!([])));
    leaves(&plan, Code::NotCompared, &["could not be compared"]);
    // The differing leader is on an unreachable host, and would be copied.
    let away = Member { hash: 8, reachable: false, ..MEMBER };
    let plan = Scene::new(&[away, MEMBER, MEMBER, MEMBER, LOST]).plan();
    assert_eq!((&json!(acts(&plan)), &plan["leaving"]), (&json!(false), &json!([])));
    leaves(
        &plan,
        Code::DataDiffers,
        &["differs from that of the others", "cannot be reached", "until then no member is recreated"],
    );
}

#[test]
fn a_stopped_member_is_started() {
    let plan = Scene::new(&[MEMBER, DOWN, MEMBER]).plan();
    assert_eq!((&hosts_of(&plan, "start"), &plan["leaving"]), (&json!(["10.0.0.2"]), &json!([])));
    says(&plan, "intends", &["if its log reports damaged data, replace it"]);
    // If it does not start for another reason, the user decides.
    let other = Scene::new(&[MEMBER, TRIED, MEMBER]);
    let plan = other.plan();
    assert!(!acts(&plan));
    leaves(&plan, Code::MemberDoesNotStart, &["-e etcd_force=replace"]);
    assert_eq!(other.set("etcd_force", "replace").plan()["leaving"][0]["id"], "2");
    // With several of them, the override is ambiguous.
    let several = Scene::new(&[MEMBER, TRIED, MEMBER, TRIED, MEMBER]).set("etcd_force", "replace");
    let plan = several.plan();
    assert_eq!(plan["leaving"], json!([]));
    leaves(
        &plan,
        Code::MemberDoesNotStart,
        &["would replace those of 10.0.0.2 and 10.0.0.4", "set it only for the host in question"],
    );
}

/// With any override, with a quorum and without.
#[test]
fn a_member_that_is_still_starting_is_never_replaced() {
    let loading = Member { loading: true, ..TRIED };
    let pending = Member { pending: true, ..TRIED };
    for (member, way) in [(loading, "etcd_timeout"), (pending, "./etcd.yml -l 10.0.0.2")] {
        let scene = Scene::new(&[MEMBER, member, MEMBER]).set("etcd_force", "replace");
        let plan = scene.plan();
        assert_eq!((&json!(acts(&plan)), &plan["leaving"]), (&json!(false), &json!([])));
        leaves(&plan, Code::MemberStarting, &[way]);
        assert!(!plan["left"].to_string().contains("etcd_force=replace"), "{plan}");
        let scene = Scene::new(&[TRIED, member, LOST]).ask("from", "10.0.0.1").set("etcd_force", "replace");
        scene.refused(&[Code::MemberStarting], &[way]);
    }
}

#[test]
fn a_member_is_healthy_if_any_host_reaches_it() {
    let blind = Member { cut_off: true, ..MEMBER };
    let plan = Scene::new(&[blind, MEMBER, MEMBER]).plan();
    assert_eq!((&hosts_of(&plan, "start"), &json!(acts(&plan))), (&json!([]), &json!(false)));
    // Even if no host sees the others: each one knows its own member.
    let plan = Scene::new(&[blind; 3]).plan();
    assert_eq!(hosts_of(&plan, "start"), json!([]));
    // The host that sees most members is asked.
    let mut scene = Scene::new(&[blind, MEMBER, LOST]);
    scene.compares = false;
    assert_eq!(scene.plan()["compare"], json!([{ "cluster": "etcd", "host": "10.0.0.2" }]));
}

#[test]
fn a_member_that_serves_out_of_reach_counts_when_data_is_compared() {
    let gone = Member { listed: false, cut_off: true, ..LOST };
    let away = Member { reachable: false, ..MEMBER };
    let mut scene = Scene::new(&[gone, away, Member { cut_off: true, ..MEMBER }]);
    scene.compares = false;
    let plan = scene.plan();
    assert_eq!(plan["compare"], json!([{ "cluster": "etcd", "host": "10.0.0.3" }]));
    assert_eq!(hosts_of(&plan, "join"), json!([]));
}

#[test_case(Member { listed: false, ..LOST }, 0; "without data")]
#[test_case(Member { listed: false, left_wal: true, ..LOST }, 1; "with a log")]
#[test_case(Member { listed: false, data: Data::Unreadable, ..DOWN }, 1; "with data that cannot be read")]
#[test_case(Member { listed: false, ..DOWN }, 0; "with data of no use")]
fn removed_members_join_again(gone: Member, aside: usize) {
    let plan = Scene::new(&[MEMBER, gone, MEMBER]).plan();
    assert_eq!((&hosts_of(&plan, "join"), &plan["leaving"]), (&json!(["10.0.0.2"]), &json!([])));
    assert_eq!((texts(&hosts_of(&plan, "rename_data")).len(), texts(&hosts_of(&plan, "stop")).len()), (aside, aside));
    // A host that never was a member is not added.
    let never = Member { certificate: false, ..gone };
    let plan = Scene::new(&[MEMBER, never, MEMBER]).plan();
    assert_eq!(hosts_of(&plan, "join") == json!([]), gone.data != Data::Whole);
    if gone.data == LOST.data {
        leaves(&plan, Code::NotAMember, &["./etcd.yml -l 10.0.0.2 -e etcd_init=existing"]);
    }
}

#[test]
fn data_of_another_cluster_is_not_moved() {
    for listed in [true, false] {
        let plan = Scene::new(&[MEMBER, Member { of: "ff", listed, ..DOWN }, MEMBER]).plan();
        assert!(!acts(&plan));
        leaves(&plan, Code::ForeignData, &["holds the data of another cluster (ff)"]);
    }
}

#[test]
fn members_are_not_recreated_before_their_data_is_compared() {
    let out = Member { listed: false, ..LOST };
    let away = Member { reachable: false, ..MEMBER };
    let plan = Scene::new(&[away, away, out]).plan();
    assert!(!acts(&plan));
    leaves(&plan, Code::NoDelegate, &["no host with a serving member of cluster etcd can be reached"]);
    let hashes = json!({ "etcd": { "revision": 5, "members": { "2": 7, "3": 7 }, "revisions": {} } });
    let plan = Scene::new(&[MEMBER, MEMBER, MEMBER, out]).ask("hashes", hashes).plan();
    assert!(!acts(&plan));
    leaves(&plan, Code::NotCompared, &["or not that of its leader"]);
}

#[test]
fn a_missing_disk_has_to_be_mounted() {
    for data in [Data::Gone, Data::Unreadable, Data::Whole] {
        for listed in [true, false] {
            let plan = Scene::new(&[MEMBER, Member { unmounted: true, data, listed, ..DOWN }, MEMBER]).plan();
            assert_eq!((&json!(acts(&plan)), &plan["compare"]), (&json!(false), &json!([])));
            leaves(&plan, Code::DiskNotMounted, &["/data of 10.0.0.2 should be mounted and is not", "mount /data"]);
        }
    }
}

#[test]
fn a_quorum_is_never_discarded() {
    let broken = [MEMBER, MEMBER, LOST];
    Scene::new(&broken).ask("from", "10.0.0.1").refused(&[Code::HasQuorum], &["without etcd_recover_from"]);
    Scene::new(&broken).ask("snapshot", "/x").refused(&[Code::HasQuorum], &["without etcd_snapshot"]);
    // The run that has used force-new-cluster finds a quorum in its next pass, and has nothing left to report.
    let done = Scene::new(&[MEMBER, MEMBER, MEMBER]).ask("from", "10.0.0.1").ask("again", true).plan();
    assert_eq!((&json!(acts(&done)), &done["left"]), (&json!(false), &json!([])));
}

#[test]
fn a_differing_member_is_replaced_and_the_alarm_disarmed() {
    let odd = Member { hash: 8, ..MEMBER };
    let scene = Scene::new(&[MEMBER, odd, MEMBER]);
    assert_eq!(scene.plan()["disarm"], json!([]));
    for named in 0..3 {
        let plan = scene.clone().alarm("CORRUPT", named).plan();
        assert_eq!((&plan["leaving"][0]["id"], &plan["leaving"][0]["delegate"]), (&json!("2"), &json!("10.0.0.1")));
        assert_eq!(plan["disarm"], json!([{ "cluster": "etcd", "host": "10.0.0.1" }]));
    }
    Scene::new(&[MEMBER, odd, Member { hash: 9, ..MEMBER }]).refused(&[Code::NoMajority], &["./etcd-restore.yml"]);
    let equal = Scene::new(&[MEMBER; 3]).alarm("CORRUPT", 1).plan();
    assert_eq!((equal["disarm"].as_array().unwrap().len(), &equal["leaving"]), (1, &json!([])));
    // While one is unreachable, its data is unknown.
    let away = Member { reachable: false, ..DOWN };
    let plan = Scene::new(&[MEMBER, MEMBER, away]).alarm("CORRUPT", 0).plan();
    assert_eq!(plan["disarm"], json!([]));
    leaves(&plan, Code::RepairIncomplete, &["has the alarm CORRUPT", "once all members serve"]);
}

#[test]
fn under_the_alarm_an_older_revision_differs() {
    let at = |revision| Member { revision: Some(revision), ..MEMBER };
    let behind = Scene::new(&[at(9), at(6), at(9)]);
    // Without the alarm, a client may just be writing.
    assert!(!acts(&behind.plan()));
    let plan = behind.alarm("CORRUPT", 2).plan();
    assert_eq!(plan["leaving"][0]["id"], "2");
    says(&plan, "found", &["the data of etcd-2 (2)", "up to revision 6"]);
    Scene::new(&[at(9), at(6), at(7)]).alarm("CORRUPT", 0).refused(&[Code::NoMajority], &[]);
}

#[test]
fn a_member_with_revisions_that_the_majority_lacks_is_not_replaced() {
    for hash in [7, 8] {
        let hashes = json!({ "revision": 5, "members": { "1": hash, "2": 7, "3": 7 },
                             "revisions": { "1": 9, "2": 5, "3": 5 }, "incomplete": ["2", "3"] });
        Scene::new(&[MEMBER; 3]).ask("hashes", json!({ "etcd": hashes })).refused(
            &[Code::SplitCluster],
            &["run on 10.0.0.2, 10.0.0.3: systemctl stop etcd", "etcd_recover_from=10.0.0.1"],
        );
    }
}

#[test]
fn differing_members_are_replaced_one_at_a_time() {
    let odd = Member { hash: 8, ..MEMBER };
    let first = Scene::new(&[MEMBER, odd, odd, MEMBER, MEMBER]).alarm("CORRUPT", 2).plan();
    assert_eq!(
        (texts(&hosts_of(&first, "stop")), &hosts_of(&first, "join")),
        (vec!["10.0.0.2".to_owned()], &json!([]))
    );
    assert_eq!(first["disarm"], json!([]));
    // Those that left before join once no differing member is left.
    let out = Member { listed: false, ..LOST };
    let second = Scene::new(&[MEMBER, out, odd, MEMBER, MEMBER]).alarm("CORRUPT", 2).plan();
    assert_eq!(texts(&hosts_of(&second, "stop")), ["10.0.0.3"]);
    assert_eq!(texts(&hosts_of(&second, "join")).len(), 2);
    assert_eq!(second["disarm"].as_array().unwrap().len(), 1);
}

#[test]
fn a_member_stopped_for_its_data_is_not_started_again() {
    let put_down = Member { enabled: false, ..DOWN };
    for named in [0, 2] {
        let plan = Scene::new(&[MEMBER, put_down, MEMBER]).alarm("CORRUPT", named).plan();
        assert_eq!((&hosts_of(&plan, "start"), &plan["leaving"][0]["id"]), (&json!([]), &json!("2")));
        assert_eq!(plan["disarm"].as_array().unwrap().len(), 1);
    }
    // The alarm does not point to this one.
    for scene in [Scene::new(&[MEMBER, put_down, MEMBER]), Scene::new(&[MEMBER, put_down, MEMBER]).alarm("CORRUPT", 3)]
    {
        assert_eq!(hosts_of(&scene.plan(), "start"), json!(["10.0.0.2"]));
    }
}

#[test]
fn space_is_freed_only_while_all_members_serve() {
    let plan = Scene::new(&[MEMBER; 3]).alarm("NOSPACE", 2).plan();
    assert_eq!(plan["space"], json!([{ "cluster": "etcd", "host": "10.0.0.1" }]));
    let plan = Scene::new(&[MEMBER, DOWN, MEMBER]).alarm("NOSPACE", 2).plan();
    assert_eq!((&plan["space"], &hosts_of(&plan, "start")), (&json!([]), &json!(["10.0.0.2"])));
    says(&plan, "found", &["rejects writes", "once all members serve"]);
    // Blocked writes are reported, even if nothing can be done about them yet.
    let plan = Scene::new(&[MEMBER, Member { reachable: false, ..DOWN }, MEMBER]).alarm("NOSPACE", 2).plan();
    assert_eq!((&plan["space"], &json!(acts(&plan))), (&json!([]), &json!(false)));
    leaves(&plan, Code::RepairIncomplete, &["rejects writes", "only freed while all members serve"]);
}

#[test]
fn a_cluster_on_one_host_does_not_outweigh_the_data_of_two() {
    let other = Member { of: "c2", listed: false, ..DOWN };
    let parts = [
        "the data on 10.0.0.2",
        "(c2) that does not serve",
        "another one (c1) serves on 10.0.0.1",
        "if it does not, on 10.0.0.1",
    ];
    Scene::new(&[MEMBER, other, other]).refused(&[Code::SplitCluster], &parts);
}
