//! `-t etcd_history`: where the parts of a period are read, and `state=history`, which shows them.

use etcd_errors::{Command, Playbook};
use etcd_facts::Cluster;
use etcd_facts::changes::{Changes, Query};
use etcd_facts::location::Location;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// On which machine each part is read.
#[derive(Debug, Serialize)]
pub(super) struct Reads {
    on_hosts: Vec<Read>,
    /// The parts in buckets, and the encrypted ones, because the private key never goes to a host.
    on_controller: Vec<Read>,
}

#[derive(Debug, Serialize)]
struct Read {
    /// Its position among all parts.
    index: usize,
    source: Location,
}

impl Reads {
    pub(super) fn of(scans: &[Location]) -> Self {
        let all = scans.iter().cloned().enumerate().map(|(index, source)| Read { index, source });
        let (on_controller, on_hosts) = all.partition(|Read { source, .. }| {
            source.host.is_empty() || source.selection.as_ref().is_some_and(|part| part.encrypted)
        });
        Self { on_hosts, on_controller }
    }
}

/// The request of `state=history`.
#[derive(Debug, Deserialize)]
pub struct HistoryRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    query: Query,
    /// What each part has, oldest first.
    #[serde(rename = "scanned")]
    parts: Vec<Changes>,
    /// The variables that a command needs to read the same recording.
    cluster_id: String,
    timeline: String,
    identity_file: String,
    /// Whether the cluster was recorded under several names, so that this one may not be that of the inventory.
    renamed: bool,
}

/// The changes of all parts.
#[derive(Debug)]
pub struct MergedChanges {
    /// The changes, oldest first.
    pub changes: Changes,
    /// What was asked for.
    pub query: Query,
    /// The command that restores from the same recording.
    pub restore: Command,
}

/// Merges the changes that were read from the parts of timelines.
#[must_use]
pub fn merge(request: HistoryRequest) -> MergedChanges {
    let HistoryRequest { clusters, query, parts, cluster_id, timeline, identity_file, renamed } = request;
    let mut restore = Playbook::Restore.run().limit(clusters.keys().join(","));
    if renamed {
        restore = restore.set("etcd_cluster", clusters.keys().join(","));
    }
    let variables = [
        ("etcd_snapshot_cluster_id", cluster_id),
        ("etcd_restore_timeline", timeline),
        ("etcd_backup_identity", identity_file),
    ];
    for (name, value) in variables.into_iter().filter(|(_, value)| !value.is_empty()) {
        restore = restore.set(name, value);
    }
    MergedChanges { changes: Changes::merge(parts, query.limit), query, restore }
}
