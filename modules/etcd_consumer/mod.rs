//! The Ansible module `etcd_consumer`: keeps the files of an application that uses a cluster up to date, and lets it read
//! them again.

/// The documentation.
mod spec;

ansible_protocol::module!(EtcdConsumer, spec::SPEC, etcd_consumers::Params, etcd_consumers::run);
