//! Which jobs are desired, and what plans and the status make of their differences.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, steps};
use etcd_errors::Code;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use test_case::test_case;

#[test]
fn the_scenario_knows_each_variable() {
    let lists = etcd_config::file::parse(include_str!("../../../../molecule/desired/variables.yml")).unwrap();
    let walked =
        ["walked", "walked_members", "refused"].into_iter().flat_map(|list| lists[list].as_object().unwrap().keys());
    let others = lists["of_a_run"].as_array().unwrap().iter().filter_map(Value::as_str);
    let known: BTreeSet<&str> = walked.map(String::as_str).chain(others).collect();
    let all = etcd_variables::ROLES.iter().flat_map(|role| role.variables).map(|variable| variable.name).collect();
    assert_eq!(&known ^ &all, BTreeSet::new());
}

#[test_case("etcd", json!({ "etcd_backup_keep": 3, "etcd_backup_copy_to": [] }), "by_default by_default as_installed by_default"; "none")]
#[test_case("etcd", json!({ "etcd_backup_copy_to": "/mnt", "etcd_monitoring": "yes" }), "present by_default as_installed present"; "named")]
#[test_case("etcd", json!({ "etcd_drill_schedule": "daily", "etcd_defrag_schedule": "False" }), "present present as_installed by_default"; "drills")]
#[test_case("etcd", json!({ "etcd_drill_schedule": "daily", "etcd_backup_schedule": false }), "absent absent absent by_default"; "off")]
#[test_case("etcd", json!({ "etcd_autopilot": "observe" }), "by_default by_default as_installed present"; "observing")]
#[test_case("etcd_monitor", json!({ "etcd_autopilot": "off" }), "absent"; "no autopilot")]
#[test_case("etcd_backup", json!({}), "present by_default as_installed"; "own role")]
#[test_case("etcd_maintain", json!({}), "as_installed"; "a maintenance")]
#[test_case("etcd_maintain", json!({ "etcd_defrag_schedule": "daily" }), "present"; "a maintenance with a schedule")]
#[test_case("etcd", json!({ "etcd_recording": true }), "present by_default present by_default"; "recording")]
#[test_case("etcd", json!({ "etcd_recording": false }), "by_default by_default absent by_default"; "no recording")]
#[test_case("etcd", json!({ "etcd_recording": true, "etcd_backup_schedule": false }), "absent absent present by_default"; "only recording")]
fn the_inventory_decides_about_jobs(role: &str, variables: Value, expected: &str) {
    let result = Run::on("healthy").set(variables).with(json!({ "role": role })).inventory().accepted();
    let desired = result["hosts"][FIRST]["jobs"]["desired"].as_array().unwrap();
    assert_eq!(Vec::from_iter(desired.iter().map(|job| job["presence"].as_str().unwrap())).join(" "), expected);
}

fn with_difference(difference: Value) -> Run {
    Run::on("healthy").edit(|host, facts| {
        if host == FIRST {
            facts["job_differences"] = json!([["backup", difference]]);
        }
    })
}

#[test]
fn one_difference_is_a_step_a_row_a_line_of_the_summary_and_a_finding() {
    let run = with_difference(json!({ "outdated": ["etcd_backup_copy_to"] }));
    let plan = run.converge().accepted();
    assert_eq!((steps::of(&plan["steps"], FIRST), steps::of(&plan["steps"], SECOND)), (vec!["apply_jobs"], vec![]));
    says(&plan["table"], &["update etcd-backup.timer", "etcd_backup_copy_to"]);
    says(&plan["steps"][1]["lines"], &["done - update etcd-backup.timer (192.0.2.11)"]);
    says(&run.status().accepted()["report"], &["differs from the inventory in etcd_backup_copy_to", "-t etcd_jobs"]);
    assert_eq!(run.tags(&["etcd_install", "etcd_config"]).converge().accepted()["steps"], json!([]));
}

#[test]
fn a_blocked_job_is_a_warning() {
    let outcome = with_difference(json!({ "blocked": { "cause": "it is masked" } })).converge().unwrap();
    assert_eq!(outcome.values["steps"], json!([]));
    says(&json!(outcome.warnings), &["backup on 192.0.2.11 cannot be installed or updated: it is masked"]);
}

#[test]
fn a_new_destination_for_unencrypted_copies_is_refused() {
    let run = with_difference(json!({ "blocked": { "cause": "add recipients", "code": "unencrypted_copies" } }));
    run.converge().refused(&[Code::UnencryptedCopies], &["add recipients"]);
    run.tags(&["all"])
        .plan("etcd_backup", json!({ "state": "backup" }))
        .refused(&[Code::UnencryptedCopies], &["add recipients"]);
    run.tags(&["etcd_cert"]).converge().accepted();
}

