//! What differs for a cluster whose members have the units of another installer.

use super::cluster::ClusterRecovery;
use crate::common::live::Listing;
use crate::common::observed::{Live, Observed};
use etcd_errors::{Manual, Playbook, Refusal, listed, refusal};
use etcd_facts::Member;

impl ClusterRecovery<'_> {
    /// Refuses to let a host join that lacks the unit which other members have. Role `etcd` would have to change their files.
    pub(super) fn awaits_installer(&self, member: &Member) -> Option<Refusal> {
        let seen = self.seen(member).filter(|seen| !seen.is_supervised())?;
        let unit = &self.seen.values().find_map(Observed::foreign_unit)?.name;
        let (host, name) = (&member.host, &self.cluster.name);

        if seen.is_set_up() {
            let takeover = Playbook::Adopt.run().limit(name).tag("etcd_takeover").after(Manual::RepairHost);
            return Some(refusal!(NotTakenOver, host, takeover = takeover;
                "{host} cannot join cluster {name} again while only some of its members have been taken over: run etcdctl \
                 member remove for it, take it out of the inventory, finish with {takeover}, and then add it again"));
        }
        Some(refusal!(NotAMember, host, recover = Playbook::Recover.run().after(Manual::RepairHost);
            "{host} has no enabled unit that starts etcd with {}, like {unit} of the other members of cluster {name}: set that up \
             with their installer, with the name {} and the peer URL {}; it need not start; then {recover} gives it its data",
            member.data_dir, member.name, member.peer_url))
    }

    /// Refuses a cluster that is behind a member which is down. Such units create a new cluster if most lose their data, with the old IDs.
    pub(super) fn started_afresh(&self, live: &Live) -> Option<Refusal> {
        let (member, seen) =
            self.members_seen().filter(|(_, seen)| is_ahead(seen)).max_by_key(|(_, seen)| seen.newness())?;
        let serving =
            self.members_seen().filter(|(_, seen)| seen.serving && seen.data.cluster_id.as_ref() == Some(&live.id));
        let hosts = Vec::from_iter(serving.map(|(member, _)| member.host.as_str()));
        let stop = &seen.supervised()?.stop_command;

        let recover = Playbook::Recover.run().set("etcd_recover_from", &member.host).after(Manual::RepairHost);
        Some(refusal!(SplitCluster, self.cluster.name, recover = recover;
            "{} has committed more ({}) than cluster {} has on {}, so these have lost their data, and have started again without \
             it: to continue with the data of {0}, run on {3}: {stop}; mv {4} {4}.old; and then {recover}; to keep what they serve, \
             run the same on {0} instead, and repeat this command",
            member.host, seen.log(), self.cluster.name, listed(&hosts), member.data_dir))
    }
}

/// The host has read its log before it asked the leader, so a member of the same history cannot be ahead.
fn is_ahead(seen: &Observed) -> bool {
    let of_leader = || {
        let live = seen.cluster.as_ref().filter(|live| seen.data.cluster_id.as_ref() == Some(&live.id))?;
        Some(live.by_id(live.leader.as_deref())?.status.as_ref()?.raft_index)
    };
    let committed = seen.data.log.and_then(|log| log.commit);
    let is_down = seen.foreign_unit().is_some() && !seen.serving && !seen.may_be_own_cluster();
    is_down && committed.zip(of_leader()).is_some_and(|(committed, index)| committed > index)
}
