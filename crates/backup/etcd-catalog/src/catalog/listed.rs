//! What was listed, and what narrows a choice.

use etcd_facts::backup::Index;
use serde::Deserialize;
use std::collections::BTreeSet;

/// The snapshots and recordings of one cluster name.
#[derive(Debug, Default)]
pub struct Catalog {
    /// The name of the cluster.
    pub name: String,
    /// What was listed, each with the host that has listed it. The host is empty for this machine.
    pub indexes: Vec<(String, Index)>,
    /// A sentence for each host that could not list its backups.
    pub unlisted: BTreeSet<String>,
    /// What the backup is for.
    pub purpose: CatalogPurpose,
    /// The cluster ID that the user has named, or empty.
    pub cluster_id: String,
    /// The timeline that the user has named, or empty.
    pub timeline: String,
    /// Whether there is a private key for encrypted copies.
    pub decrypts: bool,
    /// Whether the user asks for a revision, rather than a time.
    pub asks_for_revision: bool,
    /// Why the cluster itself does not have the revision; empty if it was not asked.
    pub unavailable: String,
    /// Whether the inventory turns scheduled backups off.
    pub backups_are_off: bool,
}

/// What a backup is chosen for.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum CatalogPurpose {
    /// It is fetched.
    #[default]
    Read,
    /// It is compared with the running cluster, as for putting keys back.
    Compare,
    /// It replaces the data of the cluster.
    Restore,
    /// It is restored to a scratch server.
    Drill,
}
