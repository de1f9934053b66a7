//! The options.

use super::controller::Controller;
use crate::service::local::LocalMember;
use etcd_cluster::lock::Purpose;
use etcd_facts::reboot::{RebootWork, When};
use etcd_os::reboot_needs;
use serde::Deserialize;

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
#[derive(Debug, Deserialize, derive_more::Deref)]
pub struct RebootParams {
    #[serde(flatten)]
    #[deref]
    pub(super) member: LocalMember,
    #[serde(flatten)]
    pub(super) work: RebootWork,
    pub(super) state: State,
    pub(super) reboot_timeout: u64,
    pub(super) resume: bool,
    pub(super) ignore_second_instances: bool,
    #[serde(default)]
    pub(super) controller: Controller,
}

impl RebootParams {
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
            When::Needed => reboot_needs::all(),
            When::Never => Vec::new(),
        }
    }
}
