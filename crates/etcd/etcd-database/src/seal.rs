//! The SHA-256 that follows the database in a snapshot.

use sha2::{Digest, Sha256};

/// The length of the SHA-256 in bytes.
pub const SEAL_LENGTH: usize = 32;

/// Computes the SHA-256 of a database incrementally.
#[derive(Clone, Default)]
pub struct Seal(Sha256);

impl Seal {
    /// Adds the next bytes.
    pub fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    /// Whether `seal` is the SHA-256 of the bytes so far.
    #[must_use]
    pub fn fits(&self, seal: &[u8]) -> bool {
        self.0.clone().finalize().as_slice() == seal
    }

    /// The SHA-256 of all bytes in hexadecimal, as `sha256sum` prints it.
    #[must_use]
    pub fn hex(self) -> String {
        base16ct::lower::encode_string(&self.0.finalize())
    }
}
