//! The steps of role `etcd_maintain`.

use crate::common::disk_space::Spaces;
use crate::common::steps::StepList;
use etcd_facts::AlarmKind;
use serde::Serialize;

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// Do the [`ClusterWork`] of a cluster that serves.
    Maintain,
    Snapshot,
    Stop,
    Start,
    /// Ask the hosts that are not in the run whether they are going to shut down.
    InspectOthers,
    /// Inspect the hosts, and plan again.
    PlanReboots,
    AwaitConsumers,
    /// Run the user's tasks, and reboot.
    MaintainHost {
        wave: usize,
    },
    /// Delete the records, so that the next run starts from the beginning.
    FinishReboots,
}

/// The plan.
#[derive(Debug, Default)]
pub(super) struct Maintenance {
    pub(super) steps: StepList<Action>,
    /// Clusters that one of their hosts maintains.
    pub(super) turns: Vec<ClusterWork>,
}

/// The work on a cluster, in the words of module `etcd_maintenance`.
#[derive(Debug, Default, Serialize)]
pub(crate) struct ClusterWork {
    pub(super) cluster: String,
    /// The host that does it.
    pub(super) host: String,
    pub(super) compact: bool,
    pub(super) defragment: bool,
    /// A member is left alone if not more than this percentage of its database is unused.
    pub(super) unused_above: i64,
    /// The free space of the members whose hosts were inspected. The others are not defragmented.
    pub(super) space: Spaces,
    pub(super) disarm: Vec<AlarmKind>,
    /// The ID of the member that becomes the leader; empty if the leader stays.
    pub(super) leader: String,
    pub(super) quota: i64,
}
