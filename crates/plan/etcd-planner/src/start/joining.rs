//! Plans which hosts join a running cluster, in which order, and with which `initial-cluster`.

use crate::common::cluster::ClusterFacts;
use crate::common::live::Listing;
use crate::common::observed::Observed;
use etcd_facts::{Cluster, DataState, Live, LiveMember, Member};
use itertools::Itertools;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// How a host becomes a member of the running cluster.
#[derive(Clone, Debug, Serialize, PartialEq, Eq)]
pub(crate) struct Entry {
    /// The wave in which it joins, counted from 0. A wave has at most one host of each cluster.
    pub(crate) wave: usize,
    /// Whether it has to be started. Learners that have started are only promoted.
    pub(crate) starts: bool,
    /// Whether it has the data of a removed member.
    pub(crate) stale: bool,
    /// `initial-cluster` for its first start.
    #[serde(skip)]
    pub(crate) initial_cluster: String,
}

/// The hosts that join a cluster.
#[derive(Debug, Default)]
pub(crate) struct Joining {
    /// Hosts that join, and learners to promote.
    pub(crate) entries: BTreeMap<String, Entry>,
    /// Members outside of the run, whose configuration files must list the new members.
    pub(crate) other_members: Vec<String>,
}

impl Joining {
    /// Plans the joins. `seen` contains the hosts of the run.
    pub(crate) fn of(facts: &ClusterFacts<'_>, live: &Live) -> Self {
        let candidate = |(member, seen): &(&Member, &Observed)| {
            let absent = seen.has_no_data() && member.joins && !has_started(live, member);
            absent || seen.is_stale(member, live) || seen.only_learns(live) && !member.learns
        };
        let mut candidates: Vec<_> = facts.members_seen().filter(candidate).collect();
        // A cluster has at most one learner at a time, so permanent learners come last. The sort is stable, so the
        // order is otherwise that of `etcd_seq`.
        candidates.sort_by_key(|(member, _)| member.learns);
        let mut urls = BTreeSet::from_iter(live.members.iter().flat_map(|known| &known.peer_urls).map(String::as_str));
        let mut joining = Self::default();
        for (wave, (member, seen)) in candidates.into_iter().enumerate() {
            urls.insert(&member.peer_url);
            let stale = seen.is_stale(member, live);
            let entry = Entry {
                wave,
                starts: seen.has_no_data() || stale,
                stale,
                initial_cluster: initial_cluster(facts.cluster, live, &urls),
            };
            joining.entries.insert(member.host.clone(), entry);
        }
        // Also update the files if all hosts have joined, because an earlier run may have been interrupted before that.
        let has_joined = |member: &Member| member.joins && facts.seen.contains_key(member.host.as_str());
        if !joining.entries.is_empty() || facts.cluster.members.iter().any(has_joined) {
            let outside = facts.cluster.members.iter().filter(|member| !facts.seen.contains_key(member.host.as_str()));
            joining.other_members =
                outside.filter(|member| has_started(live, member)).map(|member| member.host.clone()).collect();
        }
        joining
    }
}

/// Builds `initial-cluster` for these peer URLs: first the inventory's members by `etcd_seq`, then the others by name.
fn initial_cluster(cluster: &Cluster, live: &Live, urls: &BTreeSet<&str>) -> String {
    let named = cluster.members.iter().filter(|member| urls.contains(member.peer_url.as_str()));
    let mut entries: Vec<(String, &str)> =
        named.map(|member| (name_of(live, member), member.peer_url.as_str())).collect();
    let known =
        live.members.iter().flat_map(|known| known.peer_urls.iter().map(|url| (listed_name(known), url.as_str())));
    let others = known.filter(|(_, url)| entries.iter().all(|(_, listed)| listed != url)).sorted();
    entries.extend(others);
    entries.into_iter().map(|(name, url)| format!("{name}={url}")).join(",")
}

impl Observed {
    /// Whether the host is to join, and has the data of a member that was removed from the cluster.
    fn is_stale(&self, member: &Member, live: &Live) -> bool {
        let data = &self.data;
        let removed = data.member_id.as_ref().is_some_and(|id| live.members.iter().all(|known| known.id != *id));
        member.joins && data.state == DataState::Member && data.cluster_id.as_ref() == Some(&live.id) && removed
    }

    /// Whether the host's member is a learner.
    fn only_learns(&self, live: &Live) -> bool {
        live.by_id(self.data.member_id.as_deref()).is_some_and(|known| known.is_learner)
    }
}

fn has_started(live: &Live, member: &Member) -> bool {
    live.by_url(&member.peer_url).is_some_and(|known| known.started)
}

/// The name of a member in the cluster, or in the inventory if it has not started yet.
fn name_of(live: &Live, member: &Member) -> String {
    let known = live.by_url(&member.peer_url).map(|known| known.name.as_str()).filter(|name| !name.is_empty());
    known.unwrap_or(&member.name).to_owned()
}

/// The name of a listed member. For one without a name, any name works, because etcd only compares the URLs.
fn listed_name(known: &LiveMember) -> String {
    if known.name.is_empty() { format!("member-{}", known.id) } else { known.name.clone() }
}
