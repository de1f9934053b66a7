//! A failed connection is reported as that, and never as the state of the cluster. A variable names the client certificate.

use crate::FIRST;
use crate::adoption::{described, instances};
use crate::run::Run;
use crate::verdict::{Verdict, says};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

const CAUSE: &str = "the cause that the client has found";

/// The run on hosts that cannot connect to any member, although all of them run.
fn cut_off(run: &Run, kind: &str) -> Run {
    run.edit(|_, facts| {
        (facts["serving"], facts["cluster"]) = (json!(false), Value::Null);
        facts["cluster_error"] = json!({ "kind": kind, "reason": CAUSE });
        facts["connection_error"] = facts["cluster_error"].clone();
    })
}

#[test_case("unreachable")]
#[test_case("tls")]
fn the_status_does_not_know_a_cluster_that_it_cannot_reach(kind: &str) {
    let adopted = described(&instances(|_| ()));
    let pods = adopted.edit(|_, facts| facts["unit"]["active_state"] = json!("inactive"));
    for run in [Run::on("healthy"), adopted, pods] {
        let status = cut_off(&run, kind).status().accepted();
        assert_eq!(status["status"]["etcd"]["serves"], Value::Null, "{status:#}");
        says(&status["report"], &[CAUSE]);
        assert!(!status["report"].to_string().contains("no leader"), "{status:#}");
    }
}

#[test]
fn the_inventory_of_another_installer_is_sent_to_the_adoption() {
    let ours = cut_off(&Run::on("healthy"), "tls");
    ours.maintain("etcd_reboot").refused(&[Code::AccessDenied], &[CAUSE, "correct that first"]);
    let theirs = ours.edit(|_, facts| {
        let process = &mut facts["host"]["processes"]["known"][0];
        (process["config_file"], process["place"]) = (Value::Null, json!("elsewhere"));
        (facts["certificate"], facts["host"]["configured"]) = (Value::Null, json!({ "known": null }));
    });
    theirs.maintain("etcd_reboot").refused(&[Code::AccessDenied], &[CAUSE, "etcd-adopt.yml"]);
}

#[test]
fn backups_and_takeovers_are_refused_with_the_cause() {
    let instances = instances(|_| ());
    let run = cut_off(&described(&instances), "unreachable");
    run.without_jobs().backup().refused(&[Code::BackupImpossible], &["cannot connect to its member", CAUSE]);
    run.take_over(&instances).refused(&[Code::TakeoverDiffers, Code::NoLeader], &["the connection fails", CAUSE]);
}

#[test]
fn a_named_certificate_replaces_that_of_the_member_for_clients() {
    let run = Run::on("healthy").set(json!({ "etcd_client_cert_file": "/root/a b.crt" }));
    run.inventory().refused(&[Code::InvalidVariable], &["set etcd_client_key_file too"]);
    let extra = json!({ "client-transport-security": { "client-cert-auth": true } });
    let run = run.set(json!({ "etcd_client_key_file": "/root/a.key", "etcd_config_extra": extra }));
    let host = run.inventory().accepted()["hosts"][FIRST].take();
    assert_eq!([&host["client_cert"], &host["client"]["cert"]], ["/root/a b.crt"; 2]);
    assert_eq!(host["cert_file"], "/etc/etcd/server.crt");
    assert_eq!(host["dependents"][0]["update"]["client_key"], "/root/a.key");
    let shell = host["dependents"].as_array().unwrap().last().unwrap()["content"].as_str().unwrap();
    assert!(shell.contains("ETCDCTL_CERT='/root/a b.crt'\n") && !shell.contains("ETCDCTL_USER"), "{shell}");
}

#[test_case(json!({}), &["etcd_root_password"]; "a password")]
#[test_case(json!({ "passwordless_root": true }), &["etcd_client_cert_file"]; "another certificate")]
#[test_case(json!({ "passwordless_root": true, "root_by_certificate": true }), &[]; "the certificate of the member")]
fn the_description_names_what_root_logs_in_with(access: Value, expected: &[&str]) {
    let usual = json!({ "peer_certificate": false, "passwordless_root": false, "root_by_certificate": false });
    let instances = instances(|instance| instance["access"] = crate::run::merged(usual.clone(), &access));
    let report = crate::adoption::describe(&Run::on("http"), &instances).accepted()["report"].to_string();
    let named = ["etcd_root_password", "etcd_client_cert_file"].into_iter().filter(|name| report.contains(name));
    assert_eq!(named.collect::<Vec<_>>(), expected);
}
