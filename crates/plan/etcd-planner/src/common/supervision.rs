//! What planners ask about the supervisor of a member: our own unit, or any other, which reports itself as [`Supervised`].

use super::kubernetes::is_kubeadm;
use super::observed::Observed;
use etcd_cluster::membership::address::same_url;
use etcd_facts::{Cluster, ForeignUnit, Member, Supervised};
use std::collections::BTreeMap;

/// Whether repairs leave the files of the cluster's members to another tool.
pub(crate) fn are_supervised(cluster: &Cluster, seen: &BTreeMap<&str, Observed>) -> bool {
    is_kubeadm(cluster, seen) || seen.values().any(Observed::is_supervised)
}

impl Observed {
    /// The member, if another tool configures it. Its supervisor also provides etcd and its tools.
    pub(crate) fn supervised(&self) -> Option<&Supervised> {
        self.host.supervised.as_ref()
    }

    /// The member that another tool configures, if it has the name and the peer URL of this member, wherever its data is.
    pub(crate) fn supervised_as(&self, member: &Member) -> Option<&Supervised> {
        let own = self.supervised().filter(|own| own.settings.name == member.name)?;
        own.settings.advertise_peer_urls.iter().any(|url| same_url(url, &member.peer_url)).then_some(own)
    }

    /// Whether a repair takes the member as it is, and writes none of its files.
    pub(crate) fn is_supervised(&self) -> bool {
        self.supervised().is_some()
    }

    /// The unit of such a member, if it has one.
    pub(crate) fn foreign_unit(&self) -> Option<&ForeignUnit> {
        self.supervised()?.unit.as_ref()
    }

    /// Whether runs write the member's files, at least after a takeover.
    pub(crate) fn is_configurable(&self) -> bool {
        !self.is_supervised() || self.foreign_unit().is_some()
    }

    /// The `ActiveState` of the unit that would run the member.
    pub(crate) fn unit_status(&self) -> &str {
        self.foreign_unit().map_or(&self.unit.active_state, |unit| &unit.status)
    }

    /// Why the member is down, as the end of a sentence. Empty if that is not known.
    pub(crate) fn logged_failure(&self) -> String {
        let failure = self.supervised().and_then(|own| own.failure.as_ref());
        failure.map(|failure| format!(", and its log says: {failure}")).unwrap_or_default()
    }

    /// Whether its supervisor has the member running.
    pub(crate) fn is_active(&self) -> bool {
        self.supervised().map_or(self.unit.is_active(), |own| own.runs)
    }

    /// The state in which its supervisor has the member, for messages.
    pub(crate) fn activity(&self) -> String {
        let Some(own) = self.supervised() else { return format!("systemd: {}", self.unit.active_state) };
        let state = match &own.unit {
            Some(unit) => format!("{} is {}", unit.name, unit.status),
            None => format!("its {} {}", own.kind, if own.runs { "runs" } else { "does not run" }),
        };
        let has_wrong_owners = own.unit.as_ref().is_some_and(|unit| unit.has_wrong_owners);
        let owners = if has_wrong_owners {
            "; its data has another owner than the unit's user, which its start corrects"
        } else {
            ""
        };
        format!("{state}{}{owners}", self.logged_failure())
    }

    /// Whether a run or a person has seen to it that no boot starts the member.
    pub(crate) fn is_disabled(&self) -> bool {
        self.supervised().map_or(self.unit.unit_file_state == "disabled", |own| own.stopped)
    }
}
