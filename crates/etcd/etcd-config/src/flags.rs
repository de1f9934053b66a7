//! The settings of a running etcd as keys of its configuration file, and what two configurations really differ in.

use crate::catalogue::{self, SECURITY, Severity, ValueKind, find, normalise};
use crate::version::{KNOWN, Version};
use etcd_facts::Object;
use itertools::Itertools;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The sections with TLS settings.
pub const SECTIONS: [&str; 2] = ["client-transport-security", "peer-transport-security"];

/// The key of a flag, with its section.
fn key_of(flag: &str) -> String {
    let [client, peer] = SECTIONS;
    let is_security = |name: &&str| SECURITY.iter().any(|key| key.name == *name);
    let of_peer = flag.strip_prefix("peer-").filter(is_security);
    match flag {
        "peer-cert-allowed-cn" => format!("{peer}.allowed-cn"),
        "peer-cert-allowed-hostname" => format!("{peer}.allowed-hostname"),
        "client-cert-allowed-hostname" => format!("{client}.allowed-hostname"),
        "socket-reuse-port" | "socket-reuse-address" => flag.replacen("socket-", "socket-options.", 1),
        _ if is_security(&flag) => format!("{client}.{flag}"),
        _ => of_peer.map_or_else(|| flag.to_owned(), |name| format!("{peer}.{name}")),
    }
}

fn is_boolean(key: &str) -> bool {
    find(key).is_some_and(|key| key.kind == ValueKind::Bool)
}

/// The flag that a variable stands for, if it begins with `ETCD_`.
#[must_use]
pub fn of_variable(name: &str) -> Option<String> {
    Some(name.strip_prefix("ETCD_")?.to_lowercase().replace('_', "-"))
}

/// Removes the keys of a configuration file that this release ignores, and returns their names.
pub fn remove_ignored(version: Version, config: &mut Object) -> Vec<String> {
    // Go also fills fields that have no key, such as `PeerTLSInfo`. None of their names has a hyphen or an underscore.
    let ignored = config.keys().filter(|name| match find(name) {
        Some(key) => !key.known_by(Some(version)),
        None => name.contains(['-', '_']) && version.series() <= KNOWN.newest,
    });
    let ignored: Vec<String> = ignored.cloned().collect();
    config.retain(|name, _| !ignored.contains(name));
    ignored
}

/// The configuration that flags and `ETCD_` variables amount to. `arguments` are without the name of the program.
#[must_use]
pub fn of_command(arguments: &[String], environment: &BTreeMap<String, String>) -> Object {
    let variables = environment.iter().filter_map(|(name, value)| Some((of_variable(name)?, value.clone())));
    let mut flags: BTreeMap<String, String> = variables.collect();
    let mut words = arguments.iter().peekable();
    // Like Go, stop at the first word that is no flag.
    while let Some(flag) = words.next().and_then(|word| word.strip_prefix("--").or_else(|| word.strip_prefix('-'))) {
        let (name, value) = match flag.split_once('=') {
            Some((name, value)) => (name, value),
            None if is_boolean(&key_of(flag)) => (flag, "true"),
            None => {
                let value = words.next_if(|next| find(&key_of(flag)).is_some() || !next.starts_with('-'));
                (flag, value.map_or("true", String::as_str))
            }
        };
        flags.insert(name.to_owned(), value.to_owned());
    }
    // In etcd 3.4, the gateway is on by default only without a configuration file.
    let mut config = json!({ "enable-grpc-gateway": true });
    for (flag, value) in flags.into_iter().filter(|(_, value)| !value.is_empty()) {
        let key = key_of(&flag);
        let value = match value.to_lowercase().as_str() {
            "1" | "t" if is_boolean(&key) => json!(true),
            "0" | "f" if is_boolean(&key) => json!(false),
            _ => json!(value),
        };
        *key.split('.').fold(&mut config, |section, name| {
            if !section.is_object() {
                *section = json!({});
            }
            &mut section[name]
        }) = value;
    }
    config.as_object().cloned().unwrap_or_default()
}

/// Splits a configuration into what a file for this release can have, and the names of all other keys.
#[must_use]
pub fn split(version: Option<Version>, config: &Object) -> (Object, Vec<String>) {
    let mut kept = normalise(config);
    kept.retain(|_, value| value != "");
    let refused = catalogue::check(version, &kept).into_iter().filter(|problem| problem.severity == Severity::Refusal);
    let mut others: Vec<String> = refused.map(|problem| problem.key).collect();
    others.extend((kept.get("force-new-cluster") == Some(&json!(true))).then(|| "force-new-cluster".to_owned()));
    for key in &others {
        match key.split_once('.') {
            Some((section, name)) => {
                drop(kept.get_mut(section).and_then(Value::as_object_mut).map(|section| section.shift_remove(name)));
            }
            None => drop(kept.shift_remove(key)),
        }
    }
    // A member that has data no longer reads these.
    others.retain(|key| !find(key).is_some_and(|key| key.bootstrap_only));
    (kept, others)
}

