//! Checks of a host's variables that are possible before anything is changed.

use crate::identity::security;
use etcd_config::catalogue::{self, Severity};
use etcd_config::version::Version;
use etcd_errors::{Code, Force, Refusal, grouped, listed, refusal};
use etcd_facts::{Object, Opening};
use etcd_variables::{Read, default_of, named, text, text_or_default, words};
use serde_json::Value;
use std::path::Path;

/// Keys of etcd's configuration file that the role derives from variables. Other parts of the role use the same
/// variables.
const OWN_KEYS: &[(&str, &str)] = &[
    ("advertise-client-urls", "etcd_address and etcd_port"),
    ("data-dir", "etcd_data"),
    ("initial-advertise-peer-urls", "etcd_address and etcd_peer_port"),
    ("initial-cluster", "the group's hosts"),
    ("initial-cluster-state", "etcd_init"),
    ("name", "etcd_name, or etcd_cluster and etcd_seq"),
];

/// The values of a host's `etcd_force`.
pub(crate) fn forced(variables: &Object) -> Vec<Force> {
    text(variables, "etcd_force").iter().flat_map(|text| words(text)).filter_map(Force::named).collect()
}

/// Values that contradict each other or the role. Hosts with the same problem share a message.
pub(crate) fn invalid<'a>(hosts: impl IntoIterator<Item = (&'a String, &'a Object)>) -> Vec<Refusal> {
    let of_host =
        |(host, variables): (&'a String, _)| contradictions(variables).map(|problem| (problem, host.as_str()));
    let found = grouped(hosts.into_iter().flat_map(of_host));
    let refusal = |(((name, problem), code), hosts): (_, Vec<&str>)| {
        Refusal::new(code, hosts.join(","), format!("{name} of {}{problem}", listed(&hosts)))
    };
    found.into_iter().map(refusal).collect()
}

