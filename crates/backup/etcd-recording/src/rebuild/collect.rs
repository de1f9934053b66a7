//! Reads the records after a base into a draft: up to the target, and on to the next hash, which follows the leases.

use super::attempt::{Attempt, not_recorded};
use super::search::Search;
use crate::Recording;
use crate::recording::unusable;
use crate::segment::SegmentRecord;
use etcd_catalog::recording::{Point, RestorePoint};
use etcd_database::Damage;
use etcd_database::draft::{Draft, ReportedHash};
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_os::files::parent;
use std::ops::ControlFlow;

/// The size of the revisions is unknown in advance, so room is checked for so many bytes at a time.
const STEP: u64 = 4 << 20;

/// What was read.
pub(super) struct Collected {
    pub(super) draft: Draft,
    /// The revision of the target.
    pub(super) reached: Point,
    /// The last two hashes, up to the first one at or after it. The former still covers keys that were
    /// overwritten and compacted by the time of the latter.
    pub(super) hashes: Vec<ReportedHash>,
    pub(super) warnings: Vec<String>,
}

struct Collector {
    draft: Draft,
    search: Search,
    hashes: Vec<ReportedHash>,
    /// Whether a revision has begun after the last hash. A time and its revision give the same file, because both take
    /// the leases up to there.
    is_complete: bool,
    /// How large the draft may get before the next check of room.
    allowed: u64,
}

/// Why a record was not taken.
enum Stop {
    Invalid(String),
    Disk(Failure),
}

pub(super) fn collect(
    recording: &mut Recording,
    attempt: &Attempt<'_>,
    draft: Draft,
    target: RestorePoint,
) -> Result<Collected, Failure> {
    let search = Search::new(target, attempt.base.end());
    let (mut collector, mut stop) =
        (Collector { draft, search, hashes: Vec::new(), is_complete: false, allowed: 0 }, None);
    let read = recording.read(attempt.base.last, |record| {
        stop = collector.take(record, attempt).err();
        let ends = stop.is_some() || (collector.is_complete && collector.search.is_done());
        Ok(if ends { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    });
    let Collector { draft, search, hashes, .. } = collector;
    let (reached, chain) = (search.reached, recording.timeline().chain(attempt.base.last));
    let damage = match stop {
        Some(Stop::Disk(failure)) => return Err(failure),
        Some(Stop::Invalid(cause)) => {
            let segment = chain.iter().find(|segment| segment.last > draft.revision());
            Some(unusable(&recording.address(segment.unwrap_or(&&attempt.base)), cause))
        }
        None => read.err(),
    };
    // Without a later record, the end of the timeline or the name of a segment shows that a time was reached.
    let is_reached = search.is_final
        || matches!(target, RestorePoint::Time(time) if damage.is_none()
            || chain.iter().any(|segment| segment.last == reached.revision && segment.time >= time));
    if !is_reached {
        return Err(damage.unwrap_or_else(|| not_recorded(recording, target)));
    }
    let damage = damage.map(|failure| {
        format!("revision {} is complete, but a later target would fail: {}", reached.revision, failure.msg)
    });
    Ok(Collected { draft, reached, hashes, warnings: damage.into_iter().chain(search.warning()).collect() })
}

impl Collector {
    fn take(&mut self, record: SegmentRecord<'_>, attempt: &Attempt<'_>) -> Result<(), Stop> {
        if self.draft.spooled() >= self.allowed {
            disk::check_room(parent(attempt.dest), STEP, "the next part of the recording", "").map_err(Stop::Disk)?;
            self.allowed = self.draft.spooled() + STEP;
        }
        self.add(record).map_err(|damage| match damage {
            Damage::Structure(cause) => Stop::Invalid(cause),
            Damage::Io(error) => Stop::Disk(attempt.failure(error)),
        })
    }

    fn add(&mut self, record: SegmentRecord<'_>) -> Result<(), Damage> {
        match record {
            SegmentRecord::Begin { revision, earliest, latest } => {
                self.search.begin(revision, earliest, latest);
                self.is_complete = self.has_last_hash();
            }
            _ if self.is_complete => {}
            SegmentRecord::Put(message) => self.draft.put(message)?,
            SegmentRecord::Delete(key) => self.draft.delete(key)?,
            SegmentRecord::Commit(_) => {
                self.draft.commit()?;
                self.search.commit();
            }
            SegmentRecord::Lease { id, ttl } => self.draft.lease(id, ttl)?,
            SegmentRecord::Hash(hash) => self.add_hash(hash),
            SegmentRecord::Quiet(time) => self.search.quiet(time),
        }
        Ok(())
    }

    fn add_hash(&mut self, hash: ReportedHash) {
        let is_later = self.hashes.last().is_none_or(|last| last.revision < hash.revision);
        if is_later && self.draft.can_check(&hash) && !self.has_last_hash() {
            self.hashes = self.hashes.pop().into_iter().chain([hash]).collect();
        }
    }

    fn has_last_hash(&self) -> bool {
        self.search.is_final && self.hashes.last().is_some_and(|hash| hash.revision >= self.search.reached.revision)
    }
}
