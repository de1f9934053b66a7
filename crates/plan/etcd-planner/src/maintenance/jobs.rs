//! Plans `state=jobs`: gives the autopilot its schedule of defragmentation.

use crate::common::answers::HostResults;
use crate::common::jobs;
use etcd_errors::{Failure, Findings};
use etcd_facts::{Cluster, Context};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The parameters of `state=jobs`.
#[derive(Debug, Deserialize)]
pub struct JobsPlanRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    observed: HostResults,
}

/// What a step does, in the order in which a run does it.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
enum Action {
    ApplyJobs,
}

/// Plans `state=jobs`.
pub fn plan(request: &JobsPlanRequest, context: &Context, findings: &mut Findings) -> Result<impl Serialize, Failure> {
    let steps = jobs::plan(Action::ApplyJobs, &request.clusters, &request.observed, findings);
    findings.report()?;
    Ok(steps.for_role(context, Vec::new()))
}
