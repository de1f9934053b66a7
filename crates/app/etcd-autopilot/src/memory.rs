//! What a run keeps for the next one. Times are in seconds since 1970.

use crate::comparison::Comparison;
use crate::listed::ListedMembers;
use crate::metrics::MetricsMemory;
use crate::repairs::RepairMemory;
use crate::schedule::DefragSchedule;
use crate::settings::AutopilotSettings;
use crate::telling::TellingMemory;
use etcd_errors::Failure;
use etcd_facts::autopilot::AutopilotStatus;
use etcd_os::files::{recorded, remove, unwritten, write_atomic};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

const FILE: &str = "memory.json";
const STATUS_FILE: &str = "status.json";
/// Takes the place of the file while a member's disk is full. Without it, that finding would be told each minute.
const SPARE_FILE: &str = "/run/etcd-autopilot.json";

/// All that is kept.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Memory {
    pub listed: ListedMembers,
    pub telling: TellingMemory,
    pub comparison: Comparison,
    pub repairs: RepairMemory,
    pub schedule: DefragSchedule,
    pub metrics: MetricsMemory,
}

impl Memory {
    /// Without a readable file, everything is found out again.
    pub(crate) fn read(settings: &AutopilotSettings<'_>) -> Self {
        let spare = spare_file(settings).and_then(|path| recorded(&path));
        spare.or_else(|| recorded(&settings.state_dir.join(FILE))).unwrap_or_default()
    }

    /// What the checks of health read.
    pub(crate) fn status(&self, now: i64) -> AutopilotStatus {
        let problems = self
            .repairs
            .problems()
            .chain(self.comparison.problem())
            .chain(self.schedule.problem())
            .chain(self.telling.problems(now))
            .collect();
        AutopilotStatus { repairs: self.repairs.completed.clone(), problems }
    }

    /// Writes it so that it survives a power cut. A repair begins only after that.
    pub(crate) fn write_durably(&self, settings: &AutopilotSettings<'_>) -> Result<(), Failure> {
        write(&settings.state_dir.join(FILE), self)?;
        let Some(spare) = spare_file(settings).filter(|path| path.exists()) else { return Ok(()) };
        remove(&spare).map_err(|error| unwritten(&spare, error))
    }

    /// Writes it, and the status.
    pub(crate) fn write(&self, settings: &AutopilotSettings<'_>, now: i64) -> Result<(), Failure> {
        let written =
            self.write_durably(settings).and_then(|()| write(&settings.state_dir.join(STATUS_FILE), &self.status(now)));
        match (written, spare_file(settings)) {
            (Err(_), Some(spare)) => write(&spare, self),
            (written, _) => written,
        }
    }
}

fn spare_file(settings: &AutopilotSettings<'_>) -> Option<PathBuf> {
    settings.member().map(|_| SPARE_FILE.into())
}

/// Only for its owner, because messages have the names of keys. A minute in which nothing happens writes nothing.
fn write(path: &Path, value: &impl Serialize) -> Result<(), Failure> {
    let text = serde_json::to_vec_pretty(value).map_err(|error| unwritten(path, error))?;
    if std::fs::read(path).is_ok_and(|present| present == text) {
        return Ok(());
    }
    write_atomic(path, &text, None, 0o600).map_err(|error| unwritten(path, error))
}
