//! The Ansible module `etcd_data`: removes or renames a member's data directory, after it has verified that this is
//! safe.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdData, spec::SPEC, etcd_operations::data::Params, etcd_operations::data::run);
