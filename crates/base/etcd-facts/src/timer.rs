//! The scheduled jobs of a host.

use crate::{Job, Unit};
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A job that is scheduled on a host.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Timer {
    /// The job.
    pub job: Job,
    /// Its timer, or its service if that runs all the time.
    pub timer: Unit,
    /// Its service, with the result of the last run since the host booted.
    pub service: Unit,
    /// The files that the service needs, and that do not exist.
    pub missing: Vec<String>,
    /// The drop-ins of its timer that have a schedule.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub overrides: Vec<PathBuf>,
}

/// Why a job does not run at its next time, or after the next boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimerObstacle<'a> {
    /// systemd cannot be queried, for this reason.
    Unknown(&'a str),
    /// This unit is missing, masked or invalid.
    NotLoaded(&'a Unit),
    /// The service has failed, and systemd is about to start it again.
    Crashed,
    /// The timer is stopped.
    Inactive,
    /// The timer does not start at boot.
    Disabled,
    /// The timer has no next time.
    Elapsed,
    /// The service needs this file.
    Missing(&'a str),
}

impl Timer {
    /// `None` if the job will run.
    #[must_use]
    pub fn obstacle(&self) -> Option<TimerObstacle<'_>> {
        let Self { timer, service, missing, .. } = self;
        Some(if let Some(error) = &timer.error {
            TimerObstacle::Unknown(error)
        } else if let Some(unit) = [timer, service].into_iter().find(|unit| unit.load_state != "loaded") {
            TimerObstacle::NotLoaded(unit)
        } else if timer.is_between_runs() && timer.result_failed() {
            TimerObstacle::Crashed
        } else if !timer.is_active() && !timer.is_restarting() {
            TimerObstacle::Inactive
        } else if timer.unit_file_state != "enabled" {
            TimerObstacle::Disabled
        } else if timer.sub_state == "elapsed" {
            TimerObstacle::Elapsed
        } else {
            TimerObstacle::Missing(missing.first()?)
        })
    }
}
