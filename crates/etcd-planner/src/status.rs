//! How clusters are: their members as a table, and what they need, the most urgent first. It works with hosts that do not answer.

/// The applications that use a cluster.
mod applications;
/// The CA and the certificates.
mod certificates;
/// What a run would change.
mod differences;
/// Free space.
mod disks;
/// A cluster that is known only by its endpoints.
pub mod endpoints;
/// What helps a full database.
mod fullness;
/// What a cluster needs.
mod needs;
/// Static pods.
mod pods;
/// The recorders.
mod recording;
/// Units and timers.
mod units;

use crate::answers::Answers;
use crate::consumers::Inspections;
use crate::hosts;
use crate::live::{Listing, leading, together};
use crate::observed::{Live, LiveMember, Observed, read, runs};
use ansible_protocol::ErrorKind;
use etcd_advice::{Findings, Playbook, Refusal, refusal};
use etcd_cluster::guard::quorum;
use etcd_facts::{Backups, ClientFiles, Cluster, DataState, Member, Place};
use etcd_report::status::{Role, Status};
use serde::Deserialize;
use std::collections::BTreeMap;

pub(crate) use etcd_report::page::page;
pub(crate) use etcd_report::status::{MemberStatus, is_critical, report};
pub(crate) use etcd_report::text::size;

/// The share of the quota, in percent, from which the database needs attention.
pub(crate) const FULL: i64 = 80;
/// The share of a database that is unused, in percent, from which defragmentation helps.
pub(crate) const WORTH: i64 = 10;

/// How many seconds a clock may differ from the others. Hosts are asked within some seconds of each other.
const CLOCKS: i64 = 60;
/// From how many days on the last backup is old.
const OLD: i64 = 2;
/// Below how many days of validity a certificate needs attention, whenever the inventory renews it.
const SOON: i64 = 7;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Input {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    pub(crate) observed: Answers,
    /// The results of `etcd_consumer` on the hosts of applications, and on the controller.
    consumers: Inspections,
    local_consumers: Inspections,
    /// The results of `etcd_monitor`.
    servers: crate::monitors::Servers,
    /// Whether to return the status as a web page too.
    pub(crate) page: bool,
}

/// A cluster with the facts of its hosts.
pub(crate) struct ClusterStatus<'a> {
    pub(crate) cluster: &'a Cluster,
    pub(crate) observed: &'a Answers,
    pub(crate) seen: BTreeMap<&'a str, Observed>,
    /// The host with the most complete view of the cluster.
    pub(crate) host: Option<&'a str>,
    pub(crate) live: Option<Live>,
    /// Why there is more than one running cluster.
    two: Option<Refusal>,
}

/// The status of all clusters.
pub(crate) fn of(asked: &Input, findings: &mut Findings) -> BTreeMap<String, Status> {
    let status = |(name, cluster): (&String, &Cluster)| {
        let planner = ClusterStatus::new(cluster, &asked.observed, findings);
        let mut needs = planner.needs();
        needs.extend(planner.differences(&needs));
        needs.extend(applications::findings(cluster, &asked.consumers));
        needs.extend(applications::findings(cluster, &asked.local_consumers));
        needs.extend(asked.servers.findings());
        needs.sort();
        needs.dedup();
        let serves = (!planner.is_hidden()).then_some(planner.live.is_some());
        let newest = |time: fn(&Backups) -> &Option<String>| {
            planner.seen.values().filter_map(|seen| time(seen.backups.as_ref()?).clone()).max()
        };
        let (backup, drill) = (newest(|backups| &backups.taken_at), newest(|backups| &backups.drilled_at));
        (
            name.clone(),
            Status {
                serves,
                backup,
                drill,
                drilled_copies: drilled_copies(&planner.seen),
                members: planner.member_rows(),
                findings: needs,
            },
        )
    };
    asked.clusters.iter().map(status).collect()
}

/// When a copy from each destination last passed a drill, on any host.
fn drilled_copies(observed: &BTreeMap<&str, Observed>) -> BTreeMap<String, Option<String>> {
    let all: Vec<&Backups> = observed.values().filter_map(|observed| observed.backups.as_ref()).collect();
    let mut drilled = BTreeMap::new();
    for copied in all.iter().flat_map(|backups| &backups.destinations) {
        let times = all.iter().filter_map(|backups| backups.drilled_copies.get(&copied.destination));
        drilled.insert(copied.destination.clone(), times.max().cloned());
    }
    drilled
}

/// Whether etcd runs with the member's data, in its unit or not.
pub(crate) fn has_process(seen: &Observed) -> bool {
    let mut processes = seen.host.processes.known().into_iter().flatten();
    runs(seen) || processes.any(|process| process.place != Place::Elsewhere)
}

