//! Clusters and members of the inventory.
//!
//! A cluster is the group with the name in `etcd_cluster` (default `etcd`), or without one the hosts with that value. Its hosts must be in the group `etcd` too, because the playbooks
//! only use that.

use crate::scripts::address;
use etcd_facts::Object;
use etcd_variables::{default_of, named};
use itertools::Itertools;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

/// The group of all members.
const ETCD: &str = "etcd";

/// The output of `ansible-inventory --list`, as far as it concerns etcd.
#[derive(Clone, Debug, Default)]
pub(crate) struct Inventory {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// All hosts that are not members, with their addresses.
    pub(crate) others: BTreeMap<String, Vec<IpAddr>>,
    /// Why the clusters cannot be determined.
    pub(crate) problems: Vec<String>,
}

/// One cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cluster {
    pub(crate) name: String,
    /// What selects its hosts after `-l`.
    pub(crate) pattern: String,
    /// Sorted by their numbers.
    pub(crate) members: Vec<Member>,
    /// Why its members cannot be determined.
    pub(crate) problems: Vec<String>,
}

/// One member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Member {
    pub(crate) host: String,
    /// Its name in the cluster.
    pub(crate) name: Option<String>,
    pub(crate) seq: Option<u32>,
    /// The address that etcd listens on.
    pub(crate) address: Option<IpAddr>,
    /// All addresses that the inventory has for the host: its name, `ansible_host`, `etcd_address`.
    pub(crate) addresses: Vec<IpAddr>,
    pub(crate) port: u16,
    /// Whether it has no TLS.
    pub(crate) plain: bool,
    /// Whether it remains a learner, which has no vote.
    pub(crate) learner: bool,
    pub(crate) data_dir: String,
    /// Whether removing it deletes its data.
    pub(crate) deletes_data: bool,
    /// Whether removing it removes etcd's packages.
    pub(crate) deletes_packages: bool,
    pub(crate) safeguard: bool,
    /// Whether the playbooks tell applications the endpoints (`etcd_consumers`).
    pub(crate) tells_consumers: bool,
}

impl Inventory {
    /// All members of all clusters.
    pub(crate) fn members(&self) -> impl Iterator<Item = (&Cluster, &Member)> {
        self.clusters.values().flat_map(|cluster| cluster.members.iter().map(move |member| (cluster, member)))
    }

    /// The clusters' names, for messages.
    pub(crate) fn cluster_names(&self) -> String {
        self.clusters.keys().join(", ")
    }

    /// The cluster, if there is only one.
    pub(crate) fn only_cluster(&self) -> Option<&Cluster> {
        self.clusters.values().next().filter(|_| self.clusters.len() == 1)
    }
}

impl Cluster {
    /// Whether its members are named by `etcd_seq`.
    pub(crate) fn is_numbered(&self) -> bool {
        self.members.iter().any(|member| member.seq.is_some())
    }

    /// The highest number of its members.
    pub(crate) fn last_seq(&self) -> u32 {
        self.members.iter().filter_map(|member| member.seq).max().unwrap_or(0)
    }
}

/// Reads the output of `ansible-inventory --list`.
pub(crate) fn read(json: &Value) -> Inventory {
    let groups = json.as_object().cloned().unwrap_or_default();
    let variables = json.pointer("/_meta/hostvars").and_then(Value::as_object).cloned().unwrap_or_default();
    let candidates = candidates(&groups, &variables);
    let (names, problems): (BTreeSet<_>, _) =
        candidates.iter().map(|host| cluster_of(&variables, host)).partition_result();
    let clusters = names.into_iter().map(|name| (name.clone(), cluster(&groups, &variables, &candidates, &name)));
    let mut inventory = Inventory { clusters: clusters.collect(), problems, others: BTreeMap::new() };

    let members = BTreeSet::from_iter(inventory.members().map(|(_, member)| member.host.clone()));
    let all = groups.values().flat_map(|group| texts(group, "hosts")).chain(variables.keys().map(String::as_str));
    let others = all.filter(|host| !members.contains(*host));
    inventory.others =
        BTreeMap::from_iter(others.map(|host| (host.to_owned(), addresses(host, &object(&variables, host)))));
    inventory
}

/// The hosts of the playbooks. Every host has the variables of `-e`.
fn candidates(groups: &Object, variables: &Object) -> Vec<String> {
    let Some(pattern) = variables.values().find_map(|own| own["etcd_host_pattern"].as_str()) else {
        return hosts_of(groups, ETCD);
    };
    let hosts = |name: &str| if variables.contains_key(name) { vec![name.to_owned()] } else { hosts_of(groups, name) };
    pattern.split(',').flat_map(hosts).unique().collect()
}