/// A variable, and what is wrong with it, to follow the names of the hosts.
type Problem = (&'static str, String);

/// Valid values that contradict each other or the role.
fn contradictions(variables: &Object) -> impl Iterator<Item = (Problem, Code)> {
    let others = [renewal(variables), archive(variables), snapshot_dir(variables)].into_iter().flatten();
    let others = others.chain(security::incomplete(variables)).map(|problem| (problem, Code::InvalidVariable));
    let config = config(variables).into_iter().chain(schemes(variables)).map(|problem| (problem, Code::InvalidConfig));
    others.chain(quota(variables).zip(Some(Code::QuotaTooSmall))).chain(config)
}

/// Variables with another value in the play than in the inventory, from which the members are determined.
pub(crate) fn play_only(play: &Object, host: &str, variables: &Object) -> Vec<Refusal> {
    let mut problems = Vec::new();
    let names = play.keys().filter(|name| named(name).is_some_and(|variable| variable.read == Read::Play));
    for name in names.filter(|name| play.get(*name) != variables.get(*name)) {
        let inventory = plain(variables, name).unwrap_or_else(|| default_of(name));
        let seen = plain(play, name).unwrap_or_default();
        if !seen.is_empty() && seen != inventory {
            let inventory = if inventory.is_empty() || !variables.contains_key(name) { "not set" } else { &inventory };
            problems.push(refusal!(PlayVariable, host;
                "{name} is {seen} for the play, and {inventory} in the inventory of {host}: set it in the inventory, or with -e or -e @FILE, so \
                 that it applies to all hosts"));
        }
    }
    problems
}

/// A variable's value in a normalized notation, because Ansible reads `yes` and `True` as the same.
fn plain(variables: &Object, name: &str) -> Option<String> {
    let yes = variables.get(name).filter(|value| !value.is_number()).and_then(etcd_facts::boolean);
    let structure = variables.get(name).filter(|value| value.is_object() || value.is_array());
    yes.map(|yes| yes.to_string()).or_else(|| text(variables, name)).or_else(|| structure.map(Value::to_string))
}

fn renewal(variables: &Object) -> Option<Problem> {
    let number = |name: &str| text_or_default(variables, name).parse::<u64>().ok();
    let (validity, before) = (number("etcd_cert_validity")?, number("etcd_cert_renew_before")?);
    (before >= validity).then(|| {
        let problem = format!(" is {before}, but must be less than etcd_cert_validity ({validity}), or every run would renew the certificate");
        ("etcd_cert_renew_before", problem)
    })
}

/// Refuses a quota that an empty database exceeds, or nearly so. Such a number was meant as gigabytes or megabytes.
fn quota(variables: &Object) -> Option<Problem> {
    const LEAST: u64 = 64 << 10;
    let extra = variables.get("etcd_config_extra").and_then(|extra| extra.get("quota-backend-bytes"));
    let own = || Some(("etcd_quota_backend_bytes", "", variables.get("etcd_quota_backend_bytes")?));
    let (name, key, value) = extra.map(|value| ("etcd_config_extra", ": quota-backend-bytes", value)).or_else(own)?;
    let bytes = value.as_u64().filter(|bytes| (1..=LEAST).contains(bytes))?;
    let unit = if bytes <= 100 { "GB" } else { "MB" };
    Some((name, format!("{key} is {bytes} bytes, so etcd would refuse every write: add the unit, as in {bytes}{unit}")))
}

/// Refuses listeners in `etcd_config_extra` with another scheme than the URLs that the member advertises.
fn schemes(variables: &Object) -> Vec<Problem> {
    let security = security::read(variables);
    let (wanted, other) = if security.tls { ("https://", "http://") } else { ("http://", "https://") };
    let problem = |key: &str| {
        let urls = urls(variables, key)?;
        let has = |scheme: &str| urls.iter().any(|url| url.starts_with(scheme));
        // http on loopback, or on a second network, needs no etcd_plain_clients, which would open the member's own address.
        let is_apart = security.tls && !Opening::of_listeners(&urls).contains(&Opening::PlainClients);
        let serves_both = key == "listen-client-urls" && (security.plain_clients || is_apart) && has(wanted);
        let wrong = urls.iter().find(|url| url.starts_with(other)).filter(|_| !serves_both)?;
        let next = format!("remove that key, or use {}", wanted.trim_end_matches("://"));
        Some(("etcd_config_extra", format!(": {key} has {wrong}, but etcd_tls is {}: {next}", security.tls)))
    };
    ["listen-client-urls", "listen-peer-urls"].into_iter().filter_map(problem).collect()
}

/// Refuses to save the last snapshot in the data directory that is deleted.
fn snapshot_dir(variables: &Object) -> Option<Problem> {
    let dir = text(variables, "etcd_rm_snapshot_dir")?;
    let data = text_or_default(variables, "etcd_data");
    Path::new(&dir).starts_with(&data).then(|| {
        let problem =
            format!(" is {dir}, which is in the data directory {data} that is deleted: use another directory");
        ("etcd_rm_snapshot_dir", problem)
    })
}

fn archive(variables: &Object) -> Option<Problem> {
    let method = text(variables, "etcd_install_method")?;
    (method == "archive" && text(variables, "etcd_archive").is_none()).then(|| {
        ("etcd_install_method", " is archive: set etcd_archive to the path or URL of a release archive".to_owned())
    })
}

/// Checks `etcd_config_extra` for unknown keys, invalid values, and keys that the role sets. Keys that `etcd_version` has
/// under another name are translated first, as in the file. Without it, the keys of all versions are accepted here;
/// `etcd_conf` checks them for the installed one.
fn config(variables: &Object) -> Vec<Problem> {
    let Some(Value::Object(extra)) = variables.get("etcd_config_extra") else { return Vec::new() };
    let extra = catalogue::normalise(extra);
    let own = OWN_KEYS.iter().filter(|(key, _)| extra.contains_key(*key));
    let own = own.map(|(key, variable)| format!("{key} is derived from {variable}, and cannot be set here"));
    let version = text(variables, "etcd_version").and_then(|version| Version::requested(&version).ok());
    let written = version.map(|version| catalogue::translate(version, &extra).0);
    let wrong = catalogue::check(version, written.as_ref().unwrap_or(&extra));
    let wrong = wrong.into_iter().filter(|problem| problem.severity == Severity::Refusal);
    own.chain(wrong.map(|problem| problem.message))
        .map(|problem| ("etcd_config_extra", format!(": {problem}")))
        .collect()
}

/// The URLs of a key in a host's `etcd_config_extra`.
pub(crate) fn urls(variables: &Object, key: &str) -> Option<Vec<String>> {
    let list = extra(variables, key)?;
    Some(list.split(',').map(str::trim).filter(|url| !url.is_empty()).map(ToOwned::to_owned).collect())
}

/// The value of a key in a host's `etcd_config_extra`.
pub(crate) fn extra(variables: &Object, key: &str) -> Option<String> {
    text(&catalogue::normalise(variables.get("etcd_config_extra")?.as_object()?), key)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    fn of(name: &str, value: Value) -> Object {
        [(name.to_owned(), value)].into_iter().collect()
    }

    #[test]
    fn hosts_with_the_same_problem_are_reported_together() {
        let hosts = ["a", "b"].map(|host| (host.to_owned(), of("etcd_config_extra", json!({ "log-levle": "debug" }))));
        let problems = invalid(hosts.iter().map(|(host, variables)| (host, variables)));
        assert!(
            problems.len() == 1 && problems[0].message.starts_with("etcd_config_extra of a, b: log-levle"),
            "{problems:?}"
        );
    }

    #[test_case("etcd_install_method", json!("archive"), "set etcd_archive"; "no archive")]
    #[test_case("etcd_cert_validity", json!(20), "every run would renew"; "shorter than the renewal period")]
    #[test_case("etcd_config_extra", json!({"data-dir": "/x"}), "data-dir is derived from etcd_data"; "key of the role")]
    #[test_case("etcd_rm_snapshot_dir", json!("/data/etcd/backup"), "that is deleted"; "snapshot in the data directory")]
    fn contradictions_are_reported(name: &str, value: Value, part: &str) {
        let problems = invalid([(&"a".to_owned(), &of(name, value))]);
        assert!(problems.len() == 1 && problems[0].message.contains(part), "{problems:?}");
    }

    #[test]
    fn further_keys_are_accepted() {
        let extra = json!({"wal-dir": "/wal", "listen-metrics-urls": "http://0.0.0.0:2381"});
        assert_eq!(invalid([(&"a".to_owned(), &of("etcd_config_extra", extra))]), []);
    }

    #[test_case("3.5", 0; "a series has the keys of its newest release")]
    #[test_case("3.5.7", 1; "an older release lacks them")]
    fn keys_are_checked_for_the_requested_version(version: &str, count: usize) {
        let mut variables = of("etcd_config_extra", json!({"tls-min-version": "TLS1.2"}));
        variables.insert("etcd_version".into(), json!(version));
        assert_eq!(contradictions(&variables).count(), count);
    }

    #[test]
    fn keys_may_have_the_names_of_another_version() {
        let mut variables = of("etcd_config_extra", json!({"experimental-corrupt-check-time": "1h"}));
        for version in ["3.5.36", "3.6", "3.7.4"] {
            variables.insert("etcd_version".into(), json!(version));
            assert_eq!(contradictions(&variables).count(), 0, "{version}");
        }
        variables.insert("etcd_config_extra".into(), json!({"enable-v2": true}));
        assert!(contradictions(&variables).any(|((_, problem), _)| problem.contains("enable-v2 was removed")));
    }

    #[test_case(json!("restart, foreign_ca"), &["restart", "foreign_ca"]; "with a space")]
    #[test_case(json!(""), &[]; "none")]
    fn etcd_force_is_split(value: Value, wanted: &[&str]) {
        assert_eq!(json!(forced(&of("etcd_force", value))), json!(wanted));
    }

    #[test]
    fn variables_that_only_the_play_sets_are_reported() {
        let play = of("etcd_port", json!(3379));
        for (inventory, count) in
            [(Object::new(), 1), (of("etcd_port", json!("3379")), 0), (of("etcd_port", json!(1)), 1)]
        {
            assert_eq!(play_only(&play, "a", &inventory).len(), count);
        }
        assert!(play_only(&of("etcd_port", json!(2379)), "a", &Object::new()).is_empty());
        assert!(play_only(&of("etcd_config_extra", json!({})), "a", &Object::new()).is_empty());
        let debug = of("etcd_config_extra", json!({ "log-level": "debug" }));
        assert_eq!((play_only(&debug, "a", &debug).len(), play_only(&debug, "a", &Object::new()).len()), (0, 1));
        let [one, other] = [r#"{"max-wals": 3, "log-level": "debug"}"#, r#"{"log-level": "debug", "max-wals": 3}"#]
            .map(|extra| of("etcd_config_extra", serde_json::from_str(extra).unwrap()));
        assert!(play_only(&one, "a", &other).is_empty());
    }
}
