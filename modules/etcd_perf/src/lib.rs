//! The Ansible module `etcd_perf`: measures how fast a member is, and how fast its cluster writes.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdPerf;

impl Module for EtcdPerf {
    type Params = etcd_observed::perf::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_observed::perf::run(params, context)
    }
}