fn cluster(groups: &Object, variables: &Object, candidates: &[String], name: &str) -> Cluster {
    let mut problems = Vec::new();
    let mut hosts = hosts_of(groups, name);
    let mut pattern = name.to_owned();
    if hosts.is_empty() {
        let (own, others): (Vec<&String>, Vec<&String>) =
            candidates.iter().partition(|host| cluster_of(variables, host).as_deref() == Ok(name));
        // A mistyped name must not take a host out of its cluster.
        let their_clusters = others.iter().filter_map(|host| cluster_of(variables, host).ok());
        let theirs: Vec<String> = their_clusters.flat_map(|other| hosts_of(groups, &other)).collect();
        if !own.iter().any(|host| theirs.contains(host)) {
            hosts = own.into_iter().cloned().collect();
            pattern = hosts.join(",");
        }
    }
    if hosts.is_empty() {
        problems.push(format!("etcd_cluster is {name} on some host, but the inventory has no group {name} with hosts: name the group after the cluster, or set etcd_cluster to the group's name"));
    }
    for host in candidates.iter().filter(|host| !hosts.contains(host)) {
        if cluster_of(variables, host).as_deref() == Ok(name) && !hosts.is_empty() {
            problems
                .push(format!("{host} has etcd_cluster {name} but is not in the group {name}: add it to the group"));
        }
    }
    for host in &hosts {
        if let Ok(other) = cluster_of(variables, host)
            && other != name
        {
            problems.push(format!("{host} is in the group {name} but has etcd_cluster {other}: set etcd_cluster to {name} in the group's vars, or move the host"));
        }
        if !candidates.contains(host) {
            problems.push(format!("{host} is in the group {name} but not in the group {ETCD}, and the playbooks only use hosts of that group: make {name} a child of {ETCD}"));
        }
    }
    let mut members: Vec<Member> = hosts.iter().map(|host| member(name, host, &object(variables, host))).collect();
    members.sort_by_key(|member| member.seq.unwrap_or(u32::MAX));
    Cluster { name: name.to_owned(), pattern, members, problems }
}

fn member(cluster: &str, host: &str, variables: &Object) -> Member {
    let given = ["etcd_address", "ansible_host"].iter().find_map(|name| text(variables, name));
    let seq: Option<u32> = text(variables, "etcd_seq").and_then(|text| text.parse().ok());
    let flag = |name: &str, default: bool| truth(variables.get(name)).unwrap_or(default);
    Member {
        host: host.to_owned(),
        name: text(variables, "etcd_name").or_else(|| seq.map(|seq| format!("{cluster}-{seq}"))),
        plain: !flag("etcd_tls", true),
        seq,
        address: address::parse(given.as_deref().unwrap_or(host)),
        addresses: addresses(host, variables),
        port: text(variables, "etcd_port")
            .and_then(|text| text.parse().ok())
            .unwrap_or_else(|| default_of("etcd_port").parse().unwrap_or_default()),
        learner: flag("etcd_learner", false),
        data_dir: text(variables, "etcd_data").unwrap_or_else(|| default_of("etcd_data")),
        deletes_data: flag("etcd_rm_data", true),
        deletes_packages: flag("etcd_rm_pkg", false),
        safeguard: flag("etcd_safeguard", false),
        tells_consumers: variables.get("etcd_consumers").and_then(Value::as_array).is_some_and(|list| !list.is_empty()),
    }
}

fn addresses(host: &str, variables: &Object) -> Vec<IpAddr> {
    let texts = ["ansible_host", "etcd_address"].iter().filter_map(|name| text(variables, name));
    std::iter::once(host.to_owned()).chain(texts).filter_map(|text| address::parse(&text)).sorted().dedup().collect()
}

/// The hosts of a group and its children, in the inventory's order.
fn hosts_of(groups: &Object, group: &str) -> Vec<String> {
    let mut hosts = Vec::new();
    let mut visited = BTreeSet::new();
    let mut pending = vec![group];
    while let Some(name) = pending.pop() {
        let (true, Some(group)) = (visited.insert(name), groups.get(name)) else { continue };
        hosts.extend(texts(group, "hosts"));
        let children: Vec<&str> = texts(group, "children").collect();
        pending.extend(children.into_iter().rev());
    }
    hosts.into_iter().unique().map(ToOwned::to_owned).collect()
}

fn texts<'a>(value: &'a Value, name: &str) -> impl Iterator<Item = &'a str> {
    value.get(name).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
}

/// The cluster of a host in the group `etcd`.
fn cluster_of(variables: &Object, host: &str) -> Result<String, String> {
    let named = text(&object(variables, host), "etcd_cluster").unwrap_or_else(|| default_of("etcd_cluster"));
    if named.contains("{{") || named.contains("{%") {
        return Err(format!(
            "etcd_cluster of {host} is the template {named}, which only a playbook can evaluate: set it to the cluster's name in the inventory"
        ));
    }
    Ok(named)
}

/// The variables of a host, parsed as the playbooks do. Templates and invalid values stay as they are.
fn object(variables: &Object, host: &str) -> Object {
    let parsed = |(name, value): (&String, &Value)| {
        let plain = named(name).and_then(|variable| variable.parse(value).ok());
        (name.clone(), plain.unwrap_or_else(|| value.clone()))
    };
    variables.get(host).and_then(Value::as_object).into_iter().flatten().map(parsed).collect()
}

/// A variable's value as a string; none if it is not set or empty.
fn text(variables: &Object, name: &str) -> Option<String> {
    let value = variables.get(name)?;
    // Values from inventory plugins are marked as unsafe.
    etcd_variables::plain(value.get("__ansible_unsafe").unwrap_or(value))
}

/// A variable's value according to Ansible's `bool` filter; none if it is not set, or a template.
fn truth(value: Option<&Value>) -> Option<bool> {
    match value? {
        Value::Bool(value) => Some(*value),
        Value::Number(number) => Some(number.as_i64() == Some(1)),
        Value::String(text) if text.contains("{{") => None,
        Value::String(text) => Some(["1", "true", "yes", "on", "y", "t"].contains(&text.to_lowercase().as_str())),
        _ => None,
    }
}
