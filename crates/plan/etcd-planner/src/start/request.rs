//! The request of `state=start`.

use crate::common::answers::HostResults;
use crate::common::monitors::Servers;
use etcd_facts::desired::Desired;
use etcd_facts::{Cluster, Job, Steps};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The parameters of `state=start`.
#[derive(Debug, Deserialize)]
pub struct StartRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    pub(crate) observed: HostResults,
    /// The results of `etcd_info` on members outside of the run.
    pub(crate) outside: HostResults,
    /// Without it, the plan has no options for `etcd_conf`.
    pub(crate) desired: BTreeMap<String, Desired>,
    /// The monitoring hosts, and what the run has found on them.
    pub(crate) monitors: Vec<String>,
    pub(crate) servers: Servers,
    pub(crate) steps: Steps,
    /// Whether the run starts members.
    pub(crate) starts: bool,
    /// Hosts of the run that are in other batches.
    pub(crate) batched: Vec<String>,
    /// Whether the run has queried the clusters, as its first plan asked.
    pub(crate) inspected: bool,
    pub(crate) forks: usize,
    /// How many rounds of a move to TLS or a rotation the run has had.
    pub(crate) round: usize,
    /// The summary of those rounds.
    pub(crate) done: Vec<String>,
    /// The lines about each job in those rounds.
    pub(crate) done_of_jobs: BTreeMap<Job, Vec<String>>,
    /// Whether a recovery has called the role, after changes of its own.
    pub(crate) recovers: bool,
}
