//! `/etc/etcd/metrics.json`.

use crate::member::MemberSettings;
use etcd_errors::Failure;
use etcd_facts::{Facts, Job};
use etcd_observed::info::{self, InfoRequest};
use serde::Deserialize;
use std::path::PathBuf;

/// The settings of one member.
#[derive(Debug, Deserialize, derive_more::Deref)]
pub(crate) struct Settings {
    #[serde(flatten)]
    #[deref]
    pub member: MemberSettings,
    pub metrics_dir: PathBuf,
}

/// The checks that cost too much for each minute.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Extent {
    /// Each member reads all its keys for that.
    pub hashes: bool,
    /// etcd logs a warning for each login that it rejects.
    pub logins: bool,
}

impl Settings {
    /// The file with the metrics.
    pub(crate) fn file(&self) -> PathBuf {
        self.metrics_dir.join(Job::Metrics.spec().metrics)
    }

    /// The facts of the host and its cluster, as module `etcd_info` returns them.
    pub(crate) fn observe(&self, extent: Extent) -> Result<Facts, Failure> {
        let request = self.request(self.connection(if extent.hashes { 180 } else { 20 })?);
        info::observe(&mut InfoRequest { hash: extent.hashes, logins: extent.logins, ..request })
    }
}
