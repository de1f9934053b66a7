//! Warnings about settings that have no effect. They are not refused, because they may belong to something else.

use crate::identity::security;
use etcd_config::catalogue::{self, KEYS};
use etcd_errors::{listed, misspelt};
use etcd_facts::{CertMethod, Cluster, Object};
use etcd_variables::{ROLES, named, text, text_or_default};
use serde_json::Value;
use std::collections::BTreeMap;

const PREFIX: &str = "etcd_";

/// The facts that the roles set.
const FACTS: &[&str] = &["etcd_consumers_changed", "etcd_consumers_endpoints"];

/// Ours, and what other installers or etcd itself call the same thing; all without the prefix.
const SYNONYMS: &[(&str, &[&str])] = &[
    ("address", &["ip", "host", "ip_address", "advertise_address", "access_address"]),
    ("archive", &["download_url", "url", "package_repo"]),
    ("backup_keep", &["backup_retention", "backup_retention_count"]),
    ("backup_keep_days", &["backup_retention_days"]),
    ("binary", &["bin", "bin_dir", "install_dir"]),
    ("cert_names", &["cert_alt_names", "cert_alt_ips", "cert_sans"]),
    ("cluster", &["cluster_name"]),
    ("config_extra", &["config", "extra_args", "extra_vars", "extra_config", "settings"]),
    ("data", &["datadir", "dir"]),
    ("init", &["initial_cluster_state"]),
    ("peer_port", &["port_peer", "server_port"]),
    ("pki_dir", &["cert_dir", "ca_dir", "tls_dir"]),
    ("port", &["client_port", "port_client", "listen_port"]),
    ("quota_backend_bytes", &["quota", "quota_bytes"]),
    ("restore_namespace", &["namespace", "restore_ns"]),
    ("restore_prefix", &["prefix", "key_prefix", "keys_prefix", "restore_key_prefix"]),
    ("rm_members", &["rm_host", "rm_hosts", "rm_node", "rm_nodes", "remove_member", "remove_members"]),
    ("root_password", &["password", "pass", "root_pass"]),
    ("seq", &["id"]),
    ("name", &["member_name"]),
    ("tls", &["secure", "ssl", "tls_enable", "use_tls"]),
    ("version", &["ver", "release"]),
];

/// Words that may follow a name without changing what is meant.
const ENDINGS: &[&str] = &["_dir", "_directory", "_path", "_ms", "_seconds", "_days", "_enabled", "_list"];

/// Variables with our prefix that no role has.
pub(crate) fn unknown(names: &[String]) -> Vec<String> {
    let (mut warnings, mut others) = (Vec::new(), Vec::new());
    for name in names.iter().filter(|name| named(name).is_none() && !FACTS.contains(&name.as_str())) {
        match name.to_lowercase().strip_prefix(PREFIX).and_then(meant) {
            Some(meant) => warnings.push(format!("the roles do not use the variable {name}: did you mean {meant}?")),
            None if name.starts_with(PREFIX) => others.push(name.as_str()),
            None => {}
        }
    }
    if !others.is_empty() {
        warnings.push(format!(
            "the roles do not use {}: ansible-doc -t role quorum.etcd.etcd lists their variables; give your own another prefix than {PREFIX}",
            others.join(", ")
        ));
    }
    warnings
}

pub(crate) fn meant(name: &str) -> Option<String> {
    let variables = ROLES.iter().flat_map(|role| role.variables);
    let ours: Vec<&str> = variables.filter_map(|variable| variable.name.strip_prefix(PREFIX)).collect();
    let stem = ENDINGS.iter().find_map(|ending| name.strip_suffix(ending)).unwrap_or(name);
    let synonym = SYNONYMS.iter().find(|(_, others)| others.contains(&name) || others.contains(&stem));
    let is_same = |known: &&str| {
        known.trim_end_matches('s') == stem.trim_end_matches('s') || known.strip_suffix("_dir") == Some(stem)
    };
    let key = name.replace('_', "-");
    let variable = synonym.map(|(ours, _)| *ours).or_else(|| ours.iter().copied().find(is_same));
    if variable.is_none() && KEYS.iter().any(|known| known.name == key) {
        return Some(format!("the key {key} in etcd_config_extra"));
    }
    variable.or_else(|| misspelt(name, ours.iter().copied())).map(|variable| format!("{PREFIX}{variable}"))
}

