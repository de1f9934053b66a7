//! The Ansible module `etcd_kv`: sets, deletes and reads keys of an etcd cluster.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdKv, spec::SPEC, etcd_keyspace::kv::Params, etcd_keyspace::kv::run);
