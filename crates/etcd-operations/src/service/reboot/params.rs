//! The options.

use super::controller::Controller;
use crate::service::{self, params::RestartWhen};
use etcd_cluster::connection::Connection;
use etcd_cluster::turn::Purpose;
use etcd_facts::reboot::{When, Work};
use etcd_host::patching::needs;
use etcd_host::running::Files;
use serde::Deserialize;
use std::path::PathBuf;

#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum State {
    Inspected,
    Prepared,
    Rebooted,
    Completed,
    Released,
    Finished,
}

/// The options.
#[derive(Debug, Deserialize)]
pub struct Params {
    #[serde(flatten)]
    pub(super) connection: Connection,
    #[serde(flatten)]
    pub(super) files: Files,
    #[serde(flatten)]
    pub(super) work: Work,
    pub(super) data_dir: PathBuf,
    pub(super) wal_dir: Option<PathBuf>,
    pub(super) state: State,
    pub(super) host: String,
    pub(super) binary: String,
    pub(super) force: bool,
    pub(super) reboot_timeout: u64,
    pub(super) resume: bool,
    pub(super) ignore_second_instances: bool,
    #[serde(default)]
    pub(super) controller: Controller,
}

impl Params {
    pub(super) fn purpose(&self) -> Purpose<'_> {
        Purpose {
            operation: "reboot",
            member: &self.host,
            avoid: self.connection.endpoints.get(..1).unwrap_or_default(),
        }
    }

    /// Why the host reboots now. Empty if it does not.
    pub(super) fn reasons(&self) -> Vec<String> {
        match self.work.reboot_when {
            When::Always => vec!["etcd_reboot_when is always".to_owned()],
            When::Needed => needs::all(),
            When::Never => Vec::new(),
        }
    }

    /// The options of a restart of this unit, whose checks a reboot shares.
    pub(super) fn restart(&self, unit: Option<&str>) -> service::Params {
        service::Params {
            connection: self.connection.clone(),
            name: unit.unwrap_or("etcd").to_owned(),
            binary: self.binary.clone(),
            host: self.host.clone(),
            state: service::State::Restarted,
            restart_when: RestartWhen::Always,
            enabled: true,
            wait: true,
            data_dir: self.data_dir.clone(),
            wal_dir: self.wal_dir.clone(),
            files: self.files.clone(),
            force: self.force,
            kill: false,
            initial_cluster: None,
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
