//! Restores that are refused before the first member stops.

use crate::run::{Run, call};
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, THIRD};
use etcd_errors::Code;
use etcd_modules::EtcdPlan;
use serde_json::json;
use test_case::test_case;

#[test_case("healthy")]
#[test_case("all_data_lost")]
fn a_good_snapshot_is_restored_on_all_hosts(situation: &str) {
    let plan = Run::on(situation).restore("good").accepted();
    assert!(HOSTS.iter().all(|host| plan["hosts"][host]["restores"] == true), "{plan}");
}

#[test_case(false, &[Code::InvalidRestore], &["etcd_snapshot is not set", "-e etcd_snapshot=HOST:/FILE"]; "restore")]
#[test_case(true, &[Code::RollbackImpossible], &["nothing to roll back"]; "rollback")]
fn neither_a_snapshot_nor_an_earlier_restore(rollback: bool, codes: &[Code], parts: &[&str]) {
    let options = json!({ "snapshot": "", "file": null, "verified": { "skipped": true }, "rollback": rollback });
    Run::on("healthy").restore_with("good", options).refused(codes, parts);
}

#[test_case("flipped", &["is damaged", "do not restore from it"]; "one byte changed")]
#[test_case("missing", &["on 192.0.2.11: cannot verify", "No such file", "etcd_snapshot=HOST:/FILE"]; "missing")]
#[test_case("text", &["is not a snapshot of etcd"]; "another file")]
fn files_that_fail_verification(file: &str, parts: &[&str]) {
    Run::on("healthy").restore(file).refused(&[Code::InvalidSnapshot], parts);
}

#[test]
fn a_database_without_a_hash_is_restored_only_by_force() {
    let run = Run::on("healthy");
    run.restore("copy").refused(&[Code::InvalidSnapshot], &["it has no SHA-256", "-e etcd_force=unhashed"]);
    run.force("unhashed").restore("copy").accepted();
}

#[test_case("etcd-9:/it.db", &["etcd-9 in etcd_snapshot is not a host in the inventory", "HOST:/FILE"]; "unknown host")]
#[test_case("192.0.2.11:it.db", &["has no absolute path", "use 192.0.2.11:/it.db"]; "relative path")]
#[test_case("192.0.2.11:/.quorum-restore-0123456789abcdef.db", &["rename it first"]; "copy of another restore")]
fn unusable_locations_of_snapshots(named: &str, parts: &[&str]) {
    Run::on("healthy").with_snapshot(named).inventory().refused(&[Code::SnapshotLocation], parts);
}

#[test]
fn a_snapshot_has_to_fit_into_the_quota() {
    let run = Run::on("healthy").set_on(THIRD, json!({ "etcd_quota_backend_bytes": "64MB" }));
    let mut verified = run.recording.result(FIRST, "verify_good").clone();
    verified["snapshot"]["size"] = json!(64 << 20);
    run.restore_with("good", json!({ "verified": verified })).refused(
        &[Code::SnapshotExceedsQuota],
        &["has 67108864 bytes, and the quota of cluster etcd is 67108864", "./etcd.yml -t etcd_config"],
    );
    let raised = run.set(json!({ "etcd_quota_backend_bytes": "65MB" }));
    raised.restore_with("good", json!({ "verified": verified })).accepted();
}

#[test]
fn keys_that_no_snapshot_holds_are_named() {
    let serving = Run::on("healthy").edit(|host, facts| {
        if host == THIRD && facts["cluster"].is_object() {
            facts["cluster"]["v2_keys"] = true.into();
        }
    });
    says(&serving.status().accepted()["report"], &["cluster etcd has keys of etcd's v2 API", "no snapshot holds"]);
    says(
        &serving.restore("good").accepted()["warnings"],
        &["has keys of etcd's v2 API", "restored cluster lacks them"],
    );
    let stopped = Run::on("stopped").edit(|_, facts| facts["host"]["configured"]["known"]["enables_v2"] = true.into());
    says(&stopped.restore("good").accepted()["warnings"], &["may have keys of etcd's v2 API"]);
    assert!(!Run::on("stopped").restore("good").accepted().to_string().contains("v2 API"));
}

#[test]
fn a_protected_cluster_is_not_restored() {
    let run = Run::on("healthy").set_on(FIRST, json!({ "etcd_safeguard": "true" }));
    run.restore("good")
        .refused(&[Code::RestoreSafeguard], &["etcd_safeguard is true on 192.0.2.11", "-e etcd_safeguard=false"]);
    run.set(json!({ "etcd_safeguard": "false" })).restore("good").accepted();
}

#[test]
fn a_cluster_in_use_is_restored_only_by_force() {
    let run = Run::on("in_use");
    run.restore("good")
        .refused(&[Code::RestoreInUse], &["cluster etcd is in use", "pg-main", "1 live lease", "-e etcd_force=in_use"]);
    run.force("in_use").restore("good").accepted();
}

