//! The Ansible module `etcd_inventory`: turns the inventory into clusters of named members.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdInventory;

impl Module for EtcdInventory {
    type Params = etcd_desired::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_desired::run(params, context)
    }
}
