//! Responsible for the facts of hosts, members and clusters, and for measuring their speed. It must not change a member.

pub mod diagnose;
pub mod hashes;
pub mod info;
pub mod lookup;
pub mod perf;
pub mod preflight;
