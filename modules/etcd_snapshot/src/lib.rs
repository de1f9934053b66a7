//! The Ansible module `etcd_snapshot`: saves, verifies, restores and expires snapshots of a cluster.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdSnapshot;

impl Module for EtcdSnapshot {
    type Params = etcd_snapshots::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_snapshots::run(params, context)
    }
}
