//! The Ansible module `etcd_reboot`: reboots the host of an etcd member without risk for its cluster.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(
    EtcdReboot,
    spec::SPEC,
    etcd_operations::service::reboot::Params,
    etcd_operations::service::reboot::run
);
