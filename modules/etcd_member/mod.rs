//! The Ansible module `etcd_member`: a member of a cluster as desired state.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdMember, spec::SPEC, etcd_operations::member::Params, etcd_operations::member::run);
