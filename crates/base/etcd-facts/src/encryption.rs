//! The keys with which an API server of Kubernetes encrypts the values that it stores.

/// A key of an `EncryptionConfiguration`.
#[derive(Clone, PartialEq, Eq)]
pub struct EncryptionKey {
    /// Its provider, such as `aescbc`.
    pub provider: String,
    /// Its name, which each value repeats. Keys of different resources may share it.
    pub name: String,
    /// Its bytes.
    pub secret: Vec<u8>,
}

impl std::fmt::Debug for EncryptionKey {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{}:{}", self.provider, self.name)
    }
}
