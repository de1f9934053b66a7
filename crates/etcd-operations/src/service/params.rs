//! The options, and what they lead to on the host.

use super::predicted;
use ansible_protocol::{Failure, Object};
use etcd_cluster::connection::{Connection, Session};
use etcd_host::datadir;
use etcd_host::kubernetes::MemberPod;
use etcd_host::running::{Files, Started};
use serde::Deserialize;
use std::path::PathBuf;

#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub(super) enum State {
    Started,
    Restarted,
    Stopped,
    #[serde(alias = "alone")]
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
#[derive(Debug, Deserialize)]
pub struct Params {
    #[serde(flatten)]
    pub(super) connection: Connection,
    pub(super) name: String,
    pub(super) binary: String,
    /// The host's name in messages.
    pub(super) host: String,
    pub(super) state: State,
    pub(super) restart_when: RestartWhen,
    pub(super) enabled: bool,
    pub(super) wait: bool,
    pub(super) data_dir: PathBuf,
    pub(super) wal_dir: Option<PathBuf>,
    #[serde(flatten)]
    pub(super) files: Files,
    pub(super) force: bool,
    pub(super) kill: bool,
    pub(super) initial_cluster: Option<String>,
    pub(super) serving_config: Option<Object>,
    pub(super) predicted: Vec<predicted::Written>,
    /// The release of etcd for the state `upgraded`, and where it is.
    pub(super) version: Option<String>,
    pub(super) release_dir: PathBuf,
    pub(super) bin_dir: PathBuf,
    /// Whether that release needs data without content of the v2 store.
    pub(super) check_v2_store: bool,
    pub(super) delete_v2_store: bool,
    pub(super) downgrade: bool,
}

impl Params {
    /// The member, if it is a static pod and the task names no unit.
    pub(super) fn pod(&self) -> Option<MemberPod> {
        MemberPod::with_data(&self.data_dir).filter(|_| self.name == "etcd")
    }

    /// The configuration of the running process.
    pub(super) fn started(&self) -> Started {
        Started::read(&self.files)
    }

    /// The client URLs of the host's own member: the configured one, and those that it was started with.
    pub(super) fn own_urls(&self) -> Vec<String> {
        self.connection.endpoints.iter().take(1).cloned().chain(self.started().client_urls).collect()
    }

    /// A session whose endpoints include the URLs that this member was started with.
    #[doc(hidden)] // Public for tests/live.
    pub fn session(&self) -> Result<Session, Failure> {
        Ok(Session::new(&self.connection)?.beside(&self.started().client_urls))
    }
}

/// The ID of the member whose data the host has.
pub(super) fn own_id(params: &Params) -> Option<u64> {
    datadir::observe(&params.data_dir, params.wal_dir.as_deref()).identity().map(|identity| identity.member_id)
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
        assert_eq!(own_id(&serde_json::from_value(params).unwrap()), None);
    }
}
