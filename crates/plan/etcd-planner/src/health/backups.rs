//! Backups that fail or are old, and jobs that will not run.

use super::checks::{Check, Checks};
use super::evidence::HostFacts;
use super::limits::SECONDS_PER_DAY;
use crate::common::cluster::non_empty;
use etcd_errors::{Playbook, grouped, listed};
use etcd_facts::{Backups, Job, Timer, TimerObstacle, Urgency, clock};
use itertools::Itertools;

const BACKUP_BY_HAND: &str = "systemctl start etcd-backup on a member";

/// From how many days on the last backup is old.
const BACKUP_WARNING_DAYS: i64 = 2;
pub(super) const NO_JOBS_READ: &str = "no member's jobs were read";

impl Checks<'_> {
    pub(super) fn backups(&mut self) {
        let hosts = &self.evidence.hosts;
        let known = Vec::from_iter(hosts.iter().filter_map(|host| Some((host, host.backups.as_ref()?))));
        if known.is_empty() && (hosts.is_empty() || self.inventory.is_none()) {
            return self.skip(Check::Backups, "no record of any was found");
        }

        let failures = known.iter().flat_map(|(host, backups)| failures(&host.name, backups));
        let messages = Vec::from_iter(failures.chain(self.old_copies(&known)).chain(self.old_backup(&known)));
        self.add(Check::Backups, Urgency::Warning, messages);
        self.add(Check::Backups, Urgency::Warning, self.lost_snapshots(&known));
        self.add(Check::Backups, Urgency::Critical, self.ended_histories(&known));
        self.add(Check::Backups, Urgency::Note, self.only_local(&known));
    }

    fn ended_histories(&self, known: &[(&HostFacts, &Backups)]) -> Vec<String> {
        let files = known.iter().flat_map(|(host, backups)| {
            backups.storage.iter().flat_map(|storage| &storage.ended_histories).map(|file| (file, host.name.as_str()))
        });
        let message = |(file, hosts): (&String, Vec<&str>)| {
            format!(
                "cluster {} has probably lost its data: it does not continue {file} (found by {}), and no restore explains that; restore \
                 that file, or if the present data is right, move it and the earlier ones of its cluster ID away, and take a backup with {}",
                self.evidence.name,
                listed(&hosts),
                self.backing_up_with_copies()
            )
        };
        grouped(files).into_iter().map(message).collect()
    }

    /// One member takes the snapshots, so they may all have been on a disk that was replaced.
    fn lost_snapshots(&self, known: &[(&HostFacts, &Backups)]) -> Option<String> {
        let is_empty = |backups: &Backups| {
            backups.storage.as_ref().is_some_and(|storage| storage.is_local && storage.has_snapshot == Some(false))
        };
        let has_read_all = self.evidence.has_all_hosts && known.len() == self.evidence.hosts.len();
        let was_taken = known.iter().any(|(_, backups)| backups.taken_at.is_some());
        let is_lost = has_read_all && was_taken && known.iter().all(|(_, backups)| is_empty(backups));
        let (name, next) = (&self.evidence.name, self.backing_up());
        is_lost.then(|| format!("no host of cluster {name} has a snapshot any more: take one now with {next}"))
    }

    fn only_local(&self, known: &[(&HostFacts, &Backups)]) -> Option<String> {
        let storages = non_empty(known.iter().filter_map(|(_, backups)| backups.storage.as_ref()))?;
        let cause = format!("no backup of cluster {} leaves its hosts", self.evidence.name);
        let is_local = storages.iter().all(|storage| storage.is_local);
        is_local.then(|| format!("{cause}: name a destination in etcd_backup_copy_to"))
    }

    fn old_copies(&self, known: &[(&HostFacts, &Backups)]) -> Vec<String> {
        let copies = known.iter().flat_map(|(host, backups)| {
            backups.destinations.iter().map(|copied| (&copied.destination, age(host, copied.taken_at.as_deref())))
        });
        let mut messages = Vec::new();
        for (destination, ages) in grouped(copies) {
            let since = match ages.into_iter().flatten().min() {
                Some(..BACKUP_WARNING_DAYS) => continue,
                Some(days) => format!("for {days} days"),
                None => "yet".to_owned(),
            };
            let cause = format!("no backup of cluster {} has arrived in {destination} {since}", self.evidence.name);
            messages.push(format!("{cause}: try it with {}", self.backing_up_with_copies()));
        }
        messages
    }

    fn old_backup(&self, known: &[(&HostFacts, &Backups)]) -> Option<String> {
        let days = known.iter().filter_map(|(host, backups)| age(host, backups.taken_at.as_deref())).min()?;
        (days >= BACKUP_WARNING_DAYS).then(|| {
            format!(
                "the last backup of cluster {} is {days} days old: systemctl list-timers on its hosts shows when the next one is due; take one now with {}",
                self.evidence.name,
                self.backing_up()
            )
        })
    }

    fn backing_up(&self) -> String {
        self.next_step(BACKUP_BY_HAND, |_| self.run(Playbook::Backup).tag("etcd_backup_run").to_string())
    }

    fn backing_up_with_copies(&self) -> String {
        self.next_step(BACKUP_BY_HAND, |_| self.run(Playbook::Backup).to_string())
    }

    pub(super) fn jobs(&mut self) {
        let evidence = self.evidence;
        if !self.has_read_jobs() {
            return self.skip(Check::Jobs, NO_JOBS_READ);
        } else if !evidence.has_all_hosts {
            self.skip(Check::Jobs, "not all hosts were read");
        }
        for host in &evidence.hosts {
            for timer in host.timers.iter().flatten() {
                let messages = [self.idle(&host.name, timer), self.overridden(&host.name, timer), failed(host, timer)];
                self.add(Check::Jobs, Urgency::Warning, messages.into_iter().flatten());
            }
        }
    }

    pub(super) fn has_read_jobs(&self) -> bool {
        self.evidence.hosts.iter().any(|host| host.timers.is_some())
    }

    /// Why a job does not run at its next time, or after the next boot.
    fn idle(&self, host: &str, scheduled: &Timer) -> Option<String> {
        let Timer { job, timer, .. } = scheduled;
        let obstacle = scheduled.obstacle()?;
        let is_off = matches!(obstacle, TimerObstacle::Inactive | TimerObstacle::Disabled);
        let mut next = if is_off { self.enabling(host, scheduled) } else { self.repairing(*job) };
        let cause = match obstacle {
            TimerObstacle::Unknown(error) => format!("systemd cannot be queried ({error})"),
            TimerObstacle::NotLoaded(unit) => {
                if unit.load_state == "masked" {
                    next = format!("systemctl unmask {} there, then {next}", unit.name);
                }
                format!("{} is {}", unit.name, unit.load_state)
            }
            TimerObstacle::Crashed => {
                next = format!("journalctl -u {} there has the reason; for a damaged file: {next}", timer.name);
                format!("{} has failed (systemd: {})", timer.name, timer.result)
            }
            TimerObstacle::Inactive => format!("{} is {}", timer.name, timer.active_state),
            TimerObstacle::Disabled => format!("{} does not start at boot", timer.name),
            TimerObstacle::Elapsed => {
                next = format!("correct its schedule, and run {next}");
                format!("{} has no next time", timer.name)
            }
            TimerObstacle::Missing(file) => {
                if self.inventory.is_none() {
                    next = format!("put it back, then {next}");
                }
                format!("{file} is missing")
            }
        };
        Some(format!("{} on {host} will not run, because {cause}: {next}", job.title()))
    }

    fn repairing(&self, job: Job) -> String {
        self.next_step(&format!("systemctl restart {}", job.unit()), |inventory| inventory.repairing(job).to_string())
    }

    /// On another installer's host, only the job's own role works, and it would apply defaults.
    fn enabling(&self, host: &str, Timer { job, timer, .. }: &Timer) -> String {
        let by_hand = format!("systemctl enable --now {}", timer.name);
        let is_foreign = self.inventory.is_some_and(|inventory| inventory.has_other_installer(host));
        if is_foreign { format!("{by_hand} there") } else { self.next_step(&by_hand, |_| self.repairing(*job)) }
    }

    /// Drop-ins are not ours, so no run removes them. A timer that gets other times while it runs may start its job at once.
    fn overridden(&self, host: &str, Timer { job, overrides, timer, .. }: &Timer) -> Option<String> {
        let (what, files) = (job.spec().noun, overrides.iter().map(|path| path.display()).join(" and "));
        (!files.is_empty()).then(|| {
            format!(
                "a drop-in changes when the scheduled {what} on {host} runs, whatever the inventory says: systemctl stop {} there, \
                 take the times out of {files}, and run {}",
                timer.name,
                self.repairing(*job)
            )
        })
    }
}

