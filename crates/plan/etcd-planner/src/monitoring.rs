//! Plans `state=monitor`: the members' autopilot, and the monitoring servers.

use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::monitors::{Servers, Update};
use crate::common::steps::{RoleSteps, StepList, Tag};
use crate::common::{authorities, jobs};
use etcd_errors::{Failure, Findings, Playbook, refusal};
use etcd_facts::{Cluster, Context, Monitored};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct MonitoringRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    observed: HostResults,
    monitored: BTreeMap<String, Monitored>,
    servers: Servers,
    /// Without any, only the certificates are checked.
    tags: Vec<Tag>,
}

/// What a step does, in the order in which a run does it.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
enum Action {
    ApplyJobs,
    /// Write the files and certificates of the monitoring servers.
    Register,
}

/// The result of `state=monitor`.
#[derive(Debug, Serialize)]
pub struct MonitoringPlan<'a> {
    #[serde(flatten)]
    steps: RoleSteps<Action>,
    monitors: Vec<Update<'a>>,
}

/// Plans `state=monitor`.
pub fn plan<'a>(
    request: &'a MonitoringRequest,
    context: &Context,
    findings: &mut Findings,
) -> Result<MonitoringPlan<'a>, Failure> {
    let configures = request.tags.contains(&Tag::EtcdMonitorConf);
    if configures || request.tags.is_empty() {
        check(request, findings);
    }
    findings.problems.extend(request.servers.useless().filter(|_| configures));
    let mut steps = StepList::default();
    if request.tags.iter().any(|tag| matches!(tag, Tag::EtcdAutopilot | Tag::EtcdMetrics)) {
        steps = jobs::plan(Action::ApplyJobs, &request.clusters, &request.observed, findings);
    }
    findings.report()?;
    if let Some(host) = request.clusters.values().find_map(|cluster| cluster.hosts.first()).filter(|_| configures) {
        steps.add(Action::Register, host).rows(request.servers.rows());
    }
    Ok(MonitoringPlan { steps: steps.for_role(context, Vec::new()), monitors: request.servers.updates(true) })
}

/// Refuses to give the servers certificates that the members would reject.
fn check(request: &MonitoringRequest, findings: &mut Findings) {
    for (name, cluster) in &request.clusters {
        if !request.monitored.get(name).is_some_and(is_certified_by_runs) {
            continue;
        }
        if let Some(first) = cluster.members.first().filter(|first| first.authority.is_none()) {
            findings.problems.push(refusal!(CaMissing, name, converge = Playbook::Etcd;
                "there is no CA in {}: set etcd_pki_dir to the directory of the CA of cluster {name}, or create the cluster first with {converge}",
                first.ca_dir));
            continue;
        }
        let facts = ClusterFacts::read(cluster, &request.observed, findings);
        findings.problems.extend(authorities::not_of_the_members(&facts, "the monitoring servers"));
    }
}

fn is_certified_by_runs(cluster: &Monitored) -> bool {
    cluster.tls && cluster.files.is_none() && cluster.certificate.is_some()
}
