//! The Ansible module `etcd_keys`: puts keys back into a running etcd cluster.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdKeys, spec::SPEC, etcd_sources::put_back::Params, etcd_sources::put_back::run);