/// Whole days since a time, by the clock of the host.
fn age(host: &HostFacts, time: Option<&str>) -> Option<i64> {
    Some((host.clock - clock::read(time?)?.as_second()) / SECONDS_PER_DAY)
}

/// The failed runs whose reason is in a status file.
fn failures(host: &str, backups: &Backups) -> Vec<String> {
    let mut messages = Vec::new();
    for job in Job::ALL {
        let (what, unit) = (job.spec().noun, format!("etcd-{}", job.spec().name));
        messages.extend(backups.error_of(job).map(|error| {
            format!("the last {what} on {host} failed ({error}): more is in its journal: journalctl -u {unit}; systemctl start {unit} there repeats it")
        }));
    }
    messages
}

/// A failed run that has left no reason in a status file, for example because it did not start.
fn failed(host: &HostFacts, timer: &Timer) -> Option<String> {
    let reason = host.backups.as_ref().and_then(|backups| backups.error_of(timer.job));
    let service = &timer.service;
    let unit = service.name.trim_end_matches(".service");
    (service.active_state == "failed" && reason.is_none() && !timer.job.is_service()).then(|| {
        format!(
            "the last {} on {} failed (systemd: {}): journalctl -u {unit} there has the reason, and systemctl start {unit} repeats it",
            timer.job.spec().noun,
            host.name,
            service.result
        )
    })
}
