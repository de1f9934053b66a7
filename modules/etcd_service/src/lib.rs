//! The Ansible module `etcd_service`: the systemd unit of a member.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdService;

impl Module for EtcdService {
    type Params = etcd_operations::service::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_operations::service::run(params, context)
    }
}
