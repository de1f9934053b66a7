//! Compacts as few old revisions as make room. The snapshot that keeps them also shows which those are, and what else fills the database.

use super::Repairing;
use super::space_plan::MemberDatabase;
use crate::is_within;
use crate::observation::ObservedCluster;
use crate::recorders::{self, RecorderProgress};
use etcd_backup_program::DirectSettings;
use etcd_client::ResponseHeader;
use etcd_cluster::block_on;
use etcd_cluster::connection::Connection;
use etcd_database::{Census, Reclaimable, read_file};
use etcd_errors::Failure;
use etcd_facts::autopilot::RepairKind;
use etcd_facts::size;
use etcd_facts::usage::Breakdown;
use etcd_operations::maintenance::steps;
use etcd_planner::status::usage::{bytes, label};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::time::Duration;

/// The share of the quota that a compaction leaves in use.
const TARGET_PERCENT: i64 = 40;
/// The share of the quota that a compaction has to release, and by which the data grows before it is examined again.
const MIN_RELEASED_PERCENT: i64 = 5;
/// From this share of the quota on, what no compaction releases is a problem.
const CROWDED_PERCENT: i64 = 80;
/// After how many seconds keys may have been deleted, so that a compaction helps although the data has not grown.
const EXAMINE_AFTER_SECONDS: i64 = 3600;
/// The same, after it has advised to delete keys.
const EXAMINE_CROWDED_AFTER_SECONDS: i64 = 600;
const KEPT_SNAPSHOTS: u32 = 3;
const NAMED_PREFIXES: usize = 3;
const TIMEOUT_SECONDS: u64 = 900;
/// The key in which an API server of Kubernetes notes its compactions.
const KUBERNETES_COMPACTION: &str = "compact_rev_key";

/// The last examination of a database that is still near its quota. Each one takes a snapshot.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Examined {
    at: i64,
    revision: i64,
    /// What it has left in use, in bytes.
    in_use: i64,
    had_alarm: bool,
    /// The revision of the slowest recorder.
    recorded: Option<i64>,
    obstacle: Option<String>,
}

/// What was done, and why that is not enough.
#[derive(Default)]
pub(super) struct CompactionOutcome {
    pub done: Option<String>,
    pub obstacle: Option<String>,
}

pub(super) fn make(
    repairing: &mut Repairing<'_>,
    cluster: &ObservedCluster,
    database: &MemberDatabase,
    has_alarm: bool,
) -> Result<CompactionOutcome, Failure> {
    let (revision, has_kubernetes) = block_on(Box::pin(read_state(cluster)))?;
    // With NOSPACE, Kubernetes cannot compact, because it writes that key first.
    if has_kubernetes && !has_alarm {
        return Ok(CompactionOutcome::default());
    }
    let present = Examined {
        at: repairing.seen.now,
        revision,
        in_use: database.in_use,
        had_alarm: has_alarm,
        recorded: recorders::slowest(repairing.settings, repairing.seen).map(|recorder| recorder.revision),
        obstacle: None,
    };
    if let Some(last) = repairing.memory.repairs.examined.as_ref().filter(|last| last.still_holds(&present, database)) {
        return Ok(CompactionOutcome { done: None, obstacle: last.obstacle.clone() });
    }

    let snapshot = match take_snapshot(repairing) {
        Ok(path) => path,
        Err(failure) if failure.is_passing() => return Err(failure),
        Err(failure) => {
            let obstacle = format!("does not compact, because it cannot take a snapshot first: {failure}");
            return Ok(CompactionOutcome { done: None, obstacle: Some(obstacle) });
        }
    };
    let (outcome, in_use) = compact(repairing, cluster, database, has_alarm, &snapshot)?;
    repairing.memory.repairs.examined = Some(Examined { in_use, obstacle: outcome.obstacle.clone(), ..present });
    Ok(outcome)
}

