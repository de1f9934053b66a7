//! The Ansible module `etcd_snapshot`: saves, verifies, restores and expires snapshots of a cluster.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdSnapshot, spec::SPEC, etcd_snapshots::Params, etcd_snapshots::run);
