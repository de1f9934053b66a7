//! The request: the options of the run, the results of its tasks, and the previous plan.

use crate::common::answers::{HostResults, LoopResults};
use crate::common::steps::Delegation;
use etcd_errors::{Force, Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Hashes, Salvaged, Tried};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The options of the run, the facts, and the results of earlier steps.
#[derive(Debug, Deserialize)]
pub struct RecoveryRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    pub(super) observed: HostResults,
    /// The host whose data a cluster without quorum continues with. Empty if it is not set.
    pub(super) from: String,
    /// The snapshot to restore. Empty if it is not set.
    pub(super) snapshot: String,
    /// The variable that has named it: a time or a revision stands for a snapshot too.
    pub(super) source_variable: String,
    /// The hosts of the run.
    pub(super) hosts: Vec<String>,
    /// Whether only the data of the members was found, and nothing with which a run could start them.
    pub(super) unsupervised: bool,
    /// The results of `etcd_service` for members that were started.
    started: BTreeMap<String, Tried>,
    /// The result of `etcd_salvage`.
    pub(super) salvaged: HostResults<Salvaged>,
    /// The results of `etcd_info` for clusters whose hashes were queried. They are the same on each host.
    compared: LoopResults<OfCluster>,
    /// The previous plan. `None` in the first pass.
    pub(super) recovery: Option<Last>,
}

/// Values of `etcd_force` that may apply to only one cluster or member.
const FOR_ONE: [Force; 6] =
    [Force::Replace, Force::Unreachable, Force::Remove, Force::Damaged, Force::Salvage, Force::RootPassword];

impl RecoveryRequest {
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

    /// Whether the user has named a host or a snapshot with whose data the cluster continues.
    pub(super) fn names_data(&self) -> bool {
        !self.from.is_empty() || !self.snapshot.is_empty()
    }

    /// What a restore would restore, for messages.
    pub(super) fn source(&self) -> String {
        match self.source_variable.strip_prefix("etcd_restore_") {
            Some(kind) => format!("the recording up to the {kind} {}", self.snapshot),
            None => format!("the snapshot {}", self.snapshot),
        }
    }

    /// The host on which the last pass has salvaged.
    pub(super) fn salvaged_on(&self) -> Option<&str> {
        self.recovery.as_ref().map(|last| last.salvage.as_str()).filter(|host| !host.is_empty())
    }

    /// Whether the run is past its first pass.
    pub(crate) fn has_repaired(&self) -> bool {
        self.passes() > 0
    }

    /// The number of passes that this run has made.
    pub(super) fn passes(&self) -> u32 {
        self.recovery.as_ref().map_or(0, |last| if last.compare.is_empty() { last.passes + 1 } else { last.passes })
    }

    /// Members that could not be started, by host. Errors of members that have joined since belong to their old data.
    pub(super) fn tried(&self) -> BTreeMap<&String, &Tried> {
        // In the first pass, registered results come from an earlier play.
        let Some(last) = &self.recovery else { return BTreeMap::new() };
        let mut tried = BTreeMap::from_iter(&last.tried);
        if last.compare.is_empty() {
            tried.extend(self.started.iter().filter(|(host, tried)| tried.failed && last.start.contains(*host)));
            tried.retain(|host, _| !last.join.contains(*host));
        }
        tried
    }

    /// The hashes of the members' data, if the cluster was queried.
    pub(super) fn hashes(&self, cluster: &str) -> Option<serde_json::Result<Hashes>> {
        let result = self.compared.all().filter(|of| of.item.cluster == cluster).last()?;
        Some(Hashes::deserialize(&result.etcd["cluster"]["hashes"]))
    }
}

#[derive(Debug, Deserialize)]
struct OfCluster {
    item: Delegation,
    etcd: Value,
}

/// The relevant part of the previous plan.
#[derive(Debug, Deserialize)]
pub(super) struct Last {
    passes: u32,
    tried: BTreeMap<String, Tried>,
    /// If this is not empty, the previous pass changed nothing.
    compare: Vec<Delegation>,
    join: BTreeSet<String>,
    /// Results for other hosts are still registered from an earlier pass.
    #[serde(default)]
    start: BTreeSet<String>,
    #[serde(default)]
    salvage: String,
    /// The clusters whose logins an earlier pass has tried to repair.
    #[serde(default)]
    pub(super) logins_tried: BTreeSet<String>,
    /// The summary of the earlier passes.
    #[serde(default)]
    pub(super) done: Vec<String>,
}
