//! The scheduled jobs of a host.

use crate::Unit;
use serde::{Deserialize, Serialize};

/// What a timer does.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Job {
    /// `etcd-backup.timer`.
    Backup,
    /// `etcd-drill.timer`.
    Drill,
    /// `etcd-defrag.timer`.
    Defrag,
}

/// A job that is scheduled on a host.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Timer {
    /// The job.
    pub job: Job,
    /// Its timer.
    pub timer: Unit,
    /// Its service, with the result of the last run since the host booted.
    pub service: Unit,
    /// The files that the service needs, and that do not exist.
    pub missing: Vec<String>,
}
