//! Plans the removal of a whole cluster. Checks that no member is left behind and no client uses it, and takes a last snapshot.

use super::{ClusterRemoval, Removal, labels};
use crate::observed::{in_use, most_common};
use crate::own;
use crate::steps::Delegation;
use etcd_advice::{Code, Command, Findings, Playbook, Refusal, refusal};
use etcd_cluster::membership::Peer;
use etcd_facts::{DataState, Force, Member};

impl ClusterRemoval<'_> {
    /// Plans to remove all members.
    pub(super) fn end(&self, removal: &mut Removal, findings: &mut Findings) {
        findings.problems.extend(self.unknown_members());
        findings.problems.extend(self.out_of_reach());
        findings.problems.extend(in_use(Code::RemoveInUse, self.cluster, &self.seen, "remove it"));
        let token = own::token(self.cluster, self.seen.values(), false).unwrap_or_else(|| self.cluster.name.clone());
        let founding = own::founding_id(self.cluster, &token);
        findings.problems.extend(self.foreign_data(self.id().or_else(|| most_common(&self.seen, &founding))));
        match self.saved_from() {
            Ok(Some(host)) => removal.snapshots.push(Delegation { cluster: self.cluster.name.clone(), host }),
            Ok(None) => {}
            Err(problem) => findings.problems.push(problem),
        }
        removal.hosts.extend(self.going().map(|member| (member.host.clone(), self.host(member, true, true))));
    }

    /// Refuses while the cluster has members that are not in the inventory, because they would be left without a quorum.
    fn unknown_members(&self) -> Option<Refusal> {
        let known = |peer: &&Peer| self.cluster.members.iter().any(|member| self.is_peer_of(peer, member));
        let peers: Vec<&Peer> = self.roster.as_ref()?.peers.iter().filter(|peer| !known(peer)).collect();
        // The last voter could not be removed on its own.
        if peers.len() == self.roster.as_ref()?.peers.len() {
            return Some(refusal!(MembersLeftBehind, self.cluster.name;
                "no member of the cluster that answers for {} is in the inventory ({}): use the inventory that has \
                 created it", self.cluster.name, labels(peers.iter().copied())));
        }

        let ids: Vec<String> = peers.iter().map(|peer| etcd_cluster::hex(peer.id)).collect();
        (!peers.is_empty()).then(|| {
            refusal!(MembersLeftBehind, self.cluster.name, remove = Playbook::Remove.run().set("etcd_rm_members", ids);
                "cluster {} has members that are not in the inventory, {}: add them to the inventory, or remove them first: {remove}",
                self.cluster.name, labels(peers.iter().copied()))
        })
    }

    /// Refuses while hosts cannot be reached whose members may still serve.
    fn out_of_reach(&self) -> Option<Refusal> {
        let unseen = self.going().filter(|member| !self.seen.contains_key(member.host.as_str()));
        let alive = unseen.filter(|member| self.roster.is_none() || self.peer(member).is_some_and(Peer::serves));
        let hosts: Vec<&str> = alive.map(|member| member.host.as_str()).collect();
        (!hosts.is_empty() && !self.cluster.is_forced(Force::Unreachable)).then(|| {
            refusal!(MembersLeftBehind, hosts.join(","), force = Force::Unreachable;
                "{} cannot be reached over SSH, and may still serve cluster {}: bring it back; to remove the others anyway: {force}",
                hosts.join(" and "), self.cluster.name)
        })
    }

    /// The host that takes the last snapshot: that of the leader, or else of another healthy member.
    fn saved_from(&self) -> Result<Option<String>, Refusal> {
        let wants = self.request.saves() && self.going().any(|member| member.saves);
        let holds = self.seen.values().any(|seen| seen.data.state == DataState::Member);
        if !wants || !holds {
            return Ok(None);
        }
        let leader = self.roster.as_ref().and_then(|roster| roster.leader);
        let leads = |member: &Member| self.peer(member).is_some_and(|peer| Some(peer.id) == leader);
        let serves = |member: &&Member| self.seen.get(member.host.as_str()).is_some_and(|seen| seen.serving);
        let host = self.going().filter(serves).max_by_key(|member| leads(member));
        host.map(|member| Some(member.host.clone())).ok_or_else(|| {
            refusal!(NoLastSnapshot, self.cluster.name, converge = Playbook::Etcd,
                option = Command::again().set("etcd_rm_snapshot", false);
                "no member of cluster {} serves, so its last snapshot cannot be taken: start the cluster first ({converge}); to remove it without a snapshot, or if an interrupted run has taken it: {option}",
                self.cluster.name)
        })
    }
}