/// What decides how a running member behaves: with etcd's defaults for the keys that the role sets, without the keys of the first start,
/// and with only the fact that a file of a certificate is set.
#[must_use]
pub fn effective(config: &Object) -> Object {
    let mut config = normalise(config);
    let is_idle = |key: &str, value: &Value| {
        let unused_proxy = key.starts_with("proxy") && (key != "proxy" || value == "off");
        let is_default = matches!(key, "force-new-cluster" | "enable-v2") && value == false
            || key == "quota-backend-bytes" && value == 0;
        unused_proxy || is_default || value == "" || find(key).is_some_and(|key| key.bootstrap_only)
    };
    config.retain(|key, value| !is_idle(key, value) && key != "data-dir");
    // The role turns it on unless it is turned off, and a sound member behaves the same with it.
    crate::hash_check::remove_enabled(&mut config);
    let defaults = json!({
        "name": "default",
        "listen-client-urls": "http://localhost:2379",
        "listen-peer-urls": "http://localhost:2380",
        "advertise-client-urls": "http://localhost:2379",
        "heartbeat-interval": 100,
        "election-timeout": 1000,
        "quota-backend-bytes": 2_u64 << 30,
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": "0",
        "log-level": "info",
        "enable-grpc-gateway": true,
    });
    for (key, value) in defaults.as_object().into_iter().flatten() {
        config.entry(key).or_insert_with(|| value.clone());
    }
    for key in ["listen-client-urls", "listen-peer-urls", "advertise-client-urls"] {
        config[key] = config[key].as_str().unwrap_or_default().split(',').sorted().join(",").into();
    }
    for name in SECTIONS {
        let Some(section) = config.get_mut(name).and_then(Value::as_object_mut) else { continue };
        section.retain(|_, value| value != false && value != "");
        for key in ["cert-file", "key-file", "trusted-ca-file"] {
            section.entry(key).and_modify(|path| *path = "set".into());
        }
        if section.is_empty() {
            config.shift_remove(name);
        }
    }
    config
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file::changed_keys;

    fn read(arguments: &[&str], environment: &[(&str, &str)]) -> (Value, Vec<String>) {
        let arguments: Vec<String> = arguments.iter().map(ToString::to_string).collect();
        let environment = environment.iter().map(|(name, value)| (name.to_string(), value.to_string())).collect();
        let (config, others) = split(Some(Version::new(3, 5, 16)), &of_command(&arguments, &environment));
        (config.into(), others)
    }

    #[test]
    fn flags_and_variables_become_keys() {
        let arguments = [
            "--name",
            "one",
            "--client-cert-auth",
            "-peer-cert-file=/p.pem",
            "--wal-dir",
            "",
            "--snapshot-count",
            "5000",
        ];
        let environment =
            [("ETCD_PEER_CLIENT_CERT_AUTH", "1"), ("ETCD_ELECTION_TIMEOUT", "5000"), ("ETCDCTL_PASSWORD", "secret")];
        let expected = json!({
            "name": "one", "election-timeout": 5000, "snapshot-count": 5000, "enable-grpc-gateway": true,
            "client-transport-security": { "client-cert-auth": true },
            "peer-transport-security": { "cert-file": "/p.pem", "client-cert-auth": true },
        });
        assert_eq!(read(&arguments, &environment), (expected, vec![]));
    }

    #[test]
    fn what_a_file_cannot_have_is_named() {
        let (config, others) =
            read(&["--client-crl-file", "/crl.pem", "--force-new-cluster", "--log-format=console", "--name=one"], &[]);
        assert_eq!(config, json!({ "name": "one", "enable-grpc-gateway": true }));
        assert_eq!(others, ["log-format", "client-crl-file", "force-new-cluster"]);
    }

    #[test]
    fn keys_that_a_release_ignores_are_removed_from_its_file() {
        let given = json!({ "name": "a", "proxy": "off", "max_wals": 3, "ClientTLSInfo": { "CRLFile": "/crl" } });
        let ignored = |version| remove_ignored(version, &mut given.as_object().cloned().unwrap());
        assert_eq!(ignored(Version::new(3, 5, 16)), ["max_wals"]);
        assert_eq!(ignored(Version::new(3, 6, 5)), ["proxy", "max_wals"]);
    }

    #[test]
    fn only_what_changes_the_behaviour_differs() {
        let of = |config: Value| effective(config.as_object().unwrap());
        let theirs = of(json!({
            "proxy": "off", "initial-cluster-state": "new", "listen-client-urls": "https://b:1,https://a:1",
            "peer-transport-security": { "cert-file": "/theirs.pem", "client-cert-auth": false },
        }));
        let ours = of(json!({
            "heartbeat-interval": 100, "auto-compaction-retention": "24h", "listen-client-urls": "https://a:1,https://b:1",
            "peer-transport-security": { "cert-file": "/etc/etcd/server.crt", "client-cert-auth": true },
        }));
        assert_eq!(
            changed_keys(&theirs, &ours),
            ["auto-compaction-retention", "peer-transport-security.client-cert-auth"]
        );
    }
}
