//! Observes hosts, members and clusters.

pub mod diagnose;
pub mod hashes;
pub mod info;
pub mod lookup;
pub mod perf;
pub mod preflight;