/// Variables of the roles that other settings leave without an effect.
pub(crate) fn overridden(cluster: &Cluster, hosts: &BTreeMap<String, Object>, monitored: bool) -> Vec<String> {
    let mut found: BTreeMap<(String, String), Vec<&str>> = BTreeMap::new();
    for (host, variables) in cluster.hosts.iter().filter_map(|host| Some((host, hosts.get(host)?))) {
        let mut reasons = vec![
            ("etcd_defrag_schedule", cluster.voters().count() == 1, "a single member would not answer meanwhile"),
            ("etcd_targets_dir", !monitored, "the inventory has no hosts in the group infra"),
        ];
        let method = text_or_default(variables, "etcd_install_method");
        reasons.push(("etcd_archive", method != "archive", "etcd_install_method is not archive"));
        let is_unscheduled = variables.get("etcd_backup_schedule").is_some_and(|schedule| schedule == false);
        let drills = variables.get("etcd_drill_schedule").is_some_and(Value::is_string);
        reasons.push(("etcd_drill_schedule", is_unscheduled && drills, "etcd_backup_schedule is false"));
        let has_no_autopilot = variables.get("etcd_autopilot").is_some_and(|mode| mode == false);
        for output in ["etcd_defrag_schedule", "etcd_monitoring"] {
            let is_on = variables.get(output).is_some_and(|value| value != false);
            reasons.push((
                output,
                has_no_autopilot && is_on,
                "etcd_autopilot is false, and that job does the work: set it to observe",
            ));
        }
        let security = security::read(variables);
        let is = |method| security.method == method;
        reasons.extend([
            ("etcd_cert_method", !security.tls, "etcd_tls is false"),
            ("etcd_plain_clients", !security.tls, "etcd_tls is false"),
            ("etcd_cert_file", !is(CertMethod::Files), "etcd_cert_method is not files"),
            ("etcd_cert_command", !is(CertMethod::Command), "etcd_cert_method is not command"),
            ("etcd_cert_names", is(CertMethod::Files), "etcd_cert_method is files"),
            ("etcd_roles", !security.authentication, "etcd_authentication is false"),
        ]);
        let reasons = reasons.into_iter().filter(|(name, applies, _)| *applies && is_changed(variables, name));
        let reasons = reasons.map(|(name, _, reason)| (name.to_owned(), reason.to_owned()));
        reasons.chain(replaced_by_keys(variables)).for_each(|reason| found.entry(reason).or_default().push(host));
    }
    let line = |((name, reason), hosts): (_, Vec<&str>)| {
        format!("{name} of {} has no effect, because {reason}", listed(&hosts))
    };
    found.into_iter().map(line).collect()
}

fn is_changed(variables: &Object, name: &str) -> bool {
    variables.get(name).is_some_and(|value| named(name).is_some_and(|variable| variable.default_value() != *value))
}

/// Variables whose key `etcd_config_extra` sets to another value.
fn replaced_by_keys(variables: &Object) -> Vec<(String, String)> {
    let extra = variables.get("etcd_config_extra").and_then(Value::as_object).map(catalogue::normalise);
    let extra = extra.unwrap_or_default();
    let replaced = extra.keys().filter_map(|key| {
        let name = format!("{PREFIX}{}", key.replace('-', "_"));
        (is_changed(variables, &name) && text(variables, &name) != text(&extra, key))
            .then(|| (name, format!("etcd_config_extra has {key}")))
    });
    replaced.collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case("etcd_timout", "etcd_timeout")]
    #[test_case("ETCD_SAFEGUARD", "etcd_safeguard")]
    #[test_case("etcd_prot", "etcd_port")]
    #[test_case("etcd_root_passwd", "etcd_root_password")]
    #[test_case("etcd_data_dir", "etcd_data")]
    #[test_case("etcd_client_port", "etcd_port")]
    #[test_case("etcd_backup_path", "etcd_backup_dir")]
    #[test_case("etcd_election_timeout_ms", "etcd_election_timeout")]
    #[test_case("etcd_snapshot_count", "the key snapshot-count in etcd_config_extra")]
    #[test_case("etcd_wal_dir", "the key wal-dir in etcd_config_extra")]
    fn the_variable_that_was_meant_is_named(name: &str, meant: &str) {
        let wanted = format!("the roles do not use the variable {name}: did you mean {meant}?");
        assert_eq!(unknown(&[name.to_owned()]), [wanted]);
    }

    #[test]
    fn other_unknown_variables_share_one_warning_without_a_guess() {
        let names = ["etcd_timeout", "etcd_rm_members", "etcd_consumers_endpoints", "etcd_data_owner", "etcd_disk"];
        let found = unknown(&names.map(ToOwned::to_owned));
        assert!(found.len() == 1 && found[0].contains("do not use etcd_data_owner, etcd_disk: "), "{found:?}");
    }

    #[test]
    fn synonyms_lead_to_variables() {
        assert!(SYNONYMS.iter().all(|(ours, _)| named(&format!("{PREFIX}{ours}")).is_some()));
    }
}
