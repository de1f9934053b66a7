//! What the autopilots have repaired, and what they cannot.

use super::checks::{Check, Checks};
use super::limits::SECONDS_PER_DAY;
use etcd_facts::Urgency;
use jiff::Timestamp;

/// For how many days the status shows a repair.
const REPAIR_SHOWN_DAYS: i64 = 7;

impl Checks<'_> {
    pub(super) fn autopilot(&mut self) {
        for host in &self.evidence.hosts {
            let Some(status) = &host.autopilot else { continue };
            let name = &host.name;

            let problems = status.problems.iter().map(|problem| format!("the autopilot of {name} {problem}"));
            self.add(Check::Autopilot, Urgency::Warning, problems);

            let recent =
                status.repairs.values().filter(|repair| host.clock - repair.at < REPAIR_SHOWN_DAYS * SECONDS_PER_DAY);
            let notes = recent.map(|repair| {
                format!(
                    "at {}, the autopilot of {name} {}",
                    Timestamp::from_second(repair.at).unwrap_or_default(),
                    repair.message
                )
            });
            self.add(Check::Autopilot, Urgency::Note, notes);
        }
    }
}
