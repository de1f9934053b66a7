//! The keys of a running cluster: reads them, and writes them within its limits, each only if no other client has changed it.

/// The cluster, and its keys.
mod cluster;
/// The interface of `community.general.etcd3`.
pub mod etcd3;
/// Keys with their values, and how two sets differ.
mod keys;
/// The keys that a play asks for.
pub mod kv;
/// Whether the keys fit.
mod room;
/// Writes the keys.
mod write;

pub use cluster::{Live, range_end};
pub use keys::{Difference, Keys, Stored, differences, shown};
pub use write::{Left, Unwritten, Writer, too_large};
