//! How clusters are, and what they need.

/// What the status finds on single members.
mod members;
/// The findings about recorders.
pub(crate) mod recording;

use crate::upgrade::scene::{Scene, down};
use proptest::prelude::*;
use serde_json::{Value, json};
use test_case::test_case;

/// A healthy cluster, with a release without known problems.
pub(crate) fn healthy() -> Scene {
    Scene::new(&["3.6.17"; 3], "3.6").ask("state", "status")
}

fn findings(plan: &Value) -> Vec<(&str, &str)> {
    let findings = plan["status"]["etcd"]["findings"].as_array().unwrap();
    findings.iter().map(|one| (one["urgency"].as_str().unwrap(), one["message"].as_str().unwrap())).collect()
}

#[test]
fn a_healthy_cluster_needs_nothing() {
    let mut arguments = healthy().arguments(&[]);
    for facts in arguments["observed"].as_object_mut().unwrap().values_mut() {
        (facts["space"], facts["timers"]) = (json!({ "data": 1_u64 << 40, "wal": null }), json!([]));
    }
    let plan: Value = crate::run(arguments).unwrap().values.into();
    assert_eq!((findings(&plan), &plan["critical"]), (Vec::new(), &json!(false)));
    let report: Vec<&str> = plan["report"].as_array().unwrap().iter().map(|line| line.as_str().unwrap()).collect();
    assert_eq!(report[0], "cluster etcd serves, with 3 of 3 members");
    assert!(report[1].starts_with("MEMBER  HOST") && report.len() == 6, "{report:#?}");
    assert!(
        report[2].contains("etcd-1") && report[2].contains("leader") && report[2].contains("3.6.17"),
        "{report:#?}"
    );
}

#[test_case(healthy().with(2, |member| *member = down(member.version)), "warning", "etcd-3 (3) on 10.0.0.3 does not serve", "start it with ./etcd.yml"; "a stopped member")]
#[test_case(healthy().with(2, |member| (member.serves, member.data) = (false, false)), "warning", "etcd-3 (3) on 10.0.0.3 does not serve", "./etcd-recover.yml"; "lost data")]
#[test_case(healthy().with(2, |member| member.learner = true), "warning", "is still a learner", "./etcd.yml -l 10.0.0.3"; "a learner")]
#[test_case(healthy().with(2, |member| member.reachable = false), "warning", "10.0.0.3 cannot be reached over SSH", "but its member serves"; "a host that cannot be reached")]
#[test_case(healthy().with(2, |member| member.known = false), "warning", "is not in the inventory", "etcd_rm_members"; "a member that the inventory lacks")]
#[test_case(healthy().alarm("NOSPACE"), "critical", "the alarm NOSPACE", "./etcd-recover.yml"; "no space")]
#[test_case(healthy().alarm("CORRUPT"), "critical", "the alarm CORRUPT", "./etcd-recover.yml"; "different data")]
fn each_finding_has_the_next_step(scene: Scene, urgency: &str, what: &str, next: &str) {
    let plan = scene.plan();
    let found = findings(&plan);
    let wanted = |(of, message): &(&str, &str)| *of == urgency && message.contains(what) && message.contains(next);
    assert!(found.iter().any(wanted), "{found:#?}");
    let lacks_a_voter = scene.members.iter().any(|member| !member.serves);
    assert_eq!(plan["critical"], urgency == "critical" || lacks_a_voter);
}

/// The status of a healthy cluster, after a change to the facts of each host.
fn edited(edit: impl Fn(usize, &mut Value)) -> Value {
    let mut arguments = healthy().arguments(&[]);
    for index in 0..3 {
        edit(index, &mut arguments["observed"][healthy().host(index)]);
    }
    crate::run(arguments).unwrap().values.into()
}

#[track_caller]
fn assert_critical(plan: &Value, code: &str, part: &str) {
    let found = plan["status"]["etcd"]["findings"].as_array().unwrap().iter().find(|finding| finding["code"] == code);
    let is_named =
        found.is_some_and(|one| one["urgency"] == "critical" && one["message"].as_str().unwrap().contains(part));
    assert!(is_named && plan["critical"] == true, "{plan:#}");
}

