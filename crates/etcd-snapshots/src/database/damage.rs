//! The error of the reader.

use std::fmt;
use std::io;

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
    pub(super) fn structure(what: impl Into<String>) -> Self {
        Self::Structure(what.into())
    }

    pub(super) fn within(self, place: impl fmt::Display) -> Self {
        match self {
            Self::Structure(what) => Self::Structure(format!("in {place}, {what}")),
            Self::Io(error) => Self::Io(error),
        }
    }
}
