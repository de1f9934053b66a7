//! The Ansible module `etcd_plan`, which plans what a run does to clusters, and refuses unsafe operations.

/// The option table and documentation.
mod spec;

ansible_protocol::module!(EtcdPlan, spec::SPEC, etcd_planner::Params, etcd_planner::run);
