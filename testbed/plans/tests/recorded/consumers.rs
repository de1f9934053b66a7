//! The applications of a cluster.

use crate::run::{Run, call, merged};
use crate::steps::in_role;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdPlan;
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
    let on =
        |name: &str, host: &str| json!({ "name": name, "host": host, "index": 0, "number": 0, "certified": false });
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

/// The application on this host.
fn app(host: &str) -> Value {
    json!({ "name": "app", "host": host, "index": 0, "number": 0, "certified": false })
}

/// What the first host has registered for the application on this host.
fn found(host: &str, result: Value) -> Value {
    json!({ FIRST: { "results": [merged(result, &json!({ "item": app(host) }))] } })
}

/// The call of the role with these further options, for an application on the hosts a and b.
fn ask(run: &Run, more: &Value) -> Result<Outcome, Failure> {
    let options = json!({
        "state": "consumers", "hosts": run.play_hosts(), "batch": run.play_hosts(),
        "clusters": run.inventory().unwrap().values["clusters"],
        "applications": { "etcd": { "endpoints": urls(&[SECOND, THIRD]), "hosts": [app("a"), app("b")] } },
        "observed": { FIRST: run.recording.result(FIRST, "cluster") },
    });
    call::<EtcdPlan>(merged(options, more))
}

/// Before these members stop listening on their port.
fn moving(hosts: &[&str], more: &Value) -> Value {
    merged(json!({ "moving": { FIRST: { "ending_urls": urls(hosts) } } }), more)
}

/// Before a member leaves.
fn leaving(more: &Value) -> Value {
    merged(json!({ "leaving": [{ "cluster": "etcd" }] }), more)
}

#[test]
fn a_running_application_keeps_an_endpoint_while_the_port_changes() {
    let run = Run::on("healthy");
    let plan = &ask(&run, &moving(&[FIRST], &json!({}))).accepted()["consumers"]["etcd"];
    assert_eq!((&plan["remaining"], &plan["waits"]), (&urls(&[SECOND, THIRD]), &json!([app("a"), app("b")])));

    let waited = json!({ "waited": found("a", json!({ "failed": true, "msg": "app is running" })) });
    let parts = ["on a: app is running; no member was changed", "./etcd.yml -l 192.0.2.11,", "-e etcd_force=in_use"];
    let message = ask(&run, &moving(&HOSTS, &waited)).refused(&[Code::AllPortsChange], &parts);
    assert!(!message.contains("Nothing was changed"), "{message}");
    ask(&run, &moving(&[FIRST], &waited)).refused(&[Code::ConsumerStranded], &["correct that"]);
    let alone = run.edit(|_, facts| {
        if let Some(members) = facts.pointer_mut("/cluster/members").and_then(Value::as_array_mut) {
            members.retain(|member| member["client_urls"] == urls(&[FIRST]));
        }
    });
    ask(&alone, &moving(&[FIRST], &waited)).refused(&[Code::AllPortsChange], &["add a second member"]);

    for run in [run.force("in_use"), Run::on("stopped")] {
        assert_eq!(ask(&run, &moving(&HOSTS, &json!({}))).accepted()["consumers"]["etcd"]["waits"], json!([]));
    }
}

#[test]
fn the_port_does_not_change_while_the_endpoints_are_unknown() {
    let failing = |kind: &str| {
        Run::on("healthy").edit(|_, facts| {
            facts["cluster"] = Value::Null;
            facts["cluster_error"] = json!({ "kind": kind, "reason": "no answer" });
        })
    };
    let options = moving(&HOSTS, &json!({}));
    ask(&failing("auth"), &options).refused(&[Code::LoginRejected], &["./etcd.yml -l etcd -t etcd_auth"]);
    ask(&failing("timeout"), &options).refused(&[Code::EndpointsUnknown], &["(no answer)", "-e etcd_force=in_use"]);
    ask(&failing("timeout").force("in_use"), &options).accepted();
    let unasked = moving(&HOSTS, &json!({ "observed": { FIRST: { "skipped": true } } }));
    ask(&Run::on("healthy"), &unasked).refused(&[Code::EndpointsUnknown], &["the query has failed"]);
}

#[test]
fn members_leave_only_by_force_while_an_application_cannot_be_told() {
    let run = Run::on("healthy").limit(&[FIRST]);
    let away = |host| leaving(&json!({ "consumers": found(host, json!({ "unreachable": true })) }));
    ask(&run, &away("a")).refused(&[Code::ConsumerUnreachable], &["on a could not", "-e etcd_force=unreachable"]);
    assert_eq!(ask(&run.force("unreachable"), &away("a")).accepted()["consumers"]["etcd"]["waits"], json!([app("b")]));
    ask(&run, &away(FIRST)).accepted();
}

