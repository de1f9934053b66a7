//! Units that are not as the inventory says: the member's at boot, and those of scheduled jobs.

use super::cluster::ClusterStatus;
use crate::common::jobs;
use crate::common::observed::Observed;
use etcd_errors::Playbook;
use etcd_facts::{Difference, Job};
use itertools::Itertools;

impl ClusterStatus<'_> {
    /// Members that do not start at boot.
    pub(super) fn disabled_units(&self) -> Vec<String> {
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
        }
        messages
    }

    /// Jobs that differ from the inventory, or between the members.
    pub(super) fn differing_jobs(&self) -> Vec<String> {
        let mut messages = jobs::unscheduled(self);
        messages.extend(self.out_of_step());
        messages.extend(jobs::findings(self, is_news));
        messages
    }

    /// Members whose backups start at different times, so that none takes over for another.
    fn out_of_step(&self) -> Option<String> {
        let timers = self.seen.values().filter(|seen| !jobs::differs(seen, Job::Backup));
        let is_same = timers.filter_map(|seen| seen.schedules.get(&Job::Backup.unit_file())).all_equal();
        (!is_same).then(|| {
            let next = jobs::naming(self, Job::Backup);
            format!("the members of cluster {} have different schedules for backups: {next}", self.cluster.name)
        })
    }
}

/// A timer that does not run has a finding with the cause.
fn is_news(observed: &Observed, job: Job, difference: &Difference) -> bool {
    let is_idle = observed.timers.iter().flatten().any(|timer| timer.job == job && timer.obstacle().is_some());
    observed.has_member_data() && !(is_idle && matches!(difference, Difference::Outdated(_)))
}
