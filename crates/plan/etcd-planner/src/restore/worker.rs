//! Plans `state=worker`: chooses the host for work that any member can do, such as comparing a snapshot with the cluster.

use crate::common::answers::HostResults;
use etcd_errors::{Failure, Fault};
use etcd_facts::Cluster;
use etcd_facts::backup::Index;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The request.
#[derive(Debug, Deserialize)]
pub struct WorkerRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    indexed: HostResults<Index>,
}

/// The result of `state=worker`.
#[derive(Debug, Serialize)]
pub struct WorkerChoice {
    host: String,
    /// All hosts that have answered.
    reachable: Vec<String>,
}

/// Plans `state=worker`.
pub fn plan(request: &WorkerRequest) -> Result<WorkerChoice, Failure> {
    let WorkerRequest { clusters, indexed } = request;
    let hosts = clusters.values().flat_map(|cluster| &cluster.hosts).filter(|host| indexed.asked(host));
    let rooms = Vec::from_iter(hosts.clone().filter_map(|host| Some((host, indexed.found.get(host)?.room?))));

    // Among similar hosts, each run chooses the same.
    let most = rooms.iter().map(|(_, room)| *room).max().unwrap_or(0);
    let Some((host, _)) = rooms.iter().find(|(_, room)| *room >= most / 2) else {
        let causes = hosts.map(|host| format!("{host} {}", indexed.why_unknown(host))).join("; ");
        return Err(Failure::new(
            Fault::Unreachable,
            format!("no host of this run answers ({causes}): bring one back"),
        ));
    };
    Ok(WorkerChoice { host: (*host).clone(), reachable: indexed.found.keys().cloned().collect() })
}
