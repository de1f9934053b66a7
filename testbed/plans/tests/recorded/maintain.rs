//! Maintenance that would interrupt a cluster, and what the status reports.

use crate::FIRST;
use crate::run::Run;
use crate::verdict::{Verdict, says};
use etcd_errors::Code;
use etcd_plans::hosts_of;
use serde_json::{Value, json};
use test_case::test_case;

#[test]
fn no_defragmentation_while_a_member_is_down() {
    fragmented("member_down")
        .maintain("all")
        .refused(&[Code::DefragUnsafe], &["etcd-3", "does not serve", "./etcd-status.yml -l etcd"]);
    says(&fragmented("healthy").maintain("all").accepted()["table"], &["defragment"]);
}

#[test]
fn parts_of_a_cluster_are_not_stopped() {
    let run = Run::on("healthy");
    run.limit(&[FIRST]).maintain("etcd_stop").refused(&[Code::PartialStop], &["cluster etcd is stopped as a whole"]);
    assert!(hosts_of(&run.maintain("etcd_stop").accepted(), "stop")[0].is_string());
}

#[test]
fn a_cluster_in_use_is_stopped_only_by_force() {
    let run = Run::on("in_use");
    run.maintain("etcd_stop").refused(&[Code::StopInUse], &["cluster etcd is in use", "-e etcd_force=in_use"]);
    assert!(hosts_of(&run.force("in_use").maintain("etcd_stop").accepted(), "stop")[0].is_string());
}

#[test_case("fresh", true, "CRITICAL: cluster etcd does not exist yet: create it with ./etcd.yml"; "fresh")]
#[test_case("healthy", false, "cluster etcd serves, with 3 of 3 members"; "healthy")]
fn the_status_is_critical_without_a_cluster(situation: &str, critical: bool, line: &str) {
    let status = Run::on(situation).status().accepted();
    assert_eq!(status["critical"], critical);
    says(&status["report"], &[line]);
}

#[test]
fn a_cluster_that_uses_http_is_not_reported_as_stopped() {
    let report = &Run::on("http").status_from("host").accepted()["report"];
    says(report, &["cluster etcd cannot be queried", "use http"]);
    assert!(!report.to_string().contains("is stopped") && !report.to_string().contains("down"), "{report:#}");
}

#[test]
fn no_timers_where_no_backup_can_succeed() {
    Run::on("http").backup().refused(&[Code::BackupImpossible], &["use http", "./etcd-adopt.yml"]);
    Run::on("fresh")
        .backup()
        .refused(&[Code::BackupImpossible], &["it has no member on", "run ./etcd.yml first, or ./etcd-recover.yml"]);
    Run::on("healthy").backup().accepted();
    let outdated = Run::on("healthy").set(json!({ "etcd_cluster": "former" }));
    outdated.backup().refused(&[Code::BackupImpossible], &["runs as etcd-1, but this inventory names it former-1"]);
}

#[test_case(1_000_000, true; "a raised quota")]
#[test_case(21_000, false; "a quota that is still too small")]
fn nospace_is_disarmed_or_named(quota: u64, disarms: bool) {
    let run = Run::on("healthy").edit(|_, facts| {
        match facts["cluster"].get_mut("alarms") {
            Some(alarms) => *alarms = json!([{ "kind": "NOSPACE", "member_id": null }]),
            None => facts["serving"] = json!(false),
        }
        let members = facts["cluster"].get_mut("members").and_then(Value::as_array_mut);
        for size in members.into_iter().flatten().filter_map(|member| member.pointer_mut("/status/db_size")) {
            *size = json!(20_480_000);
        }
    });
    let plan = run.set(json!({ "etcd_quota_backend_bytes": quota * 1000 })).converge().accepted();
    assert_eq!(crate::steps::of(&plan["steps"], FIRST).contains(&"disarm"), disarms);
    assert_eq!(plan["warnings"].to_string().contains("NOSPACE, and accepts no writes"), !disarms);
}

/// The situation with a gigabyte of unused space in each database. Sizes are not recorded.
fn fragmented(situation: &str) -> Run {
    Run::on(situation).edit(|_, facts| {
        let members = facts["cluster"].get_mut("members").and_then(Value::as_array_mut);
        for size in members.into_iter().flatten().filter_map(|member| member.pointer_mut("/status/db_size")) {
            *size = json!(1_000_000_000);
        }
    })
}

#[test_case(["02:00", "02:00", "02:00"], Some("192.0.2.11, 192.0.2.12, 192.0.2.13"); "the same time")]
#[test_case(["02:00", "2:14", "03:00"], Some("192.0.2.11, 192.0.2.12"); "too close")]
#[test_case(["23:55", "02:00", "00:05"], Some("192.0.2.11, 192.0.2.13"); "around midnight")]
#[test_case(["02:00", "now", "+5"], Some("192.0.2.12, 192.0.2.13"); "after the upgrade")]
#[test_case(["2:00", "2:15", "02:30"], None; "staggered")]
fn the_status_names_hosts_that_reboot_by_themselves_at_the_same_time(times: [&str; 3], together: Option<&str>) {
    let times = json!({ "192.0.2.11": times[0], "192.0.2.12": times[1], "192.0.2.13": times[2] });
    let run = Run::on("healthy").edit(|host, facts| facts["host"]["automatic_reboot"] = times[host].clone());
    let status = run.status().accepted()["status"].to_string();
    let named = status.split_once("may reboot ").map(|(_, rest)| rest.split_once(" at once").unwrap().0);
    assert_eq!(named, together, "{status}");
}
