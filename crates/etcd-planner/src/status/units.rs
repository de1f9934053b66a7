//! Units that do not run when they should: the member's at boot, and the timers of scheduled jobs.

use super::ClusterStatus;
use crate::jobs;
use crate::observed::Observed;
use etcd_advice::Playbook;
use etcd_facts::{DataState, Difference, Job, Obstacle, Timer};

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
            let timers = || seen.timers.iter().flatten();
            messages.extend(timers().filter_map(|timer| self.idle(host, timer)));
            messages.extend(timers().filter_map(|timer| failed(host, seen, timer)));
        }
        messages.extend(Job::ALL.into_iter().filter(|job| *job != Job::Backup).filter_map(|job| self.unscheduled(job)));
        messages.extend(jobs::findings(self.cluster, &self.seen, is_news));
        messages
    }

    /// Why a job does not run at its next time, or after the next boot.
    fn idle(&self, host: &str, scheduled: &Timer) -> Option<String> {
        let Timer { job, timer, .. } = scheduled;
        let mut next = jobs::repairing(self.cluster, &self.seen, *job).to_string();
        let cause = match scheduled.obstacle()? {
            Obstacle::Unknown(error) => format!("systemd cannot be queried ({error})"),
            Obstacle::NotLoaded(unit) => {
                if unit.load_state == "masked" {
                    next = format!("systemctl unmask {} there, then {next}", unit.name);
                }
                format!("{} is {}", unit.name, unit.load_state)
            }
            Obstacle::Inactive => format!("{} is {}", timer.name, timer.active_state),
            Obstacle::Disabled => format!("{} does not start at boot", timer.name),
            Obstacle::Elapsed => {
                next = format!("correct its schedule, and run {next}");
                format!("{} has no next time", timer.name)
            }
            Obstacle::Missing(file) => format!("{file} is missing"),
        };
        Some(format!("the scheduled {} on {host} will not run, because {cause}: {next}", job.spec().noun))
    }

    /// Hosts without a job that the other hosts of the cluster have.
    fn unscheduled(&self, job: Job) -> Option<String> {
        let has = |seen: &Observed| Some(seen.timers.as_ref()?.iter().any(|timer| timer.job == job));
        let members =
            || self.seen.iter().filter(|(_, seen)| seen.data.state == DataState::Member && !jobs::differs(seen, job));
        let without = members().filter(|(_, seen)| has(seen) == Some(false));
        let without: Vec<&str> = without.map(|(host, _)| *host).collect();
        (!without.is_empty() && members().any(|(_, seen)| has(seen) == Some(true))).then(|| {
            format!(
                "no {} is scheduled on {}, unlike on the other hosts of cluster {}: {}",
                job.spec().noun,
                without.join(", "),
                self.cluster.name,
                jobs::installing(self.cluster, job)
            )
        })
    }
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
    (service.active_state == "failed" && reason.is_none()).then(|| {
        format!(
            "the last {} on {host} failed (systemd: {}): journalctl -u {unit} there has the reason, and systemctl start {unit} repeats it",
            timer.job.spec().noun,
            service.result
        )
    })
}
