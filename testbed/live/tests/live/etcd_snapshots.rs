//! The bbolt reader with the databases of real etcd servers.

mod fingerprint;
mod snapshot;
