//! Checks that the names and addresses in the inventory are those in the cluster.

use super::cluster::ClusterStart;
use crate::common::cluster::non_empty;
use crate::common::live::{Listing, is_at, located};
use crate::common::moved::Moved;
use crate::common::observed::Observed;
use etcd_cluster::membership::address;
use etcd_errors::{Force, Playbook, Refusal, refusal};
use etcd_facts::{Live, LiveMember, Member};
use itertools::Itertools;

impl ClusterStart<'_> {
    /// The member list of the running cluster, from the cluster itself or from the data of a member that serves.
    pub(super) fn running(&self) -> Option<&Live> {
        self.listed.as_ref().filter(|_| self.serves())
    }

    /// The current name of a host's member, in the cluster or in its configuration file.
    fn present_name<'b>(&'b self, seen: &'b Observed) -> Option<&'b str> {
        let listed = self.listed.as_ref().and_then(|live| live.by_id(seen.data.member_id.as_deref()));
        let name = listed.map(|known| known.name.as_str());
        name.filter(|name| !name.is_empty()).or_else(|| seen.configured().map(|settings| settings.name.as_str()))
    }

    /// Refuses hosts that would get the name of another member, for example because `etcd_seq` is the position in a list.
    pub(super) fn renamed(&self) -> Vec<Refusal> {
        let renamed = self.with_data().filter_map(|(member, seen)| {
            let present = self.present_name(seen).filter(|name| *name != member.name)?;
            let own = seen.data.member_id.as_deref();
            let listed = self.listed.as_ref().and_then(|live| {
                live.named(member).filter(|known| Some(known.id.as_str()) != own).map(|known| known.peer_urls.join(","))
            });
            let of_host = || {
                let mut others = self.with_data().filter(|(other, _)| other.host != member.host);
                others.find(|(_, seen)| self.present_name(seen) == Some(&member.name)).map(|(other, _)| other.host.clone())
            };
            let Some(owner) = listed.or_else(of_host) else {
                return member.named_after_host.then(|| unasked_name(member, present));
            };
            Some(refusal!(NameTaken, member.host;
                "{} is {present} and would be {} by the inventory, which is the name of the member at {owner}: keep the etcd_seq of each host, and do not use its position in a list",
                member.host, member.name))
        });
        renamed.collect()
    }

    /// Refuses members whose address in the inventory differs from the one in the cluster.
    pub(super) fn moved(&self) -> Vec<Refusal> {
        // The checks of the hosts report another scheme.
        let scheme = |url: &str| url.starts_with("https://");
        let differs = |(member, seen): (&Member, &Observed)| {
            seen.last_peer_urls().iter().any(|url| {
                scheme(url) != scheme(&member.peer_url)
                    && address::without_scheme(url) == address::without_scheme(&member.peer_url)
            })
        };
        if self.cluster.members.iter().any(|member| self.moves(member))
            || self.with_data().any(differs)
            || self.migrates()
        {
            return Vec::new();
        }
        let Some(live) = self.running() else {
            // Without a query, the other members may already know the new address.
            let all = self.has_all_hosts() || self.seen.values().any(Observed::looked);
            // A restore needs the new addresses in the files.
            let moved = Moved::of(self);
            let is_meant = moved.is_final() || self.cluster.is_forced(Force::Salvage);
            return Vec::from_iter(moved.while_down().filter(|_| all && (self.scope.starts || !is_meant)));
        };
        let moved = self.with_data().filter_map(|(member, seen)| {
            let known = live.by_id(seen.data.member_id.as_deref()).filter(|known| !known.peer_urls.is_empty())?;
            if is_at(known, &member.peer_url) || !self.scope.starts && self.may_have_moved(member, seen) {
                return None;
            }
            Some(refusal!(AddressChanged, member.host;
                "{} is {} ({}) of the running cluster {} at {}, and the inventory puts it at {}, where the other members would not find it: correct etcd_address or etcd_peer_port; to move it there, change the cluster first, one member at a time while all others serve: etcdctl member update {} --peer-urls={}, then run the same command again",
                member.host, known.name, known.id, self.cluster.name, known.peer_urls.join(","), member.peer_url,
                known.id, member.peer_url))
        });
        moved.collect()
    }

    /// Whether a member serves at the inventory's peer URL, and only a database has another one. etcd before 3.5.20 does not write
    /// a changed one there, so only the cluster can tell.
    pub(super) fn may_have_moved(&self, member: &Member, seen: &Observed) -> bool {
        let listed = self.listed.as_ref().and_then(|list| list.by_id(seen.data.member_id.as_deref()));
        let differs = listed.is_some_and(|known| !is_at(known, &member.peer_url));
        differs && self.live.is_none() && seen.serving && seen.is_at(&member.peer_url)
    }

    /// Whether the run moves the only member: it is down, or an interrupted run has started it at the new address.
    pub(super) fn moves(&self, member: &Member) -> bool {
        Moved::of(self).only_member().is_some_and(|(only, seen)| {
            only.host == member.host && (self.running().is_none() || seen.is_at(&member.peer_url))
        })
    }

    /// Reports members of the running cluster that are not in the inventory.
    pub(super) fn not_in_the_inventory(&self) -> Option<String> {
        let live = self.running()?;
        let known = |listed: &LiveMember| {
            // After a restore with etcd 3.4, the database also lists the previous members, which have the same addresses.
            let of = |member: &Member| is_at(listed, &member.peer_url);
            let holds = |seen: &Observed| seen.has_data_of(&listed.id);
            self.cluster.members.iter().any(of) || self.seen.values().any(holds)
        };
        let strange = non_empty(live.members.iter().filter(|listed| !known(listed)))?;
        let (name, count) = (&self.cluster.name, live.members.len());
        let names = strange.iter().copied().map(located).sorted().join(", ");
        let remove =
            Playbook::Remove.run().set("etcd_rm_members", strange.iter().map(|listed| &listed.id).collect_vec());
        Some(format!(
            "cluster {name} has {count} members, and the inventory lacks {names}: add them to the inventory, or remove them from the cluster: {remove}"
        ))
    }
}

/// Another name of the host in the inventory does not ask for another name of its member.
fn unasked_name(Member { host, name, .. }: &Member, present: &str) -> Refusal {
    refusal!(MemberRenamed, host;
        "the member on {host} is {present}, and would be renamed to {name} after its host: to keep its name, give the host \
         etcd_name: {present}; to rename and restart it, etcd_name: {name}")
}