#[test]
fn a_member_without_a_quorum_is_not_in_use_for_a_recovery() {
    let run = Run::on("no_quorum");
    run.restore("good")
        .refused(&[Code::RestoreInUse], &["the clients of cluster etcd are unknown", "-e etcd_force=in_use"]);
    run.restore_with("good", json!({ "recovers": true })).accepted();
}

#[test]
fn a_restore_needs_all_hosts_of_the_cluster() {
    let run = Run::on("healthy");
    run.limit(&[FIRST]).restore("good").refused(
        &[Code::RestoreHostNotReady],
        &["192.0.2.12, 192.0.2.13 of cluster etcd is left out of the run", "run it without -l"],
    );
    run.without_ssh(THIRD).restore("good").refused(
        &[Code::RestoreHostNotReady],
        &["192.0.2.13 cannot be reached", "if it is gone for good, remove it from the inventory first"],
    );
}

#[test]
fn a_host_without_the_tool_ends_the_restore() {
    let run = Run::on("without_tools");
    let plan = run.restore("good").accepted();
    let predicted = json!({ FIRST: run.recording.result(FIRST, "predict") });
    let ready =
        call::<EtcdPlan>(json!({ "state": "restore_ready", "restore": plan["restore"], "predicted": predicted }))
            .accepted();
    says(
        &ready["restore"]["refused"],
        &["cluster etcd is as it was", "192.0.2.11: there is no etcdutl on this host", "run the same command again"],
    );
    assert_eq!(ready["restore"]["sends"], false);
}

#[test]
fn only_a_restore_continues_after_an_interrupted_one() {
    // The hosts have the records that the plan lets them write before their members stop.
    let plan = Run::on("healthy").restore("good").accepted();
    let run = Run::on("stopped").edit(|host, facts| {
        let record = plan["hosts"][host]["files"]["stop"][0]["content"].as_str().unwrap();
        facts["restore"] = serde_json::from_str(record).unwrap();
    });
    for result in [run.converge(), run.recover()] {
        result.refused(
            &[Code::RestoreInterrupted],
            &["a restore of cluster etcd was interrupted", "./etcd-restore.yml -t etcd_rollback"],
        );
    }
    run.restore("good").accepted();
    run.restore_with("good", json!({ "rollback": true, "verified": { "skipped": true } })).accepted();
}

#[test]
fn a_recovery_finishes_the_restore_of_its_own_salvage() {
    let (plan, file) = (Run::on("healthy").restore("good").accepted(), "192.0.2.11:/b/salvaged/salvaged-1-2-3.db");
    let run = Run::on("stopped").edit(|host, facts| {
        let record = plan["hosts"][host]["files"]["stop"][0]["content"].as_str().unwrap();
        facts["restore"] = serde_json::from_str(record).unwrap();
        facts["restore"]["snapshot"] = file.into();
    });

    let recovery = &run.recover().accepted()["recovery"];
    assert_eq!((&recovery["restore"], &recovery["salvaged"]), (&json!("etcd"), &json!(file)));
}

#[test_case("healthy", true, "the cluster has them, and ./etcd-restore.yml -t etcd_rollback brings it back")]
#[test_case("stopped", true, "to keep them, run ./etcd-recover.yml -e etcd_snapshot=")]
#[test_case("stopped", false, "run ./etcd-recover.yml -e etcd_force=salvage instead")]
fn later_writes_in_the_logs_are_named(situation: &str, continue_it: bool, way: &str) {
    let with = |count: u64| {
        Run::on(situation).edit(move |host, facts| {
            facts["data"]["later_writes"] =
                json!({ "count": if host == THIRD { count } else { 0 }, "continue_it": continue_it });
        })
    };
    says(
        &with(60).restore("good").accepted()["warnings"],
        &["the log of 192.0.2.13 has 60 writes after snapshot", way],
    );
    assert!(!with(0).restore("good").accepted().to_string().contains("writes after"));
}

#[test]
fn no_rollback_is_promised_for_later_writes_if_most_hosts_are_empty() {
    let run = Run::on("stopped").edit(|host, facts| {
        let data = &mut facts["data"];
        data["later_writes"] = json!({ "count": 4, "continue_it": true });
        if host != THIRD {
            (data["state"], data["member_id"], data["later_writes"]) = (json!("absent"), json!(null), json!(null));
        }
    });
    says(&run.restore("good").accepted()["warnings"], &["has 4 writes after", "only names the steps that salvage"]);
}

#[test]
fn the_revisions_of_a_recording_are_not_later_writes() {
    let base = "etcd-0123abcd-0123abcd-20260102T091407Z-10-10-00000000.db";
    let options = json!({ "revision": 50, "rebuilt": { "timeline": "0123abcd", "base": base, "revision": 50 } });
    let with = |count: u64| {
        let later = json!({ "count": count, "continue_it": true });
        let run = Run::on("stopped").edit(move |_, facts| facts["data"]["later_writes"] = later.clone());
        run.restore_with("good", options.clone()).accepted()["warnings"].take()
    };

    says(&with(43), &["has up to 3 writes after", "run ./etcd-recover.yml -e etcd_force=salvage instead"]);
    assert!(!with(40).to_string().contains("writes after"));
}
