//! The tag `etcd_reboot`: the order of the hosts, and when it is refused.

use crate::upgrade::scene::{Scene, down};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

/// The first of its hosts leads.
fn cluster() -> Scene {
    super::cluster(0, "etcd_reboot")
}

fn inspection(when: &str, tasks: &str) -> Value {
    json!({ "etcd": { "work": { "tasks": tasks, "reboot_when": when }, "needs": [], "progress": null, "obstacles": [] } })
}

/// `edit` gets the inspections of the three hosts.
fn inspected(when: &str, tasks: &str, edit: impl Fn(&mut [Value; 3])) -> Scene {
    let (scene, mut all) = (cluster(), [(); 3].map(|()| inspection(when, tasks)));
    edit(&mut all);
    let reboots: Value = (0..3).map(|index| scene.host(index)).zip(all).collect();
    scene.ask("reboots", reboots)
}

fn waves(plan: &Value) -> Value {
    let steps = plan["steps"].as_array().unwrap().iter();
    steps.filter(|step| step["name"] == "maintain_host").map(|step| step["hosts"].clone()).collect()
}

#[test]
fn a_wave_has_one_host_of_each_cluster_and_the_leaders_are_last() {
    let other = cluster().named("other", 1);
    let hosts = Vec::from_iter((0..3).flat_map(|index| [cluster().host(index), other.host(index)]));
    let reboots: Value = hosts.iter().map(|host| (host, inspection("always", ""))).collect();
    let plan = cluster().ask("hosts", json!(hosts)).ask("reboots", reboots).plan_with(&[&other]);
    assert_eq!(waves(&plan), json!([hosts[2..4], hosts[4..], hosts[..2]]));
}

#[test]
fn a_host_that_needs_no_reboot_has_a_turn_only_for_its_tasks() {
    let third = |all: &mut [Value; 3]| all[2]["etcd"]["needs"] = json!(["/run/reboot-required exists"]);
    assert_eq!(waves(&inspected("needed", "", third).plan()), json!([["10.0.0.3"]]));
    assert_eq!(waves(&inspected("needed", "/patch.yml", third).plan()).as_array().unwrap().len(), 3);
    let after = |all: &mut [Value; 3]| all[1]["etcd"]["work"]["tasks_after"] = json!("/uncordon.yml");
    assert_eq!(waves(&inspected("needed", "", after).plan()), json!([["10.0.0.2"]]));
}

#[test]
fn an_interrupted_run_goes_on_with_the_host_that_has_the_turn() {
    let scene = inspected("always", "", |all| {
        (all[0]["etcd"]["progress"], all[1]["etcd"]["progress"]) = (json!("begun"), json!("done"));
    });
    assert_eq!(waves(&scene.plan()), json!([["10.0.0.1"], ["10.0.0.3"]]));
    assert!(scene.try_plan().unwrap().warnings[0].contains("skips 10.0.0.2"));
}

#[test_case(&json!("controller"), Code::RebootUnsafe, "-l '!10.0.0.3'"; "the controller")]
#[test_case(&json!({ "unknown_run": "ci" }), Code::TurnTaken, "-e etcd_force=resume"; "another controller")]
#[test_case(&json!("no_unit"), Code::RebootUnsafe, "give it one"; "started by hand")]
#[test_case(&json!({ "disabled": "kubelet.service" }), Code::RebootUnsafe, "systemctl enable kubelet.service"; "disabled")]
#[test_case(&json!({ "release": { "running": "3.6.17", "installed": "3.7.0" } }), Code::RebootChangesRelease, "install 3.6.17"; "upgraded")]
#[test_case(&json!({ "second_instance": { "name": "kv.service", "cause": "b is down" } }), Code::RebootUnsafe, "-e etcd_force=second_instance"; "another cluster")]
#[test_case(&json!({ "kubelet_down": "its unit is inactive" }), Code::RebootUnsafe, "systemctl restart kubelet"; "a stopped kubelet")]
#[test_case(&json!({ "api_server_down": "it answers 500" }), Code::RebootUnsafe, "-e etcd_force=restart"; "another API server")]
fn no_host_reboots_if_one_member_would_not_return(obstacle: &Value, code: Code, advice: &str) {
    inspected("always", "", |all| all[2]["etcd"]["obstacles"] = json!([obstacle])).refused(&[code], &[advice]);
}

#[test]
fn a_scheduled_shutdown_stops_reboots_but_not_tasks() {
    let (last, mut observed) = (cluster().host(2), cluster().arguments(&[])["observed"].take());
    observed[&last]["host"]["scheduled_shutdown"] = json!("2027-01-01T02:00:00Z");
    let limited = |scene: Scene| scene.ask("hosts", json!(["10.0.0.1", "10.0.0.2"]));
    let first = limited(cluster()).plan()["steps"][0].take();
    assert_eq!((&first["name"], &first["hosts"]), (&json!("inspect_others"), &json!([last])));
    let advice = ["10.0.0.3 is going to shut down at 2027-01-01T02:00:00Z", "shutdown -c"];
    let reboots = || inspected("always", "", |_| {});
    reboots().ask("observed", observed.clone()).refused(&[Code::RebootUnsafe], &advice);
    limited(reboots()).ask("outside", json!({ &last: observed[&last] })).refused(&[Code::RebootUnsafe], &advice);
    assert!(inspected("never", "/patch.yml", |_| {}).ask("observed", observed).try_plan().is_ok());
}

#[test]
fn the_cluster_has_to_spare_each_member() {
    cluster().with(2, |member| *member = down(member.version)).refused(&[Code::RestartVoterDown], &["bring it back"]);
    cluster().with(2, |member| member.reachable = false).refused(&[Code::RebootUnsafe], &["!10.0.0.3"]);
    cluster().alarm("NOSPACE").refused(&[Code::Alarm], &["NOSPACE"]);
    cluster().ask("tags", json!(["etcd_reboot", "etcd_defrag"])).refused(&[Code::StopWithOtherTags], &["etcd_reboot"]);
    let two_voters = inspected("always", "", |_| {}).with(2, |member| member.learner = true);
    two_voters.refused(&[Code::SingleVoter], &["-e etcd_force=restart"]);
    assert_eq!(waves(&two_voters.force("restart").plan()).as_array().unwrap().len(), 3);
}

#[test]
fn an_unfinished_upgrade_stops_reboots_and_tasks_but_not_the_end_of_a_turn() {
    let mixed = |scene: Scene| scene.with(2, |member| member.version = "3.5.33".parse().unwrap());
    let advice = ["finish the upgrade with", "-e etcd_version=3.5.33 -e etcd_force=downgrade"];
    mixed(inspected("always", "", |_| {})).refused(&[Code::UpgradeUnfinished], &advice);
    mixed(inspected("never", "/patch.yml", |_| {})).refused(&[Code::UpgradeUnfinished], &advice);
    assert!(mixed(cluster()).try_plan().is_ok());
    let interrupted = inspected("never", "", |all| all[1]["etcd"]["progress"] = json!("begun"));
    assert_eq!(waves(&mixed(interrupted).plan()), json!([["10.0.0.2"]]));
}
