//! The parameters of each `state`.

use crate::common::answers::Answers;
use crate::common::jobs;
use crate::common::monitors::Servers;
use crate::common::steps::Tag;
use crate::restore::{self, keys};
use crate::status::{self, perf, preflight, usage};
use crate::{backups, catalogue, consumers, fetching, maintenance, monitoring, recovery, removal, takeover, upgrade};
use etcd_errors::Progress;
use etcd_facts::desired::Desired;
use etcd_facts::{Cluster, Object, Steps};
use serde::{Deserialize, Deserializer};
use std::collections::BTreeMap;

/// The clusters, as `etcd_inventory` returned them.
type Clusters = BTreeMap<String, Cluster>;

/// The parameters, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum Params {
    /// Bring members to their desired state.
    Start(Start),
    /// Plan the order of restarts.
    Restart(Restart),
    /// Remove members or clusters.
    Remove(removal::Request),
    /// Give the last snapshots of removed clusters their latest writes.
    LastSnapshot(removal::last_snapshot::Request),
    /// Restore a snapshot, or put the previous data back.
    Restore(restore::Request),
    /// Check whether all hosts are ready for a restore: first by their predictions, then also by whether they have the snapshot.
    RestoreReady(RestoreReady),
    /// Check a restored cluster.
    Restored(Restored),
    /// Repair clusters.
    Recover(recovery::Request),
    /// Upgrade clusters by one step.
    Upgrade(upgrade::Request),
    /// Report the state of clusters.
    Status(status::Input),
    /// Maintain, stop or start clusters, as the tags ask for.
    Maintain(maintenance::Request),
    /// Find out how fast clusters are.
    Perf(perf::Input),
    /// Choose the members whose databases are read.
    UsageReaders(usage::Readers),
    /// Report what fills databases.
    Usage(usage::Request),
    /// Find out whether hosts are ready for etcd.
    Preflight(preflight::Input),
    /// Install, update or remove the jobs of one role.
    Jobs(jobs::Request),
    /// Check that backups can be set up.
    Backup(backups::Request),
    /// Check that monitoring can be set up.
    Monitor(monitoring::Request),
    /// Plan the updates of applications.
    Consumers(consumers::Request),
    /// Choose the newest snapshots, to fetch them or to run drills.
    Fetch(Fetch),
    /// Take over members that others have installed.
    Takeover(takeover::Request),
    /// List snapshots, or choose one.
    Catalogue(catalogue::Request),
    /// Put the changes that were read in order, or choose other timelines.
    Scanned(catalogue::scanned::Request),
    /// Show the changes that were read from recordings.
    History(catalogue::history::Scanned),
    /// Check a request to put keys back.
    Keys(keys::Request),
    /// Choose a host for work that any member can do.
    Worker(crate::restore::worker::Request),
}

impl Params {
    /// What the run has changed before this plan.
    pub(crate) fn progress(&self) -> Progress {
        match self {
            Self::Start(start) if start.recovers => Progress::Rejoining,
            Self::Start(start) if start.round > 0 => Progress::LaterRound,
            Self::Recover(recovery) if recovery.has_repaired() => Progress::Repaired,
            Self::Upgrade(upgrade) if upgrade.has_begun() => Progress::Upgraded,
            Self::Consumers(_) | Self::LastSnapshot(_) => Progress::PerRefusal,
            _ => Progress::Unchanged,
        }
    }

