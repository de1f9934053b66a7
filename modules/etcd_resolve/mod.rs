//! The Ansible module `etcd_resolve`: resolves host names on a host.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdResolve, spec::SPEC, etcd_observed::lookup::Params, etcd_observed::lookup::run);
