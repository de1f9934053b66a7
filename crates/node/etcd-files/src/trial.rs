//! Tests a configuration with etcd before it replaces that of a member with data.
//!
//! A configuration with which etcd does not start is noticed only when a member restarts, and by then all hosts have
//! it: a power failure would lose the quorum. Therefore the host's etcd starts with it first, on loopback and without
//! data, and the file is replaced only if that works. Hosts without data skip the test, so creating a cluster is not
//! slower.

use crate::url::Url;
use crate::values::{text, urls};
use etcd_config::file;
use etcd_errors::{Failure, Fault, Playbook, Setting};
use etcd_facts::Object;
use etcd_host::access::{SystemUser, closed_configuration, named};
use etcd_local::beside::{self, ScratchServer};
use etcd_os::wait::Wait;
use nix::unistd::Uid;
use serde_json::{Value, json};
use std::fs::Permissions;
use std::io;
use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::Path;
use std::time::Duration;
use tempfile::TempDir;

/// The working directory. The user that etcd runs as may have no access to its parent directories.
const HERE: &str = "/proc/self/cwd";
const FILE: &str = "etcd.conf";
/// How long to wait for etcd. If it still runs then, it is slow, and the configuration is accepted.
const PATIENCE: Duration = Duration::from_secs(15);
const POLL: Duration = Duration::from_millis(10);
/// How often to try again, because another process may take a free port before etcd opens it.
const ATTEMPTS: usize = 3;
/// Errors that are not caused by the configuration.
const UNRELATED: &[&str] = &["no space left on device", "cannot allocate memory"];
/// The prefixes of keys for TLS.
const TLS: &[&str] = &["client-transport-security", "peer-transport-security", "cipher-suites", "tls-"];
/// Keys that the test omits: discovery, connections to other hosts, limits that only the unit has, and the log format,
/// because this module reads the log. Their values are already checked.
const OMITTED: &[&str] = &[
    "discovery",
    "discovery-config",
    "discovery-fallback",
    "discovery-proxy",
    "discovery-srv",
    "discovery-srv-name",
    "distributed-tracing-address",
    "enable-distributed-tracing",
    "experimental-distributed-tracing-address",
    "experimental-enable-distributed-tracing",
    "experimental-memory-mlock",
    "listen-client-http-urls",
    "log-format",
    "log-level",
    "memory-mlock",
    "wal-dir",
];

/// Tests the configuration if it would replace that of a member with data. `changed` are the keys that need a restart.
/// Returns a warning if the test is impossible.
///
/// # Errors
///
/// Kind `invalid_option` if etcd does not start with it, with etcd's message.
pub(crate) fn run(config: &Object, changed: &[String], binary: &str) -> Result<Option<String>, Failure> {
    let data = text(config, "data-dir").map(|data| Path::new(data).join("member"));
    let owner = data.and_then(|data| data.metadata().ok()).map(|data| (data.uid(), data.gid()));
    if !changed.is_empty() || owner.is_none() {
        check_named_files(config, owner)?;
    }
    let Some(owner) = owner else { return Ok(None) };
    let Some(etcd) = etcd_host::executable::etcd(binary).filter(|_| !changed.is_empty()) else { return Ok(None) };
    let refuse = |problem: String| {
        let next = format!("this run changes {}: correct that in {}", changed.join(", "), Setting::Config);
        Err(Failure::invalid_option(format!("nothing was written: {problem}; {next}")).with("problems", [problem]))
    };
    if let Some(problem) = unusable(config) {
        return refuse(problem);
    }
    match cause(config, changed, &etcd, owner) {
        Ok(None) => Ok(None),
        Ok(Some(said)) => refuse(format!("etcd does not start with this configuration: {said}")),
        Err(failure) => {
            Ok(Some(format!("cannot test whether etcd starts with the new configuration: {}", failure.msg)))
        }
    }
}

/// Refuses files that the owner of the data, or without any the user etcd, cannot use. The test has its own logs.
fn check_named_files(config: &Object, owner: Option<(u32, u32)>) -> Result<(), Failure> {
    if named::files(config).is_empty() {
        return Ok(());
    }
    let user = owner.map_or_else(SystemUser::etcd, SystemUser::of).in_unit();
    let problems: Vec<String> = named::denied(config, &user).iter().map(ToString::to_string).collect();
    if problems.is_empty() {
        return Ok(());
    }
    let msg = format!("nothing was written: {}", problems.join("; "));
    Err(Failure::new(Fault::InvalidOption, msg).with("problems", problems))
}

