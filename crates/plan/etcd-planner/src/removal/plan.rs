//! The steps of a removal, and what becomes of each host.

use crate::common::leaving::Leaving;
use crate::common::steps::{Delegation, StepList};
use etcd_facts::File;
use serde::Serialize;
use std::collections::BTreeMap;

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// Delete scrape targets.
    Deregister,
    /// Save a cluster that is removed as a whole.
    Snapshot,
    /// Take the members out of the files of applications.
    UpdateConsumers,
    /// Restart the last one that leaves, so that its clients look for the remaining members.
    Restart,
    Leave,
    Stop,
    /// Read the logs of the stopped members, and plan how the last snapshot gets their latest writes.
    CompleteSnapshot,
    DeleteData,
    /// Delete configuration, certificates and units.
    Clean,
    RemovePackages,
}

/// The plan.
#[derive(Debug, Default, Serialize)]
pub(super) struct Removal {
    #[serde(skip)]
    pub(super) steps: StepList<Action>,
    pub(super) hosts: BTreeMap<String, HostRemoval>,
    /// Members to remove from a remaining cluster, in this order.
    pub(super) leaving: Vec<Leaving>,
    /// The hosts that take the last snapshots of removed clusters.
    pub(super) snapshots: Vec<Delegation>,
    /// The hosts whose logs are read for those snapshots after the stop.
    #[serde(skip)]
    pub(super) logs: Vec<String>,
    /// The files with scrape targets to delete.
    pub(super) targets: Vec<File>,
    /// Warnings about what remains on hosts, and how to remove it later.
    #[serde(skip)]
    pub(super) remarks: Vec<String>,
    /// What remains of each cluster after the run.
    #[serde(skip)]
    pub(super) results: Vec<String>,
}

/// What becomes of a host. The default is nothing.
#[derive(Debug, Default, Serialize)]
pub(crate) struct HostRemoval {
    /// Whether the host can be reached.
    pub(super) reachable: bool,
    /// Whether the host has no member of a remaining cluster after the run.
    pub(super) gone: bool,
    /// Whether its whole cluster is removed.
    pub(super) ends: bool,
    /// Whether etcd is stopped without checks of the quorum.
    pub(super) forced: bool,
    /// The owner of the data.
    pub(super) member_id: Option<String>,
    pub(super) cluster_id: Option<String>,
    /// An entry of the log up to which the snapshot of the serving cluster has all writes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) saved_through: Option<u64>,
    /// The hosts of the group `infra`, if this host deletes the scrape targets for all.
    pub(super) monitors: Vec<String>,
}
