//! The Ansible module `etcd_info`: read-only facts of a host's member and of the cluster it belongs to, in one call.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdInfo;

impl Module for EtcdInfo {
    type Params = etcd_observed::info::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_observed::info::run(params, context)
    }
}
