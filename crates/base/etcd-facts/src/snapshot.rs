//! What `etcd_plan` reads about a snapshot: its location, and the results of `etcd_snapshot`.

use crate::Listed;
use crate::backup::Form;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The maximum by which a restore may raise revisions: more than any cluster has written, and far below the limit of 64 bits.
pub const MAX_BUMP: u64 = 1 << 60;

/// The location of the snapshot that the user has named.
#[derive(Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct NamedLocation {
    /// The host of the inventory; empty for the controller.
    pub host: String,
    /// The path or the address; or the time, which is empty for the newest one; or the revision.
    pub path: PathBuf,
    /// How the user has named it.
    #[serde(default, skip_serializing_if = "Form::is_plain")]
    pub form: Form,
}

/// A verified snapshot.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Snapshot {
    /// The path.
    pub path: String,
    /// The SHA-256 of the file in hexadecimal.
    pub sha256: String,
    /// The size in bytes.
    pub size: u64,
    /// The etcd revision of the snapshot.
    pub revision: i64,
    /// The number of keys at that revision.
    pub total_keys: u64,
    /// Whether authentication is enabled.
    pub auth: bool,
    /// The user names.
    pub users: Vec<String>,
    /// The role names.
    pub roles: Vec<String>,
    /// The cluster version, such as `3.6.0`. `None` if the members had not agreed on one yet.
    pub cluster_version: Option<String>,
    /// The members of the saved cluster.
    pub members: Vec<Listed>,
    /// The alarms that were active. A cluster that is restored from the snapshot starts with them.
    pub alarms: Vec<String>,
    /// Whether the file ends with the SHA-256 of its database. A copy of a member's database does not.
    pub sealed: bool,
    /// The cluster IDs that backups have recorded in its keys, the latest first, with eight digits each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub history: Vec<String>,
    /// The keys that its objects of Kubernetes need, as far as it shows them. `None` if it has no such objects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kubernetes: Option<crate::kubernetes::Keys>,
}

/// The result of restoring a member, or the predicted result in check mode. If the member had been restored before,
/// only the directories, IDs and the revision are known.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq)]
pub struct Restored {
    /// The data directory.
    pub data_dir: PathBuf,
    /// The WAL directory, if it is outside of the data directory.
    pub wal_dir: Option<PathBuf>,
    /// The member ID.
    pub member_id: String,
    /// The ID of the restored cluster.
    pub cluster_id: String,
    /// The revision that the restored cluster starts with.
    pub revision: Option<i64>,
    /// How far revisions were raised.
    pub bumped_by: Option<u64>,
    /// Whether older revisions were marked as compacted.
    pub marked_compacted: Option<bool>,
    /// The path that the previous data is renamed to.
    pub aside: Option<String>,
    /// The path that the previous WAL is renamed to, if it had a directory of its own.
    pub wal_aside: Option<String>,
    /// The program that restores the data, such as `etcdutl`.
    pub tool: Option<String>,
    /// The version of that program.
    pub tool_version: Option<String>,
    /// The duration in seconds.
    pub duration_seconds: Option<f64>,
}

/// The phase of a restore.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Phase {
    /// Not all hosts are known to have the restored data. etcd must not start.
    #[default]
    Restoring,
    /// All hosts have the restored data. etcd may start.
    Starting,
    /// The restored cluster was checked.
    Restored,
    /// The previous data is being put back. etcd must not start.
    Returning,
    /// All hosts have their previous data. etcd may start.
    Returned,
}