#[test]
fn an_invalid_receiver_is_refused() {
    let run =
        with_difference(json!({ "blocked": { "cause": "receiver 1 needs a format", "code": "invalid_receiver" } }));
    run.converge().refused(&[Code::InvalidReceiver], &["receiver 1 needs a format"]);
}

#[test]
fn a_new_cluster_gets_backups_and_drills_without_a_line_in_the_summary() {
    let plan = Run::on("fresh").converge().accepted();
    assert!(steps::of(&plan["steps"], FIRST).contains(&"apply_jobs"));
    assert!(!json!([plan["summary"], plan["closing"]]).to_string().contains(".timer"), "{plan:#}");
}

fn findings_with_storage(storage: &Value) -> String {
    let run = Run::on("healthy").edit(|_, facts| facts["backups"]["storage"] = storage.clone());
    run.status().accepted()["report"].to_string()
}

#[test]
fn the_status_names_backups_that_stay_on_the_hosts_and_a_history_that_has_ended() {
    let local = findings_with_storage(&json!({ "is_local": true, "ended_histories": [] }));
    assert!(
        local.contains("NOTE: no backup of cluster etcd leaves its hosts") && !local.contains("CRITICAL"),
        "{local}"
    );

    let lost = findings_with_storage(&json!({ "is_local": false, "ended_histories": ["/b/last.db"] }));
    assert!(
        lost.contains("CRITICAL: cluster etcd has probably lost its data") && lost.contains("/b/last.db"),
        "{lost}"
    );
    assert!(!lost.contains("leaves its hosts"), "{lost}");
}

#[test]
fn the_status_names_recorded_backups_of_which_no_file_is_left() {
    let is_named = |holder: &str| {
        let run = Run::on("healthy").edit(|host, facts| {
            facts["backups"]["taken_at"] = json!("2999-01-01T00:00:00Z");
            facts["backups"]["storage"] =
                json!({ "is_local": true, "has_snapshot": host == holder, "ended_histories": [] });
        });
        run.status().accepted()["report"]
            .to_string()
            .contains("WARNING: no host of cluster etcd has a snapshot any more")
    };
    assert!(is_named("none") && !is_named(FIRST));
}

#[test]
fn a_member_is_not_renamed_after_its_host() {
    let run = Run::on("healthy").set_on(FIRST, json!({ "etcd_seq": null }));
    run.converge().refused(&[Code::MemberRenamed], &["etcd_name: etcd-1"]);
    says(&run.status().accepted()["report"], &["the inventory cannot be applied", "etcd_name: etcd-1"]);
    run.set_on(FIRST, json!({ "etcd_name": "etcd-1" })).converge().accepted();
}

#[test]
fn only_the_first_start_may_create_a_cluster() {
    let host = &Run::on("fresh").converge().accepted()["hosts"][FIRST];
    let config = &host["configuration"]["config"];
    assert_eq!(
        [&config["initial-cluster-state"], &host["serving_config"]["initial-cluster-state"]],
        ["new", "existing"]
    );
    assert_eq!(config["initial-cluster-token"], host["token"]);
    assert_eq!(config["peer-transport-security"]["allowed-hostname"][0], host["restriction"]["name"]);
}

#[test_case("etcd_conf", [true, true, false])]
#[test_case("etcd_env", [false, true, false])]
#[test_case("etcd_cert", [false, false, true])]
fn a_tag_writes_only_its_part(tag: &str, expected: [bool; 3]) {
    let written = &Run::on("fresh").tags(&[tag]).converge().accepted()["hosts"][FIRST]["configuration"];
    assert_eq!([&written["config"], &written["files"][0], &written["certificate"]].map(Value::is_object), expected);
}

#[test]
fn a_host_that_only_needs_a_certificate_keeps_its_files() {
    let run = Run::on("healthy").edit(|host, facts| match host {
        FIRST => facts["configuration_changes"] = json!(["/etc/etcd/etcd.conf"]),
        _ => facts["certificate_request"]["needed"] = json!(true),
    });
    let plan = run.converge().accepted();
    assert_eq!(steps::of(&plan["steps"], SECOND)[..2], ["configure", "install_certificate"]);
    let [first, second] = [FIRST, SECOND].map(|host| &plan["hosts"][host]["configuration"]);
    assert!(first["certificate"].is_null() && second["config"].is_null() && second["files"] == json!([]));
    assert_eq!(second["certificate"]["common_name"], "etcd-2");
}

/// The options of a plan after the monitoring host has returned this.
fn watched(state: &str, mut result: Value) -> Value {
    result["item"] = json!({ "host": "watcher", "dir": "" });
    json!({ "state": state, "inspected": true, "monitors": ["watcher"], "servers": { FIRST: { "results": [result] } } })
}

