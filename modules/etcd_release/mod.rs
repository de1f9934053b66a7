//! The Ansible module `etcd_release`: installs an etcd release on a host, from an archive or from packages.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdRelease, spec::SPEC, etcd_operations::release::Params, etcd_operations::release::run);
