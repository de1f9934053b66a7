//! The changes that a database has not compacted yet. It has no times for them.

use super::collector::{ChangeCollector, TimedRevision};
use super::deletions::DeletionCollector;
use super::events::EventCollector;
use super::later::Later;
use super::writes::WriteCollector;
use crate::selector::Selector;
use etcd_database::{Damage, read_file, walk_changes};
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Interval, PAUSE, Query};
use std::fs::File;
use std::ops::RangeInclusive;
use std::path::Path;

/// So many revisions without a deleted key count as the pause that ends a deletion.
const PAUSE_IN_REVISIONS: i64 = 100;

/// Answers a query for the revisions that follow `compacted`, up to `last`.
pub(crate) fn of_database(path: &Path, compacted: i64, last: i64, query: &Query) -> Result<Changes, Failure> {
    let (after, last) = query.within(compacted, last);
    let (events, selector) = (EventCollector::new(query)?, Selector::new(&query.selection)?);
    let writes = WriteCollector::new(query)?;
    let mut changes = read_file(path, |file| {
        if let Some(until) = query.selection.until_revision {
            let after = after.max(until);
            return collect(file, after + 1..=last, Later::new(selector, after));
        }
        if query.counts_writes {
            return collect(file, after + 1..=last, writes);
        }
        if !query.is_for_deletions() {
            return collect(file, after + 1..=last, events);
        }
        let mut deletions = DeletionCollector::new(query, after);
        walk_changes(file, |_, key, _| deletions.keyspace.find_root(key))?;
        collect(file, 1..=last, deletions)
    })?;

    changes.writes.period = None;
    changes.events.iter_mut().for_each(|event| event.time = Interval::default());
    changes.deletions.iter_mut().for_each(|deletion| deletion.time = Interval::default());
    Ok(changes)
}

fn collect(
    file: &File,
    revisions: RangeInclusive<i64>,
    mut collector: impl ChangeCollector,
) -> Result<Changes, Damage> {
    let mut current = TimedRevision::default();
    walk_changes(file, |number, key, put| {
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
