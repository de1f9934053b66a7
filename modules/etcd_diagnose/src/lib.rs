//! The Ansible module `etcd_diagnose`: collects on each host what a support thread asks for, and writes it to one file for
//! each cluster on the controller.

/// The option table and documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdDiagnose;

impl Module for EtcdDiagnose {
    type Params = ansible_protocol::Object;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_report::diagnose::run(params, context)
    }
}
