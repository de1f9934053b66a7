//! The request of `state=remove`.

use crate::common::answers::HostResults;
use etcd_errors::{Command, Refusal, refusal};
use etcd_facts::{Cluster, Steps};
use itertools::Itertools;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct RemovalRequest {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// The results of `etcd_info` on the hosts of the run.
    pub(super) observed: HostResults,
    /// The results of `etcd_info` on members outside of the run.
    pub(super) outside: HostResults,
    /// The hosts of the run.
    pub(super) hosts: Vec<String>,
    /// `etcd_rm_members`: members that are no longer in the inventory, by name, address or ID. If set, the hosts of the
    /// run are not removed.
    pub(super) members: Option<Value>,
    /// The steps that the tags select. `all` includes every step, independent of the tags.
    pub(super) steps: Steps,
    pub(super) all: bool,
    /// Whether the run has no `-l`.
    without_limit: bool,
    /// The hosts of the group `infra`, and the files with the members' scrape targets on them.
    pub(super) monitors: Vec<String>,
    pub(super) targets: Vec<Target>,
}

/// A file with the scrape targets of one member, which has the member's name.
#[derive(Debug, Deserialize)]
pub(super) struct Target {
    pub(super) path: PathBuf,
}

/// Parses `etcd_rm_members`: a list, or a comma-separated string from the command line.
pub(super) fn named(members: &Value) -> Result<Vec<String>, Refusal> {
    let one = |name: &Value| etcd_config::catalogue::text(name).map(|name| name.trim().to_owned());
    let names: Option<Vec<String>> = match members {
        Value::Array(names) => names.iter().map(one).collect(),
        names => one(names).map(|names| names.split(',').map(|name| name.trim().to_owned()).collect()),
    };
    names.ok_or_else(|| {
        refusal!(InvalidMembers, "";
            "etcd_rm_members is {members}: use a list of names, addresses or IDs, or a string with commas")
    })
}

impl RemovalRequest {
    /// Whether members are removed from their cluster.
    pub(super) fn leaves(&self) -> bool {
        self.all || self.steps.leave
    }

    /// Whether data is deleted.
    pub(super) fn deletes(&self) -> bool {
        self.all || self.steps.data
    }

    /// Whether members are stopped.
    pub(super) fn stops(&self) -> bool {
        self.all || self.steps.stop
    }

    /// Refuses to end several clusters only because `-l` was forgotten.
    pub(super) fn unselected(&self) -> Option<Refusal> {
        let names = self.clusters.keys().collect_vec();
        let ends_all = self.without_limit && self.members.is_none() && (self.stops() || self.deletes());
        let first = names.first().filter(|_| ends_all && names.len() > 1)?;

        Some(refusal!(SeveralClusters, names.iter().join(","), one = Command::again().limit(first),
            all = Command::again().limit("all");
            "the run has no -l, and would remove the clusters {}: select one, as in {one}; to remove all of them: {all}",
            names.iter().join(" and ")))
    }

    /// Whether a last snapshot is taken.
    pub(super) fn saves(&self) -> bool {
        self.all || self.steps.snapshot
    }
}
