//! Configurations are tested with etcd before they are written.

use super::servers::{Server, options, role_config};
use super::{checked, run};
use etcd_errors::ErrorKind;
use etcd_testbed::{Pki, Version};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;

/// Writes the configuration of a member with data, and returns the file's content.
fn in_use(directory: &Path, config: &Value, version: Version) -> String {
    run(options(directory, config.clone(), version)).unwrap();
    fs::create_dir_all(directory.join("data/member")).unwrap();
    fs::read_to_string(directory.join("etcd.conf")).unwrap()
}

/// Only etcd itself detects these problems. The file is not changed, and check mode reports the same.
#[test]
fn a_configuration_with_which_etcd_does_not_start_is_refused_by_version() {
    let changes = [
        (json!({ "auth-token": "jwt,pub-key=/nope,priv-key=/nope,sign-method=RS256" }), "auth-token"),
        (json!({ "auto-compaction-retention": "24h", "bcrypt-cost": 10, "auth-token": "none" }), "auth-token"),
        (json!({ "log-outputs": ["/nope/etcd.log"] }), "log-outputs"),
        (json!({ "listen-metrics-urls": "http://192.0.2.1:2381" }), "listen-metrics-urls"),
    ];
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let directory = tempfile::tempdir().unwrap();
        let pki = Pki::create(&directory.path().join("pki"), "testbed");
        let config = role_config(directory.path(), &pki, "a");
        let before = in_use(directory.path(), &config, version);
        for (change, key) in &changes {
            let mut config = config.clone();
            config.as_object_mut().unwrap().extend(change.as_object().cloned().unwrap());
            let wanted = options(directory.path(), config, version);
            let failure = run(wanted.clone()).unwrap_err();
            assert_eq!(failure.kind, ErrorKind::InvalidOption);
            assert!(failure.msg.starts_with("nothing was written: ") && failure.msg.contains(key), "{}", failure.msg);
            assert_eq!(run(checked(wanted)).unwrap_err().msg, failure.msg);
            assert_eq!(fs::read_to_string(directory.path().join("etcd.conf")).unwrap(), before);
        }
    }
}

/// The test succeeds while the member itself uses its ports.
#[test]
fn a_configuration_with_which_etcd_starts_is_written() {
    for version in Version::tested(&[Version::Debian]) {
        let directory = tempfile::tempdir().unwrap();
        let pki = Pki::create(&directory.path().join("pki"), "testbed");
        let mut config = role_config(directory.path(), &pki, "a");
        run(options(directory.path(), config.clone(), version)).unwrap();
        let mut server = Server::start(version, &directory.path().join("etcd.conf"));
        assert!(server.settle(), "{}", server.said());
        config["max-request-bytes"] = json!(3_000_000);
        config["cipher-suites"] = json!(["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"]);
        config["log-outputs"] = json!(["stderr", directory.path().join("etcd.log")]);
        let outcome = run(options(directory.path(), config, version)).unwrap();
        assert!(outcome.changed && outcome.warnings.is_empty(), "{:?}", outcome.warnings);
    }
}

/// A later step of the same run replaces a damaged certificate, so it must not prevent other changes.
#[test]
fn damaged_certificates_do_not_prevent_other_changes() {
    let version = Version::Debian;
    let directory = tempfile::tempdir().unwrap();
    let pki = Pki::create(&directory.path().join("pki"), "testbed");
    let mut config = role_config(directory.path(), &pki, "a");
    in_use(directory.path(), &config, version);
    fs::write(pki.server().cert, "").unwrap();
    config["max-request-bytes"] = json!(3_000_000);
    assert!(run(options(directory.path(), config.clone(), version)).unwrap().changed);
    // If TLS settings change too, either may be the cause.
    config["tls-min-version"] = json!("TLS1.2");
    let failure = run(options(directory.path(), config, version)).unwrap_err();
    assert!(failure.msg.contains("./etcd.yml -t etcd_cert"), "{}", failure.msg);
}
