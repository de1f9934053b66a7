//! The error of the reader.

use etcd_errors::Failure;
use std::fmt;
use std::fs::File;
use std::io;
use std::path::Path;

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
    pub(crate) fn structure(what: impl Into<String>) -> Self {
        Self::Structure(what.into())
    }

    pub(crate) fn within(self, place: impl fmt::Display) -> Self {
        match self {
            Self::Structure(what) => Self::Structure(format!("in {place}, {what}")),
            Self::Io(error) => Self::Io(error),
        }
    }
}

/// Opens a snapshot or a database, and reads it with `reader`.
///
/// # Errors
///
/// Kind `io`, with the file, also if it is damaged.
pub fn read_file<T>(path: &Path, reader: impl FnOnce(&File) -> Result<T, Damage>) -> Result<T, Failure> {
    let read = File::open(path).map_err(Damage::from).and_then(|file| reader(&file));
    read.map_err(|damage| etcd_os::files::unread(path, damage))
}
