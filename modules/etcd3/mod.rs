//! The Ansible module `etcd3`: sets or deletes one key, for plays that use community.general.etcd3.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(Etcd3, spec::SPEC, etcd_keyspace::etcd3::Params, etcd_keyspace::etcd3::run);
