//! Against real etcd servers.

#![expect(clippy::unwrap_used, reason = "tests")]

mod datadir;
mod fingerprint;
mod snapshot;
mod startup;
