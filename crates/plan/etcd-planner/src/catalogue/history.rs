//! `-t etcd_history`: where the parts of a period are read, and `state=history`, which shows them.

use etcd_errors::Playbook;
use etcd_facts::changes::{Changes, Query};
use etcd_facts::location::Location;
use etcd_facts::{Cluster, Outcome};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// On which machine each part is read.
#[derive(Serialize)]
pub(super) struct Reads<'a> {
    on_hosts: Vec<Read<'a>>,
    /// Those in buckets, and the encrypted ones, because the private key never goes to a host.
    on_controller: Vec<Read<'a>>,
}

#[derive(Serialize)]
struct Read<'a> {
    /// Its position among all parts.
    index: usize,
    source: &'a Location,
}

impl<'a> Reads<'a> {
    pub(super) fn of(scans: &'a [Location]) -> Self {
        let all = scans.iter().enumerate().map(|(index, source)| Read { index, source });
        let (on_controller, on_hosts) = all.partition(|Read { source, .. }| {
            source.host.is_empty() || source.selection.as_ref().is_some_and(|part| part.encrypted)
        });
        Self { on_hosts, on_controller }
    }
}

/// The request of `state=history`.
#[derive(Debug, Deserialize)]
pub struct Scanned {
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

pub(crate) fn report(scanned: Scanned) -> Outcome {
    let Scanned { clusters, query, parts, cluster_id, timeline, identity_file, renamed } = scanned;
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
    let changes = Changes::merge(parts, query.limit);
    let mut table = etcd_report::changes::lines(&changes, &query, &restore);
    table.extend(etcd_report::changes::more(&changes));
    Outcome::new(false).with("table", table)
}
