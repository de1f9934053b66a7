//! The request: the options of the run, the results of its tasks, and the previous plan.

use super::{Delegation, Hashes, Request};
use crate::answers::{Answers, Loops};
use etcd_facts::{Cluster, Tried};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

impl Request {
    /// What a restore would restore, for messages.
    pub(super) fn source(&self) -> String {
        match self.source_variable.strip_prefix("etcd_restore_") {
            Some(kind) => format!("the recording up to the {kind} {}", self.snapshot),
            None => format!("the snapshot {}", self.snapshot),
        }
    }

    /// Whether the run is past its first pass.
    pub(crate) fn has_repaired(&self) -> bool {
        self.passes > 0
    }
}

/// The request in the format of the role.
#[derive(Debug, Deserialize)]
pub(super) struct Options {
    clusters: BTreeMap<String, Cluster>,
    observed: Answers,
    hosts: Vec<String>,
    from: String,
    snapshot: String,
    source_variable: String,
    /// The results of `etcd_service` for members that were started.
    started: BTreeMap<String, Tried>,
    /// The results of `etcd_info` for clusters whose hashes were queried. They are the same on each host.
    compared: Loops<OfCluster>,
    /// The previous plan. `None` in the first pass.
    recovery: Option<Last>,
}

#[derive(Debug, Deserialize)]
struct OfCluster {
    item: Delegation,
    etcd: Value,
}

/// The relevant part of the previous plan.
#[derive(Debug, Deserialize)]
struct Last {
    passes: u32,
    tried: BTreeMap<String, Tried>,
    /// If this is not empty, the previous pass changed nothing.
    compare: Vec<Delegation>,
    join: BTreeSet<String>,
    /// Results for other hosts are still registered from an earlier pass.
    #[serde(default)]
    start: BTreeSet<String>,
    #[serde(default)]
    logins_tried: BTreeSet<String>,
    #[serde(default)]
    done: Vec<String>,
}

impl Last {
    /// The number of passes so far, and the members that could not be started. Errors of members that have joined since
    /// belong to their old data.
    fn so_far(mut self, started: BTreeMap<String, Tried>) -> (u32, BTreeMap<String, Tried>) {
        if !self.compare.is_empty() {
            return (self.passes, self.tried);
        }
        self.tried.extend(started.into_iter().filter(|(host, tried)| tried.failed && self.start.contains(host)));
        self.tried.retain(|host, _| !self.join.contains(host));
        (self.passes + 1, self.tried)
    }
}

impl From<Options> for Request {
    fn from(options: Options) -> Self {
        let Options { clusters, observed, hosts, from, snapshot, source_variable, started, compared, recovery } =
            options;
        let (logins_tried, done) =
            recovery.as_ref().map(|last| (last.logins_tried.clone(), last.done.clone())).unwrap_or_default();
        // In the first pass, registered results come from an earlier play.
        let (passes, tried) = recovery.map(|last| last.so_far(started)).unwrap_or_default();
        let hashes = compared
            .all()
            .map(|of| (of.item.cluster.clone(), Hashes::deserialize(&of.etcd["cluster"]["hashes"]).ok()))
            .collect();
        Self { clusters, observed, from, snapshot, source_variable, tried, logins_tried, hashes, hosts, passes, done }
    }
}
