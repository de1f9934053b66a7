//! The Ansible module `etcd_monitor`: configures Prometheus and VictoriaMetrics for etcd clusters.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdMonitor, spec::SPEC, etcd_monitoring::Params, etcd_monitoring::run);
