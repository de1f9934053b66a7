//! The Ansible module `etcd_plan`, which plans what a run does to clusters, and refuses unsafe operations.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdPlan;

impl Module for EtcdPlan {
    type Params = etcd_planner::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_planner::run(params, context)
    }
}
