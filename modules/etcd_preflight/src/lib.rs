//! The Ansible module `etcd_preflight`: measures whether a host is ready for etcd.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdPreflight;

impl Module for EtcdPreflight {
    type Params = etcd_observed::preflight::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_observed::preflight::run(params, context)
    }
}
