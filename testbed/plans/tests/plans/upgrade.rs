//! `state=upgrade`, through the module's public interface: the order of the members, and the steps of clusters.

/// Upgrades that are interrupted anywhere.
mod properties;
/// What prevents an upgrade, and what overrides that.
mod refusals;
/// A cluster, and its facts.
pub(crate) mod scene;

use crate::run_in;
use etcd_errors::Code;
use etcd_facts::Context;
use etcd_plans::{acts, has_step, hosts_of, upgrade_waves, wave_count};
use scene::{Scene, down};
use serde_json::{Value, json};
use test_case::test_case;

const HOSTS: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

/// The names of the steps. The role or `etcd_common` has a file for each.
fn steps(plan: &Value) -> Vec<&str> {
    let roles = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../roles");
    let tasks = ["etcd_upgrade", "etcd_common"].map(|role| roles.join(role).join("tasks"));
    let names = plan["steps"].as_array().unwrap().iter().map(|step| step["name"].as_str().unwrap());
    names
        .inspect(|name| assert!(tasks.iter().any(|dir| dir.join(name).with_extension("yml").is_file()), "{name}"))
        .collect()
}

#[test]
fn the_leader_is_upgraded_last() {
    let plan = Scene::new(&["3.5.36"; 3], "3.6.17").plan();
    assert_eq!(steps(&plan), ["show", "install", "show", "snapshot", "upgrade", "upgrade", "upgrade", "plan_again"]);
    assert_eq!(plan["steps"][6]["hosts"], json!([HOSTS[0]]));
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[1]: 0, HOSTS[2]: 1, HOSTS[0]: 2 }));
    assert_eq!(plan["again"], false);
    assert_eq!(
        [hosts_of(&plan, "snapshot"), hosts_of(&plan, "install")].map(|hosts| hosts.as_array().unwrap().len()),
        [1, 3]
    );
    assert!(has_step(&plan, "snapshot", HOSTS[0]));
    assert_eq!(plan["report"], plan["table"]);
    let host = json!({ "unguarded": false, "ends_downgrade": false, "from": "3.5.36", "to": "3.6.17",
                       "checks_v2_store": true, "translated": [] });
    assert_eq!(plan["hosts"], json!({ HOSTS[0]: host, HOSTS[1]: host, HOSTS[2]: host }));
    let cluster = json!({ "versions": { "3.5.36": HOSTS }, "next": "3.6.17", "remaining": [], "waiting": [] });
    assert_eq!(plan["clusters"], json!({ "etcd": cluster }));
    let table = plan["table"].as_array().unwrap();
    assert!(table[1].as_str().unwrap().starts_with(HOSTS[1]), "{table:?}");
    assert!(table[3].as_str().unwrap().ends_with("is the leader, which comes last"), "{table:?}");
}

#[test]
fn a_member_that_is_down_is_upgraded_first() {
    let scene = Scene::new(&["3.6.14"; 3], "3.6.17").with(2, |member| *member = down(member.version));
    let plan = scene.plan();
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[2]: 0, HOSTS[1]: 1, HOSTS[0]: 2 }));
    assert_eq!(plan["hosts"][HOSTS[2]]["checks_v2_store"], false);
    // Check mode does not start it, and still plans the others.
    let unguarded = |plan: &Value| [0, 2].map(|index| plan["hosts"][HOSTS[index]]["unguarded"] == true);
    let context = Context { check_mode: true, ..Context::default() };
    let preview = Value::from(run_in(scene.arguments(&[]), &context).unwrap().values);
    assert_eq!((unguarded(&plan), unguarded(&preview)), ([false, false], [true, false]));
}

