//! From one call to the next: what a run remembers, and what it reports.

use super::scene::{DOWN, LOST, MEMBER, Scene, TRIED};
use etcd_plans::{acts, hosts_of};
use serde_json::{Value, json};

/// The next call of the same run, after the plan of this one.
fn next(scene: &Scene, last: &Value, started: Value) -> Value {
    scene.clone().ask("recovery", last["recovery"].clone()).ask("started", started).outcome()
}

#[test]
fn a_member_that_could_not_be_started_is_not_forgotten() {
    let scene = Scene::new(&[MEMBER, DOWN, MEMBER]);
    let first = scene.outcome();
    assert_eq!(hosts_of(&first, "start"), json!(["10.0.0.2"]));
    let failed = |damaged: bool| json!({ "10.0.0.1": { "skipped": true }, "10.0.0.2": { "failed": true, "msg": "no port", "damaged": damaged } });
    // It is not tried again and again.
    let mut last = next(&scene, &first, failed(false));
    for passes in 1..4 {
        let recovery = &last["recovery"];
        assert_eq!(
            (&recovery["passes"], &hosts_of(&last, "start"), &json!(acts(&last))),
            (&json!(passes), &json!([]), &json!(false))
        );
        assert!(last["remains"].as_str().unwrap().contains("no port"), "{last}");
        last = next(&scene, &last, json!({ "10.0.0.2": { "skipped": true } }));
    }
    // Where data was only to be compared, nothing was done yet.
    let mut asked = first.clone();
    asked["recovery"]["compare"] = json!([{ "cluster": "etcd", "host": "10.0.0.1" }]);
    assert_eq!(next(&scene, &asked, failed(false))["recovery"]["passes"], 0);
    // Once it has joined again, it has other data.
    let second = next(&scene, &first, failed(true));
    assert_eq!(hosts_of(&second, "join"), json!(["10.0.0.2"]));
    let third = next(&Scene::new(&[MEMBER; 3]), &second, json!({}));
    assert_eq!((&third["recovery"]["passes"], &third["recovery"]["tried"]), (&json!(2), &json!({})));
    let report = third["recovery"]["done"].to_string();
    assert!(
        report.contains("try to start etcd (10.0.0.2)")
            && report.contains("join as a new member, with its files and jobs (10.0.0.2)"),
        "{report}"
    );
    // Its old failure is still registered while no pass starts members.
    let fourth = next(&Scene::new(&[MEMBER; 3]), &third, failed(true));
    assert_eq!(fourth["recovery"]["tried"], json!({}));
    // Another play has nothing to do with that, whatever is still registered.
    let other = scene.ask("first", true).ask("started", failed(true)).outcome();
    assert_eq!((&other["recovery"]["passes"], &other["recovery"]["tried"]), (&json!(0), &json!({})));
}

#[test]
fn the_report_matches_the_plan() {
    let fine = Scene::new(&[MEMBER; 3]).outcome();
    assert_eq!((&fine["report"], &fine["remains"]), (&json!(["no problems found in etcd"]), &json!("")));
    let lost = Scene::new(&[MEMBER, LOST, MEMBER]).outcome();
    let report = lost["report"].to_string();
    assert!(
        report.contains("found: the data of etcd-2 (2)") && report.contains("plan: 10.0.0.2: remove etcd-2 (2)"),
        "{report}"
    );
    // There is no report before the data was compared. Problems that only the user can solve are reported at the end.
    let mut unasked = Scene::new(&[MEMBER; 3]);
    unasked.compares = false;
    assert_eq!(unasked.outcome()["report"], json!([]));
    let left = Scene::new(&[MEMBER, TRIED, MEMBER]).outcome();
    assert_eq!(left["report"], json!([]));
    assert!(left["remains"].as_str().unwrap().contains("-e etcd_force=replace"), "{left}");
}
