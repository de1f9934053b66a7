//! Predicted results of earlier tasks, in check mode, where the files have not changed yet.

use etcd_os::systemd::Unit;
use serde::Deserialize;

/// The parts of results that matter for a restart.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct EarlierResult {
    config: Config,
    files: Vec<File>,
    needed: Vec<String>,
    /// From a loop.
    results: Vec<EarlierResult>,
    /// From an `etcd_service` result.
    actions: Vec<String>,
}

#[derive(Clone, Debug, Default, Deserialize)]
struct Config {
    #[serde(default)]
    restart_keys: Vec<String>,
}

#[derive(Clone, Debug, Deserialize)]
struct File {
    path: String,
    changed: bool,
}

impl EarlierResult {
    /// Whether the task would have stopped the unit.
    pub(crate) fn stops(&self) -> bool {
        self.actions.iter().any(|action| action == "stop")
    }

    /// The changes that would need a restart, in the format of [`etcd_host::running::pending`].
    pub(crate) fn pending(&self, unit: &Unit) -> Vec<String> {
        let mut pending = self.config.restart_keys.clone();
        if self.files.iter().any(|file| file.changed && file.path == unit.fragment_path) {
            pending.push("unit".into());
        }
        let mut needed = self.needed.iter().chain(self.results.iter().flat_map(|result| &result.needed));
        if needed.any(|needed| needed == "authority") {
            pending.push("certificate authority".into());
        }
        pending
    }
}
