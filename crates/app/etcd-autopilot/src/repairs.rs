//! The repairs, and what keeps them from beginning.
//!
//! An obstacle, such as a full disk, is looked at again in each run. A repair that has failed is not repeated until a person has run a
//! playbook, the need has ended, or a day has passed. Only after a passing cause, such as an election, is it tried a few times.

/// The compaction of old revisions.
mod compaction;
/// The replacement of this host's member.
mod replacement;
/// Room within the quota.
mod space;
/// Which step makes room next.
mod space_plan;

use crate::is_within;
use crate::memory::Memory;
use crate::observation::Observation;
use crate::settings::AutopilotSettings;
use etcd_errors::{Code, ErrorKind, Failure, Playbook};
use etcd_facts::autopilot::{Repair, RepairKind};
use etcd_facts::{Phase, clock};
use etcd_host::tasks::HostTasks;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;

/// For how many seconds a repair that has failed is not repeated, and a member is not replaced again.
const PAUSE_SECONDS: i64 = 24 * 3600;
/// How often a repair is tried whose failures have passing causes.
const MAX_ATTEMPTS: u8 = 5;

/// What the repairs keep for the next run.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct RepairMemory {
    /// The last repair of each kind.
    pub completed: BTreeMap<RepairKind, Repair>,
    obstacles: BTreeMap<RepairKind, String>,
    failed: BTreeMap<RepairKind, FailedRepair>,
    examined: Option<compaction::Examined>,
    unfinished: Option<replacement::Unfinished>,
}

#[derive(Debug, Serialize, Deserialize)]
struct FailedRepair {
    at: i64,
    problem: String,
    attempts_left: u8,
}

impl RepairMemory {
    /// Why needed repairs are not made. A failure counts once no attempt is left.
    pub(crate) fn problems(&self) -> impl Iterator<Item = String> {
        let failures = self.failed.values().filter(|failed| failed.attempts_left == 0).map(|failed| &failed.problem);
        failures.chain(self.obstacles.values()).cloned()
    }
}

/// The repairs of one run.
pub(crate) struct Repairing<'a> {
    pub settings: &'a AutopilotSettings<'a>,
    pub tasks: Option<&'a HostTasks>,
    pub memory: &'a mut Memory,
    pub seen: &'a Observation,
}

/// Keeps the tasks of Ansible waiting until it is dropped.
struct RepairPermit {
    _tasks: Option<File>,
}

/// Makes the repairs that are due, and returns their messages.
pub(crate) fn make(repairing: &mut Repairing<'_>) -> Vec<(RepairKind, String)> {
    if !repairing.is_allowed() {
        let completed = std::mem::take(&mut repairing.memory.repairs.completed);
        repairing.memory.repairs = RepairMemory { completed, ..RepairMemory::default() };
        return Vec::new();
    }
    repairing.forget_old_failures();
    let Some(cluster) = repairing.seen.serving().filter(|_| !repairing.has_unfinished_run()) else { return Vec::new() };

    // After a replacement, the observation is old.
    if let Some(message) = replacement::make(repairing, cluster) {
        return vec![(RepairKind::Replacement, message)];
    }
    Vec::from_iter(space::make(repairing, cluster).map(|message| (RepairKind::Space, message)))
}

impl Repairing<'_> {
    fn is_allowed(&self) -> bool {
        self.settings
            .repairs
            .unwrap_or_else(|| self.seen.facts.as_ref().is_some_and(|facts| !facts.host.has_other_installer()))
    }

    /// Whether a restore or an upgrade was interrupted, which only its playbook can finish or undo.
    fn has_unfinished_run(&self) -> bool {
        let Some(facts) = &self.seen.facts else { return false };
        let has_ended = |record: &serde_json::Value| {
            matches!(Phase::deserialize(&record["phase"]), Ok(Phase::Restored | Phase::Returned))
        };
        facts.upgrading || !facts.restore.as_ref().is_none_or(has_ended)
    }

    fn forget_old_failures(&mut self) {
        let mut failed = std::mem::take(&mut self.memory.repairs.failed);
        failed.retain(|_, failed| {
            is_within(PAUSE_SECONDS, failed.at, self.seen.now) && !self.has_had_task_since(failed.at)
        });
        self.memory.repairs.failed = failed;
    }

    fn has_had_task_since(&self, time: i64) -> bool {
        self.tasks.and_then(HostTasks::last).is_some_and(|task| (time + 1..=self.seen.now).contains(&task))
    }

    /// `None` while a run of Ansible is active on this host, and after this repair has failed.
    fn permit(&self, kind: RepairKind) -> Option<RepairPermit> {
        if self.memory.repairs.failed.get(&kind).is_some_and(|failed| failed.attempts_left == 0) {
            return None;
        }
        let Some(tasks) = self.tasks else { return Some(RepairPermit { _tasks: None }) };
        let excluded = tasks.exclude();
        if excluded.is_none() {
            tracing::debug!("no repair of the kind {kind}, because a run of Ansible is active");
        }
        Some(RepairPermit { _tasks: Some(excluded?) })
    }

    /// Notes why a needed repair is not made, or that nothing keeps it back.
    fn note_obstacle(&mut self, kind: RepairKind, problem: Option<String>) {
        match problem {
            Some(problem) => self.memory.repairs.obstacles.insert(kind, problem),
            None => self.memory.repairs.obstacles.remove(&kind),
        };
    }

    fn note_no_need(&mut self, kind: RepairKind) {
        self.memory.repairs.obstacles.remove(&kind);
        self.memory.repairs.failed.remove(&kind);
    }

    /// `what` follows "could not". Another run or an alarm that has come first is no failure.
    fn note_failure(&mut self, kind: RepairKind, what: &str, failure: &Failure) {
        (self.settings.log)(&format!("could not {what}: {failure}"));
        if matches!(failure.code, Some(Code::TurnTaken | Code::OtherRun | Code::Alarm)) {
            return;
        }

        let earlier = self.memory.repairs.failed.get(&kind).map_or(MAX_ATTEMPTS, |failed| failed.attempts_left);
        let is_passing = failure.is_passing() || failure.kind == ErrorKind::QuorumRisk;
        let failed = FailedRepair {
            at: clock::now().as_second(),
            problem: format!(
                "could not {what} ({failure}), and does not repeat that for a day: {}",
                self.by_a_person(kind)
            ),
            attempts_left: if is_passing { earlier.saturating_sub(1) } else { 0 },
        };
        self.memory.repairs.failed.insert(kind, failed);
    }

    fn note_completion(&mut self, kind: RepairKind, message: &str) {
        self.memory
            .repairs
            .completed
            .insert(kind, Repair { at: clock::now().as_second(), message: message.to_owned() });
    }

    /// The last repair of this kind, if it has ended less than that many seconds ago.
    fn recent(&self, kind: RepairKind, seconds: i64) -> Option<&Repair> {
        self.memory.repairs.completed.get(&kind).filter(|repair| is_within(seconds, repair.at, self.seen.now))
    }

    /// The step that a person takes instead of the autopilot.
    fn by_a_person(&self, kind: RepairKind) -> String {
        let cluster = &self.settings.cluster;
        match kind {
            RepairKind::Space => {
                format!("{} shows what helps", Playbook::Status.run().limit(cluster).tag("etcd_usage"))
            }
            RepairKind::Replacement => format!("{} repairs the member", Playbook::Recover.run().limit(cluster)),
        }
    }
}
