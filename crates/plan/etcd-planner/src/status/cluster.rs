//! A cluster with the facts of its hosts.

use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::hosts;
use crate::common::live::{Listing, leading, together};
use crate::common::observed::{Observed, runs};
use crate::health::{self, DefragLimits, MemberRole, MemberStatus};
use etcd_cluster::guard::quorum;
use etcd_errors::{ErrorKind, Findings, Playbook, Refusal, refusal};
use etcd_facts::{ClientFiles, Cluster, Live, LiveMember, Member, ProcessPlace};

/// A cluster with the facts of its hosts.
#[derive(derive_more::Deref)]
pub(crate) struct ClusterStatus<'a> {
    #[deref]
    pub(crate) facts: ClusterFacts<'a>,
    pub(crate) observed: &'a HostResults,
    /// The host with the most complete view of the cluster.
    pub(crate) host: Option<&'a str>,
    pub(crate) live: Option<Live>,
    /// Why there is more than one running cluster.
    pub(super) two: Option<Refusal>,
}

/// Whether etcd runs with the member's data, in its unit or not.
pub(crate) fn has_process(seen: &Observed) -> bool {
    runs(seen) || seen.processes().any(|process| process.place != ProcessPlace::Elsewhere)
}

impl<'a> ClusterStatus<'a> {
    pub(crate) fn new(cluster: &'a Cluster, observed: &'a HostResults, findings: &mut Findings) -> Self {
        let facts = ClusterFacts::read(cluster, observed, findings);
        let (host, two) = leading(&facts).map_or_else(|problem| (None, Some(problem)), |host| (host, None));
        let live = host.and_then(|host| together(&facts, host));
        Self { facts, observed, host, live, two }
    }

    /// All hosts of the inventory, then the members that it lacks.
    pub(crate) fn member_rows(&self) -> Vec<MemberStatus> {
        let mut member_rows: Vec<MemberStatus> =
            self.cluster.members.iter().map(|member| self.row(Some(member), self.listed(member))).collect();
        member_rows.extend(self.unknown_members().map(|listed| self.row(None, Some(listed))));
        member_rows
    }

    pub(super) fn row(&self, member: Option<&Member>, listed: Option<&LiveMember>) -> MemberStatus {
        let seen = member.and_then(|member| self.seen(member));
        // A member that the inventory lacks has the limits of another one.
        let like = member.or(self.cluster.members.first());
        let limits =
            like.map_or(DefragLimits::DEFAULT, |like| DefragLimits { percent: like.unused.0, bytes: like.unused.1 });
        let row = health::row(self.live.as_ref(), listed, like.map(|like| like.quota), limits);

        let is_stopped = seen.is_some_and(|seen| seen.has_member_data() && !has_process(seen));
        let name = member.map(|member| member.name.clone()).or_else(|| listed.map(LiveMember::label));
        MemberStatus {
            name: name.unwrap_or_default(),
            host: member.map(|member| member.host.clone()),
            role: if listed.is_none() && is_stopped { MemberRole::Down } else { row.role },
            version: row.version.or_else(|| seen?.version.clone()),
            quota: member.map(|member| member.quota),
            certificate_days: seen.and_then(Observed::certificate_days),
            disk_free: seen.and_then(|seen| seen.space).map(|space| space.data),
            ..row
        }
    }

    /// The member of the cluster that is at the host's address, or whose data the host has.
    pub(crate) fn listed(&self, member: &Member) -> Option<&LiveMember> {
        self.live.as_ref()?.of_host(member, self.seen(member))
    }

    /// Whether all hosts answer, and etcd runs on none of them.
    pub(crate) fn rests(&self) -> bool {
        self.seen.len() == self.cluster.members.len() && !self.seen.values().any(has_process)
    }

    /// Whether it is unknown if the cluster serves, because an etcd runs that we cannot query.
    pub(super) fn is_hidden(&self) -> bool {
        self.live.is_none() && (self.unmanaged().is_some() || self.denied().is_some() || self.is_unreached())
    }

    /// Whether enough members run for a quorum, and no host can connect to any. One that still starts accepts no clients.
    pub(super) fn is_unreached(&self) -> bool {
        let started = self.seen.values().filter(|seen| has_process(seen) && seen.unit_status() != "activating");
        let voters = self.cluster.voters().count();
        let failed =
            |seen: &Observed| seen.cluster_error.as_ref().is_some_and(|error| error.kind == ErrorKind::Unreachable);
        started.count() >= quorum(voters) && self.seen.values().all(failed)
    }

    /// Whether the inventory describes the member that another installer runs on this host.
    fn describes(&self, host: &str, seen: &Observed) -> bool {
        let mut securities =
            self.cluster.members.iter().filter(|member| member.host == host).map(|member| &member.security);
        seen.unmanaged().is_some()
            && securities.any(|security| !security.tls || security.files != ClientFiles::default())
    }

    /// Whether etcd of another installer runs with other data than the inventory names, and no host has a member of the inventory.
    pub(super) fn is_undescribed(&self) -> bool {
        self.seen.values().all(|seen| !seen.is_set_up() && seen.unmanaged().is_none())
            && self.seen.values().any(|seen| seen.host.of_other_installers().next().is_some())
    }

    /// Why members that run are not those that the inventory describes.
    pub(super) fn unmanaged(&self) -> Option<Refusal> {
        let name = &self.cluster.name;
        let plain = hosts::plain(self).filter(|_| self.seen.values().any(has_process));
        plain.or_else(|| {
            let others = self.seen.iter().filter(|(host, seen)| has_process(seen) && !runs(seen) && !seen.serving && !self.describes(host, seen));
            let hosts: Vec<&str> = others.map(|(host, _)| *host).collect();
            (!hosts.is_empty() && !self.seen.values().any(runs)).then(|| {
                refusal!(ForeignInstance, name, adopt = Playbook::Adopt.run().limit(name); "cannot query cluster {name}, because etcd runs outside of etcd.service on {}: have an inventory written that describes it: {adopt}",
                    hosts.join(", "))
            })
        })
    }

    /// Why an etcd rejects a host. Then the state of the cluster is unknown.
    pub(super) fn denied(&self) -> Option<String> {
        self.seen.iter().find_map(|(host, seen)| Some(format!("{host}: {}", seen.rejection(has_process(seen))?)))
    }

    /// Members that the inventory lacks.
    pub(crate) fn unknown_members(&self) -> impl Iterator<Item = &LiveMember> {
        let known: Vec<&str> =
            self.cluster.members.iter().filter_map(|member| Some(self.listed(member)?.id.as_str())).collect();
        let listed = self.live.iter().flat_map(|live| &live.members);
        listed.filter(move |listed| !known.contains(&listed.id.as_str()))
    }
}
