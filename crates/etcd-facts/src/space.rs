//! The free space for a member's files.

use serde::{Deserialize, Serialize};

/// The bytes that a member can still write to its file systems.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Space {
    /// On that of the data directory.
    pub data: u64,
    /// On that of the WAL directory, if it is another one.
    pub wal: Option<u64>,
}
