//! What the recorders report. Whether they are installed and run is among the findings about jobs.

use super::backups::NO_JOBS_READ;
use super::checks::{Check, Checks, Finding};
use super::evidence::HostFacts;
use etcd_errors::Playbook;
use etcd_facts::recorder::{MAX_LAG_SECONDS, RecorderStatus, STALE_SECONDS, Shipped, shared_with};
use etcd_facts::{Job, Urgency, clock};
use jiff::Timestamp;
use std::collections::BTreeSet;

/// By how many seconds the copy in a destination may be behind.
const MAX_COPY_LAG_SECONDS: u64 = 300;
/// For how many seconds a gap is a warning. Nothing fills it, so it is a note afterwards.
const GAP_WARNING_SECONDS: i64 = 86_400;
const JOURNAL: &str = "journalctl -u etcd-recorder there";

/// From one time to another.
type Period = (Timestamp, Timestamp);

impl HostFacts {
    fn recorder(&self) -> Option<&RecorderStatus> {
        self.backups.as_ref()?.recorder.as_ref()
    }
}

impl Checks<'_> {
    pub(super) fn recording(&mut self) {
        if !self.has_read_jobs() {
            return self.skip(Check::Recording, NO_JOBS_READ);
        }
        let running = self.evidence.hosts.iter().filter(|facts| has_running_recorder(facts));
        let messages = Vec::from_iter(running.flat_map(|facts| self.of_recorder(facts)).chain(self.of_destinations()));
        self.add(Check::Recording, Urgency::Warning, messages);

        if self.evidence.has_all_hosts {
            self.findings.extend(self.gaps());
        } else {
            self.skip(Check::Recording, "not all hosts were read");
        }
    }

    /// Destinations that have lost the recording, or that a parent shares. One host may know only a base that has expired.
    fn of_destinations(&self) -> BTreeSet<String> {
        let running = self.evidence.hosts.iter().filter(|facts| has_running_recorder(facts));
        let all = Vec::from_iter(running.filter_map(HostFacts::recorder).flat_map(|status| &status.destinations));

        let mut messages = BTreeSet::new();
        for Shipped { destination, has_base, parent, .. } in &all {
            messages.extend(parent.as_ref().map(|parent| shared_with(parent, destination)));
            let is_found = all.iter().any(|other| other.destination == *destination && other.has_base == Some(true));
            if *has_base == Some(false) && !is_found {
                messages.insert(format!(
                    "{destination} has lost the base of the recording of cluster {}: find out what deletes files there; the \
                     recorders upload it again after their next listing, or at once after systemctl restart etcd-recorder on the leader",
                    self.evidence.name));
            }
        }
        messages
    }

    fn of_recorder(&self, facts: &HostFacts) -> Vec<String> {
        let host = &facts.name;
        let Some(status) = facts.recorder().filter(|status| status.age(facts.clock) <= STALE_SECONDS) else {
            let since = facts.recorder().map_or("yet".to_owned(), |status| format!("since {}", status.updated_at));
            return vec![format!(
                "the recorder on {host} has written no status {since}, so it may not record: {JOURNAL} has the reason, \
                 such as a disk that is full or hangs; then systemctl restart etcd-recorder"
            )];
        };
        // A member that does not serve has a finding of its own.
        let can_record = facts.serving && self.evidence.serves == Some(true) && !status.is_learner;
        let mut messages = Vec::from_iter(self.behind(host, status).filter(|_| can_record));
        messages.extend(status.destinations.iter().filter_map(|shipped| unshipped(host, shipped)));
        if status.is_shortened {
            let oldest = status.oldest.as_ref().map(|time| format!(", and begins at {time}")).unwrap_or_default();
            let next = self.next_step("free space on the disk of its recording", |inventory| {
                let repair = inventory.repairing(Job::Recorder);
                format!("free space in etcd_backup_dir, or lower etcd_recording_keep and run {repair}")
            });
            messages.push(format!("the recording on {host} was shortened for lack of room{oldest}: {next}"));
        }
        messages
    }

    fn behind(&self, host: &str, status: &RecorderStatus) -> Option<String> {
        let problem = match &status.error {
            Some(error) => {
                let state = if status.is_recording { "has a problem" } else { "does not record" };
                format!("{state} ({error}): it keeps trying, so correct the cause; {JOURNAL} has more")
            }
            None if status.lag_seconds <= MAX_LAG_SECONDS => return None,
            None if status.is_recording => {
                let next = self.next_step("check the disk of its recording, and that of its member", |_| {
                    let measure = self.run(Playbook::Status).tag("etcd_perf");
                    format!("check the disk of etcd_backup_dir, and its member with {measure}")
                });
                format!("is {} s behind its cluster: {next}", status.lag_seconds)
            }
            None => format!("does not record yet: wait until it has saved a snapshot; {JOURNAL} has more"),
        };
        Some(format!("the recorder on {host} {problem}"))
    }

    /// The gaps that all members have.
    fn gaps(&self) -> Option<Finding> {
        let gaps = uncovered(&Vec::from_iter(self.evidence.hosts.iter().filter_map(HostFacts::recorder)));
        let (from, to) = gaps.last()?;
        let (name, now) = (&self.evidence.name, self.evidence.hosts.iter().map(|facts| facts.clock).max()?);
        let earlier = if gaps.len() > 1 { format!(" (the last of {} gaps)", gaps.len()) } else { String::new() };
        let message = format!(
            "no member of cluster {name} has recorded the time between {from} and {to}{earlier}: journalctl -u \
             etcd-recorder on them has the reason; to see what can be restored: {}",
            Playbook::Backup.run().limit(name).tag("etcd_list")
        );
        let urgency = if now - to.as_second() < GAP_WARNING_SECONDS { Urgency::Warning } else { Urgency::Note };
        Some(Finding::new(Check::Recording, urgency, message))
    }
}

