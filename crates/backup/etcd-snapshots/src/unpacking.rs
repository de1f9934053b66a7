//! The limits and the key with which a copy is unpacked.

use etcd_errors::{Failure, Setting, refused};
use secrecy::SecretString;
use std::fmt::Display;

/// How to unpack a snapshot.
#[derive(Debug)]
pub struct Unpacking<'a> {
    /// What to call it in messages.
    pub origin: &'a str,
    /// The private keys of age.
    pub identity: Option<&'a SecretString>,
    /// At how many bytes to stop.
    pub max_size: u64,
    /// Whether to accept a copy of a member's database.
    pub without_hash: bool,
}

impl Unpacking<'_> {
    pub(crate) fn unreadable(&self, cause: impl Display) -> Failure {
        refused!(InvalidSnapshot; "cannot unpack {}: {cause}", self.origin)
    }
}

pub(crate) fn too_large(max_size: u64) -> String {
    format!("it has more than {max_size} bytes; if the database is that large, raise {}", Setting::MaxSize)
}
