//! A cluster with the facts of its hosts, and its members.

use super::request::UpgradeRequest;
use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use etcd_config::version::Version;
use etcd_facts::{Live, LiveMember, Member};

/// A host of the inventory and its member in the cluster.
pub(super) struct Candidate<'a> {
    pub(super) member: &'a Member,
    pub(super) listed: &'a LiveMember,
    /// The facts of the host. `None` if it is not in the run, or does not answer.
    pub(super) seen: Option<&'a Observed>,
    /// The version that runs, or the installed one if the member does not answer.
    pub(super) version: Option<Version>,
}

/// A cluster with the facts of its hosts.
#[derive(derive_more::Deref)]
pub(super) struct ClusterUpgrade<'a> {
    #[deref]
    pub(super) facts: ClusterFacts<'a>,
    pub(super) request: &'a UpgradeRequest,
    /// The combined view of all hosts that know a leader. `None` if there is none.
    pub(super) live: Option<Live>,
    pub(super) check_mode: bool,
}
