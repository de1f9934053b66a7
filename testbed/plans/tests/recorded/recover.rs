//! Recoveries that could lose data. In `no_quorum`, the first member runs, the log of the second one is damaged, and the third one
//! has older data and does not start.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND, THIRD};
use etcd_errors::Code;
use etcd_plans::{acts, hosts_of};
use serde_json::json;

#[test]
fn a_healthy_cluster_needs_no_recovery() {
    let plan = Run::on("healthy").recover().accepted();
    assert!(!acts(&plan));
    says(&plan["report"], &["no problems found in etcd"]);
}

#[test]
fn new_hosts_have_nothing_to_recover() {
    Run::on("fresh")
        .recover()
        .refused(&[Code::NoData], &["cluster etcd does not exist yet", "./etcd.yml", "etcd_snapshot=latest"]);
}

#[test]
fn the_advice_for_new_hosts_keeps_the_named_snapshot() {
    let run = Run::on("fresh").set(json!({ "etcd_snapshot": "/good.db" }));
    run.recover().refused(&[Code::NoData], &["./etcd-restore.yml -e etcd_snapshot=/good.db"]);
}

#[test]
fn a_cluster_with_a_quorum_keeps_its_data() {
    let run = Run::on("healthy");
    from(&run, FIRST)
        .recover()
        .refused(&[Code::HasQuorum], &["cluster etcd has a quorum", "without etcd_recover_from"]);
    with_snapshot(&run)
        .recover()
        .refused(&[Code::HasQuorum], &["cluster etcd has a quorum", "needs no snapshot to recover"]);
}

#[test]
fn a_recovery_needs_all_hosts_of_the_cluster() {
    Run::on("healthy")
        .limit(&[FIRST])
        .recover()
        .refused(&[Code::InvalidRecovery], &["leaves 192.0.2.12, 192.0.2.13 out", "run it without -l"]);
}

#[test]
fn a_member_that_serves_without_its_files_is_not_stopped() {
    Run::on("deleted_while_serving").recover().refused(
        &[Code::ServesWithoutData],
        &["serves on 192.0.2.13, but /data/etcd there holds", "save a snapshot now (./etcd-backup.yml)"],
    );
}

#[test]
fn a_full_database_gets_room_although_its_alarm_was_disarmed() {
    let run = Run::on("healthy").edit(|_, facts| facts["data"]["is_full"] = json!(true));
    says(&run.recover().accepted()["report"], &["has reached its quota", "defragment"]);
}

#[test]
fn a_differing_member_with_keys_that_the_cluster_never_had_keeps_them() {
    let differing = Run::on("healthy").edit(|_, facts| {
        let members = facts["cluster"]["members"].as_array().into_iter().flatten();
        let third = members.filter(|listed| listed["name"] == "etcd-3").find_map(|listed| listed["id"].as_str());
        if let Some(id) = third.map(str::to_owned).filter(|_| facts["cluster"]["hashes"].is_object()) {
            facts["cluster"]["hashes"]["members"][id] = json!(2);
        }
    });
    let run = differing.edit(|_, facts| facts["data"]["unshared_keys"] = json!(["/later"]));
    run.recover().refused(&[Code::SplitCluster], &["192.0.2.13 has keys", "such as /later", "put-back --all"]);
}

#[test]
fn a_salvage_with_a_named_backup_starts_no_member() {
    let run = Run::on("stopped").set(json!({ "etcd_snapshot": "/b.db" })).force("salvage");
    let recovery = &run.recover().accepted()["recovery"];
    assert!(recovery["salvage"] != "" && recovery["start"] == json!([]), "{recovery}");
}

#[test]
fn hosts_without_data_join_after_a_new_authority() {
    let run = Run::on("data_lost");
    let lost = run.set(json!({ "etcd_pki_dir": run.path("empty") }));
    for run in [lost.force("new_ca"), lost] {
        let steps =
            ["take 192.0.2.13 out of the inventory", "back, and run ./etcd.yml -l 192.0.2.13 -e etcd_init=existing"];
        run.converge().refused(&[Code::CaMissing, Code::DataLost], &steps);
    }
}

#[test]
fn the_only_member_is_salvaged_if_it_skips_all_writes() {
    let with_applied = |applied: u64| {
        let mut run = Run::on("healthy");
        run.hosts.retain(|host, _| host == crate::FIRST);
        run.edit(move |_, facts| {
            facts["host"]["members"]["known"].as_array_mut().unwrap().truncate(1);
            if facts["cluster"].is_null() {
                return;
            }
            facts["cluster"]["members"].as_array_mut().unwrap().truncate(1);
            (facts["serving"], facts["data"]["log"]["applied"]) = (json!(false), json!(applied));
            let member = &mut facts["cluster"]["members"][0];
            (member["healthy"], member["error"]) = (json!(false), json!({ "kind": "timeout", "reason": "x" }));
        })
    };
    assert_eq!(with_applied(5000).recover().accepted()["recovery"]["salvage"], "192.0.2.11");
    with_applied(1).recover().refused(&[Code::MemberDoesNotStart], &["completes no write"]);
}

