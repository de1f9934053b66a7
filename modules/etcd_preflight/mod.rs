//! The Ansible module `etcd_preflight`: measures whether a host is ready for etcd.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdPreflight, spec::SPEC, etcd_observed::preflight::Params, etcd_observed::preflight::run);