/// It could not start with a version in between.
#[test]
fn a_member_with_an_old_release_gets_that_of_the_others() {
    let old =
        |target| Scene::new(&["3.6.17", "3.6.17", "3.5.16"], target).with(2, |member| *member = down(member.version));
    let plan = old("3.6.17").plan();
    assert_eq!((&upgrade_waves(&plan), &plan["hosts"][HOSTS[2]]["to"]), (&json!({ HOSTS[2]: 0 }), &json!("3.6.17")));
    assert_eq!(plan["hosts"][HOSTS[2]]["checks_v2_store"], true);
    old("3.7.4")
        .refused(&[Code::SeveralSteps], &["upgrade to 3.6.17 first: ./etcd-upgrade.yml -e etcd_version=3.6.17"]);
    let plan = old("3.7.4").ask("path", true).plan();
    let cluster = &plan["clusters"]["etcd"];
    assert_eq!((&cluster["next"], &cluster["remaining"]), (&json!("3.6.17"), &json!(["3.7.4"])));
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[2]: 0 }));
}

#[test]
fn a_cluster_without_a_leader_resumes_its_upgrade() {
    let interrupted = |count: usize| {
        let scene = Scene::new(&vec!["3.6.17"; count], "3.7.4");
        scene.with(0, |member| (member.serves, member.upgrading) = (false, true))
    };
    for count in [1, 2] {
        let plan = interrupted(count).plan();
        assert_eq!((&upgrade_waves(&plan), &hosts_of(&plan, "snapshot")), (&json!({ HOSTS[0]: 0 }), &json!([])));
        let host = &plan["hosts"][HOSTS[0]];
        assert_eq!((&host["to"], hosts_of(&plan, "install")), (&json!("3.6.17"), json!([])));
        assert!(host["unguarded"] == true && plan["again"] == true, "{plan}");
    }
    // Another member is down too, or this is the end of the run.
    let down = interrupted(2).with(1, |member| member.serves = false);
    down.refused(&[Code::NoLeader], &["cannot find out who leads cluster etcd"]);
    let end = interrupted(1).ask("previous", json!({ "again": false }));
    etcd_plans::assert_refused(
        &end.try_plan().unwrap_err(),
        &[Code::NoLeader],
        &["cannot find out who leads cluster etcd"],
    );
}

#[test]
fn a_cluster_goes_back_on_request() {
    let scene = Scene::new(&["3.7.4"; 3], "3.5.36").ask("path", true).force("downgrade");
    let plan = scene.plan();
    let cluster = &plan["clusters"]["etcd"];
    assert_eq!((&cluster["next"], &cluster["remaining"]), (&json!("3.6.17"), &json!(["3.5.36"])));
    assert!(plan["table"][1].as_str().unwrap().contains("downgrade etcd to 3.6.17"), "{plan}");
    // From a release that cannot go back, over a newer one.
    let plan = Scene::new(&["3.7.1"; 3], "3.6.17").ask("path", true).force("downgrade").plan();
    assert_eq!((&json!(wave_count(&plan)), &plan["hosts"][HOSTS[0]]["to"]), (&json!(3), &json!("3.7.4")));
    // From the middle of an upgrade, even to a version without etcd's support for downgrades.
    let plan = Scene::new(&["3.5.36", "3.4.44", "3.5.36"], "3.4.44").force("downgrade").plan();
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[2]: 0, HOSTS[0]: 1 }));
    // Only a cluster that serves can be prepared.
    let stopped = Scene::new(&["3.6.17"], "3.5.36").with(0, |member| member.serves = false).force("downgrade,outage");
    stopped.refused(&[Code::NoLeader], &["cluster etcd does not serve", "start it with etcd 3.6.17"]);
}

#[test]
fn a_downgrade_ends_if_the_present_version_is_requested_again() {
    let scene = Scene::new(&["3.6.17"; 3], "3.6.17").downgrading("3.5.0");
    let plan = scene.plan();
    assert_eq!((&upgrade_waves(&plan), &json!(acts(&plan))), (&json!({ HOSTS[0]: 0 }), &json!(true)));
    assert!(plan["table"][1].as_str().unwrap().contains("end the downgrade"), "{plan}");
    // Some members have the older release already.
    let scene = Scene::new(&["3.6.17", "3.5.36", "3.6.17"], "3.6.17").downgrading("3.5.0");
    assert_eq!(upgrade_waves(&scene.plan()), json!({ HOSTS[1]: 0, HOSTS[0]: 1 }));
}

