//! The plan of a restore, which the role passes from one call to the next.

use crate::common::kubernetes::Release;
use etcd_facts::{RestoreRecord, Snapshot};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The plan. The role passes it back to the module for the next steps.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Plan {
    pub(super) cluster: String,
    pub(super) rollback: bool,
    /// Whether members are stopped and data is moved. If not, an earlier run has done that.
    pub(super) moves: bool,
    /// Whether the restored cluster had served before this run.
    pub(super) served: bool,
    /// Whether the snapshot is sent to the hosts.
    pub(super) sends: bool,
    /// Why the restore is refused. Empty if all hosts are ready.
    pub(super) refused: String,
    /// All hosts of the cluster.
    pub(super) hosts: Vec<String>,
    /// The identity of the restored cluster.
    pub(super) token: String,
    pub(super) cluster_id: String,
    pub(super) initial_cluster: String,
    /// How far revisions are raised, and the revision that the restored cluster starts with.
    pub(super) bump: u64,
    pub(super) revision: Option<i64>,
    /// The start time of the restore.
    pub(super) time: String,
    /// The record for each host.
    pub(super) notes: BTreeMap<String, RestoreRecord>,
    /// Hosts that had no data before the restore, and must have none after a rollback.
    pub(super) empty: Vec<String>,
    /// Hosts without data that are configured to create a cluster.
    pub(super) prepared: Vec<String>,
    /// Whether the inventory has a previous password of root, which the snapshot may have.
    pub(super) changes_password: bool,
    /// Whether the cluster keeps its generated root password, if the snapshot has another one.
    pub(super) keeps_password: bool,
    /// Hosts whose members another tool configures.
    pub(super) supervised: Vec<String>,
    /// The static pods and the control plane.
    pub(super) kubernetes: Kubernetes,
    /// The new paths of the previous data.
    pub(super) asides: Vec<String>,
    pub(super) snapshot: Option<Snapshot>,
    /// The file on the controller, and the directory for snapshots that are fetched from a host.
    pub(super) source: PathBuf,
    pub(super) fetched: PathBuf,
    /// The digest in the name of the copies on the hosts.
    pub(super) digest: String,
    /// The announcement, which the user can react to by aborting the run.
    pub(super) prompt: String,
    /// The state of the cluster if the run stops before it moves data, and the next step if it fails after that.
    pub(super) otherwise: String,
    pub(super) next: String,
}

/// The part of a plan that is about Kubernetes.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Kubernetes {
    /// The hosts whose members are static pods, each with the release that it gets from an archive.
    pub(super) pods: BTreeMap<String, Option<Release>>,
    /// The hosts with an API server.
    pub(super) control_plane: Vec<String>,
    /// The other nodes.
    pub(super) workers: Vec<String>,
    /// The hosts of API servers that the run does without, each with the server's unit.
    pub(super) skipped: BTreeMap<String, String>,
}
