//! Checks across the hosts of a cluster: its group, settings that must be equal, and values that must be unique.

use super::member::token;
use super::{Inventory, cluster_of};
use ansible_protocol::{Object, nearest};
use etcd_advice::{Refusal, refusal};
use etcd_facts::Cluster;
use etcd_variables::{flag, text_or_default};
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn missing_group(params: &Inventory, name: &str) -> Refusal {
    let members: Vec<&str> =
        params.play_hosts.iter().filter(|host| cluster_of(params, host) == name).map(String::as_str).collect();
    let hint = nearest(name, params.groups.keys().map(String::as_str))
        .map(|near| format!(" (did you mean {near}?)"))
        .unwrap_or_default();
    refusal!(GroupMismatch, name;
        "etcd_cluster is {name} on {}, but the inventory has no group {name}{hint}: name the group after the cluster, or set etcd_cluster to the group's name",
        members.join(", "))
}

/// Hosts whose `etcd_cluster` does not match their group.
pub(super) fn group_mismatches(params: &Inventory, name: &str, hosts: &[String]) -> Vec<Refusal> {
    let outside = params.play_hosts.iter().filter(|host| cluster_of(params, host) == name && !hosts.contains(host));
    let inside = hosts.iter().filter(|host| cluster_of(params, host) != name);
    outside
        .map(|host| refusal!(GroupMismatch, host;
            "{host} has etcd_cluster {name} but is not in the group {name}: add it to the group"))
        .chain(inside.map(|host| {
            let other = cluster_of(params, host);
            refusal!(GroupMismatch, host;
                "{host} is in the group {name} but has etcd_cluster {other}: set etcd_cluster to {name} in the group's vars, or move the host")
        }))
        .collect()
}

/// Settings that must be the same on all members of a cluster, and are not.
pub(super) fn differing_settings(params: &Inventory, name: &str, hosts: &[String]) -> Vec<Refusal> {
    let mut problems = Vec::new();
    let differ = |unset: &str, of: &dyn Fn(&Object) -> Option<String>| {
        let values = BTreeSet::from_iter(hosts.iter().filter_map(|host| params.hosts.get(host)).map(of));
        (values.len() > 1).then(|| {
            let texts: Vec<String> =
                values.into_iter().map(|value| value.unwrap_or_else(|| unset.to_owned())).collect();
            texts.join(" and ")
        })
    };
    for variable in ["etcd_election_timeout", "etcd_heartbeat_interval"] {
        if let Some(values) = differ("", &|variables| Some(text_or_default(variables, variable))) {
            problems.push(refusal!(SettingsDiffer, name;
                "{variable} is {values} in cluster {name}: all members need the same"));
        }
    }
    if let Some(values) = differ("unset", &|variables| flag(variables, "etcd_clean").map(|clean| clean.to_string())) {
        problems.push(refusal!(SettingsDiffer, name;
            "etcd_clean is {values} in cluster {name}: a cluster is replaced as a whole, or not at all"));
    }
    if let Some(values) = differ("the default", &token) {
        problems.push(refusal!(SettingsDiffer, name;
            "initial-cluster-token is {values} in cluster {name}: all members need the same"));
    }
    problems
}

pub(super) fn duplicates(cluster: &Cluster) -> Vec<Refusal> {
    let mut by_seq: BTreeMap<u32, Vec<&str>> = BTreeMap::new();
    for member in &cluster.members {
        by_seq.entry(member.seq).or_default().push(&member.host);
    }
    by_seq
        .into_iter()
        .filter(|(_, hosts)| hosts.len() > 1)
        .map(|(seq, hosts)| {
            refusal!(InvalidSeq, cluster.name;
                "etcd_seq is {seq} on {} of cluster {}: give each member its own number", hosts.join(" and "),
                cluster.name)
        })
        .collect()
}

/// Two members that would listen on the same address and port.
pub(super) fn shared_addresses(clusters: &BTreeMap<String, Cluster>) -> Vec<Refusal> {
    let mut taken: BTreeMap<&str, &str> = BTreeMap::new();
    let mut problems = Vec::new();
    for member in clusters.values().flat_map(|cluster| &cluster.members) {
        for url in [member.client_url.as_str(), member.peer_url.as_str()] {
            if let Some(other) = taken.insert(url, &member.host)
                && other != member.host
            {
                problems.push(refusal!(InvalidAddress, member.host;
                    "{other} and {} would both listen on {url}: correct etcd_address or the ports", member.host));
            }
        }
    }
    problems
}

/// Warnings about settings that are allowed but not recommended.
pub(super) fn advice(params: &Inventory, cluster: &Cluster) -> Vec<String> {
    let mut warnings = Vec::new();
    let count = cluster.members.len();
    if count > 0 && count.is_multiple_of(2) && !params.removes {
        let tolerated = count - (count / 2 + 1);
        warnings.push(format!(
            "cluster {} has {count} members: it survives the loss of {tolerated}, no more than with {}; use an odd number",
            cluster.name,
            count - 1
        ));
    }
    if cluster.members.iter().any(|member| params.default_passwords.contains(&member.host)) {
        warnings.push(format!("cluster {} has the default root password: set etcd_root_password", cluster.name));
    }
    warnings
}