fn has_running_recorder(facts: &HostFacts) -> bool {
    facts.timers.iter().flatten().any(|units| units.job == Job::Recorder && units.service.is_active())
}

fn unshipped(host: &str, Shipped { destination, lag_seconds, error, .. }: &Shipped) -> Option<String> {
    match error {
        Some(error) => Some(format!(
            "the recorder on {host} cannot copy to {destination} ({error}): correct that, and it sends what is missing"
        )),
        None => (*lag_seconds > MAX_COPY_LAG_SECONDS).then(|| {
            format!(
                "the recording in {destination} is {lag_seconds} s behind that on {host}: check whether the \
                 destination is slow or hangs; {JOURNAL} has more"
            )
        }),
    }
}

/// The parts of their gaps that none of the recorders has.
fn uncovered(recorders: &[&RecorderStatus]) -> BTreeSet<Period> {
    let mut left: BTreeSet<Period> = recorders.iter().flat_map(|status| gaps(status)).collect();
    for lacking in recorders.iter().filter_map(|status| lacking(status)) {
        let both = itertools::iproduct!(&left, &lacking).map(|(one, other)| (one.0.max(other.0), one.1.min(other.1)));
        left = both.filter(|(from, to)| from < to).collect();
    }
    left
}

fn gaps(status: &RecorderStatus) -> impl Iterator<Item = Period> {
    status.gaps.iter().filter_map(|gap| clock::read(&gap.after).zip(clock::read(&gap.before)))
}

/// Its gaps, and the times before and after its recording. `None` if it has none.
fn lacking(status: &RecorderStatus) -> Option<Vec<Period>> {
    let oldest = clock::read(status.oldest.as_ref()?)?;
    let newest = clock::read(&status.updated_at)?.as_second().saturating_sub_unsigned(status.lag_seconds);
    let outside = [(Timestamp::MIN, oldest), (Timestamp::from_second(newest).ok()?, Timestamp::MAX)];
    Some(gaps(status).chain(outside).collect())
}
