//! Configurations that `etcd_conf` refuses for the recorded version of etcd.

use crate::FIRST;
use crate::run::{Run, call};
use crate::verdict::Verdict;
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdConf;
use serde_json::{Value, json};
use test_case::test_case;

/// Calls `etcd_conf` in check mode for the first member. There is no etcd for a trial start.
fn configure(variables: Value) -> Result<Outcome, Failure> {
    let run = Run::on("healthy").set(variables);
    let inventory = run.inventory()?.values;
    let options = &inventory["hosts"][FIRST]["configuration"];
    call::<EtcdConf>(json!({
        "config": options["config"], "translate": options["translate"],
        "version": run.recording.result(FIRST, "host")["etcd"]["version"],
        "config_file": run.path("etcd.conf"), "etcd_binary": run.path("etcd"), "_ansible_check_mode": true,
    }))
}

#[test]
fn the_recorded_configuration_is_accepted() {
    assert_eq!(configure(json!({})).accepted()["changed"], true);
}

#[test_case(json!({ "hartbeat-interval": 100 }), &["hartbeat-interval", "heartbeat-interval"]; "mistyped")]
#[test_case(json!({ "enable-v2": true, "no-such-key": 1 }), &["no-such-key"]; "unknown")]
#[test_case(json!({ "snapshot-count": "many" }), &["snapshot-count", "many"]; "wrong type")]
fn keys_that_etcd_does_not_accept(extra: Value, parts: &[&str]) {
    configure(json!({ "etcd_config_extra": extra })).refused(&[Code::InvalidConfig], parts);
}

#[test]
fn contradicting_keys() {
    configure(json!({ "etcd_election_timeout": "400" })).refused(&[], &["nothing was written", "election-timeout"]);
}

#[test]
fn cipher_suites_with_which_etcd_exits() {
    let suites = ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"];
    configure(json!({ "etcd_config_extra": { "cipher-suites": [suites[0]] } }))
        .refused(&[], &["cipher-suites lacks a suite that HTTP/2 requires", &format!("add {}", suites[1])]);
    configure(json!({ "etcd_config_extra": { "cipher-suites": suites } })).accepted();
}
