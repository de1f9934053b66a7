//! Observes hosts, members and clusters.

pub mod info;
pub mod perf;
pub mod preflight;
