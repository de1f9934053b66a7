//! Merging keys into the existing configuration.

use super::{options, run, run_thrice};
use etcd_errors::ErrorKind;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

/// The options that merge `config` into the existing configuration.
fn merging(directory: &Path, config: Value) -> Value {
    let (owner, group) = super::me();
    json!({
        "config": config, "config_file": directory.join("etc/etcd.conf"), "owner": owner, "group": group,
        "version": "3.6.16", "merge": true,
    })
}

#[test]
fn merging_changes_only_the_listed_keys() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("etc/etcd.conf");
    let mut whole = options(directory.path(), "x");
    whole["config"]["initial-cluster"] = json!("etcd-1=http://localhost:2380");
    whole["config"]["initial-advertise-peer-urls"] = json!("http://localhost:2380");
    whole["config"]["auto-compaction-retention"] = json!("24h");
    whole["config"]["grpc-keepalive-timeout"] = json!("5s");
    run(whole).unwrap();
    let before = fs::read_to_string(&path).unwrap();
    let members = "etcd-1=http://localhost:2380,etcd-2=http://localhost:2390";
    let outcome = run_thrice(&merging(directory.path(), json!({ "initial-cluster": members })));
    assert_eq!(outcome.values["config"]["changed_keys"], json!(["initial-cluster"]));
    assert_eq!(outcome.values["config"]["restart_keys"], json!([]));
    let wanted = before.replace("etcd-1=http://localhost:2380", members);
    assert_eq!(fs::read_to_string(&path).unwrap(), wanted);
}

#[test]
fn a_file_with_the_same_values_is_not_changed() {
    let directory = tempfile::tempdir().unwrap();
    run(options(directory.path(), "x")).unwrap();
    let path = directory.path().join("etc/etcd.conf");
    let by_hand = "# mine\nname:   'etcd-1'\n\"quota-backend-bytes\": 1_000 # little\n";
    fs::write(&path, by_hand).unwrap();
    let outcome = run(merging(directory.path(), json!({ "quota-backend-bytes": "1000", "log-level": null })));
    assert!(!outcome.unwrap().changed);
    assert_eq!(fs::read_to_string(&path).unwrap(), by_hand);
}

#[test]
fn the_merged_configuration_is_checked_as_a_whole() {
    let directory = tempfile::tempdir().unwrap();
    run(options(directory.path(), "x")).unwrap();
    let path = directory.path().join("etc/etcd.conf");
    let by_hand = "name: etcd-1\nquota-backend-byte: 1000\nheartbeat-interval: 100\n";
    fs::write(&path, by_hand).unwrap();
    let given = json!({ "initial-cluster": "etcd-2=http://localhost:2380", "election-timeout": 200 });
    let failure = run(merging(directory.path(), given)).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::InvalidOption);
    for part in ["did you mean quota-backend-bytes?", "lacks this member, etcd-1", "election-timeout is 200 ms"] {
        assert!(failure.msg.contains(part), "{part}: {failure}");
    }
    assert_eq!(fs::read_to_string(&path).unwrap(), by_hand);
}

#[test]
fn merging_requires_a_readable_configuration() {
    let directory = tempfile::tempdir().unwrap();
    fs::create_dir(directory.path().join("etc")).unwrap();
    let path = directory.path().join("etc/etcd.conf");
    let merging = || run(merging(directory.path(), json!({ "name": "etcd-1" }))).unwrap_err();
    let here = path.display();
    let wanted = format!(
        "nothing was written: cannot merge config into {here}, which does not exist; write the whole file first: \
         ./etcd.yml -t etcd_conf"
    );
    let failure = merging();
    assert_eq!((failure.msg, failure.kind), (wanted, ErrorKind::Io));
    assert!(!path.exists());
    fs::write(&path, "- a list\n").unwrap();
    let wanted = format!(
        "nothing was written: cannot merge config into {here}, because it is not a mapping of keys to values; write the \
         whole file again: ./etcd.yml -t etcd_conf"
    );
    assert_eq!(merging().msg, wanted);
    fs::write(&path, [0xff, 0xfe]).unwrap();
    let failure = merging().msg;
    assert!(failure.contains("cannot merge config into") && !failure.contains("because"), "{failure}");
    assert_eq!(fs::read(&path).unwrap(), [0xff, 0xfe]);
}