#[test]
fn members_whose_data_differs_are_critical() {
    let one = healthy().with(1, |member| member.hash = 8);
    assert_critical(&one.plan(), "data", "the data of etcd-2 (2) differs");
    assert_critical(&one.with(2, |member| member.hash = 9).plan(), "data", "no majority");

    let shorter = edited(|_, facts| {
        let hashes = &mut facts["cluster"]["hashes"];
        (hashes["revisions"], hashes["incomplete"]) = (json!({ "1": 6, "2": 6, "3": 5 }), json!(["3"]));
    });
    assert_critical(&shorter, "data", "the data of etcd-3 (3) differs");

    let outvoted = edited(|_, facts| {
        let hashes = &mut facts["cluster"]["hashes"];
        (hashes["revisions"], hashes["incomplete"]) = (json!({ "1": 6, "2": 5, "3": 5 }), json!(["2", "3"]));
    });
    assert_critical(&outvoted, "data", "lack revisions that etcd-1 (1) has");
}

#[test]
fn a_comparison_that_has_failed_is_reported_as_not_made() {
    let plan = edited(|_, facts| {
        (facts["cluster"]["hashes"], facts["cluster"]["not_compared"]) = (Value::Null, json!("no room"));
    });
    assert_eq!(plan["status"]["etcd"]["not_checked"][0], json!({ "code": "data", "reason": "no room" }));
    assert!(plan["report"].to_string().contains("not checked: data (no room)"), "{plan:#}");
}

#[test]
fn hosts_that_form_several_clusters_are_critical() {
    let twins = edited(|_, facts| {
        facts["data"]["member_id"] = json!("1");
        facts["cluster"]["members"].as_array_mut().unwrap().truncate(1);
    });
    assert_critical(&twins, "split", "3 separate clusters");

    let minority = edited(|index, facts| facts["cluster"]["id"] = json!(if index == 2 { "other" } else { "etcd" }));
    assert_critical(&minority, "split", "10.0.0.3 (ID other");
}

#[test_case(3, 1, true)]
#[test_case(4, 1, true)]
#[test_case(5, 1, false)]
#[test_case(5, 2, true)]
#[test_case(2, 0, false)]
#[test_case(1, 0, false)]
fn a_cluster_that_has_lost_its_last_spare_voter_is_critical(voters: usize, lost: usize, critical: bool) {
    let scene = Scene::new(&vec!["3.6.17"; voters], "3.6").ask("state", "status").ask("page", true);
    let plan = (0..lost).fold(scene, |scene, index| scene.with(index, |member| *member = down(member.version))).plan();
    assert_eq!(plan["critical"], critical, "{plan:#}");
    let page = plan["page"].as_str().unwrap();
    assert_eq!((page.contains("<h2 class=\"bad\">"), page.contains("<h2 class=\"good\">")), (critical, lost == 0));
}

#[test_case("/timer/active_state", "inactive", "etcd-drill.timer is inactive: ./etcd.yml -l etcd -t etcd_jobs")]
#[test_case("/timer/unit_file_state", "disabled", "etcd-drill.timer does not start at boot")]
#[test_case("/timer/sub_state", "elapsed", "etcd-drill.timer has no next time")]
#[test_case("/service/load_state", "masked", "systemctl unmask etcd-drill.service")]
#[test_case("/service/active_state", "failed", "the last restore drill on 10.0.0.2 failed")]
fn timers_that_stop_or_fail_are_named(pointer: &str, value: &str, part: &str) {
    let unit = |name: &str, state: &str| {
        json!({ "name": name, "load_state": "loaded", "active_state": state, "sub_state": "", "unit_file_state": "enabled",
                "fragment_path": "", "need_daemon_reload": false, "main_pid": 0, "result": "", "error": null })
    };
    let mut timer = json!({ "job": "drill", "timer": unit("etcd-drill.timer", "active"),
                            "service": unit("etcd-drill.service", "inactive"), "missing": [] });
    let mut arguments = healthy().arguments(&[]);
    for index in 0..3 {
        arguments["observed"][healthy().host(index)]["timers"] = json!([timer]);
    }
    assert_eq!(messages(arguments.clone()), [""; 0]);
    *timer.pointer_mut(pointer).unwrap() = value.into();
    arguments["observed"][healthy().host(1)]["timers"] = json!([timer]);
    let found = messages(arguments);
    assert!(matches!(&found[..], [one] if one.contains(part)), "{found:?}");
}

