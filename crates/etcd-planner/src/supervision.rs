//! What planners ask about the supervisor of a member: systemd, or any other, which reports itself as [`Supervised`].

use crate::kubernetes::is_kubeadm;
use crate::observed::Observed;
use etcd_cluster::membership::address::same_url;
use etcd_facts::{Cluster, Member, Supervised};
use std::collections::BTreeMap;

/// Whether runs write the files of all members, at least after a takeover.
pub(crate) fn are_configurable(cluster: &Cluster, seen: &BTreeMap<&str, Observed>) -> bool {
    !is_kubeadm(cluster, seen) && seen.values().all(Observed::is_configurable)
}

impl Observed {
    /// The member, if only another tool configures it. Its supervisor also provides etcd and its tools.
    pub(crate) fn supervised(&self) -> Option<&Supervised> {
        self.host.supervised.as_ref()
    }

    /// The same if it has the name and the peer URL of this member, wherever its data is.
    pub(crate) fn supervised_as(&self, member: &Member) -> Option<&Supervised> {
        let own = self.supervised().filter(|own| own.settings.name == member.name)?;
        own.settings.advertise_peer_urls.iter().any(|url| same_url(url, &member.peer_url)).then_some(own)
    }

    /// Whether runs write the member's files, at least after a takeover.
    pub(crate) fn is_configurable(&self) -> bool {
        self.supervised().is_none()
    }

    /// Whether its supervisor has the member running.
    pub(crate) fn is_active(&self) -> bool {
        self.supervised().map_or(self.unit.is_active(), |own| own.runs)
    }

    /// The same for messages.
    pub(crate) fn activity(&self) -> String {
        let Some(own) = self.supervised() else { return format!("systemd: {}", self.unit.active_state) };
        format!("its {} {}", own.kind, if own.runs { "runs" } else { "does not run" })
    }

    /// Whether a run or a person has seen to it that no boot starts the member.
    pub(crate) fn is_disabled(&self) -> bool {
        self.supervised().map_or(self.unit.unit_file_state == "disabled", |own| own.stopped)
    }
}