/// Why etcd does not start with the configuration. Ignores errors that only existing certificates cause, because a
/// later step of the same run may replace them.
fn cause(config: &Object, changed: &[String], etcd: &Path, owner: (u32, u32)) -> Result<Option<String>, Failure> {
    let Some(said) = complaint(config, etcd, owner, is_ready)? else { return Ok(None) };
    if complaint(config, etcd, owner, |_| false)?.is_some() {
        return Ok(Some(said));
    }
    let about_tls = |key: &String| TLS.iter().any(|tls| key.starts_with(tls));
    let next = format!("if one of them is damaged, replace it first: {}", Playbook::Etcd.run().tag("etcd_cert"));
    Ok(changed.iter().any(about_tls).then(|| format!("{said}; it starts without the TLS files, so {next}")))
}

/// An rpm may have closed the directory of the configuration, which is opened again only after the test.
fn is_ready(path: &Path) -> bool {
    path.exists() && !closed_configuration().iter().any(|closed| path.starts_with(&closed.path))
}

/// Checks what the test replaces: the addresses to listen on, and the directories for logs.
fn unusable(config: &Object) -> Option<String> {
    for key in ["listen-client-urls", "listen-peer-urls", "listen-metrics-urls"] {
        for url in urls(config, key).0 {
            let bound = url.ip().map(|ip| TcpListener::bind((ip, 0)));
            if matches!(bound, Some(Err(error)) if error.kind() == io::ErrorKind::AddrNotAvailable) {
                return Some(format!("{key} has {}, but no interface of this host has that address", url.text));
            }
        }
    }
    let mut directories = log_files(config).filter_map(Path::parent);
    let missing = directories.find(|directory| directory.is_absolute() && !directory.is_dir())?;
    Some(format!("log-outputs needs the directory {}, which does not exist on this host", missing.display()))
}

/// The files among the outputs of its log.
fn log_files(config: &Object) -> impl Iterator<Item = &Path> {
    let outputs = config.get("log-outputs").and_then(Value::as_array).into_iter().flatten();
    outputs.filter_map(Value::as_str).map(Path::new).filter(|output| output.is_absolute())
}

/// Starts etcd, and returns why it exits; none if it serves. Uses only the TLS files that `exists` confirms.
pub fn complaint(
    config: &Object,
    etcd: &Path,
    owner: (u32, u32),
    exists: fn(&Path) -> bool,
) -> Result<Option<String>, Failure> {
    let failed = |error: io::Error| Failure::io("prepare a test of the configuration in /tmp", error);
    let mut attempt = 0;
    loop {
        attempt += 1;
        let ports = beside::free_ports().map_err(failed)?;
        let text = file::to_yaml(&translated(config, ports, exists))
            .map_err(|error| Failure::invalid_option(format!("the configuration cannot be written: {error}")))?;
        let scratch = scratch(&text, owner).map_err(failed)?;
        // Switching to the current user may not be permitted.
        let owner = (owner.0 != Uid::effective().as_raw()).then_some(owner);
        let mut etcd = ScratchServer::start(etcd, ["--config-file", &format!("{HERE}/{FILE}")], scratch.path(), owner)?;
        if serves(&mut etcd, ports[2]) {
            return Ok(None);
        }
        let said = etcd.complaint().unwrap_or_else(|| "it exits without a message".to_owned());
        if UNRELATED.iter().any(|reason| etcd.said(reason)) {
            return Err(Failure::new(Fault::Io, said));
        }
        if attempt == ATTEMPTS || !etcd.said("address already in use") {
            return Ok(Some(said));
        }
    }
}

/// Waits until etcd serves or exits.
fn serves(etcd: &mut ScratchServer, port: u16) -> bool {
    Wait::timeout(PATIENCE)
        .every(POLL)
        .block_until(|| is_healthy(port), |is_healthy| *is_healthy || etcd.ended().is_some());
    etcd.ended().is_none()
}

/// Whether etcd reports itself as healthy on its metrics URL, which needs no TLS.
fn is_healthy(port: u16) -> bool {
    let client = etcd_http::HttpClient::new(Duration::from_secs(1), Duration::from_secs(1));
    client.get_blocking(&format!("http://127.0.0.1:{port}/health")).is_ok_and(|response| response.is_ok)
}

