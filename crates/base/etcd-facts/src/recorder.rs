//! What the recorder of a host reports about itself. Times are as in [`crate::backup`].

use crate::clock;
use serde::{Deserialize, Serialize};

/// The file with its [`RecorderStatus`], beside the status of backups.
pub const RECORDER_STATUS: &str = "recorder.json";
/// Above this age, a status says nothing about the present.
pub const STALE_SECONDS: u64 = 60;
/// By how many seconds a recorder may be behind its cluster.
pub const MAX_LAG_SECONDS: u64 = 60;

/// The state of a recorder. It rewrites this every few seconds.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct RecorderStatus {
    /// The cluster name.
    pub cluster: String,
    /// The member name.
    pub member: String,
    /// When the process started.
    pub started_at: String,
    /// When it wrote this.
    pub updated_at: String,
    /// Whether it has a watch on its member, which is no sign of a client.
    #[serde(default)]
    pub is_watching: bool,
    /// Whether it watches its member, and has a base to rebuild from.
    pub is_recording: bool,
    /// Whether it waits for its member to become a voter.
    pub is_learner: bool,
    /// Why it does not record, or cannot take a base or a hash.
    pub error: Option<String>,
    /// The last revision on this host; 0 without any.
    pub revision: i64,
    /// For how long it has not known that it has the cluster's last revision.
    pub lag_seconds: u64,
    /// The earliest time that can be restored from this host.
    pub oldest: Option<String>,
    /// The size of the recording on this host, in bytes.
    pub size: u64,
    /// Whether it has deleted a part of the window within the last day, because the disk has no room.
    pub is_shortened: bool,
    /// What this host lacks of the present cluster ID, oldest first. Other members may have it.
    pub gaps: Vec<Gap>,
    /// The destinations of `etcd_backup_copy_to`.
    pub destinations: Vec<Shipped>,
}

impl RecorderStatus {
    /// How many seconds old it is at this time of its host, in seconds since 1970.
    #[must_use]
    pub fn age(&self, now: i64) -> u64 {
        let Some(written) = clock::read(&self.updated_at) else { return now.unsigned_abs() };
        now.abs_diff(written.as_second())
    }
}

/// Revisions that cannot be restored, by the nearest ones that can.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Gap {
    /// The last revision before it.
    pub after_revision: i64,
    /// The last time before it.
    pub after: String,
    /// The first revision after it.
    pub before_revision: i64,
    /// The first time after it.
    pub before: String,
}

/// What a recorder knows about a destination.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Shipped {
    /// Its path or address.
    pub destination: String,
    /// The last revision that is known to be there; 0 without any.
    pub revision: i64,
    /// For how long this host has had revisions that are not known to be there.
    pub lag_seconds: u64,
    /// Why the last attempt has failed.
    pub error: Option<String>,
    /// The name of the newest base that is known to be there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base: Option<String>,
    /// Whether that is still there. Only the status asks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_base: Option<bool>,
    /// The ID of a cluster that this one was restored from, and that still uploads there.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub parent: Option<String>,
}

/// The warning about such a parent.
#[must_use]
pub fn shared_with(parent: &str, destination: &str) -> String {
    format!(
        "the cluster ID {parent}, from which this cluster was restored, still uploads to {destination}, where this one may look \
         like its successor: in etcd_backup_copy_to of the copy, give that destination read_only: true"
    )
}