    /// The clusters of the run.
    pub(crate) fn clusters(&self) -> Option<&Clusters> {
        match self {
            Self::Start(Start { clusters, .. })
            | Self::Restart(Restart { clusters, .. })
            | Self::Remove(removal::Request { clusters, .. })
            | Self::LastSnapshot(removal::last_snapshot::Request { clusters, .. })
            | Self::Restore(restore::Request { clusters, .. })
            | Self::Restored(Restored { clusters, .. })
            | Self::Recover(recovery::Request { clusters, .. })
            | Self::Upgrade(upgrade::Request { clusters, .. })
            | Self::Status(status::Input { clusters, .. })
            | Self::Maintain(maintenance::Request { clusters, .. })
            | Self::Perf(perf::Input { clusters, .. })
            | Self::UsageReaders(usage::Readers { clusters, .. })
            | Self::Usage(usage::Request { clusters, .. })
            | Self::Preflight(preflight::Input { clusters, .. })
            | Self::Jobs(jobs::Request { clusters, .. })
            | Self::Backup(backups::Request { clusters, .. })
            | Self::Monitor(monitoring::Request { clusters, .. })
            | Self::Consumers(consumers::Request { clusters, .. })
            | Self::Catalogue(catalogue::Request { clusters, .. })
            | Self::History(catalogue::history::Scanned { clusters, .. })
            | Self::Keys(keys::Request { clusters, .. })
            | Self::Worker(crate::restore::worker::Request { clusters, .. })
            | Self::Fetch(Fetch { clusters, .. })
            | Self::Takeover(takeover::Request { clusters, .. }) => Some(clusters),
            Self::RestoreReady(_) | Self::Scanned(_) => None,
        }
    }
}

/// The parameters of `state=start`.
#[derive(Debug, Deserialize)]
pub struct Start {
    pub(crate) clusters: Clusters,
    /// The results of `etcd_info`.
    pub(crate) observed: Answers,
    /// The results of `etcd_info` on members outside of the run.
    pub(crate) outside: Answers,
    /// Without it, the plan has no options for `etcd_conf`.
    pub(crate) desired: BTreeMap<String, Desired>,
    /// The monitoring hosts, and what the run has found on them.
    pub(crate) monitors: Vec<String>,
    pub(crate) servers: Servers,
    pub(crate) steps: Steps,
    /// Whether the run starts members.
    pub(crate) starts: bool,
    /// Hosts of the run that are in other batches.
    pub(crate) batched: Vec<String>,
    /// Whether the run has queried the clusters, as its first plan asked.
    pub(crate) inspected: bool,
    pub(crate) forks: usize,
    /// How many rounds of a move to TLS or a rotation the run has had.
    pub(crate) round: usize,
    /// The summary of those rounds.
    pub(crate) done: Vec<String>,
    /// Whether a recovery has called the role, after changes of its own.
    pub(crate) recovers: bool,
}

/// The parameters of `state=restart`.
#[derive(Debug, Deserialize)]
pub struct Restart {
    pub(crate) clusters: Clusters,
    /// The results of `etcd_service`, by host.
    #[serde(deserialize_with = "without_skipped")]
    pub(crate) restarts: BTreeMap<String, etcd_facts::Restart>,
}

fn without_skipped<'de, D: Deserializer<'de>>(results: D) -> Result<BTreeMap<String, etcd_facts::Restart>, D::Error> {
    let mut results = Object::deserialize(results)?;
    results.retain(|_, result| result["skipped"] != true);
    serde_json::from_value(results.into()).map_err(serde::de::Error::custom)
}

/// The parameters of `state=restore_ready`.
#[derive(Debug, Deserialize)]
pub struct RestoreReady {
    pub(crate) restore: restore::Plan,
    /// The results of `etcd_snapshot` in check mode.
    pub(crate) predicted: restore::Replies,
    /// The results of `etcd_data` in check mode, if previous data is put back.
    pub(crate) returned: restore::Replies,
    /// The results of `etcd_send`.
    pub(crate) sent: restore::Replies,
}

/// The parameters of `state=restored`.
#[derive(Debug, Deserialize)]
pub struct Restored {
    pub(crate) clusters: Clusters,
    pub(crate) observed: Answers,
    pub(crate) restore: restore::Plan,
    /// The results of `etcd_data` on hosts whose previous data was put back, and on those that had none.
    pub(crate) returned: BTreeMap<String, restore::Moved>,
    pub(crate) emptied: BTreeMap<String, restore::Moved>,
}

/// The parameters of `state=fetch`.
#[derive(Debug, Deserialize)]
pub struct Fetch {
    pub(crate) clusters: Clusters,
    /// The results of `etcd_backup`, by host.
    pub(crate) listed: BTreeMap<String, fetching::Answer>,
    /// `etcd_snapshot_cluster_id`.
    pub(crate) cluster_id: String,
    pub(crate) tags: Vec<Tag>,
}
