//! How the API server of Kubernetes stores objects in etcd.

/// Encryption at rest.
pub mod encryption;
/// The fingerprints of the keys of an API server.
pub mod fingerprints;
/// The layout of keys.
mod key;
/// The metadata in values.
mod object;

pub use key::{ObjectKey, Root, Roots, check_namespace, is_short_name};
pub(crate) use object::PROTOBUF;
pub use object::{ENCRYPTED, ObjectMetadata, claimed_volume, is_encrypted, last_manager};
