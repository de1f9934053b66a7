//! Refusals and their messages.

use super::{me, run};
use etcd_errors::ErrorKind;
use serde_json::{Value, json};
use test_case::test_case;

/// The configuration that the role writes, for one member of three.
pub(crate) fn role_config() -> Value {
    json!({
        "name": "etcd-1",
        "data-dir": "/data/etcd",
        "listen-peer-urls": "https://10.10.10.10:2380",
        "listen-client-urls": ["https://10.10.10.10:2379", "https://127.0.0.1:2379"],
        "initial-advertise-peer-urls": "https://10.10.10.10:2380",
        "advertise-client-urls": "https://10.10.10.10:2379",
        "initial-cluster": "etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.11:2380,etcd-3=https://10.10.10.12:2380",
        "initial-cluster-token": "etcd",
        "initial-cluster-state": "new",
        "heartbeat-interval": "100",
        "election-timeout": "1000",
        "quota-backend-bytes": 8_589_934_592_i64,
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": "24h",
        "client-transport-security": { "cert-file": "/c", "key-file": "/k", "trusted-ca-file": "/ca" },
        "peer-transport-security": { "cert-file": "/c", "key-file": "/k", "trusted-ca-file": "/ca", "client-cert-auth": true },
    })
}

/// Checks the role's configuration with these changes. In check mode, so no files are needed.
fn with(version: &str, changes: Value) -> Result<Vec<String>, String> {
    let mut config = role_config();
    for (key, value) in changes.as_object().unwrap() {
        config[key] = value.clone();
    }
    let (owner, group) = me();
    let file = "/tmp/etcd.conf";
    let options = json!({
        "config": config, "config_file": file, "version": version, "owner": owner, "group": group,
        "_ansible_check_mode": true,
    });
    run(options).map(|outcome| outcome.warnings).map_err(|failure| {
        assert_eq!(failure.kind, ErrorKind::InvalidOption);
        let msg = failure.msg.strip_prefix("nothing was written: ").unwrap();
        msg.split("; correct ").next().unwrap().to_owned()
    })
}

#[test]
fn all_versions_accept_the_configuration_of_the_role() {
    for version in ["3.4.23", "3.5.16", "3.5.35", "3.6.16", "3.7.3"] {
        assert_eq!(with(version, json!({})), Ok(vec![]));
    }
}

#[test_case(json!({ "name": "etcd-4" }), "initial-cluster lacks this member, etcd-4: it has etcd-1, etcd-2, etcd-3"; "own name")]
#[test_case(json!({ "initial-cluster": "etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.11:2380,etcd-2=https://10.10.10.12:2380" }), "initial-cluster has the name etcd-2 twice: give each member its own name"; "a name twice")]
#[test_case(json!({ "initial-cluster": "etcd-1=https://10.10.10.10:2380,etcd-2=https://10.10.10.10:2380" }), "initial-cluster has https://10.10.10.10:2380 twice"; "a url twice")]
#[test_case(json!({ "initial-cluster": "etcd-1=https://10.10.10.10:2380,etcd-2" }), "initial-cluster has etcd-2 without a URL; the format is name=URL,name=URL"; "no url")]
#[test_case(json!({ "initial-advertise-peer-urls": "https://10.10.10.19:2380" }), "initial-advertise-peer-urls is https://10.10.10.19:2380, but initial-cluster has https://10.10.10.10:2380 for etcd-1"; "other peer url")]
#[test_case(json!({ "election-timeout": "400" }), "election-timeout is 400 ms, but must be at least five times heartbeat-interval (100 ms): set etcd_election_timeout to 500 or more, or lower etcd_heartbeat_interval"; "election too short")]
#[test_case(json!({ "election-timeout": 60000 }), "election-timeout is 60000 ms, but etcd accepts at most 50000: lower etcd_election_timeout"; "election too long")]
#[test_case(json!({ "listen-metrics-urls": "http://10.10.10.10:2379" }), "listen-metrics-urls has http://10.10.10.10:2379, but listen-client-urls has https://10.10.10.10:2379: use another port"; "a port twice")]
#[test_case(json!({ "listen-peer-urls": "https://127.0.0.1:2380" }), "listen-peer-urls has only https://127.0.0.1:2380, which other hosts cannot reach, but initial-advertise-peer-urls has https://10.10.10.10:2380: add that"; "peers cannot reach it")]
#[test_case(json!({ "listen-client-urls": "https://localhost:2379" }), "listen-client-urls has only https://localhost:2379, which other hosts cannot reach, but advertise-client-urls has https://10.10.10.10:2379: add that"; "clients cannot reach it")]
#[test_case(json!({ "cipher-suites": ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"] }), "cipher-suites lacks a suite that HTTP/2 requires, so etcd would not start: add TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"; "no suite for http2")]
#[test_case(json!({ "cipher-suites": ["TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384"] }), "cipher-suites has several names in one string, \"TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384\": make each one an item of the list"; "suites in one string")]
#[test_case(json!({ "cipher-suites": ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA265"] }), "cipher-suites has TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA265, which etcd does not know, did you mean TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256?"; "an unknown suite")]
#[test_case(json!({ "heartbeat-interval": 0 }), "heartbeat-interval must be more than 0 ms: correct etcd_heartbeat_interval"; "no heartbeat")]
#[test_case(json!({ "listen-client-urls": "https://10.10.10.10:2379,http://10.10.10.10:4001" }), "listen-client-urls mixes https://10.10.10.10:2379 and http://10.10.10.10:4001: use https for all of them"; "mixed schemes")]
#[test_case(json!({ "advertise-client-urls": "http://10.10.10.10:2379" }), "advertise-client-urls has http://10.10.10.10:2379, but client-transport-security has a cert-file: use https"; "plain although tls")]
#[test_case(json!({ "client-transport-security": {} }), "listen-client-urls has https://10.10.10.10:2379, but client-transport-security has no cert-file and key-file; advertise-client-urls has https://10.10.10.10:2379, but client-transport-security has no cert-file and key-file"; "tls without files")]
#[test_case(json!({ "client-transport-security": { "cert-file": "/c" } }), "client-transport-security.cert-file requires key-file"; "certificate without key")]
#[test_case(json!({ "wal-dir": "/data/etcd/" }), "wal-dir is the same directory as data-dir (/data/etcd): use another one, or omit it"; "one directory for both")]
#[test_case(json!({ "data-dir": "data" }), "data-dir must be an absolute path, because a relative one depends on where etcd is started"; "relative directory")]
#[test_case(json!({ "listen-peer-urls": "https://etcd-1:2380" }), "listen-peer-urls has the host name etcd-1, but etcd listens only on IP addresses"; "listen on a name")]
#[test_case(json!({ "listen-peer-urls": "https://10.10.10.10" }), "listen-peer-urls is invalid: https://10.10.10.10 has no port"; "no port")]
#[test_case(json!({ "quota-backend-bytes": -1 }), "quota-backend-bytes is -1, which removes the size limit of the database: correct etcd_quota_backend_bytes"; "negative quota")]
#[test_case(json!({ "auto-compaction-retention": "soon" }), "auto-compaction-retention is soon, but auto-compaction-mode periodic requires a duration such as 24h"; "retention")]
#[test_case(json!({ "auto-compaction-mode": "revision" }), "auto-compaction-retention is 24h, but auto-compaction-mode revision requires a number of revisions"; "retention for revisions")]
#[test_case(json!({ "initial-cluster-state": "exist" }), "initial-cluster-state must be one of new, existing, got \"exist\", did you mean existing?"; "state")]
#[test_case(json!({ "discovery-srv": "example.org" }), "initial-cluster and discovery-srv are mutually exclusive"; "two ways to find members")]
#[test_case(json!({ "force-new-cluster": "yes" }), "force-new-cluster must not be in the file, because the member would leave its cluster at every start; use ./etcd-recover.yml"; "force new cluster")]
fn contradictions_are_refused(changes: Value, message: &str) {
    assert_eq!(with("3.6.16", changes), Err(message.to_owned()));
}

