//! The last snapshot of a removed cluster, once its members are stopped.

use crate::run::{Run, call};
use crate::steps::in_role;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdPlan;
use etcd_plans::hosts_of;
use serde_json::{Value, json};
use test_case::test_case;

/// The term and the index of a log's last entry, and its writes after the snapshot.
type Log = (u64, u64, Option<u64>);

/// The plan after the first host has saved `/last/a.db`.
fn plan(logs: [Option<Log>; 3]) -> Result<Outcome, Failure> {
    let run = Run::on("stopped");
    let observed = HOSTS.into_iter().zip(logs).map(|(host, log)| {
        let mut result = run.recording.result(host, "host");
        if let Some((term, index, writes)) = log {
            let data = &mut result["etcd"]["data"];
            data["log"] = json!({ "term": term, "index": index, "commit": 1, "applied": 1 });
            data["later_writes"] = json!(writes.map(|count| json!({ "count": count, "continue_it": true })));
        }
        (host, result)
    });

    let saved = json!({ "item": { "cluster": "etcd", "host": FIRST }, "snapshot": { "path": "/last/a.db" } });
    call::<EtcdPlan>(json!({
        "state": "last_snapshot", "clusters": run.inventory()?.values["clusters"], "observed": Value::from_iter(observed),
        "saved": { FIRST: { "results": [saved] } },
    }))
}

#[test]
fn without_later_writes_the_snapshot_stays() {
    let plan = plan([Some((2, 30, Some(0))); 3]).accepted();
    assert_eq!(plan["steps"], json!([]));
    says(&plan["report"], &["cluster etcd is saved in /last/a.db on 192.0.2.11"]);
}

#[test_case([(2, 30, Some(0)), (2, 30, Some(0)), (2, 31, Some(1))], THIRD; "a write that only one log has")]
#[test_case([(2, 40, Some(9)), (3, 32, Some(1)), (2, 31, Some(1))], SECOND; "a leader that was elected during the stop")]
#[test_case([(2, 31, Some(1)); 3], FIRST; "equal logs")]
fn the_newest_log_replaces_a_snapshot_that_lacks_writes(logs: [Log; 3], newest: &str) {
    let plan = plan(logs.map(Some)).accepted();

    assert_eq!(in_role("etcd_remove", &plan["steps"], newest).first(), Some(&"save_data"));
    assert_eq!([&plan["steps"][0]["hosts"], &plan["steps"][1]["hosts"]], [&json!([newest]), &json!([FIRST])]);
    assert_eq!(plan["outdated"], json!({ FIRST: { "path": "/last/a.db", "state": "absent" } }));
    assert_eq!(plan["report"], json!([]));
}

#[test]
fn a_cluster_that_did_not_serve_keeps_the_snapshot_of_an_earlier_play() {
    let plan = plan([Some((2, 30, None)); 3]).accepted();
    assert_eq!(hosts_of(&plan, "save_data").as_array().unwrap().len(), 1);
    assert_eq!(hosts_of(&plan, "delete_snapshot"), json!([]));
}

#[test]
fn no_data_is_deleted_without_a_snapshot_or_a_log() {
    plan([None; 3]).refused(&[Code::NoLastSnapshot], &["has a log that can be read", "-e etcd_rm_snapshot=false"]);
}
