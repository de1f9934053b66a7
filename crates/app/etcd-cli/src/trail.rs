//! Goes on with backups where a database is compacted. Each has the changes since the compaction before it.

use crate::backups::Backups;
use crate::run::Run;
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Query, Scope};
use etcd_facts::location::Location;
use etcd_sources::{SnapshotSource, Source};

/// The changes that have been read, from the newest back.
pub(crate) struct Trail<'a> {
    run: &'a Run,
    query: &'a Query,
    /// Those of each database, the newest first.
    parts: Vec<Changes>,
    /// The newest revision whose change is still to be read.
    unread: i64,
    /// The first and the last revision of each range that no database has.
    gaps: Vec<[i64; 2]>,
}

impl<'a> Trail<'a> {
    /// Reads the newest database.
    pub(crate) fn begin(
        run: &'a Run,
        query: &'a Query,
        snapshot: &SnapshotSource,
        name: &str,
    ) -> Result<Self, Failure> {
        let (changes, [compacted, last]) = snapshot.history(query)?;
        run.output.say(if compacted >= last {
            format!("{name} is compacted up to its last revision, {last}, so it has no changes")
        } else {
            format!("{name} has the changes of revisions {} to {last}; only a recording has times", compacted + 1)
        });
        Ok(Self { run, query, parts: vec![changes], unread: compacted, gaps: Vec::new() })
    }

    /// What the backups know of the deletions after the `until_revision` of a query, oldest first.
    pub(crate) fn later_deletions(run: &Run, query: &Query, backups: &Backups<'_>) -> Result<Vec<Changes>, Failure> {
        let snapshots = backups.catalog().line()?.found;
        let unread = snapshots.first().map_or(0, |(revision, _)| *revision);
        let query = &Query { limit: usize::MAX, ..query.clone() };

        let mut trail = Trail { run, query, parts: Vec::new(), unread, gaps: Vec::new() };
        trail.go_on(backups, snapshots);
        Ok(trail.parts.into_iter().rev().collect())
    }

    /// Whether earlier changes exist, and there is room for their rows. Revision 1 is the empty cluster.
    pub(crate) fn wants_more(&self) -> bool {
        let rows: usize = self.parts.iter().map(|part| part.events.len() + part.deletions.len()).sum();
        self.unread > self.query.selection.until_revision.unwrap_or(1) && rows < self.query.limit
    }

    /// Whether it has rows of more than one database.
    pub(crate) fn has_gone_on(&self) -> bool {
        self.parts.len() > 1
    }

    /// Reads as few of these snapshots as cover the earlier revisions. They are in the same history, newest first.
    pub(crate) fn go_on(&mut self, backups: &Backups<'_>, mut snapshots: Vec<(i64, Location)>) {
        // The lowest one that reaches the unread revision goes back furthest. Without one, there is a gap.
        while self.wants_more() && !snapshots.is_empty() {
            let position = snapshots.iter().rposition(|(revision, _)| *revision >= self.unread).unwrap_or(0);
            let (_, location) = snapshots.remove(position);
            match backups.open(&location).and_then(|snapshot| self.add(&snapshot)) {
                Ok(()) => drop(snapshots.drain(..position)),
                Err(failure) => self.run.output.warn(failure),
            }
        }
        if self.wants_more() {
            self.run.output.say(format_args!("no backup has the changes up to revision {}", self.unread));
        } else if self.unread > 1 && !snapshots.is_empty() && self.query.selection.until_revision.is_none() {
            self.run.output.say("earlier backups were not read: to see their changes, raise --limit");
        }
    }

    fn add(&mut self, snapshot: &SnapshotSource) -> Result<(), Failure> {
        let (changes, [compacted, last]) =
            snapshot.history(&Query { last: Some(self.unread), ..self.query.clone() })?;
        let last = last.min(self.unread);
        if compacted >= last {
            return Ok(());
        }

        self.gaps.extend((last < self.unread).then_some([last + 1, self.unread]));
        self.run.output.say(format_args!("{} has those of {} to {last}", snapshot.name(), compacted + 1));
        self.parts.push(changes);
        self.unread = compacted;
        Ok(())
    }

    /// The rows of all databases, and the gaps between them, oldest first.
    pub(crate) fn finish(mut self) -> (Changes, Vec<[i64; 2]>) {
        self.gaps.reverse();
        // Without times, only the deletion of a namespace shows that it goes on in the next database.
        for row in self.parts.iter_mut().skip(1).flat_map(|part| &mut part.deletions) {
            row.is_open &= matches!(row.scope, Scope::Namespace(_));
        }
        (Changes::merge(self.parts.into_iter().rev(), self.query.limit), self.gaps)
    }
}
