//! Plans `state=monitor`: refuses to give monitoring servers certificates that the members would reject.

use crate::answers::Answers;
use crate::authorities;
use crate::observed::read;
use etcd_advice::{Findings, Playbook, refusal};
use etcd_facts::{Cluster, Monitored};
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    observed: Answers,
    monitored: BTreeMap<String, Monitored>,
}

pub(crate) fn check(request: &Request, findings: &mut Findings) {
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
