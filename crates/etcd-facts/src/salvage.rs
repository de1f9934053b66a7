//! What salvage finds in the data of members.

use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The result of `etcd_salvage`.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Salvaged {
    /// The snapshot.
    pub path: PathBuf,
    /// Whether it has every acknowledged write.
    pub is_complete: bool,
    /// The verdict, and then what is missing, in doubt or damaged.
    pub lines: Vec<String>,
}

/// The writes in a member's log that a snapshot lacks.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct LaterWrites {
    /// Their number.
    pub count: u64,
    /// Whether the log starts early enough to apply them to the snapshot.
    pub continue_it: bool,
}
