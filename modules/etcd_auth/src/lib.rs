//! The Ansible module `etcd_auth`: a cluster's authentication, users, roles and permissions as desired state.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdAuth;

impl Module for EtcdAuth {
    type Params = etcd_rbac::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_rbac::run(params, context)
    }
}
