//! The tools of the campaign, with real processes and etcd servers.

#![expect(clippy::unwrap_used, reason = "test helpers")]

mod tracing;
mod writer;
