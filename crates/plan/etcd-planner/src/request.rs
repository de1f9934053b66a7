//! What a run asks the planner for.

use crate::backups::fetching::FetchRequest;
use crate::backups::{self, catalogue};
use crate::maintenance::{self, jobs};
use crate::restore::{self, ReadinessRequest, RestoreCheckRequest, keys, worker};
use crate::start::StartRequest;
use crate::start::restart::RestartRequest;
use crate::status::{self, perf, preflight, usage};
use crate::{consumers, monitoring, recovery, removal, takeover, upgrade};
use etcd_errors::{Findings, Invocation, Progress};
use etcd_facts::Cluster;
use serde::Deserialize;
use std::collections::BTreeMap;

/// The clusters, as `etcd_inventory` returned them.
type Clusters = BTreeMap<String, Cluster>;

/// A request, with a variant for each `state`.
#[derive(Debug, Deserialize)]
#[serde(tag = "state", rename_all = "snake_case")]
pub enum PlanRequest {
    /// Bring members to their desired state.
    Start(StartRequest),
    /// Plan the order of restarts.
    Restart(RestartRequest),
    /// Remove members or clusters.
    Remove(removal::RemovalRequest),
    /// Give the last snapshots of removed clusters their latest writes.
    LastSnapshot(removal::last_snapshot::LastSnapshotRequest),
    /// Restore a snapshot, or put the previous data back.
    Restore(restore::RestoreRequest),
    /// Check whether all hosts are ready for a restore: first by their predictions, then also by whether they have the snapshot.
    RestoreReady(ReadinessRequest),
    /// Check a restored cluster.
    Restored(RestoreCheckRequest),
    /// Repair clusters.
    Recover(recovery::RecoveryRequest),
    /// Upgrade clusters by one step.
    Upgrade(upgrade::UpgradeRequest),
    /// Report the state of clusters.
    Status(status::StatusRequest),
    /// Maintain, stop or start clusters, as the tags ask for.
    Maintain(maintenance::MaintenanceRequest),
    /// Find out how fast clusters are.
    Perf(perf::SpeedRequest),
    /// Choose the members whose databases are read.
    UsageReaders(usage::ReadersRequest),
    /// Report what fills databases.
    Usage(usage::UsageReportRequest),
    /// Find out whether hosts are ready for etcd.
    Preflight(preflight::PreflightCheckRequest),
    /// Install, update or remove the jobs of one role.
    Jobs(jobs::JobsPlanRequest),
    /// Check that backups can be set up.
    Backup(backups::BackupPlanRequest),
    /// Check that monitoring can be set up.
    Monitor(monitoring::MonitoringRequest),
    /// Plan the updates of applications.
    Consumers(consumers::ConsumersRequest),
    /// Choose the newest snapshots, to fetch them or to run drills.
    Fetch(FetchRequest),
    /// Take over members that others have installed.
    Takeover(takeover::TakeoverRequest),
    /// List snapshots, or choose one.
    Catalogue(catalogue::CatalogueRequest),
    /// Put the changes that were read in order, or choose other timelines.
    Scanned(catalogue::scanned::ScannedRequest),
    /// Show the changes that were read from recordings.
    History(catalogue::history::HistoryRequest),
    /// Check a request to put keys back.
    Keys(keys::KeysCheckRequest),
    /// Choose a host for work that any member can do.
    Worker(worker::WorkerRequest),
}

impl PlanRequest {
    /// The findings with which a plan begins. It also lets messages know the clusters that are no group of the inventory.
    #[must_use]
    pub fn begin(&self) -> Findings {
        let clusters = self.clusters().into_iter().flat_map(|clusters| clusters.values());
        Invocation::has_ungrouped(
            clusters.filter(|cluster| cluster.ungrouped).map(|cluster| (&cluster.name, &cluster.hosts)),
        );
        Findings::new(self.progress())
    }

    /// What the run has changed before this plan.
    fn progress(&self) -> Progress {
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
    fn clusters(&self) -> Option<&Clusters> {
        match self {
            Self::Start(StartRequest { clusters, .. })
            | Self::Restart(RestartRequest { clusters, .. })
            | Self::Remove(removal::RemovalRequest { clusters, .. })
            | Self::LastSnapshot(removal::last_snapshot::LastSnapshotRequest { clusters, .. })
            | Self::Restore(restore::RestoreRequest { clusters, .. })
            | Self::Restored(RestoreCheckRequest { clusters, .. })
            | Self::Recover(recovery::RecoveryRequest { clusters, .. })
            | Self::Upgrade(upgrade::UpgradeRequest { clusters, .. })
            | Self::Status(status::StatusRequest { clusters, .. })
            | Self::Maintain(maintenance::MaintenanceRequest { clusters, .. })
            | Self::Perf(perf::SpeedRequest { clusters, .. })
            | Self::UsageReaders(usage::ReadersRequest { clusters, .. })
            | Self::Usage(usage::UsageReportRequest { clusters, .. })
            | Self::Preflight(preflight::PreflightCheckRequest { clusters, .. })
            | Self::Jobs(jobs::JobsPlanRequest { clusters, .. })
            | Self::Backup(backups::BackupPlanRequest { clusters, .. })
            | Self::Monitor(monitoring::MonitoringRequest { clusters, .. })
            | Self::Consumers(consumers::ConsumersRequest { clusters, .. })
            | Self::Catalogue(catalogue::CatalogueRequest { clusters, .. })
            | Self::History(catalogue::history::HistoryRequest { clusters, .. })
            | Self::Keys(keys::KeysCheckRequest { clusters, .. })
            | Self::Worker(worker::WorkerRequest { clusters, .. })
            | Self::Fetch(FetchRequest { clusters, .. })
            | Self::Takeover(takeover::TakeoverRequest { clusters, .. }) => Some(clusters),
            Self::RestoreReady(_) | Self::Scanned(_) => None,
        }
    }
}
