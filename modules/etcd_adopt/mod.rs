//! The Ansible module `etcd_adopt`: describes running etcd members, however they were installed.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdAdopt, spec::SPEC, etcd_adoption::Params, etcd_adoption::run);
