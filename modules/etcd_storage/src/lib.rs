//! The Ansible module `etcd_storage`: finds snapshots in directories and object stores, and unpacks them.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdStorage, spec::SPEC, etcd_stores::Params, etcd_stores::run);
