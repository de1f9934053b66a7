//! The changes that a database has not compacted yet. It has no times for them.

use super::collector::{ChangeCollector, TimedRevision};
use super::deletions::DeletionCollector;
use super::events::EventCollector;
use super::later::Later;
use super::writes::WriteCollector;
use crate::selector::Selector;
use etcd_database::{StoredKeyValue, read_file, walk_changes};
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Interval, PAUSE, Query};
use std::ops::RangeInclusive;
use std::path::Path;

/// So many revisions without a deleted key count as the pause that ends a deletion.
const PAUSE_IN_REVISIONS: i64 = 100;

/// A callback for a revision, its key, and `None` for a delete.
pub(crate) type ChangeVisitor<'v> = dyn FnMut(i64, &[u8], Option<&StoredKeyValue<'_>>) + 'v;
/// Passes on the versions of keys that are not compacted, oldest first.
pub(crate) type VersionWalk<'w> = dyn Fn(&mut ChangeVisitor<'_>) -> Result<(), Failure> + 'w;

/// The versions in a database.
pub(crate) fn walk_of(path: &Path) -> impl Fn(&mut ChangeVisitor<'_>) -> Result<(), Failure> {
    move |visit| read_file(path, |file| walk_changes(file, visit))
}

/// Answers a query for the revisions that follow `compacted`, up to `last`.
pub(crate) fn of_versions(
    walk: &VersionWalk<'_>,
    compacted: i64,
    last: i64,
    query: &Query,
) -> Result<Changes, Failure> {
    let (after, last) = query.within(compacted, last);
    let (events, selector) = (EventCollector::new(query)?, Selector::new(&query.selection)?);
    let mut changes = if let Some(until) = query.selection.until_revision {
        let after = after.max(until);
        collect(walk, after + 1..=last, Later::new(selector, after))?
    } else if query.counts_writes {
        collect(walk, after + 1..=last, WriteCollector::new(query)?)?
    } else if query.is_for_deletions() {
        let mut deletions = DeletionCollector::new(query, after);
        walk(&mut |_, key, _| deletions.keyspace.find_root(key))?;
        collect(walk, 1..=last, deletions)?
    } else {
        collect(walk, after + 1..=last, events)?
    };

    changes.writes.period = None;
    changes.events.iter_mut().for_each(|event| event.time = Interval::default());
    changes.deletions.iter_mut().for_each(|deletion| deletion.time = Interval::default());
    Ok(changes)
}

fn collect(
    walk: &VersionWalk<'_>,
    revisions: RangeInclusive<i64>,
    mut collector: impl ChangeCollector,
) -> Result<Changes, Failure> {
    let mut current = TimedRevision::default();
    walk(&mut |number, key, put| {
        if !revisions.contains(&number) {
            return;
        }
        if number != current.number {
            collector.commit(current);
            let time = number.saturating_mul(PAUSE / PAUSE_IN_REVISIONS);
            current = TimedRevision { number, time: Interval { earliest: time, latest: time } };
            collector.begin(current);
        }
        match put {
            Some(put) => collector.put(current, put),
            None => collector.delete(current, key),
        }
    })?;
    collector.commit(current);
    Ok(collector.finish())
}
