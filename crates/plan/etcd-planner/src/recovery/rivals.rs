//! A cluster that serves, beside the data of another one that does not. Members that were emptied, or restored alone, start
//! such a cluster, so the one that serves may be the wrong one.

use super::cluster::ClusterRecovery;
use super::remains::{Found, with_logs};
use crate::common::observed::Live;
use etcd_cluster::guard::quorum;
use etcd_cluster::membership::address::same_url;
use etcd_errors::{Manual, Playbook, Refusal, grouped, listed, refusal};
use itertools::Itertools;

impl ClusterRecovery<'_> {
    /// Lets the user choose, if the other data is on more hosts, or has the serving hosts among its members.
    pub(super) fn rivalled(&self, live: &Live) -> Option<Refusal> {
        let mut ids = grouped(self.members_seen().filter_map(|found| Some((found.1.data.cluster_id.as_ref()?, found))));
        let serving = ids.remove(&live.id)?;
        let is_rival =
            |others: &[Found<'_>]| others.len() > serving.len() || others.iter().any(|other| lists(*other, &serving));
        let (id, others) = ids.into_iter().find(|(_, others)| is_rival(others))?;

        let recover = Playbook::Recover.run().after(Manual::RepairHost);
        let (newest, _) = others.iter().max_by_key(|(_, seen)| seen.newness())?;
        let has_quorum = others.len() >= quorum(self.cluster.members.len());
        let with_theirs =
            if has_quorum { recover.clone() } else { recover.clone().set("etcd_recover_from", &newest.host) };
        Some(refusal!(SplitCluster, self.cluster.name, with_theirs = with_theirs, recover = recover;
            "the data on {} belongs to a cluster ({id}) that does not serve, and another one ({}) serves on {}, which may have \
             started empty or from an older snapshot: see with etcdctl whether that has your keys; if it does not, {}; then run \
             {with_theirs}; if it does, {}; then run {recover}",
            with_logs(&others), live.id, with_logs(&serving), moving(&serving), moving(&others)))
    }
}

/// Only members of another installer start a cluster by themselves.
fn lists((_, other): Found<'_>, serving: &[Found<'_>]) -> bool {
    let mut urls = other.listed().iter().flat_map(|listed| &listed.peer_urls);
    other.foreign_unit().is_some() && urls.any(|url| serving.iter().any(|(member, _)| same_url(url, &member.peer_url)))
}

fn moving(hosts: &[Found<'_>]) -> String {
    let ways = grouped(hosts.iter().map(|(member, seen)| (seen.moving(&member.data_dir), member.host.as_str())));
    ways.into_iter().map(|(way, hosts)| format!("on {}: {way}", listed(&hosts))).join("; ")
}
