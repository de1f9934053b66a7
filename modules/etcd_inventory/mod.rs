//! The Ansible module `etcd_inventory`: turns the inventory into clusters of named members.

/// The documentation.
mod spec;

ansible_protocol::module!(EtcdInventory, spec::SPEC, etcd_desired::Params, etcd_desired::run);
