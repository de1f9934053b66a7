//! `state=maintain`: what the tags ask for, and when it is refused.

/// The tag `etcd_reboot`.
mod reboot;

use crate::upgrade::scene::{Scene, down};
use etcd_errors::Code;
use etcd_facts::KnownClient;
use etcd_plans::{acts, hosts_of};
use serde_json::{Value, json};
use test_case::test_case;

const GB: i64 = 1_000_000_000;

/// A cluster whose databases have this much unused space, with a run that has this tag.
fn cluster(unused: i64, tag: &str) -> Scene {
    let hosts = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
    let scene = Scene::new(&["3.6.17"; 3], "3.6").sizes(10 * GB, 10 * GB - unused);
    scene.ask("state", "maintain").ask("hosts", json!(hosts)).ask("tags", json!([tag]))
}

fn stopped(scene: Scene) -> Scene {
    (0..3).fold(scene, |scene, index| scene.with(index, |member| *member = down(member.version)))
}

#[test_case("all"; "no tag")]
#[test_case("etcd_defrag"; "its own tag")]
fn a_database_with_much_unused_space_is_defragmented(tag: &str) {
    let plan = cluster(0, tag).plan();
    assert_eq!((&plan["turns"], &plan["table"]), (&json!([]), &json!([])));
    let plan = cluster(9 * GB, tag).plan();
    let turn = &plan["turns"][0];
    assert_eq!(
        (&turn["host"], &turn["defragment"], &turn["unused_above"]),
        (&json!("10.0.0.1"), &json!(true), &json!(9))
    );
    assert_eq!((&turn["compact"], &turn["leader"]), (&json!(false), &json!("")));
    assert_eq!(plan["table"].as_array().unwrap().len(), 4);
}

#[test]
fn a_cluster_that_rests_does_not_keep_others_waiting() {
    let plan = cluster(9 * GB, "all").plan_with(&[&stopped(cluster(0, "all").named("idle", 1))]);
    assert_eq!(plan["turns"].as_array().unwrap().len(), 1);
}

#[test_case(cluster(9 * GB, "all").with(2, |member| *member = down(member.version)), &[Code::DefragUnsafe], &["etcd-3", "does not serve"]; "a member is down")]
#[test_case(cluster(9 * GB, "all").with(2, |member| member.learner = true), &[Code::DefragUnsafe], &["etcd-3", "still a learner"]; "a learner")]
#[test_case(cluster(9 * GB, "all").alarm("NOSPACE"), &[Code::Alarm], &["the alarm NOSPACE", "./etcd-recover.yml"]; "an alarm")]
#[test_case(cluster(9 * GB, "all").alarm("CORRUPT"), &[Code::Alarm], &["the alarm CORRUPT", "./etcd-recover.yml"]; "different data")]
#[test_case(cluster(9 * GB, "all").with(2, |member| member.version = "3.5.33".parse().unwrap()), &[Code::UpgradeUnfinished], &["finish the upgrade"]; "an upgrade that is not finished")]
#[test_case(Scene::new(&["3.6.17"], "3.6").sizes(10 * GB, 1).ask("state", "maintain"), &[Code::SingleVoter], &["-e etcd_force=restart"]; "a single member")]
#[test_case(cluster(0, "etcd_disarm").alarm("CORRUPT"), &[Code::CorruptAlarm], &["./etcd-recover.yml"]; "an alarm that stays")]
#[test_case(cluster(0, "etcd_stop").ask("tags", json!(["etcd_stop", "etcd_defrag"])), &[Code::StopWithOtherTags], &[]; "stopping and more")]
#[test_case(cluster(0, "etcd_stop").ask("hosts", json!(["10.0.0.1"])), &[Code::PartialStop], &["10.0.0.2, 10.0.0.3 would go on"]; "stopping a part")]
#[test_case(cluster(0, "etcd_stop").with(1, |member| member.reachable = false), &[Code::PartialStop, Code::StopInUse], &["10.0.0.2 cannot be reached"]; "stopping hosts that cannot be reached")]
fn what_is_not_safe_is_refused(scene: Scene, codes: &[Code], parts: &[&str]) {
    scene.refused(codes, parts);
}

/// The member that gets the leadership, or why there is none.
fn next_leader(scene: &Scene, prefers: &str) -> Result<Option<String>, etcd_errors::Failure> {
    let mut arguments = scene.arguments(&[]);
    for member in arguments["clusters"]["etcd"]["members"].as_array_mut().unwrap() {
        member["prefers"] = json!(prefers);
    }
    let plan: Value = crate::run(arguments)?.values.into();
    Ok(plan["turns"][0]["leader"].as_str().map(ToOwned::to_owned))
}

