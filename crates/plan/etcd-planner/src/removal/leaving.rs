//! Plans the removal of some members: which ones, in which order, and through which host.

use super::cluster::{ClusterRemoval, labels};
use super::plan::Removal;
use crate::common::leaving::Leaving;
use crate::common::{identity, logins};
use etcd_cluster::membership::{Peer, Roster};
use etcd_errors::{Code, Findings, Force, Playbook, Refusal, refusal};
use etcd_facts::Member;
use etcd_local::datadir;
use itertools::Itertools;

impl<'a> ClusterRemoval<'a> {
    /// Plans to remove members that are no longer in the inventory. Returns the names of which the cluster has no member.
    pub(super) fn take_out_named<'n>(
        &self,
        members: &'n [String],
        removal: &mut Removal,
        findings: &mut Findings,
    ) -> Vec<&'n str> {
        if members.is_empty() {
            findings.problems.push(refusal!(InvalidMembers, self.cluster.name;
                "etcd_rm_members is an empty list: name the members to remove, or unset it to remove the hosts of the run"));
            return Vec::new();
        }
        let Some(roster) = &self.roster else {
            findings.problems.push(self.leaderless());
            return Vec::new();
        };
        let (mut ids, mut unknown) = (Vec::new(), Vec::new());
        for name in members {
            match roster.find(name) {
                Err(failure) => findings.problems.push(Refusal::new(Code::InvalidMembers, name, failure.msg)),
                Ok(None) => unknown.push(name.as_str()),
                Ok(Some(peer)) => match self.cluster.members.iter().find(|member| self.is_peer_of(peer, member)) {
                    Some(member) => findings.problems.push(refusal!(InvalidMembers, member.host,
                        remove = Playbook::Remove.run().limit(&member.host);
                        "{name} is host {} of the inventory: remove it with {remove}, which also cleans up the host",
                        member.host)),
                    None => ids.push(peer.id),
                },
            }
        }
        findings.problems.extend(self.leave(roster, &ids, removal).err());
        unknown
    }

    /// The cluster and its members, for a message.
    pub(super) fn described(&self) -> Option<String> {
        let roster = self.roster.as_ref()?;
        Some(format!("cluster {} has {}", self.cluster.name, labels(roster.peers.iter())))
    }

    /// Plans to remove the members of the run, and to keep the cluster.
    pub(super) fn shrink(&self, removal: &mut Removal, findings: &mut Findings) {
        let Some(roster) = &self.roster else { return findings.problems.push(self.leaderless()) };
        let ids: Vec<u64> = self.going().filter_map(|member| Some(self.peer(member)?.id)).collect();
        findings.problems.extend(self.going().filter_map(|member| self.elsewhere(member, roster)));
        findings.problems.extend(self.going().filter_map(|member| self.contradicted(member, roster)));
        findings.problems.extend(self.foreign_data(self.id()));
        let left = |member: &Member| self.request.leaves() || self.peer(member).is_none();
        if self.request.deletes() {
            let stays = self.going().filter(|member| !left(member) && !member.keeps_data);
            findings.problems.extend(stays.map(|member| {
                refusal!(StillMember, member.host, remove = Playbook::Remove.run().limit(&member.host);
                    "{} is still a member of cluster {}, and its data is deleted only after it has left: {remove}",
                    member.host, self.cluster.name)
            }));
        }
        findings.problems.extend(self.leave(roster, &ids, removal).err());
        removal.hosts.extend(self.going().map(|member| (member.host.clone(), self.host(member, left(member), false))));
    }

    /// The last one that leaves, if clients may know none of the members that stay, and these have a quorum without it. Clients
    /// such as Patroni ask for the members only after a connection has ended, and then one that they know must still be there.
    pub(super) fn last_known(&self, removal: &Removal) -> Option<&'a Member> {
        let roster = self.roster.as_ref()?;
        let last = removal.leaving.last().filter(|leaving| leaving.cluster == self.cluster.name)?;
        let peer = roster.peers.iter().find(|peer| etcd_facts::hex(peer.id) == last.id)?;
        let token = identity::token(self.cluster, self.seen.values().chain(self.outside.seen.values()), false);
        let founded = |peer: &Peer| {
            token.as_ref().is_some_and(|token| datadir::founding_member_id(&peer.peer_urls, token) == peer.id)
        };
        let stays = |peer: &&Peer| !removal.leaving.iter().any(|leaving| etcd_facts::hex(peer.id) == leaving.id);
        // All clients know the members that were there from the beginning.
        if roster.peers.iter().filter(stays).any(founded) {
            return None;
        }
        let others = roster.serving().filter(|other| other.id != peer.id).count();
        let restarts = peer.voter && peer.serves() && others >= roster.quorum();
        let mut hosts = self.going().filter(|member| restarts && self.seen.contains_key(member.host.as_str()));
        hosts.find(|member| self.is_peer_of(peer, member))
    }

    /// Refuses if the member with the host's name has another address, because it may belong to another host.
    fn elsewhere(&self, member: &Member, roster: &Roster) -> Option<Refusal> {
        let other =
            roster.peers.iter().find(|peer| peer.name == member.name).filter(|_| self.peer(member).is_none())?;
        let id = etcd_facts::hex(other.id);
        Some(refusal!(AddressChanged, member.host, remove = Playbook::Remove.run().set("etcd_rm_members", [id]);
            "{} has the address {} in the inventory, but member {} of cluster {} has the address {}: correct etcd_address or etcd_peer_port; to remove that member: {remove}",
            member.host, member.peer_url, other.label, self.cluster.name, other.peer_urls.join(",")))
    }

    /// Refuses if the host's data and its address belong to different members.
    fn contradicted(&self, member: &Member, roster: &Roster) -> Option<Refusal> {
        let seen = self.seen(member)?;
        let id = seen.data.member_id.as_deref()?;
        let of_data = roster.peers.iter().find(|peer| etcd_facts::hex(peer.id) == id)?;
        let contradicts = |other: &Member| {
            let peer = roster.peers.iter().find(|peer| peer.is_at(&other.peer_url));
            peer.is_some_and(|peer| (peer.id == of_data.id) != (other.host == member.host))
        };
        self.cluster.members.iter().any(contradicts).then(|| {
            refusal!(ForeignData, member.host;
                "{} has the address {} in the inventory, but {} on it holds the data of {} at {}: correct etcd_address, or, if the data is a copy, {}",
                member.host, member.peer_url, member.data_dir, of_data.label, of_data.peer_urls.join(","),
                seen.moving(&member.data_dir))
        })
    }

    fn leave(&self, roster: &Roster, ids: &[u64], removal: &mut Removal) -> Result<(), Refusal> {
        if !self.request.leaves() || ids.is_empty() {
            return Ok(());
        }
        let forced = self.cluster.is_forced(Force::Remove);
        let order = crate::common::leaving::order(&self.cluster.name, roster, ids, forced)?;
        let Some(delegate) = self.delegate(&order) else {
            return Err(refusal!(NoDelegate, self.cluster.name;
                "none of the remaining members of cluster {} serves on a host that can be reached over SSH: bring one back first",
                self.cluster.name));
        };
        let cluster_id = self.id().unwrap_or_default().to_owned();
        // Each removal is checked again when it happens. Members that are down do not prevent it if they are removed
        // later in this run.
        let down = |id: &u64| roster.peer(*id).is_some_and(|peer| peer.voter && !peer.serves());
        let peers = order.iter().enumerate().filter_map(|(turn, id)| Some((turn, roster.peer(*id)?)));
        removal.leaving.extend(peers.map(|(turn, peer)| Leaving {
            cluster: self.cluster.name.clone(),
            cluster_id: cluster_id.clone(),
            delegate: delegate.to_owned(),
            id: etcd_facts::hex(peer.id),
            label: peer.label.clone(),
            forced: forced || order[turn + 1..].iter().any(down),
        }));
        Ok(())
    }

    /// The remaining host that removes the members from the cluster. Its own member is healthy.
    fn delegate(&self, going: &[u64]) -> Option<&'a str> {
        let mut members = self.cluster.members.iter();
        let stays = |member: &&Member| self.peer(member).is_some_and(|peer| peer.serves() && !going.contains(&peer.id));
        let answers =
            |host: &str| self.outside.seen.get(host).or_else(|| self.seen.get(host)).is_some_and(|seen| seen.serving);
        members.find(|member| stays(member) && answers(&member.host)).map(|member| member.host.as_str())
    }

    /// Refuses a cluster of which no host knows the leader.
    fn leaderless(&self) -> Refusal {
        let hosts = || self.outside.seen.iter().chain(&self.seen);
        if let Some(rejection) = logins::rejection(&self.cluster.name, hosts().map(|(_, seen)| seen)) {
            return rejection;
        }
        let reasons =
            hosts().filter_map(|(host, seen)| Some(format!("{host}: {}", seen.cluster_trouble()?))).join("; ");
        let reasons = if reasons.is_empty() { "no host answers" } else { &reasons };
        refusal!(NoLeader, self.cluster.name, remove = Playbook::Remove;
            "cannot find out who leads cluster {} ({reasons}), and without a quorum no member can be removed: bring the other members back first; to remove the whole cluster: {remove}",
            self.cluster.name)
    }
}
