//! Against real etcd servers.

mod datadir;
mod startup;
