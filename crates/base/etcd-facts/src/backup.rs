//! Facts about backups and restore drills on a host. Written by `etcd-backup`, returned by the module `etcd_backup`,
//! and read by `etcd_plan`.
//!
//! Times are strings in UTC, such as `2026-01-02T03:04:05Z`, so they sort chronologically.

use crate::timelines::{LastRestore, Summary};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The file with the [`JobStatus`] of a host's backups.
pub const BACKUP_STATUS: &str = "status.json";
/// The file with the [`JobStatus`] of a host's scheduled drills.
pub const DRILL_STATUS: &str = "drill.json";
/// The file beside the status files that says when a copy from each destination last passed a drill on the host.
pub const DRILLED_COPIES: &str = "drilled-copies.json";
/// The file beside it with the last [`Drill`] of a snapshot that a run has chosen.
pub const CHOSEN_DRILL: &str = "chosen-drill.json";

/// The result of the last run on a host, as stored in its status file.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
pub struct JobStatus<T> {
    /// The cluster name.
    pub cluster: String,
    /// The member name.
    pub member: String,
    /// When the run started.
    pub last_attempt: String,
    /// Whether the run succeeded.
    pub last_run_success: bool,
    /// The report of a successful run.
    pub message: Option<String>,
    /// The error of a failed run.
    pub error: Option<String>,
    /// Whether the run failed because a stored snapshot is damaged.
    // Release 0.1 did not write it for drills.
    #[serde(default)]
    pub damaged: bool,
    /// The last successful result, from this run or an earlier one.
    // Serde would otherwise accept a missing field as `None`.
    #[serde(deserialize_with = "Option::deserialize", bound(deserialize = "T: Deserialize<'de>"))]
    pub last: Option<T>,
    /// For backups, the destinations of copies.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub destinations: Vec<Copied>,
}

/// What a host knows about a destination.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Copied {
    /// Its path or address.
    pub destination: String,
    /// When the last snapshot was taken that arrived there.
    pub taken_at: Option<String>,
    /// Why the copy of this host's last run did not.
    pub error: Option<String>,
    /// The store and the form of a copy that is known to have arrived. None if `taken_at` is only from a file's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fingerprint: Option<String>,
}

/// What the directory and the destinations of a host's backups show.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Storage {
    /// Whether no copy leaves the host.
    pub is_local: bool,
    /// Whether the host's directory has a snapshot. `None` if it cannot be listed.
    pub has_snapshot: Option<bool>,
    /// For each place with a history that has ended unexplained, its last file.
    pub ended_histories: Vec<String>,
}

/// The snapshots that a host or the controller finds, by their names alone.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Index {
    /// The snapshots.
    pub snapshots: Vec<Indexed>,
    /// The newest backup of each cluster ID under each other name, because a cluster may have been renamed.
    #[serde(default)]
    pub other_names: BTreeMap<String, Vec<Indexed>>,
    /// Why places could not be listed.
    pub problems: Vec<String>,
    /// The destinations that were tried.
    #[serde(default)]
    pub destinations: Vec<String>,
    /// The cluster ID in the host's data directory.
    pub cluster_id: Option<String>,
    /// The cluster ID that the host's last restore has created, and the earlier ones.
    #[serde(default)]
    pub restored: Vec<String>,
    /// The path of the cluster's last backup, as far as the host knows.
    pub last: Option<String>,
    /// The timelines of the recordings in these places.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub timelines: Vec<Summary>,
    /// The cluster IDs that were recorded under each other name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub other_recordings: BTreeMap<String, BTreeSet<String>>,
    /// The host's last restore.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_restore: Option<LastRestore>,
    /// The cluster ID that the host's last rollback has given up.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rolled_back: Option<String>,
    /// Those of the destinations that are only read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub read_only: Vec<String>,
    /// The bytes that temporary files may take in the first directory.
    pub room: Option<u64>,
    /// The peer URLs of cluster IDs, as far as they are cheap to read.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub peer_urls: BTreeMap<String, Vec<String>>,
}

/// One of them.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Indexed {
    /// `/DIR/FILE` on the host that has found it, `[USER@]HOST:/DIR/FILE`, or `s3://BUCKET/KEY`.
    pub place: String,
    /// When it was taken.
    pub taken_at: String,
    /// Its revision.
    pub revision: i64,
    /// Its size as it is stored, in bytes.
    pub size: u64,
    /// The first eight digits of the cluster ID.
    pub cluster_id: String,
    /// Those of the IDs that the cluster was restored from, the nearest first.
    #[serde(default)]
    pub restored_from: Vec<String>,
    /// The destination that has it. None for a member's own snapshot.
    pub destination: Option<String>,
    /// Whether only a version behind a delete marker is left of it.
    #[serde(default)]
    pub deleted: bool,
}

/// How a snapshot is named in `etcd_snapshot`.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Form {
    /// A file that etcdutl reads.
    #[default]
    Plain,
    /// A file that is compressed or encrypted, or an object in a bucket.
    Packed,
    /// The newest one up to a time.
    Time,
    /// One that is rebuilt from a recording.
    Recorded,
}

