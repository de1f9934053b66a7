//! The patterns match the logs of real servers.

use etcd_client::{Client, Compare, CompareOp, Txn, TxnOp};
use etcd_cluster::block_on;
use etcd_cluster::connection::{Connection, ConnectionPolicy, Session};
use etcd_observed::diagnose::patterns::count;
use etcd_testbed::{Cluster, Options, Pki, Version, wait_for};
use std::io::{Read, Write};
use std::net::TcpStream;

const QUOTA: usize = 2 << 20;

/// Connects with a certificate of another authority.
fn connect_as_stranger(cluster: &Cluster) {
    let stranger = Pki::create(&cluster.directory().join("stranger"), "stranger").client();
    let connection = Connection {
        endpoints: cluster.endpoints()[..1].to_vec(),
        ca_cert: Some(cluster.pki().ca_cert()),
        client_cert: Some(stranger.cert),
        client_key: Some(stranger.key),
        login_user: None,
        login_password: None,
        timeout: 10,
        dial_timeout: 3,
        fallback_files: None,
        policy: ConnectionPolicy::default(),
    };
    let connected = block_on(async { Session::new(&connection)?.connect_any().await.map(|_| ()) });
    assert!(connected.is_err());
}

#[test]
fn the_shared_log_has_no_stored_values_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_5, Version::V3_7]) {
        let mut config = vec![("log-level", "debug".to_owned())];
        // Every request is slow, and logged as a warning.
        config.extend((version > Version::V3_5).then(|| ("warning-apply-duration", "1".to_owned())));
        let cluster = Cluster::start(version, 1, Options { config, ..Options::default() });
        cluster.etcdctl(&["put", "/plain", r#"{"a": "hunter2"}"#]);
        cluster.etcdctl(&["user", "add", "app:hunter2"]);
        block_on(async {
            let mut client = Client::connect(cluster.endpoints(), None).await.unwrap();
            let compare = Compare::value("/plain", CompareOp::NotEqual, "hunter2");
            let inner = Txn::new().when([compare]).and_then([TxnOp::put("/nested", "hunter2", None)]);
            client.txn(Txn::new().and_then([TxnOp::txn(inner)])).await.unwrap();
            Ok(())
        })
        .unwrap();
        let log = cluster.member(0).log();
        assert!(version == Version::V3_4 || log.contains("hunter2"), "etcd {version:?} no longer logs values");
        let journal: String = log.lines().map(|line| format!("2026-01-02T03:04:05Z a etcd[7]: {line}\n")).collect();
        let shared = etcd_observed::diagnose::shared_log(&journal, &[]);
        assert!(!shared.contains("hunter2") && shared.contains("added a user"), "{shared}");
        assert!(version <= Version::V3_5 || shared.contains("/nested"), "{shared}");
    }
}

#[test]
fn the_logs_of_real_servers_have_known_problems_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_5, Version::V3_7]) {
        let config = vec![("quota-backend-bytes", QUOTA.to_string())];
        let cluster = Cluster::start(version, 3, Options { config, ..Options::tls() });
        if version == Version::V3_4 {
            // Its default is plain text.
            cluster.member(0).configure("logger", "capnslog");
            cluster.member(0).restart();
        }
        let address = cluster.member(0).client_url().replace("https://", "");
        let mut plain = TcpStream::connect(&address).unwrap();
        plain.write_all(b"GET / HTTP/1.1\r\n\r\n").unwrap();
        let _ = plain.read_to_end(&mut Vec::new());
        connect_as_stranger(&cluster);
        drop(TcpStream::connect(&address).unwrap());
        let value = "x".repeat(QUOTA / 20);
        assert!((0..40).any(|number| cluster.exceeds_quota(&format!("key-{number}"), &value)));
        cluster.member(cluster.leader()).kill();
        // Newer versions log neither closed connections nor the alarm.
        let mut expected = vec!["election", "no_leader", "no_tls", "peer", "wrong_ca"];
        expected.extend((version <= Version::V3_5).then_some("quota"));
        expected.extend((version == Version::V3_4).then_some("closed"));
        let mut found = Vec::new();
        wait_for(&format!("the log of etcd {version:?}"), || {
            let logs: String = cluster.members().iter().map(etcd_testbed::Member::log).collect();
            found = count(logs.lines()).into_iter().map(|finding| finding.pattern).collect();
            expected.iter().all(|name| found.iter().any(|found| found == name))
        });
        assert!(!found.iter().any(|name| name == "crash" || name == "corrupt"), "{found:?}");
    }
}
