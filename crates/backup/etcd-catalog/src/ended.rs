//! Histories that have ended unexplained.
//!
//! A cluster's revision never goes down, and a restore gives it another ID. So a lower revision under the same ID means that the data was
//! lost or rolled back, or that two clusters share the ID. The snapshots before that may be the only ones with the data.

use crate::series::SeriesEntry;
use itertools::Itertools;

/// The snapshots of one series, divided at the last point where its history broke.
#[derive(Debug, Default)]
pub(crate) struct Division<'a> {
    /// The snapshots of ended histories, oldest first. They never expire.
    pub(crate) ended: Vec<&'a SeriesEntry>,
    /// The snapshots of the present history.
    pub(crate) current: Vec<&'a SeriesEntry>,
    /// The last snapshot that shows the break. It stays too, because later ones have passed the old revision.
    pub(crate) witness: Option<&'a SeriesEntry>,
}

impl<'a> Division<'a> {
    /// `good` is the newest snapshot. Unless it is listed, none is known to be older. Later names show a wrong clock, or a run that
    /// overlapped, and break nothing.
    pub(crate) fn of(entries: &'a [SeriesEntry], good: &str) -> Self {
        let Some(good) = entries.iter().find(|entry| entry.name == good) else { return Self::default() };
        let (until_good, later): (Vec<&SeriesEntry>, Vec<&SeriesEntry>) =
            entries.iter().sorted().partition(|entry| *entry <= good);
        let last_drop = until_good.windows(2).rposition(|pair| pair[1].revision < pair[0].revision);
        let (ended, current) = until_good.split_at(last_drop.map_or(0, |position| position + 1));

        let witness = ended.last().and_then(|last| current.iter().rfind(|entry| entry.revision < last.revision));
        let later = later.into_iter().filter(|entry| entry.revision <= good.revision);
        Self {
            ended: ended.iter().copied().filter(|entry| !entry.is_marker()).collect(),
            current: current.iter().copied().chain(later).filter(|entry| !entry.is_marker()).collect(),
            witness: witness.copied(),
        }
    }
}

/// The last snapshot of an ended history, among the entries of a series whose newest snapshot is `good`.
#[must_use]
pub fn last_snapshot<'a>(entries: &'a [SeriesEntry], good: &str) -> Option<&'a SeriesEntry> {
    Division::of(entries, good).ended.pop()
}
