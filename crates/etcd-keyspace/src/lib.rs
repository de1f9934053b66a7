//! The keys of a running cluster: reads them, and writes them within its limits, each only if no other client has changed it.

/// The cluster, and its keys.
mod cluster;
/// Keys with their values, and how two sets differ.
mod keys;
/// Whether the keys fit.
mod room;
/// Writes the keys.
mod write;

pub use cluster::{Live, range_end};
pub use keys::{Difference, Keys, Stored, differences, shown};
pub use write::{Left, Unwritten, Writer, too_large};
