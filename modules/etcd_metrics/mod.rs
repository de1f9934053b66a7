//! The Ansible module `etcd_metrics`: installs the timer that exports a member's status to node_exporter.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdMetrics, spec::SPEC, etcd_scheduled::MetricsParams, etcd_scheduled::run_metrics);
