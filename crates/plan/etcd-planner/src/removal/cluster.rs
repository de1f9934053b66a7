//! A cluster of the run, with the facts of its hosts.

use super::plan::HostRemoval;
use super::request::RemovalRequest;
use crate::common::cluster::ClusterFacts;
use crate::common::live::Listing;
use etcd_cluster::membership::{Peer, Roster};
use etcd_errors::{Code, Command, Findings, Force, Refusal, refusal};
use etcd_facts::{Cluster, DataState, Live, Member};
use itertools::Itertools;

/// A cluster of the run.
#[derive(derive_more::Deref)]
pub(super) struct ClusterRemoval<'a> {
    #[deref]
    pub(super) facts: ClusterFacts<'a>,
    pub(super) request: &'a RemovalRequest,
    pub(super) outside: ClusterFacts<'a>,
    /// The view of a host that knows the leader.
    pub(super) view: Option<&'a Live>,
    pub(super) roster: Option<Roster>,
}

impl<'a> ClusterRemoval<'a> {
    pub(super) fn new(cluster: &'a Cluster, request: &'a RemovalRequest, findings: &mut Findings) -> Self {
        let (observed, outside) = (&request.observed, &request.outside);
        let views =
            cluster.hosts.iter().filter_map(|host| observed.found.get(host).or_else(|| outside.found.get(host)));
        let view = views.filter_map(|seen| seen.cluster.as_ref()).find(|view| view.leader.is_some());
        let roster = view.map(Roster::from_facts).transpose().unwrap_or_else(|failure| {
            findings.problems.push(Refusal::new(Code::UnexpectedFacts, &cluster.name, failure.msg));
            None
        });
        let facts = ClusterFacts::read(cluster, observed, findings);
        let outside = ClusterFacts::read(cluster, outside, findings);
        Self { facts, request, outside, view, roster }
    }

    /// The members to remove.
    pub(super) fn going(&self) -> impl Iterator<Item = &'a Member> {
        self.cluster.members.iter().filter(|member| self.request.hosts.contains(&member.host))
    }

    /// The running cluster's id.
    pub(super) fn id(&self) -> Option<&'a str> {
        self.view.map(|view| view.id.as_str())
    }

    pub(super) fn peer(&self, member: &Member) -> Option<&Peer> {
        let seen = self.seen(member).or_else(|| self.outside.seen.get(member.host.as_str()));
        let id = seen.and_then(|seen| seen.data.member_id.as_deref());
        let holds = |peer: &Peer| id.is_some_and(|id| id == etcd_facts::hex(peer.id));
        self.roster.as_ref()?.peers.iter().find(|peer| peer.is_at(&member.peer_url) || holds(peer))
    }

    pub(super) fn is_peer_of(&self, peer: &Peer, member: &Member) -> bool {
        self.peer(member).is_some_and(|other| other.id == peer.id)
    }

    pub(super) fn host(&self, member: &Member, gone: bool, ends: bool) -> HostRemoval {
        let seen = self.seen(member);
        HostRemoval {
            reachable: seen.is_some(),
            gone,
            ends,
            forced: gone || member.is_forced(Force::Restart),
            member_id: seen.and_then(|seen| seen.data.member_id.clone()),
            cluster_id: seen.and_then(|seen| seen.data.cluster_id.clone()),
            saved_through: self.applied_by_leader().filter(|_| ends && self.saving_host().is_some()),
            monitors: Vec::new(),
        }
    }

    /// The last entry that the leader had applied when it was inspected. Any later snapshot has it.
    fn applied_by_leader(&self) -> Option<u64> {
        let view = self.view?;
        Some(view.by_id(view.leader.as_deref())?.status.as_ref()?.raft_applied_index)
    }

    /// Refuses to delete unreadable data, and data of other clusters.
    pub(super) fn foreign_data(&self, own: Option<&str>) -> Vec<Refusal> {
        let deleted = self.going().filter(|member| self.request.deletes() && !member.keeps_data);
        let problems = deleted.filter_map(|member| {
            let seen = self.seen(member)?;
            let (host, data_dir) = (&member.host, &member.data_dir);
            let cause = match (seen.data.state, seen.data.cluster_id.as_deref()) {
                (DataState::Unreadable, _) => {
                    format!("holds no readable etcd data ({})", seen.data.reason.as_deref().unwrap_or_default())
                }
                (DataState::Member, Some(id)) if Some(id) != own => format!("holds the data of another cluster ({id})"),
                _ => return None,
            };
            Some(refusal!(ForeignDataKept, host, option = Command::again().set("etcd_rm_data", false);
                "{data_dir} of {host} {cause}, and is not deleted: to remove everything else: {option}; or {}",
                seen.moving(data_dir)))
        });
        problems.collect()
    }
}

pub(super) fn labels<'a>(peers: impl Iterator<Item = &'a Peer>) -> String {
    peers.map(|peer| peer.label.as_str()).join(", ")
}
