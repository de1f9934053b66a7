//! The Ansible module `etcd_consumer`: keeps the files of an application that uses a cluster up to date, and lets it read
//! them again.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdConsumer;

impl Module for EtcdConsumer {
    type Params = etcd_consumers::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_consumers::run(params, context)
    }
}
