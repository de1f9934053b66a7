//! What all checks of a host begin with.

use crate::common::observed::Observed;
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