#[test]
fn monitoring_hosts_are_compared_before_the_plan() {
    let plan = |options| Run::on("healthy").plan("etcd", options).accepted();
    let first = plan(json!({ "state": "start", "monitors": ["watcher"] }));
    assert_eq!(steps::of(&first["steps"], FIRST), ["inspect_monitors", "plan_again"]);
    for result in [json!({ "changes": [] }), json!({ "unreachable": true, "msg": "no route" })] {
        assert_eq!(plan(watched("start", result))["steps"], json!([]));
    }
    let due = plan(watched("start", json!({ "changes": ["etcd-3.yml"] })));
    assert_eq!((steps::of(&due["steps"], FIRST), &due["monitors"][0]["host"]), (vec!["register"], &json!("watcher")));
    says(&due["table"], &["watcher", "etcd-3.yml"]);
    says(&due["summary"], &["done - update monitoring (watcher)"]);
}

#[test]
fn monitoring_needs_servers_that_scrape_and_evaluate() {
    let plan = |result| Run::on("healthy").plan("etcd_monitor", watched("monitor", result));
    plan(json!({})).refused(&[Code::ServerMissing], &["no server on watcher scrapes", "apt install prometheus"]);
    plan(json!({ "scrapes": true })).refused(&[Code::ServerMissing], &["start vmalert"]);
    let both = plan(json!({ "scrapes": true, "evaluates": true })).accepted();
    assert_eq!(steps::in_role("etcd_monitor", &both["steps"], FIRST), ["apply_jobs", "register"]);
}

#[test]
fn without_monitoring_hosts_the_controller_gets_their_files() {
    let monitors = |value| {
        Run::on("healthy")
            .set(json!({ "etcd_monitoring": value }))
            .with(json!({ "configures": true }))
            .inventory()
            .accepted()["monitors"]
            .clone()
    };
    assert!(monitors(true)[0]["dir"].as_str().unwrap().ends_with("files/monitoring"));
    assert_eq!(monitors(false), json!([]));
}

