//! Finds the remaining data of a cluster, and compares how new it is.

use super::cluster::ClusterRecovery;
use crate::common::live::{Listing, skips_writes};
use crate::common::observed::Observed;
use etcd_cluster::membership::address::same_url;
use etcd_errors::{Command, Playbook, Refusal, grouped, refusal};
use etcd_facts::{DataState, Listed, Live, LiveMember, Log, Member};
use itertools::Itertools;
use std::collections::BTreeMap;

/// A host with its facts.
pub(super) type Found<'a> = (&'a Member, &'a Observed);

/// The hosts with data, among those that can be reached.
#[derive(Default)]
pub(super) struct Remains<'a> {
    /// The ID of the cluster to recover; none if no host has readable data.
    pub(super) id: Option<&'a str>,
    /// Hosts whose data is not known to be damaged.
    pub(super) whole: Vec<Found<'a>>,
    /// Hosts whose data is damaged or unreadable.
    pub(super) damaged: Vec<Found<'a>>,
    /// Hosts with data of another cluster.
    pub(super) foreign: Vec<Found<'a>>,
}

impl ClusterRecovery<'_> {
    /// Collects the hosts with data. Fails if they have data of several clusters, none of which is on most hosts.
    pub(super) fn remains(&self) -> Result<Remains<'_>, Refusal> {
        let id = self.own_id()?;
        let mut remains = Remains { id, ..Remains::default() };
        for (member, seen) in self.members_seen() {
            let found = (member, seen);
            let damaged = self.damage(found).is_some();
            // Without the disk, the directory does not contain the member's data.
            if seen.data.unmounted.is_some() {
                continue;
            }
            match (seen.data.state, seen.data.cluster_id.as_deref()) {
                (DataState::Member, of) if of != id => remains.foreign.push(found),
                (DataState::Member, _) if !damaged => remains.whole.push(found),
                (DataState::Member | DataState::Unreadable, _) => remains.damaged.push(found),
                _ => {}
            }
        }
        Ok(remains)
    }

    /// What is wrong with a member's data, by its files or by the log of a failed start.
    pub(super) fn damage<'b>(&'b self, (member, seen): Found<'b>) -> Option<&'b str> {
        let failed = self.tried(member).filter(|tried| tried.damaged).map(|tried| tried.msg.trim_end_matches('.'));
        let skipping = skips_writes(seen).then_some("its database is ahead of its log, so it completes no write");
        seen.data.damage.as_deref().or(skipping).or(failed).or(seen.data.reason.as_deref())
    }

    /// The ID of the cluster on the host that the user names, or else on most hosts.
    fn own_id(&self) -> Result<Option<&str>, Refusal> {
        let mounted = self.members_seen().filter(|(_, seen)| seen.data.unmounted.is_none());
        let hosts = grouped(mounted.filter_map(|found @ (_, seen)| Some((seen.data.cluster_id.as_deref()?, found))));
        let named = self.wants_data_of().and_then(|member| self.seen(member)?.data.cluster_id.as_deref());
        let all: usize = hosts.values().map(Vec::len).sum();
        let most = || hosts.iter().find(|(_, of_it)| of_it.len() > all / 2).map(|(id, _)| *id);
        if let Some(id) = named.or_else(most) {
            return Ok(Some(id));
        }
        if hosts.is_empty() {
            return Ok(None);
        }
        let clusters = hosts.iter().map(|(id, of_it)| format!("{id} on {}", with_logs(of_it))).join(", ");
        let way = |(member, seen): &Found<'_>| format!("{}: {}", member.host, seen.moving(&member.data_dir));
        let ways = hosts.values().flatten().map(way).join("; ");
        Err(refusal!(SplitCluster, self.cluster.name, recover_from = Command::again().set("etcd_recover_from", "HOST"),
            recover = Playbook::Recover;
            "the hosts of cluster {} hold data of several clusters, and none of them is on most hosts: {clusters}; name a host with the right data: {recover_from}; or keep the data of one cluster, and on the other hosts ({ways}), then run {recover} again",
            self.cluster.name))
    }

    /// The member list of this cluster, from a member that has no leader.
    pub(super) fn listed(&self, remains: &Remains<'_>) -> Option<&Live> {
        // After force-new-cluster, the list has only one member.
        let mut lists =
            self.seen.values().filter(|seen| !seen.may_be_own_cluster()).filter_map(|seen| seen.cluster.as_ref());
        lists.find(|live| remains.id == Some(live.id.as_str()))
    }

    /// The number of voters, as far as it is known. Hosts that never were members do not count.
    pub(super) fn voters(&self, remains: &Remains<'_>) -> usize {
        if let Some(live) = self.listed(remains) {
            return live.voting().count();
        }
        let votes = |member: &&Member| self.cluster.votes(member) && self.was_member(remains, member);
        // Lost hosts may have been removed from the inventory. Their members still count.
        let known = |listed: &Listed| {
            let at = |member: &Member| listed.peer_urls.iter().any(|url| same_url(url, &member.peer_url));
            // After a move, it has another URL.
            self.cluster.members.iter().any(at) || self.has_data_of(&listed.id)
        };
        let lists = remains.whole.iter().map(|(_, seen)| seen.listed());
        let elsewhere = lists.map(|list| list.iter().filter(|listed| !known(listed)).count()).max().unwrap_or_default();
        (self.cluster.members.iter().filter(votes).count() + elsewhere).max(1)
    }

    /// Whether the host may have had a member. Of one that was reinstalled, only the member lists of the others tell.
    pub(super) fn was_member(&self, remains: &Remains<'_>, member: &Member) -> bool {
        let mut saved = remains.whole.iter().flat_map(|(_, seen)| seen.listed()).flat_map(|listed| &listed.peer_urls);
        self.seen(member).is_none_or(Observed::was_made)
            || match self.listed(remains) {
                Some(live) => live.by_url(&member.peer_url).is_some(),
                None => saved.any(|url| same_url(url, &member.peer_url)),
            }
    }

    /// Whether the member with this data is a voter.
    pub(super) fn votes(&self, remains: &Remains<'_>, (member, seen): Found<'_>) -> bool {
        let listed = self.listed(remains).and_then(|live| live.by_id(seen.data.member_id.as_deref()));
        listed.map_or(self.cluster.votes(member), |listed| !listed.is_learner)
    }

    /// Members that answer, although their hosts cannot be inspected or are not in the inventory.
    pub(super) fn alive_elsewhere(&self) -> Vec<String> {
        let mut alive: BTreeMap<&str, String> = BTreeMap::new();
        for live in self.views() {
            let here = |listed: &LiveMember| {
                self.has_data_of(&listed.id) || self.members_at(live, listed).any(|member| self.seen(member).is_some())
            };
            for listed in live.members.iter().filter(|listed| !here(listed)) {
                if let Some(status) = &listed.status {
                    let log = Log { term: status.raft_term, index: status.raft_index, commit: None, applied: None };
                    alive.insert(&listed.id, format!("{} ({})", listed.label(), extent(&log)));
                }
            }
        }
        alive.into_values().collect()
    }
}

/// The hosts and the positions of their logs, for messages.
pub(super) fn with_logs(found: &[Found<'_>]) -> String {
    found.iter().map(|(member, seen)| format!("{} ({})", member.host, seen.log())).join(" and ")
}

impl Observed {
    /// Whether the host has data or a certificate. The inventory may have hosts that never were members.
    pub(super) fn was_made(&self) -> bool {
        self.data.state != DataState::Absent || self.data.left_wal || self.is_prepared()
    }

    /// Whether the host has the files of a member, ours or those of another tool.
    pub(super) fn is_prepared(&self) -> bool {
        self.is_set_up() || self.is_supervised()
    }

    pub(super) fn log(&self) -> String {
        self.data.log.as_ref().map_or_else(|| "no log".into(), extent)
    }
}

/// The position of a log, for messages.
fn extent(log: &Log) -> String {
    let beyond = log.kept().map_or(0, |kept| log.index.saturating_sub(kept));
    let beyond =
        if beyond == 0 { String::new() } else { format!(", the last {beyond} of which are not known to be committed") };
    format!("term {}, index {}{beyond}", log.term, log.index)
}
