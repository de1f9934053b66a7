//! The Ansible module `etcd_maintenance`: compacts a cluster, defragments its members one by one, and disarms alarms.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdMaintenance;

impl Module for EtcdMaintenance {
    type Params = etcd_operations::maintenance::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_operations::maintenance::run(params, context)
    }
}
