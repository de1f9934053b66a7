//! The Ansible module `etcd_service`: the systemd unit of a member.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdService, spec::SPEC, etcd_operations::service::Params, etcd_operations::service::run);
