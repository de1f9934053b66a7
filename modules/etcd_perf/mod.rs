//! The Ansible module `etcd_perf`: measures how fast a member is, and how fast its cluster writes.

/// The documentation.
mod spec;

ansible_protocol::module!(EtcdPerf, spec::SPEC, etcd_observed::perf::Params, etcd_observed::perf::run);
