//! How far the host has come. The file exists from its turn until the end of a run that has finished all hosts.

use super::controller::Run;
use super::launcher::Launcher;
use super::params::RebootParams;
use super::second;
use etcd_errors::Failure;
use etcd_facts::clock;
use etcd_facts::reboot::{RebootObstacle, RebootProgress, RebootWork};
use etcd_os::files::{read_parsed, remove, unwritten, write_public};
use serde::{Deserialize, Serialize};
use std::path::Path;

const PATH: &str = "/var/lib/quorum-etcd-reboot.json";
/// For how many seconds a run skips a host that an interrupted one has finished. Later there may be new patches.
pub(super) const RESUMABLE_SECONDS: i64 = 24 * 60 * 60;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Record {
    /// The run that may go on.
    pub(super) run: Run,
    pub(super) work: RebootWork,
    pub(super) phase: Phase,
    /// When its tasks ended, or else began, in seconds since the Unix epoch.
    pub(super) at: i64,
    /// The boot ID at that time.
    pub(super) boot: String,
    /// The member before the tasks.
    pub(super) launcher: Launcher,
    /// The packages that are on hold only for the tasks.
    pub(super) holds: Vec<String>,
    /// Why it reboots, once that is decided.
    pub(super) reasons: Vec<String>,
    /// The members of other clusters that ran when the reboot began.
    #[serde(default)]
    pub(super) second_instances: Vec<second::Identity>,
    /// Whether it has rebooted in an earlier run.
    #[serde(default)]
    pub(super) is_resumed: bool,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum Phase {
    Patching,
    Rebooting,
    /// The turn has failed without a reboot, and the tasks after it are still due.
    Failed,
    Done,
}

/// Where the host stands in the present run.
pub(super) enum Stage {
    /// This run has not prepared it, or another run has taken it over.
    Unprepared,
    /// It holds the lock, and the user's tasks may run.
    Patching(Record),
    /// It was told to reboot, and has not yet.
    ShuttingDown(Record),
    /// It has rebooted.
    Returned(Record),
    /// It has finished or failed, and has released the lock.
    Ended(Record),
}

impl Stage {
    pub(super) fn of(record: Option<Record>, run: &Run) -> Result<Self, Failure> {
        let Some(record) = record.filter(|record| record.run == *run) else { return Ok(Self::Unprepared) };
        Ok(match record.phase {
            Phase::Patching => Self::Patching(record),
            Phase::Rebooting if record.boot == boot_id()? => Self::ShuttingDown(record),
            Phase::Rebooting => Self::Returned(record),
            Phase::Failed | Phase::Done => Self::Ended(record),
        })
    }
}

impl Record {
    pub(super) fn read() -> Result<Option<Self>, Failure> {
        read_parsed(Path::new(PATH), |text| serde_json::from_str(text))
            .map_err(|error| Failure::io("read the record of the last reboot", format!("{error}; delete that file")))
    }

    pub(super) fn write(&self) -> Result<(), Failure> {
        write_public(Path::new(PATH), serde_json::json!(self).to_string())
    }

    pub(super) fn delete() -> Result<(), Failure> {
        remove(Path::new(PATH)).map_err(|error| unwritten(Path::new(PATH), error))
    }

    /// Taking over from a run that goes on would lift its holds, and reboot in the middle of its tasks.
    pub(super) fn other_run(&self, params: &RebootParams) -> Result<Option<RebootObstacle>, Failure> {
        let may_patch = self.phase == Phase::Patching && self.is_recent() && self.boot == boot_id()?;
        Ok(match params.controller.is_rival(&self.run) {
            Some(true) => Some(RebootObstacle::LiveRun),
            None if may_patch && !params.resume => Some(RebootObstacle::UnknownRun(self.run.name.clone())),
            Some(false) | None => None,
        })
    }

    fn is_recent(&self) -> bool {
        (clock::now().as_second() - self.at).abs() < RESUMABLE_SECONDS
    }

    /// What it means for a run with this work.
    pub(super) fn progress(&self, work: &RebootWork) -> Result<Option<RebootProgress>, Failure> {
        let counts = self.work == *work && self.is_recent();
        Ok(match self.phase {
            Phase::Done => counts.then_some(RebootProgress::Done),
            Phase::Rebooting if counts && self.boot != boot_id()? => Some(RebootProgress::Returned),
            Phase::Patching | Phase::Rebooting | Phase::Failed => Some(RebootProgress::Begun),
        })
    }
}

pub(super) fn boot_id() -> Result<String, Failure> {
    let id = std::fs::read_to_string("/proc/sys/kernel/random/boot_id");
    Ok(id.map_err(|error| Failure::io("read the boot ID", error))?.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::{PATH, Phase, Record};

    #[test]
    fn the_records_of_earlier_releases_load() {
        for file in etcd_releases::written(PATH.trim_start_matches('/')).unwrap() {
            let record: Record = serde_json::from_slice(&std::fs::read(file).unwrap()).unwrap();
            assert_eq!(record.phase, Phase::Rebooting);
            assert_eq!(record.reasons, ["etcd_reboot_when is always"]);
        }
    }
}
