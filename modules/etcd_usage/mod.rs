//! The Ansible module `etcd_usage`: shows what fills the database of etcd.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdUsage, spec::SPEC, etcd_sources::usage::Params, etcd_sources::usage::run);
