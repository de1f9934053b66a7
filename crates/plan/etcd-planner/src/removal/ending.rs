//! Plans the removal of a whole cluster. Checks that no member is left behind and no client uses it, and takes a last snapshot.

use super::cluster::{ClusterRemoval, labels};
use super::plan::Removal;
use crate::common::cluster::{in_use, non_empty};
use crate::common::identity;
use crate::common::observed::Observed;
use crate::common::steps::Delegation;
use etcd_cluster::guard::quorum;
use etcd_cluster::membership::Peer;
use etcd_errors::{Code, Command, Findings, Force, Playbook, Refusal, refusal};
use etcd_facts::Member;

impl ClusterRemoval<'_> {
    /// Plans to remove all members.
    pub(super) fn end(&self, removal: &mut Removal, findings: &mut Findings) {
        findings.problems.extend(self.unknown_members());
        findings.problems.extend(self.out_of_reach());
        findings.problems.extend(in_use(Code::RemoveInUse, self, "remove it"));
        let token =
            identity::token(self.cluster, self.seen.values(), false).unwrap_or_else(|| self.cluster.name.clone());
        let founding = identity::founding_id(self.cluster, &token);
        let id = self.id().or_else(|| self.most_common_id(&founding));
        findings.problems.extend(self.foreign_data(id));
        findings.problems.extend(self.save(id, removal).err());
        removal.hosts.extend(self.going().map(|member| (member.host.clone(), self.host(member, true, true))));
    }

    /// Refuses while the cluster has members that are not in the inventory, because they would be left without a quorum.
    fn unknown_members(&self) -> Option<Refusal> {
        let known = |peer: &&Peer| self.cluster.members.iter().any(|member| self.is_peer_of(peer, member));
        let (name, all) = (&self.cluster.name, &self.roster.as_ref()?.peers);
        let peers: Vec<&Peer> = all.iter().filter(|peer| !known(peer)).collect();
        let labels = labels(peers.iter().copied());
        // The last voter could not be removed on its own.
        if peers.len() == all.len() {
            return Some(refusal!(MembersLeftBehind, name;
                "no member of the cluster that answers for {name} is in the inventory ({labels}): use the inventory that has \
                 created it"));
        }

        let ids = non_empty(peers.iter().map(|peer| etcd_facts::hex(peer.id)))?;
        Some(refusal!(MembersLeftBehind, name, remove = Playbook::Remove.run().set("etcd_rm_members", ids);
            "cluster {name} has members that are not in the inventory, {labels}: add them to the inventory, or remove them first: {remove}"))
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

    /// Plans the last snapshot of the cluster with this ID: from a member that serves, or else from the data of the stopped ones.
    fn save(&self, id: Option<&str>, removal: &mut Removal) -> Result<(), Refusal> {
        let wants = self.request.saves() && self.going().any(|member| member.saves);
        let holds = self.seen.values().any(Observed::has_member_data);
        if !wants || !holds {
            return Ok(());
        }

        let with_data = self.seen.iter().filter(|(_, seen)| seen.data.cluster_id.as_deref() == id);
        let with_data = Vec::from_iter(with_data.map(|(host, _)| (*host).to_owned()));
        match self.saving_host() {
            Some(host) => removal.snapshots.push(Delegation { cluster: self.cluster.name.clone(), host }),
            None if self.can_save_data(&with_data) => {}
            None => return Err(self.unsaved()),
        }
        removal.logs.extend(with_data);
        Ok(())
    }

    /// The host of the leader, or else of another healthy member.
    pub(super) fn saving_host(&self) -> Option<String> {
        let leader = self.roster.as_ref().and_then(|roster| roster.leader);
        let leads = |member: &Member| self.peer(member).is_some_and(|peer| Some(peer.id) == leader);
        let serves = |member: &&Member| self.seen(member).is_some_and(|seen| seen.serving);
        self.going().filter(serves).max_by_key(|member| leads(member)).map(|member| member.host.clone())
    }

    /// Whether these hosts have a majority's data, and so every acknowledged write, with no etcd on it once the run has stopped them.
    fn can_save_data(&self, hosts: &[String]) -> bool {
        let is_usable = |seen: &Observed| {
            seen.data.had_leader && seen.version.is_some() && (self.request.stops() || !seen.is_active())
        };
        let voters = Vec::from_iter(self.going().filter(|member| self.cluster.votes(member)));
        let usable =
            voters.iter().filter(|member| hosts.contains(&member.host) && self.seen(member).is_some_and(is_usable));
        usable.count() >= quorum(voters.len())
    }

    fn unsaved(&self) -> Refusal {
        refusal!(NoLastSnapshot, self.cluster.name, recover = Playbook::Recover,
            option = Command::again().set("etcd_rm_snapshot", false);
            "no member of cluster {} serves, and no majority has its data, so its last snapshot cannot be taken: repair the cluster \
             first ({recover}); to remove it without a snapshot, or if an interrupted run has taken it: {option}",
            self.cluster.name)
    }
}
