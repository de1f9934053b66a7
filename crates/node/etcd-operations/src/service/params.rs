//! The options, and the call that they belong to.

use super::local::LocalMember;
use super::predicted;
use etcd_errors::{Failure, Fault};
use etcd_facts::Object;
use etcd_host::supervisor::Supervisor;
use serde::Deserialize;
use std::path::PathBuf;

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum Desired {
    Started,
    Restarted,
    Stopped,
    ForceNewCluster,
    Upgraded,
    PasswordReset,
    TakeoverPrepared,
    TakenOver,
    TakeoverSettled,
}

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum RestartWhen {
    Needed,
    Always,
}

/// The options.
#[derive(Debug, Deserialize, derive_more::Deref)]
pub struct ServiceParams {
    #[serde(flatten)]
    #[deref]
    pub(super) member: LocalMember,
    pub(super) name: String,
    pub(super) state: Desired,
    pub(super) restart_when: RestartWhen,
    pub(super) enabled: bool,
    pub(super) wait: bool,
    pub(super) kill: bool,
    #[serde(default)]
    pub(super) keep_unit: bool,
    pub(super) initial_cluster: Option<String>,
    pub(super) serving_config: Option<Object>,
    pub(super) predicted: Vec<predicted::EarlierResult>,
    /// The release of etcd for the state `upgraded`, and where it is.
    pub(super) version: Option<String>,
    pub(super) release_dir: PathBuf,
    pub(super) bin_dir: PathBuf,
    /// Whether that release needs data without content of the v2 store.
    pub(super) check_v2_store: bool,
    pub(super) delete_v2_store: bool,
    pub(super) downgrade: bool,
}

impl ServiceParams {
    /// The options that start a member, and wait until it serves.
    pub(super) fn starting(member: LocalMember, initial_cluster: Option<String>) -> Self {
        Self {
            member,
            name: etcd_host::supervisor::USUAL_UNIT.into(),
            state: Desired::Started,
            restart_when: RestartWhen::Needed,
            enabled: true,
            wait: true,
            kill: false,
            keep_unit: true,
            initial_cluster,
            serving_config: None,
            predicted: Vec::new(),
            version: None,
            release_dir: PathBuf::new(),
            bin_dir: PathBuf::new(),
            check_v2_store: false,
            delete_v2_store: false,
            downgrade: false,
        }
    }
}

/// The service of a member in one call: the options, and the supervisor that carries them out.
#[derive(derive_more::Deref)]
pub(super) struct Service<'a> {
    #[deref]
    pub(super) params: &'a ServiceParams,
    pub(super) supervisor: &'a dyn Supervisor,
    pub(super) check_mode: bool,
}

impl Service<'_> {
    /// The executable for a run outside of the supervisor.
    pub(super) fn etcd(&self) -> Result<PathBuf, Failure> {
        let msg = format!("{} is not installed: install it, then run the same command again", self.binary);
        self.supervisor.etcd(&self.binary)?.ok_or_else(|| Failure::new(Fault::Io, msg))
    }

    /// Whether an earlier task would have stopped the member. Only in check mode.
    pub(super) fn is_predicted_to_stop(&self) -> bool {
        self.check_mode && self.predicted.iter().any(predicted::EarlierResult::stops)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn own_id_is_unknown_without_data() {
        let params = serde_json::json!({
            "endpoints": [], "timeout": 1, "dial_timeout": 1, "name": "x", "binary": "etcd", "host": "x", "state": "started", "restart_when": "needed",
            "enabled": true, "data_dir": "/nonexistent", "wal_dir": null, "config_file": "/x", "ca_file": "/x", "runtime_dir": "/x",
            "force": false, "kill": false, "predicted": [], "wait": true, "release_dir": "/x", "bin_dir": "/x",
            "check_v2_store": false, "delete_v2_store": false, "downgrade": false,
        });
        assert_eq!(serde_json::from_value::<ServiceParams>(params).unwrap().stored_id(), None);
    }
}