#[test]
fn a_lost_file_of_a_job_comes_back_from_another_member() {
    let file = "/etc/etcd/backup.json";
    let lost = with_difference(json!({ "blocked": { "cause": "it is damaged", "lost": file } }));
    let with = |text: &'static str| {
        lost.edit(|host, facts| facts["schedules"] = json!({ file: if host == SECOND { text } else { "{" } }))
    };
    let plan = with(r#"{"keep": 100}"#).converge().accepted();
    assert_eq!(steps::of(&plan["steps"], FIRST), ["apply_jobs"]);
    assert_eq!(plan["hosts"][FIRST]["replacements"], json!({ file: r#"{"keep": 100}"# }));
    assert_eq!(plan["hosts"][SECOND]["replacements"], json!({}));
    says(&plan["table"], &["/etc/etcd/backup.json (the values of 192.0.2.12)"]);
    let plan = with("{").converge().accepted();
    assert_eq!(plan["steps"], json!([]));
    says(&plan["warnings"], &["cannot be installed or updated: it is damaged"]);
}

#[test]
fn no_advice_for_a_timer_applies_defaults() {
    let run = Run::on("healthy").edit(|host, facts| {
        let mut timer = facts["unit"].clone();
        timer["name"] = json!("etcd-drill.timer");
        let mut scheduled = json!({ "job": "drill", "timer": timer, "service": facts["unit"], "missing": [] });
        scheduled["timer"]["active_state"] = json!(if host == FIRST { "inactive" } else { "active" });
        scheduled["overrides"] = json!(Vec::from_iter((host == SECOND).then_some("/etc/systemd/own.conf")));
        facts["timers"] = json!(Vec::from_iter([FIRST, SECOND].contains(&host).then_some(scheduled)));
        facts["schedules"] =
            json!({ "/etc/systemd/system/etcd-backup.timer": format!("OnCalendar={}", host == FIRST) });
    });
    let report = &run.status().accepted()["report"];
    says(
        report,
        &[
            "etcd-drill.timer is inactive: ./etcd.yml -l etcd -t etcd_jobs",
            "take the times out of /etc/systemd/own.conf",
            "set etcd_drill_schedule in the inventory, and run ./etcd.yml -l etcd -t etcd_jobs",
            "different schedules for backups: set etcd_backup_schedule",
        ],
    );
    assert!(!report.to_string().contains("etcd_backup_conf"), "{report:#}");
}

#[test]
fn backups_that_are_turned_off_name_their_variable() {
    let run = Run::on("healthy").without_jobs().set(json!({ "etcd_backup_schedule": false }));
    says(&run.status().accepted()["report"], &["because etcd_backup_schedule is false"]);
    let plan = run.tags(&["all"]).plan("etcd_backup", json!({ "state": "backup" })).accepted();
    says(&plan["warnings"], &["because etcd_backup_schedule is false"]);
}

/// The hosts have the timer of this job, and the inventory does not name it.
fn with_timer(name: &str, hosts: &[&str]) -> Run {
    Run::on("healthy").without_jobs().edit(|host, facts| {
        if hosts.contains(&host) {
            facts["schedules"] = json!({ format!("/etc/systemd/system/etcd-{name}.timer"): "OnCalendar=daily" });
        }
    })
}

#[test_case("backup", "no backup is scheduled on 192.0.2.13", "set etcd_backup_schedule")]
#[test_case("drill", "no restore drill is scheduled on 192.0.2.13", "set etcd_drill_schedule")]
fn a_member_without_a_job_of_the_others_is_a_warning_and_a_finding(name: &str, what: &str, next: &str) {
    let run = with_timer(name, &[FIRST, SECOND]);
    says(&run.converge().accepted()["warnings"], &[what, next]);
    says(&run.status().accepted()["report"], &[what, next]);
}

#[test]
fn a_step_that_runs_reports_a_blocked_job_itself() {
    let run = Run::on("healthy").edit(|_, facts| {
        facts["job_differences"] =
            json!([["backup", { "blocked": { "cause": "it is masked" } }], ["autopilot", "missing"]]);
    });
    let outcome = run.converge().unwrap();
    assert_eq!(steps::of(&outcome.values["steps"], FIRST), ["apply_jobs"]);
    assert!(outcome.warnings.iter().all(|warning| !warning.contains("masked")), "{:?}", outcome.warnings);
}

#[test]
fn etcd_clean_installs_the_jobs_of_the_inventory_and_names_the_others() {
    let variables = json!({ "etcd_clean": true, "etcd_backup_schedule": "daily" });
    let run = Run::on("healthy")
        .without_jobs()
        .edit(|_, facts| facts["schedules"] = json!({ "/etc/systemd/system/etcd-recorder.service": "" }))
        .set(variables)
        .edit(|_, facts| {
            facts["job_differences"] = json!([["backup", { "unlisted": ["etcd_backup_keep: 100"] }]]);
        });
    let plan = run.plan("etcd", json!({ "state": "start", "starts": true, "inspected": true })).accepted();
    says(&plan["table"], &["install etcd-backup.timer"]);
    says(&plan["warnings"], &["which lacks: etcd-recorder.service; etcd_backup_keep: 100"]);
}

#[test]
fn a_removal_names_the_jobs_and_the_run_that_updates_targets_on_the_controller() {
    let run = with_timer("autopilot", &[FIRST]).limit(&[FIRST]);
    says(&run.remove().accepted()["summary"], &["done - delete the configuration, etcd-autopilot.timer (192.0.2.11)"]);
    let watched = run.set(json!({ "etcd_monitoring": true })).remove().accepted();
    says(&watched["summary"], &["./etcd.yml -l etcd -t etcd_conf,etcd_register"]);
}

#[test]
fn a_forced_restart_is_not_forced_after_a_failure() {
    let host = &Run::on("healthy").force("restart").converge().accepted()["hosts"][FIRST];
    assert_eq!([&host["forces_restart_until_failure"], &host["forces_restart"]], [true, false]);
}

#[test]
fn no_advice_brings_back_a_job_that_is_turned_off() {
    let run = with_timer("drill", &[FIRST]).set(json!({ "etcd_drill_schedule": false })).edit(|host, facts| {
        let mut timer = facts["unit"].clone();
        timer["load_state"] = json!("masked");
        let scheduled = json!({ "job": "drill", "timer": timer, "service": facts["unit"], "missing": [] });
        facts["timers"] = json!(Vec::from_iter((host == FIRST).then_some(scheduled)));
    });
    let report = run.status().accepted()["report"].to_string();
    assert!(!report.contains("scheduled restore drill"), "{report}");
}

#[test]
fn the_summary_says_when_the_first_backup_is_taken() {
    let plan = Run::on("healthy").edit(|_, facts| facts["job_differences"] = json!([["backup", "missing"]]));
    let lines = &plan.converge().accepted()["summary_of_jobs"];
    says(&lines["backup"], &["done - install etcd-backup.timer", "now: ./etcd-backup.yml -l etcd -t etcd_backup_run"]);
    assert_eq!(lines["autopilot"], json!([]));
    let one = with_difference(json!("missing")).converge().accepted();
    assert!(!one["closing"].to_string().contains("first backup"), "{one:#}");
}

#[test]
fn a_monitoring_host_without_a_running_server_is_a_finding() {
    let mut options = watched("status", json!({ "missing": ["start Prometheus"] }));
    options["hosts"] = json!(crate::HOSTS);
    let status = Run::on("healthy").plan("etcd_status", options).accepted();
    says(&status["report"], &["the monitoring host watcher watches nothing: start Prometheus"]);
}
