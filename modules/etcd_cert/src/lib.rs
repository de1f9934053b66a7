//! Keys, requests and certificates of etcd members, and the CA that signs them.

/// The documentation.
mod spec;

use ansible_protocol::{Context, Failure, Module, ModuleSpec, Outcome};

/// The module.
pub struct EtcdCert;

impl Module for EtcdCert {
    type Params = etcd_pki::Params;
    const SPEC: ModuleSpec = spec::SPEC;

    fn run(params: Self::Params, context: &Context) -> Result<Outcome, Failure> {
        etcd_pki::run(params, context)
    }
}
