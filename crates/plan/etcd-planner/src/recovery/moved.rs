//! Members whose host has another address. Role `etcd` or their own tool changes their settings and certificates, but the
//! peer URL is in the cluster's data.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains};
use super::tasks::{Action, Recovery};
use crate::common::live::Listing;
use crate::common::moved::Moved;
use crate::common::refused::{Refused, refuse};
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
            let (host, label, new) = (&member.host, listed.label(), &member.peer_url);
            let old = listed.peer_urls.join(",");
            recovery.found.push(format!("{label} has the peer URL {old}, at which no other host reaches {host}"));
            recovery.intends.push(format!("{host}: change the peer URL of its member to {new}"));
            recovery.add(Action::MoveMember, host, "change its peer URL");
        }
        !moved.is_empty()
    }

    /// Plans to give our members the files for their new addresses, and to salvage their data, which the next pass restores there.
    /// Returns `false` if the cluster does not need that, or the user has to ask for it.
    pub(super) fn readdresses(&self, recovery: &mut Recovery) -> Result<bool, Refused> {
        let moved = Moved::of(self);
        let is_wanted =
            self.cluster.is_forced(Force::Salvage) || moved.is_certain() && self.request.snapshot.is_empty();
        if !(moved.needs_restore() && is_wanted && self.request.from.is_empty()) {
            return Ok(false);
        }
        // A restore is for one cluster.
        if self.request.clusters.len() > 1 {
            refuse(moved.while_down())?;
            return Ok(false);
        }

        let name = &self.cluster.name;
        let cause = format!("the members of cluster {name} look for each other at addresses that they no longer have");
        self.salvage_because(cause, &self.remains()?, recovery)?;
        recovery.intends.push(format!("cluster {name}: first write the new addresses into its files and certificates"));
        self.cluster.hosts.iter().for_each(|host| recovery.add(Action::Readdress, host, "write its new address"));
        Ok(true)
    }

    /// Without a quorum, only a restore changes peer URLs. `None` unless the old ones are why there is none.
    pub(super) fn all_moved(&self, remains: &Remains<'_>, voters: usize) -> Option<Refusal> {
        let is_moved =
            |found: &&Found<'_>| found.1.listed_itself().is_some_and(|own| has_moved(**found, &own.peer_urls));
        let moved = remains.whole.iter().filter(is_moved).collect_vec();
        let is_cause =
            !moved.is_empty() && remains.whole.len() >= quorum(voters) && voters < moved.len() + quorum(voters);
        if !is_cause || self.request.names_data() {
            return None;
        }

        let (name, hosts) = (&self.cluster.name, moved.iter().map(|(member, _)| &member.host).join(", "));
        Some(refusal!(AddressChanged, name, salvage = self.salvaging();
            "the members of cluster {name} look for each other at addresses that {hosts} no longer have: to restore their \
             data with the new ones: {salvage}"))
    }
}

/// etcd ignores the configured URL after its first start, so that alone may be outdated.
fn has_moved((member, seen): Found<'_>, listed: &[String]) -> bool {
    let is_gone = |url: &String| seen.lacks_address_of(url) && !same_url(url, &member.peer_url);
    seen.is_supervised() && !listed.is_empty() && listed.iter().all(is_gone) && !seen.lacks_address_of(&member.peer_url)
}