#[test]
fn the_leader_moves_to_the_preferred_host() {
    let scene = cluster(0, "etcd_move_leader");
    let next = |prefers: &str| next_leader(&scene, prefers).unwrap();
    assert_eq!(next("10.0.0.3").as_deref(), Some("3"));
    assert_eq!(next("elsewhere, etcd-2, 10.0.0.3").as_deref(), Some("2"));
    assert_eq!(next("10.0.0.1"), None, "it leads already");
    assert!(next("").is_some_and(|id| id == "2" || id == "3"));
}

#[test]
fn a_host_that_cannot_lead_is_named() {
    let scene = cluster(0, "etcd_move_leader").with(1, |member| *member = down(member.version));
    crate::refused(next_leader(&scene, "10.0.0.2"), &[Code::LeaderUnavailable], &["10.0.0.2 cannot lead cluster etcd"]);
    crate::refused(next_leader(&scene, "10.0.0.9"), &[Code::LeaderUnavailable], &["names no member of cluster etcd"]);
}

#[test]
fn a_cluster_stops_as_a_whole_after_a_snapshot_and_starts_again() {
    let plan = cluster(0, "etcd_stop").force("in_use").plan();
    let all = json!(["10.0.0.1", "10.0.0.2", "10.0.0.3"]);
    let hosts = |plan: &Value| json!(["snapshot", "stop", "start"].map(|step| hosts_of(plan, step)));
    assert_eq!(hosts(&plan), json!([["10.0.0.1"], all, []]));
    let plan = stopped(cluster(0, "etcd_start")).plan();
    assert_eq!(hosts(&plan), json!([[], [], all]));
    for done in [cluster(0, "etcd_start"), stopped(cluster(0, "etcd_stop"))] {
        assert!(!acts(&done.plan()));
    }
}

#[test]
fn hosts_that_do_not_answer_are_not_taken_for_started() {
    let away = |scene: Scene, hosts: std::ops::Range<usize>| {
        hosts.fold(scene, |scene, index| scene.with(index, |member| member.reachable = false))
    };
    let arguments = |hosts| away(stopped(cluster(0, "etcd_start")), hosts).arguments(&[]);
    let some = crate::run(arguments(2..3)).unwrap();
    assert_eq!(hosts_of(&some.values.into(), "start"), json!(["10.0.0.1", "10.0.0.2"]));
    assert!(
        some.warnings.iter().any(|warning| warning.starts_with("10.0.0.3 cannot be reached")),
        "{:?}",
        some.warnings
    );
    crate::refused(crate::run(arguments(0..3)), &[Code::NoLeader], &["none of its hosts answers"]);
}

#[test]
fn clusters_of_clients_are_left_alone() {
    let plan = |tag: &str, client: &KnownClient, force: &'static str| {
        let mut arguments = cluster(0, tag).force(force).arguments(&[]);
        let usage = json!({ "clients": [client.to_string()], "known": [client], "complete": true, "keys": 1, "revision": 1, "leases": { "count": 0, "sample": [] } });
        for seen in arguments["observed"].as_object_mut().unwrap().values_mut() {
            seen["cluster"]["usage"] = usage.clone();
        }
        crate::run(arguments)
    };
    let kubernetes = &KnownClient::Kubernetes {};
    let patroni = &KnownClient::Patroni { scope: "pg".into(), namespace: "/service".into() };
    crate::refused(plan("etcd_compact", kubernetes, ""), &[Code::KubernetesCompacts], &["-e etcd_force=compact"]);
    plan("etcd_compact", kubernetes, "compact").unwrap();
    plan("etcd_compact", patroni, "").unwrap();
    crate::refused(plan("etcd_stop", patroni, ""), &[Code::StopInUse], &["to stop it anyway: -e etcd_force=in_use"]);
    plan("etcd_stop", kubernetes, "in_use").unwrap();
}

#[test]
fn a_cluster_whose_authority_has_expired_is_not_maintained() {
    let mut arguments = cluster(9 * GB, "all").arguments(&[]);
    let expired = json!({ "description": "CN=old", "trusted": [], "remaining_days": -1 });
    arguments["clusters"]["etcd"]["members"][0]["authority"] = expired;
    crate::refused(crate::run(arguments), &[Code::CertificateExpired], &["./etcd.yml -e etcd_force=renew_ca,restart"]);
}
