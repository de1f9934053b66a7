//! The free space for a member's files.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The bytes that a member can still write to its file systems.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Space {
    /// On that of the data directory.
    pub data: u64,
    /// On that of the WAL directory, if it is another one.
    pub wal: Option<u64>,
}

/// The room in a directory for snapshots.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct SnapshotRoom {
    /// The directory, which may not exist yet.
    pub dir: PathBuf,
    /// The bytes that a snapshot may take. What has to stay free is not among them.
    pub bytes: u64,
    /// Whether the member's database is on the same file system.
    pub shares_data_disk: bool,
}

/// The files of a member's write-ahead log.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct WalSize {
    /// Their number.
    pub files: usize,
    /// Their total size.
    pub bytes: u64,
}

impl WalSize {
    /// The cause and the remedy, for a disk that these files fill.
    #[must_use]
    pub fn explanation(&self) -> String {
        format!(
            "its {} WAL files take {} MB, more than its database, and must not be deleted by hand: etcd deletes those beyond max-wals \
             (with 0, none), but only after snapshot-count further writes; with large values, give it snapshot-count 1000 and max-wals 2 \
             (for our members, in etcd_config_extra)",
            self.files,
            self.bytes.div_ceil(1_000_000)
        )
    }
}
