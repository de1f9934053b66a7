//! The clusters and hosts of a run that removes members.

use crate::identity::Inventory;
use etcd_errors::{Command, Refusal, refusal};
use etcd_facts::Cluster;
use etcd_variables::flag;
use serde::Serialize;
use std::collections::BTreeMap;

/// The clusters and hosts that a removal affects.
#[derive(Debug, Serialize)]
pub(crate) struct Scope<'a> {
    /// The clusters that are removed completely.
    ends: Vec<&'a str>,
    /// Hosts of other clusters that are not part of the run, which report the state of their clusters.
    ask: Vec<&'a str>,
}

impl<'a> Scope<'a> {
    pub(crate) fn of(inventory: &Inventory, clusters: &'a BTreeMap<String, Cluster>) -> Self {
        let stays = |host: &&String| !inventory.play_hosts.contains(*host);
        let outside = |cluster: &'a Cluster| cluster.hosts.iter().filter(stays).map(String::as_str);
        let ends = clusters.values().filter(|cluster| outside(cluster).next().is_none());
        Self {
            ends: ends.map(|cluster| cluster.name.as_str()).collect(),
            ask: clusters.values().flat_map(outside).collect(),
        }
    }
}

/// Refuses to remove protected hosts.
pub(crate) fn safeguard(inventory: &Inventory) -> Option<Refusal> {
    let guarded = |host: &&String| flag(inventory.variables(host), "etcd_safeguard") == Some(true);
    let hosts: Vec<&str> = inventory.play_hosts.iter().filter(guarded).map(String::as_str).collect();
    (!hosts.is_empty()).then(|| {
        refusal!(RemoveSafeguard, hosts.join(","), option = Command::again().set("etcd_safeguard", false);
            "etcd_safeguard is true on {}, so nothing is removed; to remove it anyway: {option}", hosts.join(", "))
    })
}
