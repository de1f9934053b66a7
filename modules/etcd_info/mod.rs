//! The Ansible module `etcd_info`: read-only facts of a host's member and of the cluster it belongs to, in one call.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdInfo, spec::SPEC, etcd_observed::info::Params, etcd_observed::info::run);