/// The configuration for a cluster with one member, on these ports for clients, peers and metrics. If a section's TLS
/// files do not exist yet, because a later step writes them, that side uses http.
fn translated(config: &Object, [client, peer, metrics]: [u16; 3], exists: impl Fn(&Path) -> bool) -> Object {
    let mut trial = config.clone();
    trial.retain(|key, _| !OMITTED.contains(&key.as_str()));
    let mut url = |section: &str, key: &str, port: u16| {
        let files = config.get(section).and_then(Value::as_object).into_iter().flat_map(Object::values);
        let mut paths = files.filter_map(Value::as_str).filter(|value| value.starts_with('/'));
        let complete = paths.all(|path| exists(Path::new(path)));
        if !complete {
            trial.shift_remove(section);
        }
        let secure = complete && urls(config, key).0.iter().any(Url::is_tls);
        format!("{}://127.0.0.1:{port}", if secure { "https" } else { "http" })
    };
    let client = url("client-transport-security", "listen-client-urls", client);
    let peer = url("peer-transport-security", "listen-peer-urls", peer);
    let name = text(config, "name").unwrap_or("default");
    let own = [
        ("data-dir", json!(format!("{HERE}/data"))),
        ("listen-client-urls", json!(client)),
        ("advertise-client-urls", json!(client)),
        ("listen-peer-urls", json!(peer)),
        ("initial-advertise-peer-urls", json!(peer)),
        ("initial-cluster", json!(format!("{name}={peer}"))),
        ("initial-cluster-state", json!("new")),
        ("listen-metrics-urls", json!(format!("http://127.0.0.1:{metrics}"))),
        // For a fast election. The data is temporary.
        ("heartbeat-interval", json!(10)),
        ("election-timeout", json!(50)),
        ("unsafe-no-fsync", json!(true)),
    ];
    trial.extend(own.map(|(key, value)| (key.to_owned(), value)));
    if config.get("log-outputs").is_some_and(Value::is_array) {
        // Standard error, which this module reads, and temporary files in place of the member's. Their number is the
        // same, because log rotation allows only one.
        let files = (0..log_files(config).count()).map(|index| format!("{HERE}/{index}.log"));
        trial.insert("log-outputs".into(), std::iter::once("stderr".to_owned()).chain(files).collect());
    }
    trial
}

/// Creates a temporary directory with the configuration, which may contain secrets, so only its owner and root have
/// access. It is deleted when dropped.
fn scratch(text: &str, owner: (u32, u32)) -> io::Result<TempDir> {
    let private = Permissions::from_mode(0o700);
    let scratch = tempfile::Builder::new().prefix("quorum-etcd-").permissions(private).tempdir_in("/tmp")?;
    beside::write_config(&scratch.path().join(FILE), text, owner)?;
    Ok(scratch)
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_config::catalogue::KEYS;
    use proptest::prelude::*;
    use std::collections::BTreeSet;

    fn object(value: Value) -> Object {
        value.as_object().cloned().unwrap()
    }

    #[test]
    fn the_test_uses_no_files_or_ports_of_the_member() {
        let config = object(json!({
            "name": "etcd-1", "data-dir": "/data/etcd", "wal-dir": "/wal", "listen-client-urls": "https://10.0.0.1:2379",
            "listen-peer-urls": "https://10.0.0.1:2380", "discovery-srv": "example.org", "auth-token": "jwt",
            "client-transport-security": { "cert-file": "/c" }, "peer-transport-security": { "cert-file": "/not/yet" },
            "log-outputs": ["/var/log/etcd.log"], "cipher-suites": ["X"],
        }));
        let wanted = object(json!({
            "name": "etcd-1", "data-dir": "/proc/self/cwd/data", "listen-client-urls": "https://127.0.0.1:1",
            "listen-peer-urls": "http://127.0.0.1:2", "auth-token": "jwt", "client-transport-security": { "cert-file": "/c" },
            "log-outputs": ["stderr", "/proc/self/cwd/0.log"], "cipher-suites": ["X"],
            "advertise-client-urls": "https://127.0.0.1:1", "initial-advertise-peer-urls": "http://127.0.0.1:2",
            "initial-cluster": "etcd-1=http://127.0.0.1:2", "initial-cluster-state": "new",
            "listen-metrics-urls": "http://127.0.0.1:3", "heartbeat-interval": 10, "election-timeout": 50, "unsafe-no-fsync": true,
        }));
        assert_eq!(translated(&config, [1, 2, 3], |path| path == Path::new("/c")), wanted);
    }

    proptest! {
        /// All keys are tested with their own values, except those that would leave loopback or the temporary
        /// directory.
        #[test]
        fn other_keys_are_tested_unchanged(keys in prop::sample::subsequence(KEYS, 0..KEYS.len())) {
            let config: Object = keys.iter().map(|key| (key.name.to_owned(), json!("mine"))).collect();
            let trial = translated(&config, [1, 2, 3], |_| true);
            let own: BTreeSet<String> = translated(&Object::new(), [1, 2, 3], |_| true).keys().cloned().collect();
            for key in keys.iter().map(|key| key.name) {
                let kept = trial.get(key) == Some(&json!("mine"));
                prop_assert_eq!(kept, !own.contains(key) && !OMITTED.contains(&key), "{}", key);
            }
        }
    }
}
