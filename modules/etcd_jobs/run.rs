//! Chooses the operation for a `state`.

use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_scheduled::{HostJobsRequest, TestMessageRequest};
use serde::Deserialize;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum JobsOptions {
    Present(HostJobsRequest),
    Absent {},
    Tested(TestMessageRequest),
}

pub(crate) fn run(params: JobsOptions, context: &Context) -> Result<Outcome, Failure> {
    Ok(match params {
        JobsOptions::Present(request) => etcd_scheduled::apply(request, context)?.untyped(),
        JobsOptions::Absent {} => etcd_scheduled::remove_all(context)?.untyped(),
        JobsOptions::Tested(request) => etcd_scheduled::send_test_message(&request, context)?.untyped(),
    })
}
