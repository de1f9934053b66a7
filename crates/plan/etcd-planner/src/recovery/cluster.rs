//! A cluster with the facts of its hosts.

use super::request::RecoveryRequest;
use super::tasks::DataOwner;
use crate::common::cluster::ClusterFacts;
use crate::common::displaced;
use crate::common::live::{Listing, leading, skips_writes, together};
use etcd_errors::{Command, Playbook, Refusal};
use etcd_facts::{DataState, Live, LiveMember, Member, Tried};
use std::cmp::Reverse;

/// A cluster of the run.
#[derive(derive_more::Deref)]
pub(super) struct ClusterRecovery<'a> {
    #[deref]
    pub(super) facts: ClusterFacts<'a>,
    pub(super) request: &'a RecoveryRequest,
    /// The combined view of all hosts that know a leader. `None` if there is none.
    pub(super) live: Option<Live>,
    /// The view of one of these hosts.
    pub(super) view: Option<&'a Live>,
}

impl<'a> ClusterRecovery<'a> {
    /// Fills in the views of the cluster. Fails if the hosts belong to two clusters.
    pub(super) fn find_leader(&mut self) -> Result<(), Refusal> {
        let leading = leading(self)?.filter(|host| !skips_writes(&self.seen[host]));
        self.view = leading.and_then(|host| self.request.observed.found.get(host)?.cluster.as_ref());
        self.live = leading.and_then(|host| together(self, host));
        Ok(())
    }

    /// Hosts that cannot be reached over SSH.
    pub(super) fn unreachable(&self) -> Vec<&'a str> {
        self.unseen().filter(|host| self.failure(host).is_none()).collect()
    }

    /// Hosts that can be reached but not inspected.
    pub(super) fn failed(&self) -> Vec<&'a str> {
        self.unseen().filter(|host| self.failure(host).is_some()).collect()
    }

    /// The error of a host that could not be inspected.
    fn failure(&self, host: &str) -> Option<&'a str> {
        self.request.observed.failed.get(host).map(|cause| cause.trim_end_matches('.'))
    }

    /// Why a host has no facts, as the rest of a sentence that starts with the host's name.
    pub(super) fn why_unseen(&self, host: &str) -> String {
        self.failure(host)
            .map_or_else(|| "cannot be reached over SSH".to_owned(), |cause| format!("cannot be inspected ({cause})"))
    }

    /// All hosts without facts, and the causes. `None` if there are no such hosts.
    pub(super) fn away(&self) -> Option<String> {
        let mut hosts: Vec<String> =
            self.failed().iter().map(|host| format!("{host} {}", self.why_unseen(host))).collect();
        let unreachable = self.unreachable().join(", ");
        if !unreachable.is_empty() {
            hosts.insert(0, format!("{unreachable} cannot be reached over SSH"));
        }
        (!hosts.is_empty()).then(|| hosts.join(", and "))
    }

    pub(super) fn tried(&self, member: &Member) -> Option<&Tried> {
        self.request.tried().get(&member.host).copied()
    }

    pub(super) fn wants_data_of(&self) -> Option<&'a Member> {
        self.cluster.members.iter().find(|member| member.host == self.request.from)
    }

    /// The restore of the source that the user has named.
    pub(super) fn restore(&self, unless_named: &str) -> Command {
        let file = if self.request.snapshot.is_empty() { unless_named } else { &self.request.snapshot };
        Playbook::Restore.run().set(&self.request.source_variable, file)
    }

    /// The owner of the host's data. `None` if there is no data.
    pub(super) fn owner(&self, member: &Member) -> Option<DataOwner> {
        let data = &self.seen(member)?.data;
        (data.state != DataState::Absent || data.left_wal).then(|| DataOwner {
            member_id: data.member_id.clone(),
            cluster_id: data.cluster_id.clone(),
            unreadable: data.member_id.is_none(),
        })
    }

    /// Whether an inspected host has the data of the member with this ID.
    pub(super) fn has_data_of(&self, id: &str) -> bool {
        self.seen.values().any(|seen| seen.has_data_of(id))
    }

    /// The members of the inventory that are at the addresses of a listed one.
    pub(super) fn members_at(&self, live: &Live, listed: &LiveMember) -> impl Iterator<Item = &'a Member> {
        let is_at = |member: &&Member| live.by_url(&member.peer_url).is_some_and(|own| own.id == listed.id);
        self.cluster.members.iter().filter(is_at)
    }

    /// The data that the members do not use, unless the user has said with which data to continue.
    pub(super) fn displaced(&self) -> Option<Refusal> {
        let is_decided = self.request.names_data() || self.request.has_repaired();
        let refusal = displaced::refusal(self).filter(|_| !is_decided)?;
        let restore = if self.live.is_some() {
            self.restore("FILE")
        } else {
            Playbook::Recover.run().set("etcd_snapshot", "FILE")
        };
        Some(refusal.or("to restore a snapshot instead:", restore))
    }

    /// The unit of another installer starts an empty cluster if its data is gone, and that data may be anywhere.
    pub(super) fn unused(&self) -> Option<String> {
        let (member, _) = self.members_seen().find(|(_, seen)| seen.data.is_unused && seen.is_supervised())?;
        Some(format!(
            "cluster {} has never had a key, and no other data of it was found near {}: if its data was moved, move it beside that \
             directory and repeat this command; if it is lost, restore a snapshot: {}",
            self.cluster.name,
            member.data_dir,
            self.restore("FILE")
        ))
    }

    /// The message about a missing mount, if the member's data may be on it.
    pub(super) fn unmounted(&self, member: &Member) -> Option<Refusal> {
        self.seen(member)?.unmounted(&member.host)
    }

    /// The host that queries and changes the cluster: its member serves, and it reaches the most members.
    pub(super) fn delegate(&self, live: &Live, wanted: &dyn Fn(&LiveMember) -> bool) -> Option<&str> {
        let serves = |member: &&Member| {
            let listed = live.by_url(&member.peer_url);
            self.seen(member).is_some()
                && listed.is_some_and(|listed| listed.healthy && !listed.is_learner && wanted(listed))
        };
        let sees = |member: &&Member| self.seen(member).and_then(|seen| seen.cluster.as_ref()).map_or(0, Live::healthy);
        let delegate = self.cluster.members.iter().filter(serves).min_by_key(|member| Reverse(sees(member)));
        delegate.map(|member| member.host.as_str())
    }
}
