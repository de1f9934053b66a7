//! The jobs of members, and of hosts that join.

use super::action::Action;
use super::cluster::ClusterStart;
use crate::common::jobs;
use crate::common::observed::Observed;
use crate::common::steps::{Row, StepList};
use etcd_errors::{Code, Playbook, Refusal, grouped};
use etcd_facts::{Difference, Job, Member};
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

impl ClusterStart<'_> {
    /// A host that joins gets its jobs in that step.
    pub(super) fn schedule(&self, member: &Member, observed: &Observed, steps: &mut StepList<Action>) {
        let is_member = observed.has_member_data() || steps.has(Action::Start, &member.host);
        // The hosts have compared their jobs with those that `etcd_clean` removes.
        let changes = if self.cleans() { Vec::new() } else { jobs::changes(&member.host, observed) };
        if self.scope.steps.jobs && is_member && !self.joining.entries.contains_key(&member.host) && !changes.is_empty()
        {
            let is_implied = self.has_only_default_jobs(member, observed) && !self.scope.check_mode;
            steps.add(Action::ApplyJobs, &member.host).rows(if is_implied { Vec::new() } else { changes });
        }
    }

    /// Whether the member's jobs are just a part of creating the member, for which the summary has one line.
    fn has_only_default_jobs(&self, member: &Member, observed: &Observed) -> bool {
        (self.starts_late(member) || self.bootstraps(member, observed)) && member.jobs_on.is_empty()
    }

    /// The refusals of jobs that end the run.
    pub(super) fn refused_jobs(&self) -> Vec<Refusal> {
        // A host that joins with -l gets the installed destinations from members that it has not seen.
        let can_tell = |observed: &Observed, code| {
            code != Code::UnencryptedCopies || observed.has_job(Job::Backup) || self.has_all_hosts()
        };
        let causes = self.seen.iter().filter(|_| self.scope.steps.jobs).flat_map(|(host, observed)| {
            let refused = observed.job_differences.iter().filter_map(|(_, difference)| jobs::refusing(difference));
            refused.filter(move |(code, _)| can_tell(observed, *code)).map(|refusal| (refusal, *host))
        });

        let refusal =
            |((code, cause), hosts): ((Code, &str), Vec<&str>)| Refusal::new(code, hosts.join(","), cause.to_owned());
        grouped(causes).into_iter().map(refusal).collect()
    }

    /// The warning about the jobs and values that go with a cluster that `etcd_clean` replaces.
    pub(super) fn lost_jobs(&self) -> Option<String> {
        let mut lost = BTreeSet::new();
        for (member, observed) in self.members_seen() {
            let is_named = |job: &Job| is_desired(member, *job) || member.jobs_off.contains(job);
            lost.extend(Job::ALL.into_iter().filter(|job| observed.has_job(*job) && !is_named(job)).map(Job::unit));
            for (_, difference) in &observed.job_differences {
                if let Difference::Unlisted(values) = difference {
                    lost.extend(values.iter().cloned());
                }
            }
        }
        let (name, lost) = (&self.cluster.name, lost.iter().join("; "));
        (!lost.is_empty())
            .then(|| format!("etcd_clean gives cluster {name} only the jobs of the inventory, which lacks: {lost}"))
    }

    /// The line of the summary for a cluster that gets its backups. Their timer may wait for a day.
    pub(super) fn first_backup(&self, steps: &StepList<Action>) -> Option<String> {
        let gets = |(host, observed): (&&str, &Observed)| {
            steps.has(Action::ApplyJobs, host) && observed.job_differences.contains(&(Job::Backup, Difference::Missing))
        };
        let is_implied = self.members_seen().all(|(member, observed)| self.has_only_default_jobs(member, observed));
        let now = Playbook::Backup.run().limit(&self.cluster.name).tag("etcd_backup_run");
        (!is_implied && self.has_all_hosts() && self.seen.iter().all(gets))
            .then(|| format!("etcd-backup.timer takes the first backup at its time; to take it now: {now}"))
    }

    /// For a host that joins, the files of the member with the most jobs. They have what the inventory does not say.
    pub(super) fn inherited(&self, member: &Member) -> Option<&BTreeMap<PathBuf, String>> {
        self.joining.entries.get(&member.host)?;
        let members =
            self.seen.iter().chain(&self.others.seen).filter(|(host, _)| !self.joining.entries.contains_key(**host));
        members.rev().map(|(_, observed)| &observed.schedules).max_by_key(|files| files.len())
    }

    /// The changes of jobs that the table and the summary show for a host that joins.
    pub(super) fn shown_joining_jobs(&self, member: &Member, observed: &Observed) -> Vec<Row> {
        let mut changes = self.joining_jobs(member, observed);
        if self.has_only_default_jobs(member, observed) && !self.scope.check_mode {
            let implied = jobs::changes(&member.host, observed);
            changes.retain(|row| implied.iter().all(|other| other.step != row.step));
        }
        changes
    }

    /// The changes of jobs on a host that joins.
    pub(super) fn joining_jobs(&self, member: &Member, observed: &Observed) -> Vec<Row> {
        let mut changes = jobs::changes(&member.host, observed);
        for job in self.inherited_jobs(member) {
            if !jobs::differs(observed, job) && !observed.schedules.contains_key(&job.unit_file()) {
                changes.push(Row::of_job(&member.host, "install", job, "the other members have it"));
            }
        }
        changes
    }

    pub(super) fn inherited_jobs(&self, member: &Member) -> impl Iterator<Item = Job> {
        let files = self.inherited(member);
        Job::ALL.into_iter().filter(move |job| {
            files.is_some_and(|files| files.contains_key(&job.unit_file())) && !member.jobs_off.contains(job)
        })
    }
}

/// What a member gets after `etcd_clean` has removed its jobs.
pub(super) fn recreated(member: &Member) -> Vec<Row> {
    let row = |job: &Job| Row::of_job(&member.host, "install", *job, "etcd_clean is true");
    Job::ALL.iter().filter(|job| is_desired(member, **job)).map(row).collect()
}

/// Whether a new member gets this job.
fn is_desired(member: &Member, job: Job) -> bool {
    member.jobs_on.contains(&job) || job.spec().is_default && !member.jobs_off.contains(&job)
}
