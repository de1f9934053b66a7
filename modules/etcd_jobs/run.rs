//! Chooses the operation for a `state`.

use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_scheduled::JobsRequest;
use serde::Deserialize;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Params {
    Present(JobsRequest),
    Absent {},
}

pub(crate) fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    Ok(match params {
        Params::Present(request) => etcd_scheduled::apply(request, context)?.untyped(),
        Params::Absent {} => etcd_scheduled::remove_all(context)?.untyped(),
    })
}
