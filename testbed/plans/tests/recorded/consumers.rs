//! The applications of a cluster.

use crate::run::{Run, call};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_plan::EtcdPlan;
use serde_json::{Value, json};

fn urls(hosts: &[&str]) -> Value {
    hosts.iter().map(|host| format!("https://{host}:2379")).collect()
}

/// The plan after the first host has queried the cluster, and has inspected applications with these results.
fn plan(situation: &str, results: &Value) -> Value {
    let run = Run::on(situation);
    let options = json!({
        "state": "consumers",
        "clusters": run.inventory().unwrap().values["clusters"],
        "applications": { "etcd": { "endpoints": urls(&HOSTS) } },
        "observed": { FIRST: run.recording.result(FIRST, "cluster"), SECOND: { "skipped": true } },
        "consumers": { FIRST: { "results": results }, SECOND: { "results": [] } },
    });
    call::<EtcdPlan>(options).unwrap().values["consumers"]["etcd"].clone()
}

#[test]
fn applications_get_the_members_that_the_cluster_has() {
    assert_eq!(plan("removed", &json!([]))["endpoints"], urls(&[FIRST, SECOND]));
    let down = plan("member_down", &json!([]));
    assert_eq!((&down["endpoints"], &down["serving"]), (&urls(&[FIRST, SECOND, THIRD]), &urls(&[FIRST, SECOND])));
    assert_eq!(plan("stopped", &json!([]))["endpoints"], urls(&HOSTS));
}

#[test]
fn an_application_keeps_its_old_user_while_one_of_its_hosts_may_need_it() {
    let on = |name: &str, host: &str| json!({ "name": name, "host": host, "index": 0, "number": 0 });
    let results = json!([
        { "item": on("away", "a"), "unreachable": true },
        { "item": on("away", "b"), "actions": ["write its file"] },
        { "item": on("broken", "c"), "failed": true },
        { "item": on("current", "b"), "actions": [] },
        { "item": on("running", "b"), "outdated": true },
    ]);
    let plan = plan("healthy", &results);
    assert_eq!(plan["behind"], json!(["away", "broken", "running"]));
    assert_eq!(plan["due"], json!([{ "item": on("away", "b"), "certify": false }]));
    assert_eq!((&plan["failed"], &plan["missed"]), (&json!(["c"]), &json!(["a", "c"])));
}
