//! The steps of an upgrade, and the versions of each cluster and host.

use crate::common::steps::{Row, StepList};
use serde::Serialize;
use std::collections::BTreeMap;

/// What a step does, in the order in which a run does it. The role has a file of tasks with each name.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// Unpack the release. Nothing stops before all hosts have it, and each cluster is saved.
    Install,
    /// Unpack a release of the present series too, for its etcdutl.
    InstallTools,
    Snapshot,
    /// For members that must not run with different versions: stop all, save their databases if there is no snapshot, check their
    /// data, and start all with the new release.
    StopAll,
    SaveDatabase,
    CheckData,
    StartAll,
    /// Wait until Patroni knows a second member.
    AwaitConsumers,
    /// At most one member of each cluster is in a wave.
    Upgrade {
        wave: usize,
    },
    /// Check the result, and plan the next version.
    PlanAgain,
}

/// The plan.
#[derive(Debug, Default)]
pub(super) struct Upgrade {
    pub(super) steps: StepList<Action>,
    /// What later plans or runs do, for the table.
    pub(super) later: Vec<Row>,
    /// The plan for each host of the inventory.
    pub(super) hosts: BTreeMap<String, HostPlan>,
    pub(super) clusters: BTreeMap<String, ClusterPlan>,
    /// How many clusters of a single member have waves.
    singles: usize,
    /// Whether an interrupted upgrade is continued, after which the cluster has to be planned again.
    pub(super) resumes: bool,
}

/// The plan for one host.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct HostPlan {
    /// Whether a downgrade of its cluster ends that was not carried out.
    pub(super) ends_downgrade: bool,
    /// Whether it is restarted without a check of the other members: there is no leader to ask or, in check mode, a real
    /// run would have started the member that is down.
    pub(super) unguarded: bool,
    /// The version that runs, or the installed one if the member is down.
    pub(super) from: Option<String>,
    /// The version after this step. `None` if the host has no member.
    pub(super) to: Option<String>,
    /// Whether its data has to be checked for content of the v2 store, once its member is stopped.
    pub(super) checks_v2_store: bool,
    /// The release whose etcdutl does that, if the host has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) tools: Option<String>,
    /// How keys of its configuration change, one message for each.
    pub(super) translated: Vec<String>,
}

/// The plan for one cluster.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ClusterPlan {
    /// The hosts with each version.
    pub(super) versions: BTreeMap<String, Vec<String>>,
    /// The version that its members get in this step. `None` if there is nothing to do.
    pub(super) next: Option<String>,
    /// The versions that follow, each in a step of its own.
    pub(super) remaining: Vec<String>,
    /// Hosts that are upgraded in the next run, because of `etcd_upgrade_pause_after`.
    pub(super) waiting: Vec<String>,
}

impl Upgrade {
    /// The first wave of a cluster. One with a single member does not serve meanwhile, so these take turns.
    pub(super) fn first_wave(&mut self, members: usize) -> usize {
        if members != 1 {
            return 0;
        }
        self.singles += 1;
        self.singles - 1
    }

    /// The versions of the clusters.
    pub(super) fn versions(&self) -> Vec<String> {
        let line = |(name, cluster): (&String, &ClusterPlan)| {
            let versions = cluster.versions.iter().map(|(version, hosts)| format!("{version} on {}", hosts.join(", ")));
            format!("cluster {name} has etcd {}", versions.collect::<Vec<_>>().join("; "))
        };
        self.clusters.iter().map(line).collect()
    }
}
