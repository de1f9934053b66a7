//! Members whose host has another address. Role `etcd` or their own tool changes their settings and certificates, but the
//! peer URL is in the cluster's data.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains};
use super::tasks::{Action, Recovery};
use crate::common::live::Listing;
use crate::common::moved::Moved;
use etcd_cluster::guard::quorum;
use etcd_cluster::membership::address::same_url;
use etcd_errors::{Force, Refusal, refusal};
use etcd_facts::{DEFAULT_PEER_URL, Live};
use itertools::Itertools;

impl ClusterRecovery<'_> {
    /// Plans to change the peer URLs in a cluster that has a quorum. Returns whether there are any.
    pub(super) fn moves_members(&self, live: &Live, recovery: &mut Recovery) -> bool {
        let listed =
            self.members_seen().filter_map(|found| Some((found, live.by_id(found.1.data.member_id.as_deref())?)));
        // A restore by hand without options leaves the default, at which no other member could join.
        let is_default = |(member, seen): Found<'_>, urls: &[String]| {
            urls == [DEFAULT_PEER_URL]
                && member.peer_url != DEFAULT_PEER_URL
                && seen.is_supervised()
                && self.seen.len() > 1
        };
        let is_wrong = |found, urls| has_moved(found, urls) || is_default(found, urls);
        let moved = listed.filter(|(found, listed)| is_wrong(*found, &listed.peer_urls)).collect_vec();

        for ((member, _), listed) in &moved {
            let (host, old, new) = (&member.host, listed.peer_urls.join(","), &member.peer_url);
            recovery
                .found
                .push(format!("{} has the peer URL {old}, at which no other host reaches {host}", listed.label()));
            recovery.intends.push(format!("{host}: change the peer URL of its member to {new}"));
            recovery.add(Action::MoveMember, host, "change its peer URL");
        }
        !moved.is_empty()
    }

    /// Plans to give our members the files for their new addresses, and to salvage their data, which the next pass restores there.
    /// Returns the problems, or `None` if the cluster does not need that, or the user has to ask for it.
    pub(super) fn readdress(&self, recovery: &mut Recovery) -> Option<Vec<Refusal>> {
        let moved = Moved::of(self);
        let is_wanted =
            self.cluster.is_forced(Force::Salvage) || moved.is_certain() && self.request.snapshot.is_empty();
        if !(moved.needs_restore() && is_wanted && self.request.from.is_empty()) {
            return None;
        }
        // A restore is for one cluster.
        if self.request.clusters.len() > 1 {
            return moved.while_down().map(|problem| vec![problem]);
        }

        let remains = match self.remains() {
            Ok(remains) => remains,
            Err(problem) => return Some(vec![problem]),
        };
        let name = &self.cluster.name;
        let cause = format!("the members of cluster {name} look for each other at addresses that they no longer have");
        let problems = self.salvage_because(cause, &remains, recovery);
        if problems.is_empty() {
            recovery
                .intends
                .push(format!("cluster {name}: first write the new addresses into its files and certificates"));
            self.cluster.hosts.iter().for_each(|host| recovery.add(Action::Readdress, host, "write its new address"));
        }
        Some(problems)
    }

    /// Without a quorum, only a restore changes peer URLs. `None` unless the old ones are why there is none.
    pub(super) fn all_moved(
        &self,
        remains: &Remains<'_>,
        voters: usize,
        recovery: &mut Recovery,
    ) -> Option<Vec<Refusal>> {
        let is_moved =
            |found: &&Found<'_>| found.1.listed_itself().is_some_and(|own| has_moved(**found, &own.peer_urls));
        let moved = remains.whole.iter().filter(is_moved).collect_vec();
        let is_cause =
            !moved.is_empty() && remains.whole.len() >= quorum(voters) && voters < moved.len() + quorum(voters);
        if !is_cause || !self.request.from.is_empty() || !self.request.snapshot.is_empty() {
            return None;
        }
        if self.cluster.is_forced(Force::Salvage) {
            return Some(self.salvage(remains, recovery));
        }

        let (name, hosts) = (&self.cluster.name, moved.iter().map(|(member, _)| &member.host).join(", "));
        Some(vec![refusal!(AddressChanged, name, salvage = self.salvaging();
            "the members of cluster {name} look for each other at addresses that {hosts} no longer have: to restore their \
             data with the new ones: {salvage}")])
    }
}

/// etcd ignores the configured URL after its first start, so that alone may be outdated.
fn has_moved((member, seen): Found<'_>, listed: &[String]) -> bool {
    let is_gone = |url: &String| seen.lacks_address_of(url) && !same_url(url, &member.peer_url);
    seen.is_supervised() && !listed.is_empty() && listed.iter().all(is_gone) && !seen.lacks_address_of(&member.peer_url)
}