#[test_case(json!({ "certificate_days": 300 }), None)]
#[test_case(json!({ "certificate_days": 2, "certify": true }), Some(("warning", "expires in 2 days: ./etcd-consumers.yml -l etcd")))]
#[test_case(json!({ "certificate_days": 2 }), Some(("warning", "raise etcd_cert_validity")))]
#[test_case(json!({ "certificate_days": -1, "certify": true }), Some(("critical", "application pg on db has expired")))]
#[test_case(json!({ "actions": ["write /etc/p.yml"] }), Some(("warning", "is not up to date (write /etc/p.yml)")))]
#[test_case(json!({ "unreachable": true, "msg": "timed out" }), Some(("warning", "cannot be checked (timed out)")))]
fn applications_are_checked(mut result: Value, wanted: Option<(&str, &str)>) {
    result["item"] = json!({ "name": "pg", "host": "db" });
    let registered = json!({ "10.0.0.1": { "results": [result] }, "10.0.0.2": { "skipped": true } });
    let plan = healthy().ask("consumers", registered).plan();
    let found = findings(&plan);
    assert_eq!(found.len(), usize::from(wanted.is_some()), "{found:?}");
    assert!(wanted.is_none_or(|(urgency, part)| found[0].0 == urgency && found[0].1.contains(part)), "{found:?}");
}

#[test]
fn a_cluster_without_a_leader_is_critical() {
    let stopped = |count: usize| {
        (0..count).fold(healthy(), |scene, index| scene.with(index, |member| *member = down(member.version)))
    };
    let plan = stopped(3).plan();
    assert!(plan["critical"] == true && findings(&plan)[0].1.contains("start it with ./etcd.yml"), "{plan:#}");
    let plan = stopped(2).plan();
    assert!(plan["critical"] == true && findings(&plan)[0].1.contains("./etcd-recover.yml"), "{plan:#}");
}

#[test]
fn a_database_with_much_unused_space_is_named() {
    let plan = healthy().sizes(10_000_000_000, 1_000_000_000).plan();
    assert!(findings(&plan).iter().any(|(_, message)| message.contains("./etcd-maintain.yml -l etcd")), "{plan:#}");
}

/// What a healthy cluster needs if a host says this.
fn with_fact(host: usize, name: &str, value: Value) -> Vec<String> {
    let mut arguments = healthy().arguments(&[]);
    arguments["observed"][healthy().host(host)][name] = value;
    messages(arguments)
}

pub(crate) fn messages(arguments: Value) -> Vec<String> {
    let plan: Value = crate::run(arguments).unwrap().values.into();
    findings(&plan).iter().map(|(urgency, message)| format!("{urgency}: {message}")).collect()
}

#[test]
fn a_slow_disk_is_named_and_not_what_waits_for_it() {
    let timing = |operation: &str, p99: u64| {
        let total = json!({ "count": 500, "p50": p99 / 2, "p99": p99 });
        json!({ "operation": operation, "peer": "", "total": total, "recent": null, "before": null })
    };
    let perf = |fsync: u64| {
        let timings = [timing("fsync", fsync), timing("apply", 300_000)];
        json!({ "known": { "member": "1", "heartbeat": 100_000, "seconds": null, "timings": timings } })
    };
    let found = with_fact(1, "perf", perf(200_000));
    assert!(
        found.len() == 1 && found[0].starts_with("warning: etcd-2 on 10.0.0.2 takes 200 ms to sync its log"),
        "{found:?}"
    );
    let found = with_fact(1, "perf", perf(2_000));
    assert!(found.len() == 1 && found[0].starts_with("note: etcd-2 on 10.0.0.2 takes 300 ms to apply"), "{found:?}");
}

