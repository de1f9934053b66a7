//! The Ansible module `etcd_jobs`: installs, updates and removes the scheduled jobs of a member.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdJobs, spec::SPEC, etcd_scheduled::Params, etcd_scheduled::run);