impl<'a> ClusterStatus<'a> {
    pub(crate) fn new(cluster: &'a Cluster, observed: &'a Answers, findings: &mut Findings) -> Self {
        let seen = read(cluster, observed, findings);
        let (host, two) = leading(cluster, &seen).map_or_else(|problem| (None, Some(problem)), |host| (host, None));
        let live = host.and_then(|host| together(&seen, host));
        Self { cluster, observed, seen, host, live, two }
    }

    /// All hosts of the inventory, then the members that it lacks.
    pub(crate) fn member_rows(&self) -> Vec<MemberStatus> {
        let mut member_rows: Vec<MemberStatus> =
            self.cluster.members.iter().map(|member| self.row(Some(member), self.listed(member))).collect();
        member_rows.extend(self.unknown_members().map(|listed| self.row(None, Some(listed))));
        member_rows
    }

    fn row(&self, member: Option<&Member>, listed: Option<&LiveMember>) -> MemberStatus {
        let seen = member.and_then(|member| self.seen.get(member.host.as_str()));
        let status = listed.and_then(|listed| listed.status.as_ref());
        let leader = self.live.as_ref().and_then(|live| live.leader.as_deref());
        let role = match listed {
            Some(listed) if !listed.healthy => Role::Down,
            Some(listed) if listed.is_learner => Role::Learner,
            Some(listed) if leader == Some(&listed.id) => Role::Leader,
            Some(_) => Role::Follower,
            None if seen.is_some_and(|seen| seen.data.state == DataState::Member && !has_process(seen)) => Role::Down,
            None => Role::Unknown,
        };
        let newest = self.live.iter().flat_map(|live| &live.members).filter_map(|member| member.status.as_ref());
        let newest = newest.map(|status| status.raft_index).max();
        MemberStatus {
            name: member
                .map(|member| member.name.clone())
                .or_else(|| listed.map(LiveMember::label))
                .unwrap_or_default(),
            host: member.map(|member| member.host.clone()),
            role,
            version: status.map(|status| status.version.clone()).or_else(|| seen?.version.clone()),
            behind: status.zip(newest).map(|(status, newest)| newest.saturating_sub(status.raft_applied_index)),
            db_size: status.map(|status| status.db_size),
            db_size_in_use: status.map(|status| status.db_size_in_use),
            quota: member.map(|member| member.quota),
            fragmented: status.is_some_and(|status| self.is_fragmented(member, status.db_size, status.db_size_in_use)),
            certificate_days: seen.and_then(Observed::certificate_days),
            disk_free: seen.and_then(|seen| seen.space).map(|space| space.data),
        }
    }

    /// Whether so much of a member's database is unused that it needs defragmentation. One that the inventory lacks has the
    /// limits of another member.
    fn is_fragmented(&self, member: Option<&Member>, size: i64, used: i64) -> bool {
        let Some(member) = member.or(self.cluster.members.first()) else { return false };
        let (unused, percent) = (size - used, |part: i64, whole: i64| part.saturating_mul(100) / whole.max(1));
        let wasteful = percent(unused, size) >= member.unused.0 && unused >= member.unused.1;
        let full = member.quota > 0 && percent(size, member.quota) >= FULL;
        wasteful || full && percent(unused, size) >= WORTH
    }

    /// The member of the cluster that is at the host's address, or whose data the host has.
    pub(crate) fn listed(&self, member: &Member) -> Option<&LiveMember> {
        self.live.as_ref()?.of_host(member, self.seen.get(member.host.as_str()))
    }

    /// Whether all hosts answer, and etcd runs on none of them.
    pub(crate) fn rests(&self) -> bool {
        self.seen.len() == self.cluster.members.len() && !self.seen.values().any(has_process)
    }

    /// Whether it is unknown if the cluster serves, because an etcd runs that we cannot query.
    fn is_hidden(&self) -> bool {
        self.live.is_none() && (self.unmanaged().is_some() || self.denied().is_some() || self.is_unreached())
    }

    /// Whether enough members run for a quorum, and no host can connect to any. One that still starts accepts no clients.
    fn is_unreached(&self) -> bool {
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
    fn is_undescribed(&self) -> bool {
        self.seen.values().all(|seen| !seen.is_set_up() && seen.unmanaged().is_none())
            && self.seen.values().any(|seen| seen.host.of_other_installers().next().is_some())
    }

    /// Why members that run are not those that the inventory describes.
    fn unmanaged(&self) -> Option<Refusal> {
        let name = &self.cluster.name;
        let plain = hosts::plain(self.cluster, &self.seen).filter(|_| self.seen.values().any(has_process));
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
    fn denied(&self) -> Option<String> {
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
