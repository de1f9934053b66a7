//! Units that do not run when they should: the member's at boot, and the timers of scheduled jobs.

use super::ClusterStatus;
use crate::jobs;
use crate::observed::Observed;
use etcd_advice::Playbook;
use etcd_facts::{DataState, Difference, Job, Obstacle, Timer};
use itertools::Itertools;

impl ClusterStatus<'_> {
    /// The messages about the units of all hosts.
    pub(super) fn units(&self) -> Vec<String> {
        let mut messages = Vec::new();
        for (host, seen) in &self.seen {
            let state = seen.unit.unit_file_state.as_str();
            if seen.serving && seen.unmanaged().is_none() && seen.unit.is_disabled() {
                let unmask = if state == "disabled" { "" } else { "systemctl unmask etcd there, then " };
                messages.push(format!(
                    "etcd.service on {host} is {state}, so its member does not start at boot: {unmask}{converge}",
                    converge = Playbook::Etcd.run().limit(host)
                ));
            }
            let timers = || seen.timers.iter().flatten().filter(|timer| !self.cluster.turns_off(timer.job));
            let repairable = timers().filter(|timer| timer.timer.load_state == "masked" || !is_lost(seen, timer.job));
            messages.extend(repairable.filter_map(|timer| self.idle(host, timer)));
            messages.extend(timers().filter_map(|timer| self.overridden(host, timer)));
            messages.extend(timers().filter_map(|timer| failed(host, seen, timer)));
        }
        messages.extend(jobs::unscheduled(self.cluster, &self.seen));
        messages.extend(self.out_of_step());
        messages.extend(jobs::findings(self.cluster, &self.seen, is_news));
        messages
    }

    /// Why a job does not run at its next time, or after the next boot.
    fn idle(&self, host: &str, scheduled: &Timer) -> Option<String> {
        let Timer { job, timer, .. } = scheduled;
        let mut next = jobs::repairing(self.cluster, &self.seen, *job).to_string();
        let obstacle = scheduled.obstacle()?;
        if matches!(obstacle, Obstacle::Inactive | Obstacle::Disabled) && self.seen[host].host.has_other_installer() {
            // Only the job's own role works there, and it would apply defaults.
            next = format!("systemctl enable --now {} there", timer.name);
        }
        let cause = match obstacle {
            Obstacle::Unknown(error) => format!("systemd cannot be queried ({error})"),
            Obstacle::NotLoaded(unit) => {
                if unit.load_state == "masked" {
                    next = format!("systemctl unmask {} there, then {next}", unit.name);
                }
                format!("{} is {}", unit.name, unit.load_state)
            }
            Obstacle::Crashed => {
                next = format!("journalctl -u {} there has the reason; for a damaged file: {next}", timer.name);
                format!("{} has failed (systemd: {})", timer.name, timer.result)
            }
            Obstacle::Inactive => format!("{} is {}", timer.name, timer.active_state),
            Obstacle::Disabled => format!("{} does not start at boot", timer.name),
            Obstacle::Elapsed => {
                next = format!("correct its schedule, and run {next}");
                format!("{} has no next time", timer.name)
            }
            Obstacle::Missing(file) => format!("{file} is missing"),
        };
        Some(format!("{} on {host} will not run, because {cause}: {next}", job.title()))
    }

    /// Drop-ins are not ours, so no run removes them. A timer that gets other times while it runs may start its job at once.
    fn overridden(&self, host: &str, Timer { job, overrides, timer, .. }: &Timer) -> Option<String> {
        let (what, files) = (job.spec().noun, overrides.iter().map(|path| path.display()).join(" and "));
        (!files.is_empty()).then(|| {
            format!(
                "a drop-in changes when the scheduled {what} on {host} runs, whatever the inventory says: systemctl stop {} there, \
                 take the times out of {files}, and run {}",
                timer.name,
                jobs::repairing(self.cluster, &self.seen, *job)
            )
        })
    }

    /// Members whose backups start at different times, so that none takes over for another.
    fn out_of_step(&self) -> Option<String> {
        let timers = self.seen.values().filter(|seen| !jobs::differs(seen, Job::Backup));
        let is_same = timers.filter_map(|seen| seen.schedules.get(&Job::Backup.unit_file())).all_equal();
        (!is_same).then(|| {
            let next = jobs::naming(self.cluster, &self.seen, Job::Backup);
            format!("the members of cluster {} have different schedules for backups: {next}", self.cluster.name)
        })
    }
}

/// Whether the job lacks a file that no run can put back. Its difference has the advice.
fn is_lost(observed: &Observed, job: Job) -> bool {
    observed.job_differences.iter().any(|(other, difference)| {
        [job, job.spec().base].contains(other) && matches!(difference, Difference::Blocked { lost: Some(_), .. })
    })
}

/// A timer that does not run has a finding with the cause.
fn is_news(observed: &Observed, job: Job, difference: &Difference) -> bool {
    let is_idle = observed.timers.iter().flatten().any(|timer| timer.job == job && timer.obstacle().is_some());
    observed.data.state == DataState::Member && !(is_idle && matches!(difference, Difference::Outdated(_)))
}

/// A failed run that has left no reason in a status file, for example because it did not start.
fn failed(host: &str, seen: &Observed, timer: &Timer) -> Option<String> {
    let reason = seen.backups.as_ref().and_then(|backups| backups.error_of(timer.job));
    let service = &timer.service;
    let unit = service.name.trim_end_matches(".service");
    (service.active_state == "failed" && reason.is_none() && !timer.job.is_service()).then(|| {
        format!(
            "the last {} on {host} failed (systemd: {}): journalctl -u {unit} there has the reason, and systemctl start {unit} repeats it",
            timer.job.spec().noun,
            service.result
        )
    })
}
