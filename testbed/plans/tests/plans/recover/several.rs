//! Runs with several clusters, and their parameters.

use super::scene::{DOWN, LOST, MEMBER, Member, Scene, TRIED, leaves};
use etcd_errors::Code;
use etcd_plans::{acts, hosts_of};
use serde_json::json;

#[test]
fn all_hosts_of_a_cluster_are_inspected() {
    let scene = Scene::new(&[MEMBER; 3]).ask("hosts", json!(["10.0.0.1", "10.0.0.3"]));
    scene.refused(&[Code::InvalidRecovery], &["leaves 10.0.0.2 out", "without -l"]);
}

#[test]
fn a_problem_of_one_cluster_does_not_stop_another_one() {
    let hopeless = Scene::new(&[LOST; 3]).named("other", 1);
    let broken = Scene::new(&[MEMBER, LOST, MEMBER]);
    let plan = broken.try_plan_with(&[&hopeless]).unwrap();
    assert_eq!(hosts_of(&plan, "join"), json!(["10.0.0.2"]));
    leaves(&plan, Code::NoData, &["all data of cluster other is lost", "-l other"]);
    // Comparing data comes first, and is not refused either.
    let mut unasked = broken;
    unasked.compares = false;
    assert_eq!(
        unasked.try_plan_with(&[&hopeless]).unwrap()["compare"],
        json!([{ "cluster": "etcd", "host": "10.0.0.1" }])
    );
    // If nothing can be done for any cluster, the run fails.
    let failure = Scene::new(&[LOST; 3]).try_plan_with(&[&hopeless]).unwrap_err();
    etcd_plans::assert_refused(&failure, &[Code::NoData], &[]);
    assert!(failure.msg.starts_with("2 problems"), "{}", failure.msg);
}

#[test]
fn overrides_apply_to_one_cluster() {
    for word in ["replace", "unreachable", "remove", "damaged"] {
        let one = Scene::new(&[MEMBER, TRIED, MEMBER]).set("etcd_force", word);
        let two = one.clone().named("other", 1);
        let failure = one.try_plan_with(&[&two]).unwrap_err();
        let text = format!("etcd_force={word} is set for clusters etcd and other, and may apply to only one");
        etcd_plans::assert_refused(&failure, &[Code::InvalidRecovery], &[&text]);
        // If only one cluster needs it, it applies to that one.
        assert!(one.try_plan_with(&[&Scene::new(&[MEMBER; 3]).named("other", 1)]).is_ok());
    }
}

#[test]
fn a_run_reports_what_its_last_pass_left() {
    let scene = Scene::new(&[MEMBER, Member { tried: Some(true), ..TRIED }, MEMBER]).ask("again", true);
    assert!(acts(&scene.plan()));
    let plan = scene.ask("last", true).plan();
    assert_eq!((&json!(acts(&plan)), &plan["leaving"]), (&json!(false), &json!([])));
    leaves(&plan, Code::RepairIncomplete, &["still to do", "remove etcd-2 (2)", "run ./etcd-recover.yml again"]);
    assert_eq!(Scene::new(&[MEMBER; 3]).ask("last", true).plan()["left"], json!([]));
}

#[test]
fn two_running_clusters_are_refused() {
    let lone = Scene::new(&[MEMBER]);
    // The facts of the first host contradict those of the other two.
    let failure = Scene::new(&[DOWN, MEMBER, MEMBER]).try_plan_split(&lone).unwrap_err();
    etcd_plans::assert_refused(
        &failure,
        &[Code::SplitCluster],
        &["belong to two running clusters", ": 10.0.0.2, 10.0.0.3 to one"],
    );
}
