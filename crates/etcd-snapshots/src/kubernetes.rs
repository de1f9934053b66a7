//! How the API server of Kubernetes stores objects in etcd.

/// The layout of keys.
mod key;
/// The metadata in values.
mod object;

pub(crate) use key::{Key, Root};
pub(crate) use object::{Metadata, claimed_volume, is_encrypted};
