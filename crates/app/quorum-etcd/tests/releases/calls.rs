//! Tasks as they were written for release 0.1, with facts that were recorded on real hosts.

use super::EXECUTABLE;
use assert_cmd::Command;
use serde_json::{Value, json};
use std::fs;
use tempfile::TempDir;

const HOSTS: [&str; 3] = ["192.0.2.11", "192.0.2.12", "192.0.2.13"];

pub(super) fn call(module: &str, options: &Value) -> Value {
    let output = Command::new(EXECUTABLE).args([module, "-"]).write_stdin(options.to_string()).output().unwrap();
    serde_json::from_slice(&output.stdout).unwrap()
}

fn inventory(pki: &TempDir, password: &str) -> Value {
    let hosts: Value = HOSTS.iter().zip(1..).map(|(host, seq)| (*host, json!({ "etcd_seq": seq }))).collect();
    let options = json!({ "groups": { "etcd": HOSTS }, "hosts": hosts, "play_hosts": HOSTS, "pki_dir": pki.path(), "passwords": [password] });
    call("etcd_inventory", &options)
}

/// Plans with these options for a healthy cluster.
fn plan(mut options: Value) -> Value {
    let recording =
        concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/plans/tests/recorded/recordings/baseline.json");
    let recorded: Value = serde_json::from_slice(&fs::read(recording).unwrap()).unwrap();
    options["clusters"] = inventory(&tempfile::tempdir().unwrap(), "Long.Enough")["clusters"].clone();
    if options.get("restarts").is_none() {
        options["observed"] = HOSTS.iter().map(|host| (*host, recorded[host]["etcd"].clone())).collect();
    }
    call("etcd_inventory", &options)
}

#[test]
fn the_inventory_has_its_former_results() {
    let pki = tempfile::tempdir().unwrap();
    let result = inventory(&pki, "Long.Enough");
    let host = &result["hosts"][HOSTS[1]];
    assert_eq!(host["config"]["advertise-client-urls"], "https://192.0.2.12:2379", "{result}");
    assert_eq!((&host["ca_dir"], &host["ca_certificate"]), (&json!(pki.path().join("ca")), &Value::Null));
    assert_eq!((&result["steps"]["makes_anew"], &result["clusters"]["etcd"]["token"]), (&json!(true), &json!("etcd")));
    assert!(result["deprecations"][0]["msg"].as_str().unwrap().contains("use secrets"));
    assert_eq!(inventory(&pki, "2379")["failed"], true, "a password that is part of other values");
}

#[test]
fn starts_are_planned() {
    let result = plan(json!({ "run_tags": ["etcd_conf"] }));
    assert_eq!(result["situations"][HOSTS[0]]["founds"], false, "{result}");
    assert!(result["speakers"]["etcd"].is_string() && result["join_waves"] == json!([]));
    assert!(result["deprecations"][0]["msg"].as_str().unwrap().contains("quorum.etcd.etcd_plan"));
}

#[test]
fn restarts_are_ordered() {
    let restarts =
        json!({ HOSTS[0]: { "restart_needed": ["a"], "is_leader": true }, HOSTS[1]: { "restart_needed": ["a"] } });
    let result = plan(json!({ "restarts": restarts }));
    assert_eq!((&result["waves"], &result["wave_count"]), (&json!({ HOSTS[0]: 1, HOSTS[1]: 0 }), &json!(2)));
}

#[test]
fn removals_are_planned() {
    let result = plan(
        json!({ "removal": { "hosts": [HOSTS[2]], "steps": { "leave": true, "makes_anew": true }, "all": false } }),
    );
    assert_eq!(result["removal"]["leaving"][0]["cluster"], "etcd", "{result}");
    assert_eq!(result["removal"]["hosts"][HOSTS[2]]["deletes_data"], true);
}

#[test]
fn an_unverified_snapshot_is_not_restored() {
    let unverified = json!({ "host": HOSTS[0], "msg": "it is damaged" });
    let result = plan(json!({ "restore": { "hosts": HOSTS, "time": "20260102T030405Z", "unverified": unverified } }));
    assert!(result["msg"].as_str().unwrap().contains("on 192.0.2.11: it is damaged"), "{result}");
}

#[test]
fn a_recovery_asks_for_hashes_by_cluster() {
    let result = plan(json!({ "recovery": {} }));
    assert!(result["recovery"]["compare"]["etcd"].is_string(), "{result}");
    assert_eq!(result["recovery"]["stop"], json!({}));
    let compared = plan(json!({ "recovery": { "hashes": { "etcd": null } } }));
    assert_eq!(compared["recovery"]["compare"], json!({}), "{compared}");
}

#[test]
fn a_recovery_remembers_the_members_that_did_not_start() {
    let result = plan(json!({ "recovery": { "again": true, "tried": { HOSTS[0]: { "msg": "it has crashed" } } } }));
    assert_eq!(result["recovery"]["tried"][HOSTS[0]]["msg"], "it has crashed", "{result}");
}

#[test]
fn each_module_takes_the_defaults_of_the_group_that_it_has() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("etcd.conf");
    fs::write(&file, "name: etcd-1\n").unwrap();
    let remove = |other: &str, defaults: &[&str]| {
        let options =
            json!({ "config_state": "absent", "config_file": file, other: "x", "_ansible_group_defaults": defaults });
        call("etcd_conf", &options)
    };
    assert_eq!(remove("login_user", &["config_file"])["failed"], true, "an option of the task itself");
    assert_eq!(remove("login_usr", &["config_file", "login_usr"])["failed"], true, "an option of no module");
    let result = remove("login_user", &["config_file", "login_user"]);
    assert!(result["changed"] == true && !file.exists(), "{result}");
}
