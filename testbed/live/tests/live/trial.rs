//! The tools of the campaign, with real processes and etcd servers.

mod tracing;
mod writer;
