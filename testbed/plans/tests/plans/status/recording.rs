//! The findings about recorders.

use crate::status::{healthy, messages};
use crate::upgrade::scene::{Scene, down};
use serde_json::{Value, json};
use test_case::test_case;

/// The status of a recorder that works, at the time of the hosts' clocks, with these changes.
pub(crate) fn recorder(changes: &Value) -> Value {
    let mut status = json!({
        "cluster": "etcd", "member": "etcd-1", "started_at": at(0), "updated_at": "2026-01-02T03:04:03Z",
        "is_watching": true, "is_recording": true, "is_learner": false, "revision": 9, "lag_seconds": 1,
        "oldest": at(0), "size": 1, "is_shortened": false, "gaps": [], "destinations": [],
    });
    status.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    status
}

fn at(minute: u32) -> String {
    format!("2026-01-02T01:{minute:02}:00Z")
}

fn gap(from: u32, to: u32) -> Value {
    json!({ "gaps": [{ "after": at(from), "after_revision": from, "before": at(to), "before_revision": to }] })
}

fn copy(lag: u64, error: Option<&str>) -> Value {
    json!({ "destinations": [{ "destination": "/mnt", "revision": 1, "lag_seconds": lag, "error": error }] })
}

fn copy_with(key: &str, value: Value) -> Value {
    let mut status = copy(0, None);
    status["destinations"][0][key] = value;
    status
}

fn arguments(scene: &Scene, changes: &[Value; 3]) -> Value {
    let unit = json!({
        "name": "etcd-recorder.service", "load_state": "loaded", "active_state": "active", "sub_state": "running",
        "unit_file_state": "enabled", "fragment_path": "", "need_daemon_reload": false, "main_pid": 7,
        "result": "success", "error": null,
    });
    let mut arguments = scene.arguments(&[]);
    for (index, changes) in changes.iter().enumerate() {
        let facts = &mut arguments["observed"][scene.host(index)];
        facts["timers"] = json!([{ "job": "recorder", "timer": unit, "service": unit, "missing": [] }]);
        facts["backups"]["recorder"] = recorder(changes);
    }
    arguments
}

#[track_caller]
fn finds(arguments: Value, part: Option<&str>) {
    let found = messages(arguments);
    assert_eq!(found.len(), usize::from(part.is_some()), "{found:?}");
    assert!(part.is_none_or(|part| found[0].contains(part)), "{found:?}");
}

#[test_case(json!({}), None; "it works")]
#[test_case(json!({ "is_recording": false, "is_learner": true, "lag_seconds": 900 }), None; "a learner")]
#[test_case(json!({ "is_recording": false, "error": "full" }), Some("10.0.0.2 does not record (full)"); "an error")]
#[test_case(json!({ "is_recording": false, "lag_seconds": 90 }), Some("does not record yet"); "no base")]
#[test_case(json!({ "error": "no hash" }), Some("has a problem (no hash)"); "no hash")]
#[test_case(json!({ "updated_at": at(5), "error": "old" }), Some("no status since 2026-01-02T01:05"); "stale")]
#[test_case(json!({ "lag_seconds": 61 }), Some("is 61 s behind its cluster"); "lag")]
#[test_case(json!({ "is_shortened": true }), Some("etcd_recording_keep and run ./etcd.yml -l etcd"); "no room")]
#[test_case(copy(70, None), None; "a follower between two looks")]
#[test_case(copy(400, None), Some("in /mnt is 400 s behind"); "a slow destination")]
#[test_case(copy(400, Some("denied")), Some("cannot copy to /mnt (denied)"); "a failing destination")]
#[test_case(copy_with("has_base", json!(false)), Some("/mnt has lost the base"); "an emptied destination")]
#[test_case(copy_with("parent", json!("0000000a")), Some("read_only: true"); "the destination of a parent")]
fn each_problem_of_a_recorder_is_one_finding(changes: Value, part: Option<&str>) {
    finds(arguments(&healthy(), &[json!({}), changes, json!({})]), part);
}

#[test_case(json!({}), None; "covered by one")]
#[test_case(gap(35, 50), None; "covered in parts")]
#[test_case(gap(5, 50), Some("between 2026-01-02T01:20:00Z and 2026-01-02T01:30:00Z: "); "on all")]
#[test_case(json!({ "oldest": at(25) }), Some("01:20:00Z and 2026-01-02T01:25:00Z: "); "one has joined meanwhile")]
fn only_a_gap_on_all_members_is_a_finding(third: Value, part: Option<&str>) {
    finds(arguments(&healthy(), &[gap(10, 30), gap(20, 40), third]), part);
}

#[test_case(["inactive", "dead", "success"], Some("is inactive: ./etcd.yml -l etcd -t etcd_jobs"); "stopped")]
#[test_case(["activating", "auto-restart", "exit-code"], Some("has failed (systemd: exit-code): journal"); "crashed")]
#[test_case(["activating", "auto-restart", "success"], None; "it reads new settings")]
fn a_recorder_without_a_process(state: [&str; 3], part: Option<&str>) {
    let mut arguments = arguments(&healthy(), &[json!({ "updated_at": at(5) }), json!({}), json!({})]);
    for unit in ["timer", "service"] {
        for (key, value) in ["active_state", "sub_state", "result"].into_iter().zip(state) {
            arguments["observed"]["10.0.0.1"]["timers"][0][unit][key] = value.into();
        }
    }
    finds(arguments, part);
}

#[test]
fn a_member_that_is_down_is_not_reported_twice() {
    let scene = healthy().with(2, |member| *member = down(member.version));
    let changes = [json!({}), json!({}), json!({ "is_recording": false, "error": "refused" })];
    assert_eq!(messages(arguments(&scene, &changes)), messages(scene.arguments(&[])));
}
