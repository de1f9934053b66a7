//! The Ansible module `etcd_data`: removes or renames a member's data directory, after it has verified that this is
//! safe.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdData;

impl Module for EtcdData {
    type Params = etcd_operations::data::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_operations::data::run(params, context)
    }
}