/// Whether an address is that of an object which the controller reaches itself: a URL. It must be in the form that `etcd-stores` has
/// given it, because users may also write a directory of another host as `HOST://DIR`.
#[must_use]
pub fn is_in_bucket(address: &str) -> bool {
    address.split_once('/').is_some_and(|(scheme, rest)| scheme.ends_with(':') && rest.starts_with('/'))
}

impl Form {
    /// That of a path or an address.
    #[must_use]
    pub fn of(place: &str) -> Self {
        let is_packed = is_in_bucket(place) || [".gz", ".zst", ".zstd", ".age"].iter().any(|end| place.ends_with(end));
        if is_packed { Self::Packed } else { Self::Plain }
    }

    /// Whether it is [`Self::Plain`].
    #[must_use]
    pub fn is_plain(&self) -> bool {
        *self == Self::Plain
    }
}

/// A snapshot that was taken, verified and copied.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Backup {
    /// The cluster name.
    pub cluster: String,
    /// The cluster ID in hexadecimal.
    pub cluster_id: String,
    /// The cluster version in the snapshot, such as `3.6.0`. Earlier releases have not recorded it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster_version: Option<String>,
    /// The member that took the snapshot.
    pub member: String,
    /// When the backup run started.
    pub begun_at: String,
    /// When the snapshot was taken.
    pub taken_at: String,
    /// When the last copy was finished.
    pub finished_at: String,
    /// The path of the snapshot on the member's host.
    pub path: String,
    /// The size in bytes.
    pub size: u64,
    /// The SHA-256 in hexadecimal.
    pub sha256: String,
    /// The etcd revision of the snapshot.
    pub revision: i64,
    /// Whether the file was verified after it was written.
    pub verified: bool,
    /// The copies, each as `/DIR/FILE`, `HOST:/DIR/FILE` or `s3://BUCKET/KEY`.
    pub copies: Vec<String>,
    /// For each of them, what tells its store and its form from others with the same address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fingerprints: Vec<String>,
    /// Problems that did not make the backup fail.
    pub warnings: Vec<String>,
    /// For each destination with snapshots of a history that has ended unexplained, the last of them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ended_copies: Vec<String>,
    /// The snapshots that have expired with it. Only the process that took it knows them.
    #[serde(skip)]
    pub deleted: Vec<String>,
}

/// The result of a restore drill: a snapshot was restored on a scratch server and compared.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
pub struct Drill {
    /// The member on whose host the drill ran.
    pub member: String,
    /// The path of the snapshot.
    pub path: String,
    /// When the snapshot was taken.
    pub taken_at: String,
    /// When the drill finished.
    pub finished_at: String,
    /// The etcd revision of the snapshot.
    pub revision: i64,
    /// The number of keys.
    pub total_keys: u64,
    /// etcd's hash of all keys (`HashKV`). `None` if the snapshot was taken during a compaction.
    pub hash: Option<u32>,
    /// The number of users.
    pub users: u64,
    /// The number of roles.
    pub roles: u64,
    /// Whether root could log in to the scratch server. If not, only the restored database was compared.
    pub root_password_fits: bool,
    /// Seconds until the data was restored.
    pub restored_seconds: f64,
    /// Seconds until the scratch server served requests.
    pub served_seconds: f64,
    /// The duration of the drill in seconds.
    pub seconds: f64,
    /// The revision that was rebuilt from the host's recording, and passed too. On a host without a snapshot, the other
    /// fields describe that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorded_revision: Option<i64>,
}

/// The snapshots on a host, of all clusters that have the name of the host's cluster.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Listing {
    /// The newest undamaged snapshot in the history of [`Self::held`], or else of [`Self::last`], or without that in any.
    pub newest: Option<StoredSnapshot>,
    /// The problems of newer, damaged snapshots.
    pub damaged: Vec<String>,
    /// The paths of snapshots with a time in the future in their names, because the clock was ahead when they were saved.
    pub ahead: Vec<String>,
    /// The newest snapshot of each other cluster ID with the same name. These are not verified.
    pub others: Vec<Other>,
    /// The cluster ID of the member's data, and those that it is known to be restored from.
    #[serde(default)]
    pub held: Vec<String>,
    /// The last backup of the cluster that this host knows of, taken on any host.
    pub last: Option<Backup>,
}

/// An undamaged snapshot.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct StoredSnapshot {
    /// The path.
    pub path: String,
    /// The size in bytes.
    pub size: u64,
    /// The SHA-256 in hexadecimal.
    pub sha256: String,
    /// The etcd revision of the snapshot.
    pub revision: i64,
    /// When it was taken.
    pub taken_at: String,
    /// The first eight digits of the cluster ID.
    pub cluster_id: String,
}

/// A snapshot of another cluster with the same name.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Other {
    /// The first eight digits of the cluster ID.
    pub cluster_id: String,
    /// The path.
    pub path: String,
    /// When it was taken.
    pub taken_at: String,
}
