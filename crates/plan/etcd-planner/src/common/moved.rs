//! Members whose address or peer port in the inventory differs from the one in their data.

use super::cluster::ClusterFacts;
use super::hosts::standalone;
use super::observed::Observed;
use etcd_cluster::guard::quorum;
use etcd_cluster::membership::address;
use etcd_errors::{Force, Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Member};
use itertools::Itertools;

/// The members of a cluster that the inventory moves.
pub(crate) struct Moved<'a> {
    cluster: &'a Cluster,
    members: Vec<(&'a Member, &'a Observed)>,
    /// The hosts with data, moved or not.
    with_data: Vec<(&'a Member, &'a Observed)>,
}

impl<'a> Moved<'a> {
    pub(crate) fn of(facts: &'a ClusterFacts<'_>) -> Self {
        let with_data: Vec<_> = facts.with_data().collect();
        let is_moved = |(member, seen): &(&Member, &Observed)| {
            let urls = old_urls(seen);
            !urls.is_empty() && !urls.iter().any(|url| address::same_url(url, &member.peer_url))
        };
        Self { cluster: facts.cluster, members: with_data.iter().copied().filter(is_moved).collect(), with_data }
    }

    /// The only member of its cluster, which can start anywhere and then change its own peer URL.
    pub(crate) fn only_member(&self) -> Option<(&'a Member, &'a Observed)> {
        let (member, seen) = *self.members.first()?;
        (self.cluster.members.len() == 1 && seen.listed().len() == 1).then_some((member, seen))
    }

    /// Whether their hosts no longer have the old addresses, so that the old configuration is of no use.
    pub(crate) fn is_final(&self) -> bool {
        let is_gone = |(_, seen): &(&Member, &Observed)| old_urls(seen).iter().all(|url| seen.lacks_address_of(url));
        !self.members.is_empty() && self.members.iter().all(is_gone)
    }

    /// Whether nothing but the inventory has the new addresses yet, and the hosts no longer have the old ones.
    pub(crate) fn is_certain(&self) -> bool {
        self.is_final() && self.members.iter().all(|(member, seen)| !seen.is_at(&member.peer_url))
    }

    /// Whether so many of our members have moved that the others are no quorum, which could change their peer URLs.
    pub(crate) fn needs_restore(&self) -> bool {
        let is_ours = |(member, seen): &(&Member, &Observed)| {
            !seen.is_supervised() && standalone(self.cluster, member, seen).is_none()
        };
        let staying = self.cluster.members.len() - self.members.len();
        staying < quorum(self.cluster.members.len()) && self.only_member().is_none() && self.members.iter().all(is_ours)
    }

    /// The cause and the next step if no member can start where the inventory has it. A supervised one starts where its tool has it.
    pub(crate) fn all(&self) -> Option<Refusal> {
        let configurable = self.members.iter().filter(|(_, seen)| !seen.is_supervised()).count();
        self.while_down().filter(|_| configurable == self.with_data.len())
    }

    /// The cause and the next step while the cluster is down.
    pub(crate) fn while_down(&self) -> Option<Refusal> {
        let name = &self.cluster.name;
        if let Some((member, seen)) = self.only_member() {
            return Some(refusal!(AddressChanged, name, converge = Playbook::Etcd.run().limit(name);
                "the only member of cluster {name} was at {}, and the inventory puts it at {}: {converge} moves it there, with its data",
                old_urls(seen).join(","), member.peer_url));
        }
        if let Some(refusal) = self.members.iter().find_map(|(member, seen)| standalone(self.cluster, member, seen)) {
            return Some(refusal);
        }
        self.members.first()?;
        let places =
            self.members.iter().map(|(member, _)| format!("{} to {}", member.host, member.peer_url)).join(", ");
        let recover = Playbook::Recover.run().limit(name);
        let recover = if self.is_certain() || !self.needs_restore() { recover } else { recover.force(Force::Salvage) };
        Some(refusal!(AddressChanged, name, recover = recover;
            "the inventory moves members of cluster {name}, {places}, while the cluster is down, so they would not find each other: use the old addresses, and move one member at a time while the others serve; if the old addresses are gone for good, this brings the cluster back with its data: {recover}"))
    }
}

/// Why a member with restored data would not serve with the host's configuration.
pub(crate) fn unconfigured(cluster: &Cluster, member: &Member, seen: &Observed) -> Option<Refusal> {
    let (settings, host, name) = (seen.configured().filter(|_| !seen.is_supervised())?, &member.host, &cluster.name);
    let urls = &settings.advertise_peer_urls;
    let converge = Playbook::Etcd.run().limit(name).tag("etcd_config");
    if !seen.is_at(&member.peer_url) {
        return Some(refusal!(AddressNotConfigured, host, converge = converge;
            "etcd on {host} is configured for {}, and the inventory puts it at {}: correct the inventory, or write the new address first: {converge}",
            urls.join(","), member.peer_url));
    }
    let mut listens = settings.listen_peer_urls.iter().chain(&settings.listen_client_urls);
    let url = listens.find(|url| seen.lacks_address_of(url))?;
    Some(refusal!(AddressNotConfigured, host, converge = converge;
        "etcd on {host} cannot listen on {url}, because no interface has that address: bring it back, or correct etcd_address and run {converge}"))
}

/// The peer URLs of the host's member in its database.
fn old_urls(seen: &Observed) -> &[String] {
    seen.listed_itself().map(|listed| listed.peer_urls.as_slice()).unwrap_or_default()
}
