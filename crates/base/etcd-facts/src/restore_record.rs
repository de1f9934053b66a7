//! The record that role `etcd_restore` keeps on each host.

use crate::timelines::Recipe;
use crate::{DataState, Phase};
use serde::{Deserialize, Serialize};

/// The record of a host's last restore. It is kept after the restore, because it contains the location of the previous data.
pub const RESTORE_RECORD: &str = "/var/lib/etcd-restore/restore.json";

/// The record of a restore that was rolled back.
pub const ROLLBACK_RECORD: &str = "/var/lib/etcd-restore/rolled-back.json";

/// The record of a restore on one host.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct RestoreRecord {
    /// The cluster's name in the inventory.
    pub cluster: String,
    /// How far the restore has come.
    pub phase: Phase,
    /// The token of the restored cluster. It contains the time, so the token of a later restore is greater.
    pub token: String,
    /// The ID of the restored cluster.
    pub cluster_id: String,
    /// Its members, as in `initial-cluster`.
    pub initial_cluster: String,
    /// The path of the snapshot as the user has given it.
    pub snapshot: String,
    /// The SHA-256 of that file.
    pub sha256: String,
    /// Whether it had no hash at its end.
    #[serde(default)]
    pub unhashed: bool,
    /// The cluster ID of the snapshot and the earlier ones, as far as they are known.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub restored_from: Vec<String>,
    /// What the snapshot was rebuilt from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rebuilt: Option<Recipe>,
    /// The time or the revision that the user has asked for then.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub target: String,
    /// The start time, in the format that is used in the names of renamed data. A restore that replaces an interrupted
    /// one keeps the time of that, and its record of the previous data.
    pub time: String,
    /// The previous state of the data directory.
    pub former: DataState,
    /// The member whose data it had.
    pub former_member_id: Option<String>,
    /// That member's cluster.
    pub former_cluster_id: Option<String>,
    /// Whether force-new-cluster was interrupted on the previous data.
    #[serde(default)]
    pub former_alone: bool,
    /// Whether static pods each ran a cluster of their own.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub former_apart: bool,
    /// The new paths of the previous data and its WAL, and of data from interrupted restores.
    #[serde(default)]
    pub asides: Vec<String>,
    /// How far revisions are raised. The value is the same for all members, and does not change when the run is repeated.
    #[serde(default)]
    pub bump: u64,
    /// The revision that the restored cluster starts with.
    pub revision: Option<i64>,
}

impl RestoreRecord {
    /// Whether etcd must not start, because not all hosts are done.
    #[must_use]
    pub fn fenced(&self) -> bool {
        matches!(self.phase, Phase::Restoring | Phase::Returning)
    }

    /// Whether a rollback of this restore covers the record `other`. A restore that replaces another one may have been
    /// interrupted before all hosts had its record.
    #[must_use]
    pub fn covers(&self, other: &Self) -> bool {
        other.fenced() || other.token == self.token
    }
}
