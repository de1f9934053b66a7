//! The Ansible module `etcd_diagnose`: collects on each host what a support thread asks for, and writes it to one file for
//! each cluster on the controller.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdDiagnose, spec::SPEC, etcd_report::diagnose::Params, etcd_report::diagnose::run);