#[test]
fn clusters_of_one_member_take_turns() {
    let other = Scene::new(&["3.6.14"], "3.6.17").named("other", 1);
    let plan = Scene::new(&["3.6.14"], "3.6.17").plan_with(&[&other]);
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[0]: 0, "10.0.1.1": 1 }));
}

#[test]
fn an_interrupted_upgrade_goes_on() {
    let mut scene = Scene::new(&["3.5.36", "3.6.17", "3.5.36"], "3.6.17");
    assert_eq!(upgrade_waves(&scene.plan()), json!({ HOSTS[2]: 0, HOSTS[0]: 1 }));
    assert!(!has_step(&scene.plan(), "upgrade", HOSTS[1]));
    // The new version was installed on the last member, and its start was interrupted.
    scene = Scene::new(&["3.6.17"; 3], "3.6.17").with(0, |member| *member = down(member.version));
    let plan = scene.plan();
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[0]: 0 }));
    assert!(plan["table"][1].as_str().unwrap().contains("start etcd 3.6.17"), "{plan}");
    // It serves, but the record of the old release was not removed.
    let plan = Scene::new(&["3.6.17"; 3], "3.6.17").with(1, |member| member.upgrading = true).plan();
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[1]: 0 }));
    assert!(plan["table"][1].as_str().unwrap().contains("finish the upgrade to etcd 3.6.17"), "{plan}");
}

#[test]
fn there_is_nothing_to_do_at_the_target() {
    let scene = Scene::new(&["3.6.17"; 3], "3.6");
    let plan = scene.plan();
    assert_eq!((&plan["table"], &json!(wave_count(&plan))), (&json!([]), &json!(0)));
    assert_eq!(plan["clusters"]["etcd"]["next"], Value::Null);
    // Only upgrades need a cluster without alarms.
    assert_eq!(wave_count(&scene.alarm("NOSPACE").plan()), 0);
}

#[test]
fn the_last_call_checks_the_result() {
    let scene = Scene::new(&["3.6.17"; 3], "3.6.17").ask("previous", json!({ "again": false }));
    let plan = scene.plan();
    let report = json!(["cluster etcd has etcd 3.6.17 on 10.0.0.1, 10.0.0.2, 10.0.0.3"]);
    assert_eq!((&json!(acts(&plan)), &plan["report"]), (&json!(false), &report));
    let failure = scene.with(2, |member| member.hash = 8).try_plan().unwrap_err();
    etcd_plans::assert_refused(&failure, &[Code::DataDiffers], &["hold different data", "upgraded before that"]);
    // With etcd_upgrade_pause_after, the others follow in the next run.
    let paused = Scene::new(&["3.6.17", "3.5.36"], "3.6.17").ask("previous", json!({ "again": false })).plan();
    assert!(!acts(&paused));
    let next = Scene::new(&["3.6.17"; 3], "3.7.4").ask("previous", json!({ "again": true })).plan();
    assert!(acts(&next));
}

#[test]
fn a_run_takes_all_steps_if_requested() {
    let scene = Scene::new(&["3.5.16"; 3], "3.7.4").ask("path", true);
    let plan = scene.plan();
    let cluster = &plan["clusters"]["etcd"];
    assert_eq!((&cluster["next"], &cluster["remaining"]), (&json!("3.5.36"), &json!(["3.6.17", "3.7.4"])));
    assert_eq!(plan["again"], true);
    // In check mode, the cluster never gets to the next step.
    let context = Context { check_mode: true, ..Context::default() };
    assert_eq!(run_in(scene.arguments(&[]), &context).unwrap().values["again"], false);
    // Other releases may be available.
    let plan = scene.ask("releases", json!(["3.5.35", "3.6.16"])).plan();
    assert_eq!(plan["clusters"]["etcd"]["next"], "3.5.35");
}

