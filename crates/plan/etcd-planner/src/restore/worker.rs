//! Plans `state=worker`: chooses the host for work that any member can do, such as comparing a snapshot with the cluster.

use crate::common::answers::Answers;
use etcd_errors::{Failure, Fault};
use etcd_facts::backup::Index;
use etcd_facts::{Cluster, Outcome};
use itertools::Itertools;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The request.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    indexed: Answers<Index>,
}

pub(crate) fn run(request: &Request) -> Result<Outcome, Failure> {
    let Request { clusters, indexed } = request;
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
    Ok(Outcome::new(false).with("host", host).with("reachable", Vec::from_iter(indexed.found.keys())))
}
