//! How clusters are: their members as a table, and what they need, the most urgent first. It works with hosts that do not answer.

/// The CA and the certificates.
mod certificates;
/// A cluster with the facts of its hosts.
mod cluster;
/// What a run would change.
mod differences;
/// What the checks of health get.
mod evidence;
/// What helps a full database.
mod fullness;
/// Findings about the logins on members.
mod logins;
/// What a cluster needs.
mod needs;
/// The applications that use a cluster, and the monitoring hosts.
mod other_hosts;
/// How fast clusters are.
pub mod perf;
/// Static pods.
mod pods;
/// Whether hosts are ready for etcd.
pub mod preflight;
/// Units and timers.
mod units;
/// What fills databases.
pub mod usage;

pub(crate) use cluster::ClusterStatus;

use crate::common::answers::HostResults;
use crate::common::applications::Inspections;
use crate::common::monitors::Servers;
use crate::health::HealthReport;
use etcd_errors::Findings;
use etcd_facts::Cluster;
use evidence::Described;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct StatusRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info`.
    pub(crate) observed: HostResults,
    /// The results of `etcd_consumer` on the hosts of applications, and on the controller.
    consumers: Inspections,
    local_consumers: Inspections,
    /// The results of `etcd_monitor`.
    servers: Servers,
    /// Whether to return the status as a web page too.
    pub page: bool,
}

/// The status of all clusters.
pub fn of_clusters(asked: &StatusRequest, findings: &mut Findings) -> BTreeMap<String, HealthReport> {
    let status = |(name, cluster): (&String, &Cluster)| {
        let planner = ClusterStatus::new(cluster, &asked.observed, findings);
        let mut of_other_hosts = other_hosts::of_applications(cluster, &asked.consumers);
        of_other_hosts.extend(other_hosts::of_applications(cluster, &asked.local_consumers));
        of_other_hosts.extend(asked.servers.all().filter_map(other_hosts::of_monitor));
        let inventory = Described { status: &planner, of_other_hosts };
        (name.clone(), planner.evidence().status_with(Some(&inventory)))
    };
    let clusters = asked.clusters.iter().map(status).collect();
    findings.only_warn();
    clusters
}
