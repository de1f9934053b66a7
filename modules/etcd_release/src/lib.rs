//! The Ansible module `etcd_release`: installs an etcd release on a host, from an archive or from packages.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdRelease;

impl Module for EtcdRelease {
    type Params = etcd_operations::release::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_operations::release::run(params, context)
    }
}
