//! What all checks of a host begin with.

use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use etcd_errors::{Command, Playbook};
use etcd_facts::Member;

/// The unit of a member.
pub(super) const UNIT: &str = "etcd.service";

/// What the run does to the hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Bring members to their desired state.
    Converge,
    /// Write their configuration, without starting or stopping members.
    Configure,
    /// Repair or restore a cluster.
    Repair,
    /// Give members another release.
    Upgrade,
    /// Remove members.
    Remove,
}

impl Purpose {
    /// Whether the run writes the members' configuration.
    pub(super) fn writes(self) -> bool {
        matches!(self, Self::Converge | Self::Configure)
    }
}

/// A host with its facts.
pub(super) struct HostCheck<'a> {
    pub(super) member: &'a Member,
    pub(super) seen: &'a Observed,
}

/// What works for the members of another installer.
pub(crate) const WITHOUT_TAKEOVER: &str =
    "status, diagnosis, backups, putting keys back, endpoints for applications, defragmentation and reboots";

/// The hosts of a cluster that have facts, in the order of the inventory.
pub(super) fn checks<'a>(facts: &'a ClusterFacts<'_>) -> impl Iterator<Item = HostCheck<'a>> {
    facts.members_seen().map(|(member, seen)| HostCheck { member, seen })
}

/// The command that takes over the members of a cluster.
pub(crate) fn takeover(cluster: &str) -> Command {
    Playbook::Adopt.run().limit(cluster).tag("etcd_takeover")
}
