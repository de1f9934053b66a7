//! The Ansible module `etcd_maintenance`: compacts a cluster, defragments its members one by one, and disarms alarms.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(
    EtcdMaintenance,
    spec::SPEC,
    etcd_operations::maintenance::Params,
    etcd_operations::maintenance::run
);
