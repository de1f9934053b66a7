//! The Ansible module `etcd_conf`: writes everything that etcd reads on a host.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdConf;

impl Module for EtcdConf {
    type Params = etcd_files::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_files::run(params, context)
    }
}
