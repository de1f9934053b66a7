//! What has happened to keys: the changes of some, or the largest deletions. Memory does not grow with the recording.

/// What makes rows of revisions.
mod collector;
/// The changes that a database still has.
mod database;
/// The largest deletions.
mod deletions;
/// The changes of some keys.
mod events;
/// What is remembered about keys.
mod keyspace;
/// The deletions that an undo has to leave.
mod later;
/// Counts of deleted keys.
mod tally;
/// Keys and values as text.
mod text;
/// The sums of the writes.
mod writes;

use crate::selector::Selector;
pub use collector::{ChangeCollector, TimedRevision};
pub(crate) use database::{ChangeVisitor, VersionWalk, of_versions, walk_of};
pub use deletions::DeletionCollector;
use deletions::LONGEST;
use etcd_catalog::recording::{RestorePoint, TimelineFile};
use etcd_database::{Damage, key_value, walk_changes};
use etcd_errors::{Failure, refused};
use etcd_facts::changes::{Changes, Interval, Query};
use etcd_recording::Recording;
use etcd_recording::segment::SegmentRecord;
pub use events::EventCollector;
use later::Later;
use std::fs::File;
use std::ops::ControlFlow;
use std::path::Path;
pub use writes::WriteCollector;

/// Answers a query for the revisions that follow `after`, up to `last`. No segment between them may be missing.
///
/// For deletions, a base of at most `max_size` bytes is unpacked in the directory `scratch`, and removed again.
///
/// # Errors
///
/// For an invalid namespace, and if a file is missing, damaged or foreign.
pub fn scan(
    recording: &mut Recording,
    after: i64,
    last: i64,
    query: &Query,
    scratch: &Path,
    max_size: u64,
) -> Result<Changes, Failure> {
    let events = EventCollector::new(query)?;
    // A deletion may begin before the period, or end after it.
    let margin = if query.is_for_deletions() { LONGEST } else { 0 };
    let since = query.since.unwrap_or_default().saturating_sub(margin);
    let until = query.until.unwrap_or(i64::MAX).saturating_add(margin);
    // Names have whole seconds.
    let earlier = recording.timeline().segments().filter(|segment| segment.time.as_second() < since / 1000);
    let after = earlier.map(|segment| segment.last).chain(query.selection.until_revision).fold(after, i64::max);
    let (after, last) = query.within(after, last);
    if after >= last {
        return Ok(Changes::default());
    }
    if query.selection.until_revision.is_some() {
        return collect(recording, after, last, until, Later::new(Selector::new(&query.selection)?, after));
    }
    if query.counts_writes {
        return collect(recording, after, last, until, WriteCollector::new(query)?);
    }
    if !query.is_for_deletions() {
        return collect(recording, after, last, until, events);
    }
    let mut deletions = DeletionCollector::new(query, after);
    // After a lost segment, nothing is known about the earlier keys, so all their deletions are shown.
    let Some(base) = recording.timeline().base_for(RestorePoint::Revision(after)).cloned() else {
        return collect(recording, after, last, until, deletions);
    };
    let file = recording.unpack_base(&base, &scratch.join("base.db"), max_size)?;
    read_base(&file, &base, &mut deletions)
        .map_err(|damage| refused!(InvalidSnapshot; "cannot read {}: {damage}", recording.address(&base)))?;
    drop(file);
    collect(recording, base.last, last, until, deletions)
}

/// Learns which keys have a lease or an owner, and what is Terminating.
fn read_base(file: &File, base: &TimelineFile, deletions: &mut DeletionCollector<'_>) -> Result<(), Damage> {
    let time = Interval { earliest: 0, latest: base.time.as_millisecond() };
    walk_changes(file, |_, key, _| deletions.keyspace.find_root(key))?;
    walk_changes(file, |number, key, put| match put {
        Some(put) => deletions.put(TimedRevision { number, time }, put),
        None => deletions.delete(TimedRevision { number, time }, key),
    })?;
    deletions.drop_assumptions(i64::MAX);
    Ok(())
}

fn collect(
    recording: &mut Recording,
    after: i64,
    last: i64,
    until: i64,
    mut collector: impl ChangeCollector,
) -> Result<Changes, Failure> {
    let (mut current, mut is_done) = (TimedRevision::default(), false);
    let timeline = recording.timeline().id.clone();
    recording.read(after, |record| {
        match record {
            SegmentRecord::Begin { revision, earliest, latest } => {
                let time = Interval { earliest: earliest.as_millisecond(), latest: latest.as_millisecond() };
                current = TimedRevision { number: revision, time };
                collector.begin(current);
                is_done = time.earliest > until;
            }
            SegmentRecord::Put(message) => {
                let put = key_value(message).map_err(|_| {
                    refused!(InvalidSegment; "revision {} of timeline {timeline} has a put that is not etcd's", current.number)
                })?;
                collector.put(current, &put);
            }
            SegmentRecord::Delete(key) => collector.delete(current, key),
            SegmentRecord::Commit(_) => {
                collector.commit(current);
                is_done = current.number >= last;
            }
            SegmentRecord::Lease { .. } | SegmentRecord::Hash(_) | SegmentRecord::Quiet(_) => {}
        }
        Ok(if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    })?;
    if is_done { Ok(collector.finish()) } else { Err(lacks(recording, last)) }
}

fn lacks(recording: &Recording, revision: i64) -> Failure {
    refused!(InvalidSegment; "timeline {} lacks the files for revision {revision}; they may have expired since they \
        were listed", recording.timeline().id)
}
