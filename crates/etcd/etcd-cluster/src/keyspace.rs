//! The keys of a running cluster: reads them, and writes them within its limits, each only if no other client has changed it.

/// How two sets of keys differ.
mod keys;
/// Gives keys a desired state.
pub mod kv;
/// The cluster, and its keys.
mod live;
/// The ranges in which keys are read.
mod ranges;
/// Whether the keys fit.
mod room;
/// Writes the keys.
mod write;

pub use keys::{KeyDifference, differences, named};
pub use live::LiveKeyspace;
pub use ranges::range_end;
pub use room::QuotaRemedy;
pub use write::{KeyWriter, Unwritten, UnwrittenKeys, too_large};
