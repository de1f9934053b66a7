//! The request: the options of the run, the results of its tasks, and the previous plan.

use crate::answers::{Answers, Loops};
use crate::steps::Delegation;
use etcd_advice::{Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Force, Hashes, Tried};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The options of the run, the facts, and the results of earlier steps.
#[derive(Debug, Deserialize)]
#[serde(from = "Options")]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    pub(super) observed: Answers,
    /// The host whose data a cluster without quorum continues with. Empty if it is not set.
    pub(super) from: String,
    /// The snapshot to restore. Empty if it is not set.
    pub(super) snapshot: String,
    /// The variable that has named it: a time or a revision stands for a snapshot too.
    pub(super) source_variable: String,
    /// Members that could not be started, by host.
    pub(super) tried: BTreeMap<String, Tried>,
    /// The clusters whose logins an earlier pass has tried to repair.
    pub(super) logins_tried: BTreeSet<String>,
    /// The hashes of the members' data, for each cluster that was queried.
    pub(super) hashes: BTreeMap<String, Option<Hashes>>,
    /// The hosts of the run.
    pub(super) hosts: Vec<String>,
    /// The number of passes that this run has made, and their summary.
    pub(super) passes: u32,
    pub(super) done: Vec<String>,
}

/// Values of `etcd_force` that may apply to only one cluster or member.
const FOR_ONE: [Force; 5] = [Force::Replace, Force::Unreachable, Force::Remove, Force::Damaged, Force::RootPassword];

impl Request {
    /// Refuses options that conflict, or may apply to only one cluster.
    pub(super) fn ambiguous(&self) -> Option<Refusal> {
        let names: Vec<&str> = self.clusters.keys().map(String::as_str).collect();
        let several = names.len() > 1;
        let first = names.first().copied().unwrap_or("etcd");
        if !self.snapshot.is_empty() && !self.from.is_empty() {
            return Some(refusal!(InvalidRecovery, first;
                "{} restores a snapshot, and etcd_recover_from continues with the data of one member: set only one of them",
                self.source_variable));
        }
        if several && !self.snapshot.is_empty() {
            return Some(refusal!(InvalidRecovery, names.join(","),
                restore = Playbook::Recover.run().limit(first).set(&self.source_variable, &self.snapshot);
                "the run includes clusters {}, and a snapshot can restore only one: select it with -l, as in {restore}",
                names.join(" and ")));
        }
        let members = || self.clusters.values().flat_map(|cluster| &cluster.members);
        let word = FOR_ONE.into_iter().find(|word| members().all(|member| member.is_forced(*word)))?;
        several.then(|| {
            refusal!(InvalidRecovery, names.join(","), recover = Playbook::Recover.run().limit(first).force(word);
                "etcd_force={word} is set for clusters {}, and may apply to only one: select it with -l, as in {recover}, or set it only for the host in question",
                names.join(" and "))
        })
    }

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
