//! The Ansible module `etcd_member`: a member of a cluster as desired state.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdMember;

impl Module for EtcdMember {
    type Params = etcd_operations::member::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_operations::member::run(params, context)
    }
}
