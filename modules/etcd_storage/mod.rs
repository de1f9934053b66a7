//! The Ansible module `etcd_storage`: finds snapshots in directories and object stores, and unpacks them.

/// The option table and documentation.
mod spec;

use etcd_sources::storage;

ansible_protocol::module!(EtcdStorage, spec::SPEC, storage::Params, storage::run);
