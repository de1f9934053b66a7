//! The cluster-wide lock, with which only one member goes down at a time, even if several runs are active.
//!
//! It is a claim in the cluster itself, so it needs a quorum, and it expires with its lease if its run is killed.

/// Waiting for the lock.
mod acquire;
/// Its key, and the value that describes its holder.
mod holder;
/// A lock whose lease this process renews.
mod renewed;
/// A lock that outlasts its process.
pub mod reserved;

pub use acquire::{Acquired, unavailable_warning, until_free};
pub use holder::{Purpose, operation};
pub use renewed::{Lock, acquire};
