//! The hashes of a large database. A member's writes wait while it answers `HashKV`, but not while it sends a snapshot. So
//! the recorder computes the same hash from a snapshot, which is as independent of the watch.

use crate::recorder::saved::{Saved, is_confirmed, save};
use crate::recorder::state::{Current, Shared, Task};
use etcd_cluster::client::MemberClient;
use etcd_database::draft::ReportedHash;
use etcd_errors::Failure;
use etcd_snapshots::digest::SMALL;
use std::time::{Duration, Instant};

/// A rebuild reads an hour beyond its target to find a hash.
const LONGEST_PAUSE: Duration = Duration::from_secs(55 * 60);

pub(crate) fn is_small(shared: &Shared) -> bool {
    shared.state().database <= SMALL
}

/// The last attempt.
pub(crate) struct Hashes {
    at: Instant,
    revision: i64,
    /// The random part of the pause that follows it, so that not all disks of a cluster are busy at once.
    percent: u32,
}

impl Hashes {
    pub(crate) fn new() -> Self {
        Self { at: Instant::now(), revision: 0, percent: 100 - getrandom::u32().unwrap_or(0) % 30 }
    }

    pub(crate) async fn compute_if_due(&mut self, shared: &Shared, current: &Current, client: &MemberClient) {
        if !self.is_due(shared) {
            return;
        }
        *self = Self::new();
        let computed = match save(shared, client).await {
            Ok(saved) if is_confirmed(shared, current).await => self.compute(shared, current, &saved),
            other => other.map(drop),
        };
        if !computed.as_ref().is_err_and(Failure::is_passing) {
            shared.report(Task::Hash, &computed);
        }
    }

    /// This proves the revisions before the base, without another snapshot.
    pub(crate) fn compute_of_base(&mut self, shared: &Shared, current: &Current, saved: &Saved<'_>) {
        if !is_small(shared) {
            *self = Self::new();
            shared.report(Task::Hash, &self.compute(shared, current, saved));
        }
    }

    fn is_due(&self, shared: &Shared) -> bool {
        let state = shared.state();
        let pause = Duration::from_secs((state.database >> 20).pow(2) / 10).min(LONGEST_PAUSE) * self.percent / 100;
        state.database > SMALL && state.progress.revision != self.revision && self.at.elapsed() >= pause
    }

    fn compute(&mut self, shared: &Shared, current: &Current, saved: &Saved<'_>) -> Result<(), Failure> {
        let found = ReportedHash::of_snapshot(saved.part.file())
            .map_err(|damage| Failure::io("hash the snapshot of the member", damage))?;
        if let Some(hash) = found {
            self.revision = hash.revision;
            shared.state().hash = Some((current.timeline.clone(), hash));
        }
        Ok(())
    }
}