#[test]
fn a_run_pauses_after_some_members() {
    let scene = Scene::new(&["3.5.36"; 3], "3.7.4").ask("path", true).ask("pause_after", 1);
    let plan = scene.plan();
    assert_eq!(upgrade_waves(&plan), json!({ HOSTS[1]: 0 }));
    assert_eq!(plan["clusters"]["etcd"]["waiting"], json!([HOSTS[2], HOSTS[0]]));
    assert_eq!((&plan["again"], has_step(&plan, "upgrade", HOSTS[0])), (&json!(false), false));
}

#[test]
fn an_outage_does_not_pause() {
    let scene = Scene::new(&["3.4.23"; 3], "3.5.36").authenticated(Some("on")).force("outage");
    let plan = scene.ask("pause_after", 1).plan();
    assert!(HOSTS.iter().all(|host| has_step(&plan, "start_all", host)), "{plan}");
}

#[test]
fn members_with_different_passwords_are_upgraded_together() {
    let scene = Scene::new(&["3.4.23"; 3], "3.5.36");
    assert_eq!(wave_count(&scene.plan()), 3);
    let mut scene = scene.authenticated(Some("on")).force("outage");
    let plan = scene.plan();
    assert_eq!((&json!(wave_count(&plan)), &upgrade_waves(&plan)), (&json!(0), &json!({})));
    let together =
        |plan: &Value| HOSTS.iter().all(|host| has_step(plan, "stop_all", host) && has_step(plan, "start_all", host));
    assert!(together(&plan), "{plan}");
    assert_eq!(steps(&plan), ["show", "install", "show", "snapshot", "stop_all", "start_all", "plan_again"]);
    // An interrupted run leaves all members stopped, some of them with the new version.
    for (index, version) in ["3.5.36", "3.4.23", "3.5.36"].into_iter().enumerate() {
        scene = scene.with(index, |member| *member = down(version.parse().unwrap()));
    }
    let plan = scene.plan();
    assert!(together(&plan), "{plan}");
    assert_eq!(plan["hosts"][HOSTS[1]]["to"], "3.5.36");
    assert_eq!(steps(&plan), ["show", "install", "stop_all", "save_database", "start_all", "plan_again"]);
    // Some may have been started.
    assert!(together(&scene.with(0, |member| member.upgrading = true).plan()), "{plan}");
    // A single member has no others to disagree with.
    assert_eq!(wave_count(&Scene::new(&["3.4.23"], "3.5.36").authenticated(Some("on")).plan()), 1);
}

#[test]
fn changed_keys_are_reported() {
    let configuration = json!({ HOSTS[0]: { "name": "etcd-1", "experimental-corrupt-check-time": "1h" } });
    let later = Scene::new(&["3.6.17"; 3], "3.7.4").ask("configurations", configuration.clone()).plan();
    assert_eq!(later["hosts"][HOSTS[0]]["translated"], json!([]), "the file has had the new key since 3.6");
    let plan = Scene::new(&["3.5.36"; 3], "3.6.17").ask("configurations", configuration).plan();
    let translated = json!(["experimental-corrupt-check-time is written as corrupt-check-time"]);
    assert_eq!(plan["hosts"][HOSTS[0]]["translated"], translated);
    assert_eq!(plan["hosts"][HOSTS[1]]["translated"], json!([]));
}

#[test_case(3, "3.6.14", "3.6.17", None; "a good release")]
#[test_case(3, "3.5.28", "3.5.30", Some("has known security problems, fixed in 3.5.33"); "a release with security problems")]
#[test_case(3, "3.7.4", "3.8.0", Some("etcd 3.8.0 is newer than 3.7"); "a release that is newer than the table")]
#[test_case(1, "3.6.14", "3.6.17", Some("cluster etcd does not serve while"); "a single member")]
#[test_case(3, "3.5.36", "3.6.17", Some("with etcd 3.6.17, clients that use etcd's v2 API stop working"); "old clients")]
fn warnings(members: usize, from: &str, to: &str, wanted: Option<&str>) {
    let warnings = Scene::new(&vec![from; members], to).try_plan().unwrap().warnings;
    assert_eq!(warnings.len(), usize::from(wanted.is_some()), "{warnings:?}");
    assert!(wanted.is_none_or(|wanted| warnings[0].contains(wanted)), "{warnings:?}");
}
