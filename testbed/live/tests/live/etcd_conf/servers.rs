//! How etcd reads the written configuration.

use super::{me, run, run_thrice};
use etcd_testbed::{Pki, Version, free_port, wait_for};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};

/// A server that is killed when dropped.
pub(crate) struct Server {
    child: Child,
    log: PathBuf,
}

impl Server {
    pub(crate) fn start(version: Version, config_file: &Path) -> Self {
        let log = config_file.with_extension("log");
        let out = File::create(&log).unwrap();
        let child = Command::new(version.executable("etcd"))
            .arg("--config-file")
            .arg(config_file)
            .stdout(out.try_clone().unwrap())
            .stderr(out)
            .spawn()
            .unwrap();
        Self { child, log }
    }

    pub(crate) fn said(&self) -> String {
        fs::read_to_string(&self.log).unwrap()
    }

    /// Waits until it serves or exits.
    pub(crate) fn settle(&mut self) -> bool {
        let mut serves = false;
        wait_for("etcd to serve or to end", || {
            serves = self.said().contains("serving client traffic");
            serves || self.child.try_wait().unwrap().is_some()
        });
        serves
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The role's configuration for a cluster of one on loopback.
pub(crate) fn role_config(directory: &Path, pki: &Pki, name: &str) -> Value {
    let ports = [free_port(), free_port()];
    let url = |index: usize| format!("https://127.0.0.1:{}", ports[index]);
    let files = pki.server();
    let tls = json!({ "cert-file": files.cert, "key-file": files.key, "trusted-ca-file": pki.ca_cert() });
    let mut peer_tls = tls.clone();
    peer_tls["client-cert-auth"] = json!(true);
    json!({
        "name": name,
        "data-dir": directory.join("data"),
        "wal-dir": directory.join("wal"),
        "listen-peer-urls": [url(0)],
        "listen-client-urls": [url(1)],
        "initial-advertise-peer-urls": [url(0)],
        "advertise-client-urls": [url(1)],
        "initial-cluster": format!("{name}={}", url(0)),
        "initial-cluster-token": "1_000",
        "initial-cluster-state": "new",
        "heartbeat-interval": "50",
        "election-timeout": "750",
        "quota-backend-bytes": "8589934592",
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": 24,
        "grpc-keepalive-min-time": "7s",
        "client-transport-security": tls,
        "peer-transport-security": peer_tls,
        "log-level": "info",
        "logger": "zap",
        "log-outputs": ["stderr"],
    })
}

pub(crate) fn options(directory: &Path, config: Value, version: Version) -> Value {
    let (owner, group) = me();
    json!({
        "config": config, "config_file": directory.join("etcd.conf"), "owner": owner, "group": group,
        "etcd_binary": version.executable("etcd"), "translate": true,
    })
}

/// etcd starts with the written configuration, and reads each value as intended: `on` is a name, `1_000` a token, `24`
/// hours.
#[test]
fn all_versions_read_the_intended_values_by_version() {
    for version in Version::ALL {
        let directory = tempfile::tempdir().unwrap();
        let pki = Pki::create(&directory.path().join("pki"), "testbed");
        let mut config = role_config(directory.path(), &pki, "on");
        config["experimental-initial-corrupt-check"] = json!("yes");
        config["enable-v2"] = json!(false);
        let outcome = run_thrice(&options(directory.path(), config, version));
        let found = outcome.values["config"]["version"].as_str().unwrap();
        assert!(found.starts_with(version.series()), "{found}");
        let mut server = Server::start(version, &directory.path().join("etcd.conf"));
        assert!(server.settle(), "etcd {found} does not start: {}", server.said());
        let said = server.said();
        let started = said.lines().find(|line| line.contains("starting an etcd server")).unwrap();
        let started: Value = serde_json::from_str(started).unwrap();
        assert_eq!(started["name"], "on", "{started}");
        assert_eq!(started["initial-cluster-token"], "1_000");
        assert_eq!(started["heartbeat-interval"], "50ms");
        assert_eq!(started["election-timeout"], "750ms");
        assert_eq!(
            started["quota-size-bytes"].as_i64().or(started["quota-backend-bytes"].as_i64()),
            Some(8_589_934_592)
        );
        assert_eq!(started["auto-compaction-retention"], "24h0m0s");
        // A key of its own up to 3.5, a feature gate since.
        let checks = started["initial-corrupt-check"] == true || started["feature-gates"] == "InitialCorruptCheck=true";
        assert!(checks, "{found}: {started}");
    }
}

/// The module refuses nothing that etcd accepts.
#[test]
fn etcd_refuses_the_same_configurations_by_version() {
    let changes = [
        json!({ "election-timeout": 100 }),
        json!({ "listen-peer-urls": "https://etcd-1.example:2380" }),
        json!({ "initial-cluster-state": "exist" }),
        json!({ "quota-backend-bytes": "many" }),
        json!({ "grpc-keepalive-min-time": "soon" }),
        json!({ "initial-cluster": "other=https://127.0.0.1:2380" }),
        json!({ "client-transport-security": {} }),
    ];
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        for change in &changes {
            let directory = tempfile::tempdir().unwrap();
            let pki = Pki::create(&directory.path().join("pki"), "testbed");
            let mut config = role_config(directory.path(), &pki, "a");
            for (key, value) in change.as_object().unwrap() {
                config[key] = value.clone();
            }
            run(options(directory.path(), config.clone(), version)).unwrap_err();
            let normal = etcd_config::catalogue::normalise(config.as_object().unwrap());
            let path = directory.path().join("etcd.conf");
            fs::write(&path, etcd_config::file::to_yaml(&normal).unwrap()).unwrap();
            let mut server = Server::start(version, &path);
            assert!(!server.settle(), "etcd {} starts with {change}", version.series());
        }
    }
}

/// The reason for this module: etcd silently ignores unknown keys.
#[test]
fn etcd_ignores_unknown_keys_and_the_module_refuses_them_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_7]) {
        let directory = tempfile::tempdir().unwrap();
        let pki = Pki::create(&directory.path().join("pki"), "testbed");
        let mut config = role_config(directory.path(), &pki, "a");
        config["quota-backend-byte"] = json!(1);
        let refusal = run(options(directory.path(), config.clone(), version)).unwrap_err().msg;
        assert!(refusal.contains("which would ignore it, did you mean quota-backend-bytes?"), "{refusal}");
        let normal = etcd_config::catalogue::normalise(config.as_object().unwrap());
        let path = directory.path().join("etcd.conf");
        fs::write(&path, etcd_config::file::to_yaml(&normal).unwrap()).unwrap();
        let mut server = Server::start(version, &path);
        assert!(server.settle(), "{}", server.said());
        assert!(!server.said().contains("quota-backend-byte\""), "{}", server.said());
    }
}
