//! The steps of role `etcd_recover`, and the report.

use super::request::RecoveryRequest;
use crate::common::disk_space::Spaces;
use crate::common::kubernetes::Release;
use crate::common::leaving::Leaving;
use crate::common::steps::{Delegation, StepList, Task};
use etcd_errors::Refusal;
use etcd_facts::Tried;
use itertools::Itertools;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// What a step does, in the order in which a pass does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// Compare the members' data, which may differ even if all serve, and plan with the result.
    Compare,
    /// Before the first change of the run.
    Pause,
    RepairLogins,
    ResetPassword,
    MoveMember,
    /// Write the files and certificates of members that all have new addresses.
    Readdress,
    /// Before the API servers start, because nothing would show an interrupted run that it is still due afterwards.
    RestartKubelets,
    StartControlPlane,
    AwaitApiServers,
    /// Give a static pod's host the programs of `etcd_archive`.
    UnpackPrograms {
        release: Release,
    },
    /// Start members, which may be enough.
    Start,
    StopControlPlane,
    Stop,
    /// Make a snapshot from the data of the stopped members.
    Salvage,
    /// The member has to serve before the data of any other one is changed.
    ForceNewCluster,
    RenameData,
    Leave,
    /// Late, so that the alarm remains while any member may have wrong data.
    Disarm,
    /// Save the earlier values of keys, which the next step deletes.
    Snapshot,
    FreeSpace,
    Join,
    JoinSupervised,
    /// In check mode the member is still in the list, and its data still exists, so role `etcd` would predict something else.
    PredictJoin,
    /// Inspect, and plan the next pass.
    PlanAgain,
    Restore,
    /// Make new data directories for members that no run can start.
    HandOver,
    /// Fail with the problems that only the user can solve.
    GiveUp,
}

impl Action {
    pub(super) fn joins(self) -> bool {
        matches!(self, Self::Join | Self::JoinSupervised)
    }
}

/// The plan. Each pass gets the plan of the previous one.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Recovery {
    /// The number of earlier passes, and the members that could not be started.
    pub(super) passes: u32,
    pub(super) tried: BTreeMap<String, Tried>,
    /// The clusters whose logins this pass or an earlier one tries to repair.
    pub(super) logins_tried: BTreeSet<String>,
    /// Messages: the problems, the planned repairs, and the problems that only the user can solve.
    pub(super) found: Vec<String>,
    pub(super) intends: Vec<String>,
    #[serde(serialize_with = "Refusal::serialize_messages")]
    pub(super) left: Vec<Refusal>,
    /// The summary of this pass and the earlier ones.
    pub(super) done: Vec<String>,
    /// The repairs of this pass.
    #[serde(skip)]
    pub(super) steps: StepList<Action>,
    /// The hosts on which this pass starts a member.
    pub(super) start: Vec<String>,
    /// The hosts that join as new members in this pass.
    pub(super) join: Vec<String>,
    /// Clusters whose members' data has to be compared before anything else is planned.
    pub(super) compare: Vec<Delegation>,
    /// Clusters whose `CORRUPT` alarm is disarmed.
    pub(super) disarm: Vec<Delegation>,
    /// Members to remove from their cluster, in this order.
    pub(super) leaving: Vec<Leaving>,
    /// Hosts whose data is renamed, and its owner.
    pub(super) aside: BTreeMap<String, DataOwner>,
    /// Clusters that have to free space.
    pub(super) space: Vec<Delegation>,
    /// The hosts that save a snapshot of those clusters first, and where.
    pub(super) snapshot_dirs: BTreeMap<String, PathBuf>,
    /// The free space of their members, by cluster.
    pub(super) disks: BTreeMap<String, Spaces>,
    /// The cluster that role `etcd_restore` restores from the snapshot. Empty if there is none.
    pub(super) restore: String,
    /// The host on which this pass salvages. Empty if it does not.
    pub(super) salvage: String,
    /// The result of a salvage as `HOST:FILE`, if that is the snapshot to restore.
    pub(super) salvaged: String,
    /// The options of `etcd_snapshot` for each host that gets a new data directory beside its old one.
    pub(super) repaired: BTreeMap<String, Repaired>,
    /// Whether all hosts of the run were inspected.
    pub(super) complete: bool,
}

/// The owner of data. Unknown if the data cannot be read.
#[derive(Clone, Debug, Serialize)]
pub(super) struct DataOwner {
    pub(super) member_id: Option<String>,
    pub(super) cluster_id: Option<String>,
    pub(super) unreadable: bool,
}

impl Recovery {
    /// Adds a repair, unless the host has it already.
    pub(super) fn add(&mut self, action: Action, host: &str, what: &str) {
        if !self.steps.has(action, host) {
            self.steps.add(action, host).changes(what, "");
        }
    }

    /// The role goes on if the member does not start.
    pub(super) fn start(&mut self, host: &str) {
        self.add(Action::Start, host, "try to start etcd");
    }

    pub(super) fn stop(&mut self, host: &str) {
        self.add(Action::Stop, host, "stop etcd");
    }

    /// The repairs, and what follows them: another pass, or the end of the run.
    pub(super) fn tasks(&self, check_mode: bool) -> Vec<Task<Action>> {
        if !self.compare.is_empty() {
            return vec![Task::of_run(Action::Compare)];
        }
        let mut tasks = self.steps.tasks(check_mode);
        if self.steps.is_empty() || check_mode {
            tasks.extend((!self.restore.is_empty()).then(|| Task::of_run(Action::Restore)));
            tasks.extend((!self.repaired.is_empty()).then(|| Task::of_run(Action::HandOver)));
            tasks.extend((!self.left.is_empty()).then(|| Task::of_run(Action::GiveUp)));
        } else {
            tasks.push(Task::of_run(Action::PlanAgain));
        }
        tasks
    }

    /// The report before each pass, and after the last one. Problems that only the user can solve are reported at the end.
    pub(super) fn report(&self, asked: &RecoveryRequest) -> Vec<String> {
        if !self.compare.is_empty() {
            return Vec::new();
        }
        if !self.steps.is_empty() || !self.restore.is_empty() || !self.salvage.is_empty() {
            let left = self.left.iter().map(|left| &left.message);
            let found = self.found.iter().chain(left).map(|text| format!("found: {text}"));
            return found.chain(self.intends.iter().map(|text| format!("plan: {text}"))).collect();
        }
        let clusters = asked.clusters.keys().join(", ");
        let fine = self.left.is_empty().then(|| format!("no problems found in {clusters}"));
        self.done.iter().cloned().chain(fine).collect()
    }
}

/// The options with which `etcd_snapshot` makes the data of one member.
#[derive(Debug, Serialize)]
pub(super) struct Repaired {
    pub(super) data_dir: String,
    pub(super) name: String,
    pub(super) initial_cluster: String,
    pub(super) initial_cluster_token: String,
}
