//! The state of a unit of systemd.

use etcd_errors::Failure;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The state of a unit, as systemd reports it. The skipped fields are known only on its host.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Unit {
    /// The full name, such as `etcd.service`.
    pub name: String,
    /// `loaded`, `not-found`, `masked`, …; `unknown` if systemd cannot be queried.
    pub load_state: String,
    /// `active`, `activating`, `inactive`, `failed`, …
    pub active_state: String,
    /// `running`, `dead`, `start`, `auto-restart`, …
    pub sub_state: String,
    /// `enabled`, `disabled`, `static`, …; empty if there is no unit file.
    pub unit_file_state: String,
    /// The path of the unit file.
    pub fragment_path: String,
    /// Whether the unit file has changed since systemd read it.
    pub need_daemon_reload: bool,
    /// The ID of the main process; 0 if there is none.
    pub main_pid: u32,
    /// The result of the last run: `success`, `exit-code`, `signal`, …
    pub result: String,
    /// Why systemd could not be queried.
    pub error: Option<String>,
    /// The paths of the loaded drop-ins.
    #[serde(skip)]
    pub drop_in_paths: Vec<PathBuf>,
    /// The configured user; empty for root.
    #[serde(skip)]
    pub user: String,
    /// The invocation ID of the current or last run, which is different for each start.
    #[serde(skip)]
    pub invocation_id: String,
    /// The start time of the main process, in microseconds since the Unix epoch; 0 if there is none.
    #[serde(skip)]
    pub started_at: u64,
}

impl Unit {
    /// The state of a unit if systemd cannot be queried.
    #[must_use]
    pub fn unknown(name: &str, error: Failure) -> Self {
        Self { name: name.to_owned(), load_state: "unknown".into(), error: Some(error.msg), ..Self::default() }
    }

    /// Whether systemd could be queried.
    #[must_use]
    pub fn is_known(&self) -> bool {
        self.error.is_none()
    }

    /// Whether the unit is active.
    #[must_use]
    pub fn is_active(&self) -> bool {
        self.active_state == "active"
    }

    /// Whether the unit has a process, or is being started.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.main_pid != 0 || matches!(self.active_state.as_str(), "active" | "activating" | "reloading")
    }

    /// Whether the process has exited, and systemd is about to restart it.
    #[must_use]
    pub fn is_between_runs(&self) -> bool {
        self.sub_state.starts_with("auto-restart")
    }

    /// The same after an exit without a failure.
    #[must_use]
    pub fn is_restarting(&self) -> bool {
        self.is_between_runs() && !self.result_failed()
    }

    /// Whether the last run failed, and the unit is not active again.
    #[must_use]
    pub fn result_failed(&self) -> bool {
        !matches!(self.result.as_str(), "" | "success") && !self.is_active()
    }

    /// Whether the unit is enabled, or needs no enabling.
    #[must_use]
    pub fn is_enabled(&self) -> bool {
        matches!(self.unit_file_state.as_str(), "enabled" | "enabled-runtime" | "static" | "alias" | "generated")
    }

    /// Whether the next boot starts it. `enabled-runtime` ends with this one.
    #[must_use]
    pub fn starts_at_boot(&self) -> bool {
        self.is_enabled() && self.unit_file_state != "enabled-runtime"
    }

    /// Whether it is disabled or masked, so that it does not start at boot.
    #[must_use]
    pub fn is_disabled(&self) -> bool {
        self.unit_file_state == "disabled" || self.unit_file_state.starts_with("masked")
    }
}
