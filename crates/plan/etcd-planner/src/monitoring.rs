//! Plans `state=monitor`: the members' timer, and the monitoring servers.

use crate::common::answers::Answers;
use crate::common::monitors::Servers;
use crate::common::observed::read;
use crate::common::steps::{StepList, Tag};
use crate::common::{authorities, jobs};
use crate::start::Action;
use etcd_errors::{Failure, Findings, Playbook, refusal};
use etcd_facts::{Cluster, Context, Monitored, Outcome};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    observed: Answers,
    monitored: BTreeMap<String, Monitored>,
    servers: Servers,
    /// Without any, only the certificates are checked.
    tags: Vec<Tag>,
}

pub(crate) fn run(request: &Request, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let configures = request.tags.contains(&Tag::EtcdMonitorConf);
    if configures || request.tags.is_empty() {
        check(request, findings);
    }
    findings.problems.extend(request.servers.useless().filter(|_| configures));
    let mut steps = StepList::default();
    if request.tags.contains(&Tag::EtcdMetrics) {
        steps = jobs::plan(Action::ApplyJobs, &request.clusters, &request.observed, findings);
    }
    findings.report()?;
    if let Some(host) = request.clusters.values().find_map(|cluster| cluster.hosts.first()).filter(|_| configures) {
        steps.add(Action::Register, host).rows(request.servers.rows());
    }
    Ok(steps.outcome(context, Vec::new()).with("monitors", request.servers.updates(true)))
}

/// Refuses to give the servers certificates that the members would reject.
fn check(request: &Request, findings: &mut Findings) {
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
        let observed = read(cluster, &request.observed, findings);
        findings.problems.extend(authorities::not_of_the_members(cluster, &observed, "the monitoring servers"));
    }
}

fn is_certified_by_runs(cluster: &Monitored) -> bool {
    cluster.tls && cluster.files.is_none() && cluster.certificate.is_some()
}
