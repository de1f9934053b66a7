//! A cluster that serves, beside the data of another one that does not. Members that were emptied, or restored alone, start
//! such a cluster, so the one that serves may be the wrong one.

use super::cluster::ClusterRecovery;
use super::remains::{Found, with_logs};
use crate::common::live::Listing;
use crate::common::observed::Observed;
use etcd_cluster::guard::quorum;
use etcd_cluster::membership::address::same_url;
use etcd_errors::{Manual, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::{Live, Member};
use itertools::Itertools;
use std::cmp::Reverse;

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

    /// Refuses a cluster that has begun again without members which do not serve. The units of other installers create a new cluster
    /// if most lose their data, with the old IDs, and so do a restore by hand and force-new-cluster.
    pub(super) fn started_afresh(&self, live: &Live) -> Option<Refusal> {
        let left_out =
            self.members_seen().filter(|(_, seen)| is_left_out(seen, live) || !seen.serving && has_own_keys(seen));
        let left_out = left_out.sorted_by_key(|(_, seen)| Reverse(seen.newness())).collect_vec();

        let cause = format!(
            "{} has data that cluster {} does not continue{}, so the other members have lost theirs, or have gone on without it",
            with_logs(&left_out),
            self.cluster.name,
            examples(left_out.first()?.1)
        );
        self.choice_against_others(&cause, &left_out.iter().map(|(member, _)| *member).collect_vec())
    }

    /// Refuses to give this member the data of the others, if it has keys that they never had.
    pub(super) fn has_unshared_keys(&self, member: &Member) -> Option<Refusal> {
        let seen = self.seen(member).filter(|seen| has_own_keys(seen))?;
        let (name, host, keys) = (&self.cluster.name, &member.host, examples(seen));
        let cause = format!(
            "{host} has keys that the other members of cluster {name} never had{keys}, as after a restore without it"
        );
        self.choice_against_others(&cause, &[member])
    }

    /// Lets the user choose between the data of these members, of which the first has the newest, and that of the others which run.
    pub(super) fn choice_against_others(&self, cause: &str, members: &[&Member]) -> Option<Refusal> {
        let (newest, own) = (members.first()?, members.iter().map(|member| member.host.as_str()).collect_vec());
        let running = self.members_seen().filter(|(_, seen)| seen.is_active()).map(|(other, _)| other.host.as_str());
        let others = running.filter(|host| !own.contains(host)).collect_vec();
        let aside = self.seen(newest)?.aside(&newest.data_dir);
        let stop = self.seen(newest)?.supervised().map_or("systemctl stop etcd", |own| &own.stop_command);

        let recover = Playbook::Recover.run().set("etcd_recover_from", &newest.host).after(Manual::RepairHost);
        Some(refusal!(SplitCluster, self.cluster.name, recover = recover;
            "{cause}: to continue with the data of {0}, run on {1}: {stop}; mv {2} {aside}; and then {recover}; to keep the data of \
             the others, run the same on {3} instead, and repeat this command; afterwards, the program quorum-etcd adds the keys that \
             only the moved data has, on its host: quorum-etcd put-back --all --from {aside}",
            newest.host, listed(&others), newest.data_dir, listed(&own)))
    }
}

/// The keys that only this member has, as an insertion in a message.
fn examples(seen: &Observed) -> String {
    let keys = &seen.data.unshared_keys;
    if keys.is_empty() { String::new() } else { format!(", such as {}", keys.join(", ")) }
}

/// Whether a member that is down has a history which the running cluster lacks.
fn is_left_out(seen: &Observed, live: &Live) -> bool {
    let is_down = seen.foreign_unit().is_some() && !seen.serving && !seen.may_be_own_cluster();
    let listed = live.by_id(seen.data.member_id.as_deref());
    let is_unknown = seen.data.had_leader && listed.is_some_and(|listed| !listed.started && !listed.is_learner);
    is_down && seen.data.cluster_id.as_ref() == Some(&live.id) && (is_unknown || is_ahead_of_leader(seen))
}

/// The host has read its log before it asked the leader, so a member of the same history cannot be ahead.
fn is_ahead_of_leader(seen: &Observed) -> bool {
    let of_leader = || {
        let live = seen.cluster.as_ref().filter(|live| seen.data.cluster_id.as_ref() == Some(&live.id))?;
        Some(live.by_id(live.leader.as_deref())?.status.as_ref()?.raft_index)
    };
    let committed = seen.data.log.and_then(|log| log.commit);
    committed.zip(of_leader()).is_some_and(|(committed, index)| committed > index)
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

/// Whether the member has keys that the running cluster never had.
fn has_own_keys(seen: &Observed) -> bool {
    seen.has_member_data() && !seen.data.unshared_keys.is_empty()
}