/// Returns the outcome, and about how many bytes stay in use.
fn compact(
    repairing: &Repairing<'_>,
    cluster: &ObservedCluster,
    database: &MemberDatabase,
    has_alarm: bool,
    snapshot: &str,
) -> Result<(CompactionOutcome, i64), Failure> {
    let census = read_file(Path::new(snapshot), Census::of_file)?;
    let (breakdown, in_use) = (etcd_sources::breakdown::of(&census, NAMED_PREFIXES), census.in_use.cast_signed());
    drop(census);
    let history = read_file(Path::new(snapshot), |file| Reclaimable::read(file, in_use.unsigned_abs()))?;

    let needed = needed_revision(&history, in_use, database.quota, has_alarm);
    let recorder = recorders::slowest(repairing.settings, repairing.seen).filter(|recorder| recorder.revision < needed);
    let revision = recorder.as_ref().map_or(needed, |recorder| recorder.revision);
    let released =
        Some(history.at(revision).cast_signed()).filter(|bytes| database.percent(*bytes) >= MIN_RELEASED_PERCENT);

    let mut outcome = CompactionOutcome::default();
    if let Some(released) = released {
        let session = cluster.session(Duration::from_secs(TIMEOUT_SECONDS));
        let compacted = block_on(Box::pin(steps::compact(&session, revision, in_use - released / 10 * 9)))?;
        outcome.done =
            compacted.map(|at| format!("saved {snapshot}, and compacted {} of revisions before {at}", size(released)));
    }

    let left = in_use - released.filter(|_| outcome.done.is_some()).unwrap_or(0);
    if database.percent(in_use - history.at(i64::MAX).cast_signed()) >= CROWDED_PERCENT {
        outcome.obstacle = Some(filled_by_live_keys(repairing, &breakdown));
    } else if let Some(RecorderProgress { member, .. }) = recorder.filter(|_| database.percent(left) >= CROWDED_PERCENT)
    {
        outcome.obstacle = Some(format!(
            "does not compact ahead of the recorder on {member}, which is at revision {revision}: journalctl -u etcd-recorder there has the reason"
        ));
    }
    Ok((outcome, left))
}

/// If the target cannot be reached, the newest tenth of the history stays for watchers that are behind, unless writes have stopped.
fn needed_revision(history: &Reclaimable, in_use: i64, quota: i64, has_alarm: bool) -> i64 {
    let all = history.at(i64::MAX);
    let excess = u64::try_from(in_use - quota / 100 * TARGET_PERCENT).unwrap_or(0);
    history.releasing(excess.min(if has_alarm { all } else { all / 10 * 9 })).unwrap_or(0)
}

/// The revision of the cluster, and whether Kubernetes compacts it.
async fn read_state(cluster: &ObservedCluster) -> Result<(i64, bool), Failure> {
    let client = cluster.client().await?;
    let found = client.call("read the revision", async |mut etcd| etcd.get(KUBERNETES_COMPACTION, None).await).await?;
    Ok((found.header().map_or(0, ResponseHeader::revision), !found.kvs().is_empty()))
}

/// In a directory of its own, where it makes no scheduled backup expire.
fn take_snapshot(repairing: &Repairing<'_>) -> Result<String, Failure> {
    let settings = repairing.settings;
    let backup = DirectSettings {
        cluster: settings.cluster.clone(),
        connection: Connection { timeout: TIMEOUT_SECONDS, ..repairing.memory.listed.extend(&settings.connection) },
        dir: settings.snapshot_dir.clone(),
        copy_to: Vec::new(),
        credentials: Vec::new(),
        keep: Some(KEPT_SNAPSHOTS),
        keep_days: None,
        recording_keep: None,
    };
    Ok(backup.back_up()?.path)
}

fn filled_by_live_keys(repairing: &Repairing<'_>, database: &Breakdown) -> String {
    let groups = database.resources.largest.iter().chain(&database.prefixes.largest);
    let largest = groups.sorted_by_key(|group| -group.live).take(NAMED_PREFIXES);
    format!(
        "cannot make room, because live keys fill the database ({}): raise the quota, or delete keys, which it notices within ten minutes; {}",
        largest.map(|group| format!("{} has {}", label(&group.name), bytes(group.live))).join(", "),
        repairing.by_a_person(RepairKind::Space)
    )
}

impl Examined {
    /// With `NOSPACE`, only deletes change the revision.
    fn still_holds(&self, present: &Self, database: &MemberDatabase) -> bool {
        let has_grown = database.percent(present.in_use - self.in_use) >= MIN_RELEASED_PERCENT;
        let lasts = if self.obstacle.is_some() { EXAMINE_CROWDED_AFTER_SECONDS } else { EXAMINE_AFTER_SECONDS };
        let is_old = !is_within(lasts, self.at, present.at);
        let may_have_deleted = present.revision != self.revision && (present.had_alarm || is_old);
        let is_recorded = |state: &Self| state.recorded.is_none_or(|recorded| recorded >= self.revision);
        let has_caught_up = !is_recorded(self) && is_recorded(present);
        !has_grown && !may_have_deleted && !has_caught_up && present.had_alarm == self.had_alarm
    }
}