#[test]
fn members_leave_only_when_applications_know_another_one() {
    let run = Run::on("member_down").limit(&[FIRST]);
    assert_eq!(ask(&run, &leaving(&json!({}))).accepted()["consumers"]["etcd"]["remaining"], urls(&[SECOND]));
    let waited = |result| leaving(&json!({ "waited": found("a", result) }));
    let failed = waited(json!({ "failed": true, "msg": "it never learns" }));
    let parts = ["on a: it never learns; no member was removed", "-e etcd_force=in_use"];
    ask(&run.force("unreachable"), &failed).refused(&[Code::ConsumerStranded], &parts);
    assert_eq!(ask(&run.force("in_use"), &leaving(&json!({}))).accepted()["consumers"]["etcd"]["waits"], json!([]));
    let away = waited(json!({ "unreachable": true, "msg": "timed out" }));
    ask(&run, &away).refused(&[Code::ConsumerUnreachable], &["on a: timed out"]);
    ask(&run.force("unreachable"), &away).accepted();
}

#[test]
fn a_removal_leaves_the_applications_of_other_clusters_alone() {
    let due = found("a", json!({ "actions": ["write its file"] }));
    let options = json!({ "leaving": [{ "cluster": "other" }], "consumers": due });
    let plan = &ask(&Run::on("healthy"), &options).accepted()["consumers"]["etcd"];
    assert_eq!((&plan["due"], &plan["waits"]), (&json!([]), &json!([])));
}

#[test]
fn applications_get_no_certificates_of_a_new_authority() {
    let run = Run::on("healthy");
    let due = |certify: bool| {
        let consumers = found("a", json!({ "actions": ["something"], "certify": certify }));
        json!({ "missing_authorities": ["/pki/ca"], "consumers": consumers })
    };
    let result = ask(&run, &due(true)).accepted();
    let plan = &result["consumers"]["etcd"];
    assert_eq!(result["refusals"][0]["code"], json!(Code::CaMissing));
    says(&plan["remains"], &["/pki/ca has no certificate authority"]);
    assert_eq!((&plan["due"], &plan["deletes_users"]), (&json!([]), &json!(false)));
    ask(&run, &leaving(&due(true))).refused(&[Code::CaMissing], &["copy its ca.key and ca.crt there"]);
    assert_eq!(ask(&run, &due(false)).accepted()["refusals"], json!([]));
    ask(&run, &leaving(&merged(due(true), &json!({ "_ansible_check_mode": true })))).accepted();
}

#[test]
fn a_refresh_reports_a_broken_application_without_ending_the_run() {
    let run = Run::on("healthy");
    let result = ask(&run, &json!({ "consumers": found("a", json!({ "failed": true })) })).accepted();
    assert_eq!(result["refusals"][0]["code"], json!(Code::ConsumerLeftOut));
    says(&result["consumers"]["etcd"]["remains"], &["on a were left as they are", "./etcd-consumers.yml -l etcd"]);
    let away = json!({ "consumers": found("a", json!({ "unreachable": true })) });
    assert_eq!(ask(&run, &away).accepted()["refusals"], json!([]));
}

#[test]
fn applications_are_inspected_before_they_are_updated() {
    let steps = |more: Value| {
        let plan = ask(&Run::on("healthy"), &more).accepted();
        assert!(in_role("etcd_consumers", &plan["steps"], SECOND).is_empty());
        in_role("etcd_consumers", &plan["steps"], FIRST).join(" ")
    };
    assert_eq!(steps(json!({})), "update_users inspect plan_again");
    let due = json!({ "inspected": true, "consumers": found("a", json!({ "actions": ["write its file"] })) });
    assert_eq!(steps(due.clone()), "update delete_users export");
    let broken = json!({ "inspected": true, "consumers": found("a", json!({ "failed": true })) });
    assert_eq!(steps(broken), "delete_users export give_up");
    let leaving = json!({ "leaving": [{ "cluster": "etcd" }] });
    assert_eq!(steps(merged(due, &leaving)), "update_users update wait");
    assert_eq!(steps(leaving), "inspect plan_again");
    assert_eq!(steps(moving(&[FIRST], &json!({}))), "wait");
}

#[test]
fn restarts_wait_until_applications_know_two_members() {
    let consumers = json!([{ "name": "app", "endpoints": { "path": "/etc/app/etcd.env" } }]);
    let steps = |run: &Run| {
        let restarts = json!({ FIRST: { "restart_needed": ["etcd.conf"], "is_leader": false } });
        let clusters = &run.inventory().unwrap().values["clusters"];
        call::<EtcdPlan>(json!({ "state": "restart", "clusters": clusters, "restarts": restarts })).accepted()["steps"]
            .take()
    };
    let (plain, used) = (Run::on("healthy"), Run::on("healthy").set(json!({ "etcd_consumers": consumers })));
    assert_eq!(in_role("etcd", &steps(&used), FIRST), ["await_consumers", "restart"]);
    for run in [plain, used.force("in_use")] {
        assert_eq!(in_role("etcd", &steps(&run), FIRST), ["restart"]);
    }
}