#[test_case(json!({ "initial-cluster": "etcd-1=https://a.example:2380", "initial-advertise-peer-urls": "https://10.10.10.10:2380" }); "a host name that may have that address")]
#[test_case(json!({ "initial-cluster": "etcd-1=https://10.10.10.10:2380,etcd-1=https://10.10.20.10:2380", "initial-advertise-peer-urls": "https://10.10.20.10:2380,https://10.10.10.10:2380" }); "two urls for one member")]
#[test_case(json!({ "initial-cluster": { "etcd-1": "https://10.10.10.10:2380" } }); "members as a mapping")]
#[test_case(json!({ "listen-metrics-urls": "http://127.0.0.1:2381" }); "metrics without tls")]
fn valid_configurations_are_accepted(changes: Value) {
    assert_eq!(with("3.6.16", changes), Ok(vec![]));
}

#[test]
fn all_problems_are_reported_together_and_nothing_is_written() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    let mut config = role_config();
    config["quota-backend-byte"] = json!(1);
    config["election-timeout"] = json!("soon");
    config["wal-dir"] = json!("/data/etcd");
    let (owner, group) = me();
    let failure = run(json!({
        "config": config, "config_file": path("etcd.conf"), "version": "3.6.16", "owner": owner, "group": "no-such-group",
        "files": [
            { "path": path("a"), "content": "x", "mode": 416, "owner": owner, "group": group },
            { "path": "relative", "content": "x", "owner": owner, "group": group },
            { "path": path("missing/b"), "content": "x", "owner": owner, "group": group },
        ],
    }));
    let failure = failure.unwrap_err();
    let here = directory.path().display();
    let wanted = format!(
        "nothing was written: election-timeout must be a whole number, got \"soon\"; \
         quota-backend-byte is unknown to etcd 3.6.16, which would ignore it, did you mean quota-backend-bytes?; \
         wal-dir is the same directory as data-dir (/data/etcd): use another one, or omit it; \
         {here}/a: mode must be octal and in quotes, as '0640', got the number 416; \
         relative must be an absolute path without ..; \
         this host has no group no-such-group; create it, or install the package that does; \
         the directory {here}/missing for {here}/missing/b does not exist; add it to directories; \
         correct quota-backend-byte, wal-dir in etcd_config_extra"
    );
    assert_eq!(failure.msg, wanted);
    assert_eq!(failure.kind, ErrorKind::InvalidOption);
    assert_eq!(std::fs::read_dir(directory.path()).unwrap().count(), 0);
}

#[test]
fn keys_that_the_version_has_removed_are_refused() {
    let changes = json!({ "experimental-initial-corrupt-check": true, "enable-v2": false });
    let message = "experimental-initial-corrupt-check was removed in etcd 3.7: use feature-gates: InitialCorruptCheck=true; \
                   enable-v2 was removed in etcd 3.6: the v2 API was removed";
    assert_eq!(with("3.7.3", changes), Err(message.to_owned()));
}

#[test]
fn old_versions_are_refused_and_newer_ones_cause_a_warning() {
    let options = |version: &str| json!({ "config": {}, "version": version, "_ansible_check_mode": true });
    assert_eq!(run(options("3.3.27")).unwrap_err().kind, ErrorKind::VersionGate);
    let warnings = run(options("3.9.0")).unwrap().warnings;
    assert!(warnings[0].starts_with("etcd 3.9.0 is newer than this module"), "{warnings:?}");
}
