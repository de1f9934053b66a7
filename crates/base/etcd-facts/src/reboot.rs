//! What decides about the reboot of a host. `etcd_reboot` returns it, and `etcd_plan` reads it.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// A host before its turn.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Inspection {
    /// What the run asks for.
    pub work: RebootWork,
    /// Why the host needs a reboot.
    pub needs: Vec<String>,
    /// How far a run has come that did not end.
    pub progress: Option<RebootProgress>,
    /// What would go wrong in a reboot.
    pub obstacles: Vec<RebootObstacle>,
}

/// What is to be done on a host.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct RebootWork {
    /// The user's file of tasks on the controller; empty without one.
    pub tasks: String,
    /// The same for the tasks that follow the reboot.
    #[serde(default)]
    pub tasks_after: String,
    /// `etcd_reboot_when`.
    pub reboot_when: When,
}

impl RebootWork {
    /// The user's files of tasks, in the order in which they run.
    #[must_use]
    pub fn files(&self) -> Vec<&str> {
        [&self.tasks, &self.tasks_after].into_iter().map(String::as_str).filter(|file| !file.is_empty()).collect()
    }

    /// Whether it can at most end the turn of an interrupted run.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.files().is_empty() && self.reboot_when == When::Never
    }
}

/// When a host reboots.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum When {
    /// In any case.
    Always,
    /// If it needs that after the tasks.
    Needed,
    /// It only runs the tasks.
    Never,
}

/// How far a host has come.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum RebootProgress {
    /// It may hold the lock, and have packages on hold.
    Begun,
    /// It has rebooted after the same work, and may still hold the lock.
    Returned,
    /// It has finished the same work.
    Done,
}

/// What would go wrong in a reboot.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum RebootObstacle {
    /// Ansible runs on this host.
    Controller,
    /// No unit is known to start the member.
    NoUnit,
    /// This unit does not start at boot.
    Disabled(String),
    /// The user `etcd` cannot enter this directory.
    Closed(PathBuf),
    /// The kubelet is not healthy, for this reason.
    KubeletDown(String),
    /// The API server of another node is not ready, for this reason.
    ApiServerDown(String),
    /// Another run on this controller works on the host.
    LiveRun,
    /// A run on the controller with this name may still run its tasks.
    UnknownRun(String),
    /// The member of another installer would return with other settings.
    #[expect(missing_docs, reason = "the names say it")]
    Unapplied { unit: String, file: PathBuf },
    /// The member would return with another release.
    #[expect(missing_docs, reason = "they are versions")]
    Release { running: String, installed: String },
    /// The host also has a member of another cluster, which may not be able to spare it.
    #[expect(missing_docs, reason = "the names say it")]
    SecondInstance { name: String, cause: String },
}