#[test]
fn a_wrong_clock_is_named() {
    let found = with_fact(1, "clock", json!(1_767_323_045_i64 - 7200));
    assert!(
        matches!(&found[..], [one] if one.starts_with("warning: the clock of 10.0.0.2 is 7200 s behind")),
        "{found:?}"
    );
    assert_eq!(with_fact(1, "clock", json!(1_767_323_045_i64 + 10)), [""; 0]);
}

#[test]
fn the_last_drill_of_each_destination_is_reported() {
    let (mut arguments, time) = (healthy().arguments(&[]), "2026-01-02T02:04:05Z");
    let destinations = ["s3://b", "/mnt/nas"].map(|place| json!({ "destination": place, "taken_at": time }));
    arguments["observed"][healthy().host(0)]["backups"] = json!({ "destinations": destinations });
    arguments["observed"][healthy().host(1)]["backups"] = json!({ "drilled_copies": { "s3://b": time } });
    let report = crate::run(arguments).unwrap().values["report"].to_string();
    assert!(
        report.contains("restore drill: never, from /mnt/nas: never, from s3://b: 2026-01-02T02:04:05Z"),
        "{report}"
    );
}

#[test]
fn failed_and_old_backups_are_named() {
    let backups = |taken_at: &str, error: Option<&str>| {
        with_fact(
            0,
            "backups",
            json!({ "taken_at": taken_at, "error": error, "drilled_at": null, "drill_error": null, "destinations": [] }),
        )
    };
    assert_eq!(backups("2026-01-02T02:04:05Z", None), [""; 0]);
    let failed = backups("2026-01-02T02:04:05Z", Some("no room"));
    assert!(matches!(&failed[..], [one] if one.contains("on 10.0.0.1 failed (no room)")), "{failed:?}");
    let old = backups("2025-12-30T02:04:05Z", None);
    assert!(matches!(&old[..], [one] if one.contains("is 3 days old")), "{old:?}");
}

#[test]
fn the_page_has_all_of_it_and_loads_nothing() {
    let plan = healthy().alarm("NOSPACE").ask("page", true).plan();
    let page = plan["page"].as_str().unwrap();
    for finding in findings(&plan) {
        assert!(page.contains(finding.1), "{}", finding.1);
    }
    assert!(page.contains("<td data-of=\"ROLE\">leader") && !page.contains("://"), "{page}");
    assert_eq!(healthy().plan()["page"], Value::Null);
}

proptest! {
    /// Whatever the hosts say, there is a status, the most urgent findings come first, and each names a command or what to do.
    #[test]
    fn there_is_always_a_status(hosts in proptest::collection::vec(any::<(bool, bool, bool, bool, bool)>(), 3)) {
        let scene = hosts.iter().enumerate().fold(healthy(), |scene, (index, (serves, data, reachable, learner, asked))| {
            scene.with(index, |member| {
                (member.serves, member.data, member.reachable, member.learner, member.asked) = (*serves, *data || *serves, *reachable, *learner, *asked);
            })
        });
        let plan = scene.plan();
        let order = ["critical", "warning", "note"];
        let urgencies: Vec<usize> = findings(&plan).iter().map(|(urgency, _)| order.iter().position(|one| one == urgency).unwrap()).collect();
        prop_assert!(urgencies.is_sorted());
        prop_assert_eq!(plan["critical"].as_bool().unwrap(), urgencies.contains(&0));
        prop_assert_eq!(plan["warning"].as_bool().unwrap(), urgencies.contains(&0) || urgencies.contains(&1));
        prop_assert!(findings(&plan).iter().all(|(_, message)| message.contains(": ")));
    }
}
