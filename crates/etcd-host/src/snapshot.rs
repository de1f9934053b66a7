//! Snapshot files: a member's database, followed by its SHA-256.

#[doc(hidden)] // Public for tests/live.
pub mod bolt;
#[doc(hidden)] // Public for tests/live.
pub mod contents;
mod fingerprint;
mod keys;
#[cfg(test)]
mod tests;
#[doc(hidden)] // Public for tests/live.
pub mod tree;
/// Verification of snapshot files.
mod verify;

pub use contents::{Contents, SavedMember};
pub use fingerprint::{Access, Fingerprint, Permission};
pub use keys::{Keys, Stored, read_keys};
pub use verify::{
    Snapshot, Trouble, is_other_file, read_applied, read_cluster_version, read_contents, read_members, read_revision,
    verify,
};

use std::fmt;
use std::io;

/// The maximum by which a restore may raise revisions: more than any cluster has written, and far below the limit of 64 bits.
pub const MAX_BUMP: u64 = 1 << 60;

/// Why a database cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum Damage {
    /// An I/O error.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The structure of the database is invalid.
    #[error("{0}")]
    Structure(String),
}

impl Damage {
    fn structure(what: impl Into<String>) -> Self {
        Self::Structure(what.into())
    }

    fn within(self, place: impl fmt::Display) -> Self {
        match self {
            Self::Structure(what) => Self::Structure(format!("in {place}, {what}")),
            Self::Io(error) => Self::Io(error),
        }
    }
}
