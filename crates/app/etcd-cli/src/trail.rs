//! Goes on with backups where a database is compacted. Each has the changes since the compaction before it.

use crate::backups::Backups;
use crate::run::Run;
use etcd_errors::Failure;
use etcd_facts::changes::{Changes, Query, Scope};
use etcd_snapshots::continuity::continues;
use etcd_sources::{SnapshotSource, Source};

/// The changes that have been read, from the newest back.
pub(crate) struct Trail<'a> {
    run: &'a Run,
    query: &'a Query,
    /// The rows of each database, the newest first.
    parts: Vec<Changes>,
    /// The database that was read last. The next one must be its past.
    later: Option<SnapshotSource>,
    /// The newest revision whose change is still to be read.
    unread: i64,
    /// The first and the last revision of each range that no database has.
    gaps: Vec<[i64; 2]>,
}

impl<'a> Trail<'a> {
    /// Reads the newest database.
    pub(crate) fn begin(run: &'a Run, query: &'a Query, snapshot: SnapshotSource, name: &str) -> Result<Self, Failure> {
        let history = snapshot.history(query)?;
        Ok(Self { later: Some(snapshot), ..Self::with(run, query, history, name) })
    }

    /// Has these rows, which follow the first revision and end with the second.
    pub(crate) fn with(
        run: &'a Run,
        query: &'a Query,
        (changes, [compacted, last]): (Changes, [i64; 2]),
        name: &str,
    ) -> Self {
        run.output.say(if compacted >= last {
            format!("{name} is compacted up to its last revision, {last}, so it has no changes")
        } else {
            format!("{name} has the changes of revisions {} to {last}; only a recording has times", compacted + 1)
        });
        Self { run, query, parts: vec![changes], later: None, unread: compacted, gaps: Vec::new() }
    }

    /// What the backups know of the deletions after the `until_revision` of a query, oldest first.
    pub(crate) fn later_deletions(run: &Run, query: &Query, backups: &Backups<'_>) -> Result<Vec<Changes>, Failure> {
        let snapshots = backups.catalog().line()?.found;
        let unread = snapshots.first().map_or(0, |(revision, _)| *revision);
        let query = &Query { limit: usize::MAX, ..query.clone() };

        let mut trail = Trail { run, query, parts: Vec::new(), later: None, unread, gaps: Vec::new() };
        trail.go_on(snapshots, |location| backups.open(location));
        Ok(trail.parts.into_iter().rev().collect())
    }

    /// Whether earlier changes are asked for, and there is room for their rows.
    pub(crate) fn wants_more(&self) -> bool {
        let rows: usize = self.parts.iter().map(|part| part.events.len() + part.deletions.len()).sum();
        self.has_unread() && rows < self.query.limit
    }

    /// Revision 1 is the empty cluster.
    fn has_unread(&self) -> bool {
        self.unread > self.query.selection.until_revision.max(self.query.after).unwrap_or(1).max(1)
    }

    /// Whether it has rows of more than one database.
    pub(crate) fn has_gone_on(&self) -> bool {
        self.parts.len() > 1
    }

    /// Reads as few of these snapshots as cover the earlier revisions. They are newest first, each with its revision, or else with 0.
    pub(crate) fn go_on<T>(
        &mut self,
        mut snapshots: Vec<(i64, T)>,
        open: impl Fn(&T) -> Result<SnapshotSource, Failure>,
    ) {
        // The lowest one that reaches the unread revision goes back furthest. Without one, there is a gap.
        while self.wants_more() && !snapshots.is_empty() {
            let position = snapshots.iter().rposition(|(revision, _)| *revision >= self.unread).unwrap_or(0);
            let (_, next) = snapshots.remove(position);
            match open(&next).and_then(|snapshot| self.add(snapshot)) {
                Ok(true) => drop(snapshots.drain(..position)),
                Ok(false) => {}
                Err(failure) => self.run.output.warn(failure),
            }
        }
        if self.wants_more() {
            self.run.output.say(format_args!("no backup has the changes up to revision {}", self.unread));
        } else if self.has_unread() && !snapshots.is_empty() {
            self.run.output.say("earlier backups were not read: to see their changes, raise --limit");
        }
    }

    /// Returns whether it has added any revision.
    fn add(&mut self, snapshot: SnapshotSource) -> Result<bool, Failure> {
        let until = self.query.last.map_or(self.unread, |last| last.min(self.unread));
        let (changes, [compacted, last]) = snapshot.history(&Query { last: Some(until), ..self.query.clone() })?;
        let (name, last) = (snapshot.name(), last.min(self.unread));
        if compacted >= last {
            return Ok(false);
        }
        if let Some(later) = &self.later
            && !continues(snapshot.path(), last, later.path())?
        {
            self.run.output.warn(format_args!(
                "{name} is left out, because {} has other changes in the same revisions, as after a restore by hand",
                later.name()
            ));
            return Ok(false);
        }

        self.gaps.extend((last < until).then_some([last + 1, self.unread]));
        self.run.output.say(format_args!("{name} has those of {} to {last}", compacted + 1));
        self.parts.push(changes);
        (self.later, self.unread) = (Some(snapshot), compacted);
        Ok(true)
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
