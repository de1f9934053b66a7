//! What the hosts' facts and the inventory give the checks of health: the evidence, and what next steps depend on.

use super::cluster::{ClusterStatus, has_process};
use crate::common::observed::Observed;
use crate::common::{disk_space, jobs};
use crate::health::{CERTIFICATE_WARNING_DAYS, CertificateExpiry, Evidence, Finding, HostFacts, Inventory, Witness};
use etcd_errors::Command;
use etcd_facts::{Difference, Fact, Hashes, Job};

/// No run renews another tool's certificates, so the user needs time to plan that.
const FOREIGN_CERTIFICATE_WARNING_DAYS: i64 = 30;

/// A cluster of the inventory, with the findings about other hosts than its members.
pub(super) struct Described<'a> {
    pub(super) status: &'a ClusterStatus<'a>,
    pub(super) of_other_hosts: Vec<Finding>,
}

impl Inventory for Described<'_> {
    fn findings(&self) -> Vec<Finding> {
        let mut findings = self.status.needs();
        findings.extend(self.status.differences(&findings));
        findings.extend_from_slice(&self.of_other_hosts);
        findings
    }

    fn making_room(&self, is_fragmented: bool) -> String {
        self.status.making_room(is_fragmented)
    }

    fn defragmenting(&self) -> String {
        self.status.defragmentation()
    }

    fn renewing(&self, host: &str) -> Option<String> {
        self.status.facts.seen.get(host).map(super::certificates::renewal)
    }

    fn repairing(&self, job: Job) -> Command {
        jobs::repairing(self.status, job)
    }

    fn has_other_installer(&self, host: &str) -> bool {
        self.status.facts.seen[host].host.has_other_installer()
    }
}

impl ClusterStatus<'_> {
    pub(super) fn evidence(&self) -> Evidence {
        let unread = self.cluster.members.iter().filter(|member| member.security.tls && self.seen(member).is_none());
        Evidence {
            name: self.cluster.name.clone(),
            serves: (!self.is_hidden()).then_some(self.live.is_some()),
            live: self.live.clone(),
            members: self.member_rows(),
            removed_voters: self.removed_voters(),
            witnesses: self.seen.iter().filter_map(|(host, seen)| witness(host, seen)).collect(),
            hashes: self.hashes(),
            certificates: self.seen.iter().filter_map(|(host, seen)| expiry(host, seen)).collect(),
            unknown_certificates: unread.map(|member| member.name.clone()).collect(),
            disks: self.with_data().filter_map(|(member, seen)| disk_space::disk(member, seen)).collect(),
            hosts: self.seen.iter().map(|(host, seen)| self.host_facts(host, seen)).collect(),
            has_all_hosts: self.seen.len() == self.cluster.members.len(),
            ..Evidence::default()
        }
    }

    /// The voters that were removed from the cluster, and not from the inventory.
    fn removed_voters(&self) -> usize {
        let Some(live) = &self.live else { return 0 };
        let were_members = self.members_seen().filter(|(_, seen)| seen.data.cluster_id.as_ref() == Some(&live.id));
        were_members.filter(|(member, _)| self.cluster.votes(member) && self.listed(member).is_none()).count()
    }

    /// The leader's host has compared the members.
    fn hashes(&self) -> Fact<Hashes> {
        let own = self.live.as_ref().map(|live| &live.id);
        let mut views = self.views().filter(|live| Some(&live.id) == own);
        let hashes = views.clone().find_map(|live| live.hashes.clone());
        let reason = views.find_map(|live| live.not_compared.clone());
        hashes.ok_or_else(|| reason.unwrap_or_else(|| "the leader's host was not read".to_owned())).into()
    }

    /// Leaves out the jobs whose difference from the inventory has a finding with the advice.
    fn host_facts(&self, host: &str, seen: &Observed) -> HostFacts {
        let mut facts = HostFacts::of(host, seen);
        if let Some(timers) = &mut facts.timers {
            timers.retain(|timer| !self.cluster.turns_off(timer.job));
            timers.retain(|timer| {
                timer.obstacle().is_none() || timer.timer.load_state == "masked" || !is_lost(seen, timer.job)
            });
        }
        if let Some(backups) = facts.backups.as_mut().filter(|_| self.cluster.turns_off(Job::Recorder)) {
            backups.recorder = None;
        }
        facts
    }
}

fn witness(host: &str, seen: &Observed) -> Option<Witness> {
    let live = seen.cluster.as_ref()?;
    Some(Witness {
        source: host.to_owned(),
        cluster_id: live.id.clone(),
        leader: live.leader.clone()?,
        members: live.members.iter().map(|member| member.id.clone()).collect(),
        member_id: seen.data.member_id.clone().filter(|_| seen.serving && has_process(seen)),
        process: host.to_owned(),
    })
}

fn expiry(host: &str, seen: &Observed) -> Option<CertificateExpiry> {
    let warning_days = if seen.is_supervised() { FOREIGN_CERTIFICATE_WARNING_DAYS } else { CERTIFICATE_WARNING_DAYS };
    Some(CertificateExpiry { holder: host.to_owned(), days: seen.certificate_days()?, warning_days })
}

/// Whether the job lacks a file that no run can put back.
fn is_lost(observed: &Observed, job: Job) -> bool {
    observed.job_differences.iter().any(|(other, difference)| {
        [job, job.spec().base].contains(other) && matches!(difference, Difference::Blocked { lost: Some(_), .. })
    })
}
