//! What salvage finds in the data of members.

use crate::Listed;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The result of `etcd_salvage`.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Salvaged {
    /// The snapshot.
    pub path: PathBuf,
    /// Its revision.
    pub revision: i64,
    /// The members of the cluster at that revision.
    pub members: Vec<Listed>,
    /// Whether it has every acknowledged write.
    pub is_complete: bool,
    /// The verdict, and then what is missing, in doubt or damaged.
    pub lines: Vec<String>,
}

impl Salvaged {
    /// The first part of the name of such a snapshot, and the name of the directory in which a recovery keeps it.
    pub const PREFIX: &str = "salvaged";

    /// Whether a recovery has made the snapshot with this path.
    #[must_use]
    pub fn is_at(path: &str) -> bool {
        path.contains(&format!("/{0}/{0}-", Self::PREFIX))
    }
}

/// The writes in a member's log that a snapshot lacks.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct LaterWrites {
    /// Their number.
    pub count: u64,
    /// Whether the log starts early enough to apply them to the snapshot.
    pub continue_it: bool,
}
