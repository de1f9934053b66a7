//! What the hosts' facts and the inventory give the checks of health: the evidence, and the words for next steps.

use super::cluster::{ClusterStatus, has_process};
use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use crate::common::{disk_space, jobs};
use crate::health::{
    CERTIFICATE_WARNING_DAYS, CertificateExpiry, Evidence, Finding, HostFacts, Inventory, Remedy, Witness,
};
use etcd_errors::Playbook;
use etcd_facts::{Difference, Fact, Hashes, Job, Timer};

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

    fn next_step(&self, remedy: Remedy<'_>) -> String {
        let ClusterFacts { cluster, seen } = &self.status.facts;
        let name = &cluster.name;
        let recover = Playbook::Recover.run().limit(name);
        match remedy {
            Remedy::KeepOneCluster => format!("decide which one to keep; {recover} says how"),
            Remedy::ReplaceMembers(_) => format!("{recover} repairs that, or says what it needs"),
            Remedy::ChooseData => format!("{recover} compares them again, and says what it needs"),
            Remedy::RestoreVoters => format!("bring the others back; {recover} repairs them, or says what they need"),
            Remedy::MakeRoom { is_fragmented } => self.status.making_room(is_fragmented),
            Remedy::Defragment => self.status.defragmentation(),
            Remedy::Renew(host) => seen.get(host).map_or_else(|| remedy.by_hand(), super::certificates::renewal),
            Remedy::BackUp => Playbook::Backup.run().limit(name).tag("etcd_backup_run").to_string(),
            Remedy::Copy => Playbook::Backup.run().limit(name).to_string(),
            // Only the job's own role works there, and it would apply defaults.
            Remedy::EnableJob(host, _) if seen[host].host.has_other_installer() => {
                format!("{} there", remedy.by_hand())
            }
            Remedy::RepairJob(job) | Remedy::EnableJob(_, &Timer { job, .. }) => {
                jobs::repairing(self.status, job).to_string()
            }
            Remedy::MeasureRecorder => format!(
                "check the disk of etcd_backup_dir, and its member with {}",
                Playbook::Status.run().limit(name).tag("etcd_perf")
            ),
            Remedy::ExtendRecording => format!(
                "free space in etcd_backup_dir, or lower etcd_recording_keep and run {}",
                jobs::repairing(self.status, Job::Recorder)
            ),
        }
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
