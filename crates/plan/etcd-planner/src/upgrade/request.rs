//! The request of `state=upgrade`.

use crate::common::answers::HostResults;
use crate::common::applications::Inspections;
use etcd_facts::{Cluster, Object};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct UpgradeRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`, with the hashes of the members' data.
    pub(super) observed: HostResults,
    /// `etcd_upgrade_path`: whether one run may take several steps.
    pub(super) path: bool,
    /// `etcd_upgrade_pause_after`: how many members of each cluster a run upgrades. 0 means all.
    pub(super) pause_after: usize,
    /// The releases that can be installed. Empty if these are the newest ones that are known.
    pub(super) releases: Vec<String>,
    /// The configuration of each host, as for `etcd_conf`. Without it, its keys are not checked.
    pub(super) configurations: BTreeMap<String, Object>,
    /// What `etcd_consumer` returned for each application of each cluster.
    pub(super) applications: Inspections,
    /// The last plan of this run. `None` in the first call.
    pub(super) previous: Option<Previous>,
}

impl UpgradeRequest {
    /// Whether the run is past its first step.
    pub(crate) fn has_begun(&self) -> bool {
        self.previous.is_some()
    }
}

/// What a plan says about the next call.
#[derive(Clone, Copy, Debug, Deserialize)]
pub(super) struct Previous {
    pub(super) again: bool,
}
