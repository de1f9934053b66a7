//! The request of `state=consumers`.

use crate::common::answers::HostResults;
use crate::common::applications::Inspections;
use etcd_facts::Cluster;
use etcd_facts::consumers::Consumers;
use serde::Deserialize;
use std::collections::BTreeMap;

/// A host in the plan of `state=start`.
#[derive(Debug, Deserialize)]
pub(super) struct Moving {
    /// The client URLs on which members of its cluster listen until they restart.
    pub(super) ending_urls: Vec<String>,
}

/// A member in the plan of `state=remove`.
#[derive(Debug, Deserialize)]
pub(super) struct Leaving {
    pub(super) cluster: String,
}

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct ConsumersRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The applications of each cluster that has any, as `etcd_inventory` returned them.
    pub(super) applications: BTreeMap<String, Consumers>,
    /// The results of `etcd_info` on any members.
    pub(super) observed: HostResults,
    /// Whether the applications are inspected, and the results.
    pub(super) inspected: bool,
    pub(super) consumers: Inspections,
    /// Empty until the run has waited for them.
    pub(super) waited: Inspections,
    /// The hosts of the run, and those of its current batch that have not failed.
    pub(super) hosts: Vec<String>,
    pub(super) batch: Vec<String>,
    /// The directories in which a certificate authority would be created.
    pub(super) missing_authorities: Vec<String>,
    /// Empty unless members are about to restart with other client URLs.
    pub(super) moving: BTreeMap<String, Moving>,
    /// Empty unless members are about to leave.
    pub(super) leaving: Vec<Leaving>,
}
