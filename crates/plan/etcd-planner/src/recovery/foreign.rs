//! What differs for a cluster whose members have the units of another installer.

use super::cluster::ClusterRecovery;
use crate::common::hosts::takeover;
use crate::common::observed::Observed;
use etcd_errors::{Manual, Playbook, Refusal, refusal};
use etcd_facts::Member;

impl ClusterRecovery<'_> {
    /// Refuses to let a host join that lacks the unit which other members have. Role `etcd` would have to change their files.
    pub(super) fn awaits_installer(&self, member: &Member) -> Option<Refusal> {
        let seen = self.seen(member).filter(|seen| !seen.is_supervised())?;
        let unit = &self.seen.values().find_map(Observed::foreign_unit)?.name;
        let (host, name) = (&member.host, &self.cluster.name);

        if seen.is_set_up() {
            return Some(refusal!(NotTakenOver, host, takeover = takeover(name).after(Manual::RepairHost);
                "{host} cannot join cluster {name} again while only some of its members have been taken over: run etcdctl \
                 member remove for it, take it out of the inventory, finish with {takeover}, and then add it again"));
        }
        Some(refusal!(NotAMember, host, recover = Playbook::Recover.run().after(Manual::RepairHost);
            "{host} has no enabled unit that starts etcd with {}, like {unit} of the other members of cluster {name}: set that up \
             with their installer, with the name {} and the peer URL {}; it need not start; then {recover} gives it its data",
            member.data_dir, member.name, member.peer_url))
    }
}
