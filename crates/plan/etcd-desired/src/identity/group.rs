//! Checks across the hosts of a cluster: its group, settings that must be equal, and values that must be unique.

use super::member::{is_local, token};
use super::security;
use super::{Inventory, cluster_of};
use etcd_errors::{Refusal, grouped, listed, refusal};
use etcd_facts::{Cluster, Object};
use etcd_variables::{flag, text_or_default};
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet};

/// The hosts of a cluster: its group, or without one the hosts of the group `etcd` that name it.
pub(super) fn hosts(params: &Inventory, name: &str) -> Result<Vec<String>, Refusal> {
    if let Some(hosts) = params.groups.get(name) {
        return Ok(hosts.clone());
    }
    let all = params.groups.get("etcd").unwrap_or(&params.pattern_hosts).iter().chain(&params.play_hosts);
    let hosts: BTreeSet<&String> = all.filter(|host| cluster_of(params, host) == name).collect();
    // A mistyped name must not take a host out of its cluster.
    let others: BTreeSet<String> = params.hosts.keys().map(|host| cluster_of(params, host)).collect();
    let is_theirs =
        |other: &&String| params.groups.get(*other).is_some_and(|group| group.iter().any(|host| hosts.contains(host)));
    let Some(other) = others.iter().find(is_theirs) else { return Ok(hosts.into_iter().cloned().collect()) };
    let hosts = hosts.into_iter().join(", ");
    Err(
        refusal!(GroupMismatch, name; "etcd_cluster is {name} on {hosts}, but the inventory has no group {name} (did you mean {other}?), and the group {other} is another cluster: correct etcd_cluster, or give each cluster a name and a group of its own"),
    )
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
        (values.len() > 1).then(|| values.iter().map(|value| value.as_deref().unwrap_or(unset)).join(" and "))
    };
    let mut same = |what: &str, values: Option<String>, rule: &str| {
        let refusal = |values| refusal!(SettingsDiffer, name; "{what} is {values} in cluster {name}: {rule}");
        problems.extend(values.map(refusal));
    };
    let rule = "all members need the same";
    for variable in ["etcd_election_timeout", "etcd_heartbeat_interval"] {
        same(variable, differ("", &|variables| Some(text_or_default(variables, variable))), rule);
    }
    let cleans = differ("unset", &|variables| flag(variables, "etcd_clean").map(|clean| clean.to_string()));
    same("etcd_clean", cleans, "a cluster is replaced as a whole, or not at all");
    for (variable, default) in [("etcd_tls", true), ("etcd_plain_clients", false), ("etcd_authentication", true)] {
        same(variable, differ("", &|variables| Some(flag(variables, variable).unwrap_or(default).to_string())), rule);
    }
    same("initial-cluster-token", differ("the default", &token), rule);
    problems
}

/// Members with the same number or name.
pub(super) fn duplicates(cluster: &Cluster) -> Vec<Refusal> {
    let is_shared = |seq: &u32| cluster.members.iter().filter(|other| other.seq == Some(*seq)).count() > 1;
    let members = cluster.members.iter();
    let sharing = grouped(members.map(|member| (member.seq.filter(is_shared).ok_or(&*member.name), &*member.host)));
    let name = &cluster.name;
    let refusal = |(shared, hosts): (Result<u32, &str>, Vec<&str>)| match shared {
        Ok(seq) => {
            refusal!(InvalidSeq, name; "etcd_seq is {seq} on {} of cluster {name}: give each member its own number", hosts.join(" and "))
        }
        Err(member) => {
            refusal!(InvalidName, name; "the members of {} in cluster {name} would all be named {member}: give each its own etcd_name", hosts.join(" and "))
        }
    };
    sharing.into_iter().filter(|(_, hosts)| hosts.len() > 1).map(refusal).collect()
}

/// Two members that would listen on the same address and port.
pub(super) fn shared_addresses(clusters: &BTreeMap<String, Cluster>) -> Vec<Refusal> {
    let mut taken: BTreeMap<&str, &str> = BTreeMap::new();
    let mut problems = Vec::new();
    for member in clusters.values().flat_map(|cluster| &cluster.members) {
        for url in [member.client_url.as_str(), member.peer_url.as_str()] {
            if let Some(other) = taken.insert(url, &member.host)
                && other != member.host
                && !is_local(url)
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
    let count = cluster.voters().count();
    if count > 0 && count.is_multiple_of(2) && !params.removes {
        let tolerated = count - (count / 2 + 1);
        let members = if count == cluster.members.len() { "members" } else { "voters" };
        warnings.push(format!(
            "cluster {} has {count} {members}: it survives the loss of {tolerated}, no more than with {}; use an odd number",
            cluster.name,
            count - 1
        ));
    }
    warnings.extend(security::warnings(cluster));
    let unnamed: Vec<&str> =
        cluster.members.iter().filter(|member| member.named_after_host).map(|member| member.host.as_str()).collect();
    if !unnamed.is_empty() && cluster.members.iter().any(|member| member.seq.is_some()) {
        warnings.push(format!(
            "etcd_seq is not set on {}, unlike on other hosts of cluster {}, so the member is named after its host",
            listed(&unnamed),
            cluster.name
        ));
    }
    warnings
}