#[test]
fn a_member_that_could_not_join_again_is_not_removed() {
    let run = Run::on("data_lost");
    assert_ne!(run.recover().accepted()["recovery"]["leaving"], json!([]));
    let request = json!({ "needed": true, "error": "cannot read /etc/etcd/tls/server.crt" });
    run.edit(|_, facts| facts["certificate_request"] = request.clone())
        .recover()
        .refused(&[Code::CertificateFailed], &["could not join again (cannot read /etc/etcd/tls/server.crt)"]);
    run.set(json!({ "etcd_pki_dir": run.path("empty") }))
        .recover()
        .refused(&[Code::CaMissing], &["could not join again", "run ./etcd-rm.yml -l 192.0.2.13; take 192.0.2.13 out"]);
    let open = run.edit(|_, facts| {
        if let Some(configured) = facts["host"]["configured"].get_mut("known").filter(|known| known.is_object()) {
            configured["openings"] = json!([]);
        }
    });
    open.recover().refused(&[Code::Weakens], &["a new member would be more open", "-e etcd_force=weaken"]);
    assert_ne!(open.force("weaken").recover().accepted()["recovery"]["leaving"], json!([]));
}

#[test]
fn a_member_that_is_still_starting_is_not_replaced_even_by_force() {
    let message = Run::on("still_starting")
        .force("replace")
        .recover()
        .refused(&[Code::MemberStarting], &["is still starting", "ExecStartPre", "-e etcd_timeout=SECONDS"]);
    assert!(!message.contains("-e etcd_force=replace"), "{message}");
}

#[test]
fn without_a_quorum_the_user_chooses_the_data() {
    let run = Run::on("no_quorum").without_ssh(THIRD);
    run.recover().refused(
        &[Code::NoQuorum],
        &[
            "cluster etcd has lost its quorum: of 3 members",
            THIRD,
            "./etcd-recover.yml -e etcd_snapshot=FILE",
            "-e etcd_recover_from=192.0.2.11",
        ],
    );
    from(&with_snapshot(&run), FIRST).recover().refused(&[Code::InvalidRecovery], &["set only one of them"]);
    says(
        &with_snapshot(&run).recover().accepted()["report"],
        &["cluster etcd has lost its quorum", "restore the snapshot"],
    );
}

#[test]
fn a_cluster_does_not_continue_with_damaged_data() {
    from(&Run::on("no_quorum").without_ssh(THIRD), SECOND)
        .recover()
        .refused(&[Code::SurvivorUnusable], &["cannot continue with the data of 192.0.2.12", "use 192.0.2.11 instead"]);
}

#[test]
fn unreachable_hosts_and_damaged_data_may_be_newer() {
    let run = from(&Run::on("no_quorum").without_ssh(THIRD), FIRST);
    run.force("damaged")
        .recover()
        .refused(&[Code::HostUnreachable], &["192.0.2.13 cannot be reached over SSH", "-e etcd_force=unreachable"]);
    run.force("unreachable")
        .recover()
        .refused(&[Code::DamagedDataNewer], &["the data of 192.0.2.12", "-e etcd_force=damaged"]);
    let plan = run.force("unreachable,damaged").recover().accepted();
    assert_eq!(hosts_of(&plan, "force_new_cluster"), json!([FIRST]));
    says(&plan["report"], &["with force-new-cluster"]);
    says(&plan["remains"], &["192.0.2.13 cannot be reached"]);
}

#[test]
fn a_cluster_does_not_continue_with_older_data() {
    let run = Run::on("no_quorum");
    from(&run, FIRST)
        .recover()
        .refused(&[Code::QuorumOfData], &["2 of its 3 members have their data", "-e etcd_force=replace"]);
    let forced = run.force("replace");
    from(&forced, THIRD).recover().refused(
        &[Code::NewerData],
        &["192.0.2.11 has newer data of cluster etcd than 192.0.2.13", "-e etcd_recover_from=192.0.2.11"],
    );
    assert_eq!(hosts_of(&from(&forced, FIRST).recover().accepted(), "force_new_cluster"), json!([FIRST]));
}

#[test]
fn without_any_data_a_recovery_needs_a_snapshot() {
    let run = Run::on("all_data_lost");
    run.recover()
        .refused(&[Code::NoData], &["all data of cluster etcd is lost", "./etcd-recover.yml -e etcd_snapshot=latest"]);
    assert_eq!(with_snapshot(&run).recover().accepted()["recovery"]["restore"], "etcd");
}

fn from(run: &Run, host: &str) -> Run {
    run.set(json!({ "etcd_recover_from": host }))
}

fn with_snapshot(run: &Run) -> Run {
    run.set(json!({ "etcd_snapshot": "/good.db" }))
}

#[test]
fn a_member_that_serves_on_a_full_disk_is_a_problem() {
    let run = Run::on("healthy").edit(|host, facts| {
        facts["space"] = json!({ "data": if host == THIRD { 0 } else { 1_u64 << 40 }, "wal": null });
    });
    run.recover().refused(&[Code::NoSpace], &["on 192.0.2.13 has only 0", "free at least"]);
}

#[test]
fn the_default_never_replaces_the_password_of_another_installer() {
    let rejected = json!({ "known": { "enabled": true, "has_root": true, "accepted": false, "empty_password": [] } });
    let run = crate::advice::situation("kubeadm/healthy").edit(|_, facts| facts["logins"] = rejected.clone());
    let run = run.set(json!({ "etcd_authentication": true })).force("root_password");

    run.recover().refused(&[Code::AccessDenied], &["-e etcd_root_password=NEW_PASSWORD -e etcd_force=root_password"]);
    let plan = run.set(json!({ "etcd_root_password": "Chosen.Password" })).recover().accepted();
    says(&plan["report"], &["set root's password"]);
}
