//! The files of one timeline.

use super::{Point, RestorePoint, Span, TimelineFile};
use crate::Lineage;
use etcd_errors::grouped;
use itertools::Itertools;
use std::ops::RangeInclusive;

/// An unbroken sequence of revisions of one cluster ID, unless files of it are lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Timeline {
    /// Eight hexadecimal digits.
    pub id: String,
    /// The cluster that it was recorded from.
    pub lineage: Lineage,
    /// The end of its last file. That cannot be restored if files are missing.
    pub end: Point,
    /// By their first revisions.
    pieces: Vec<TimelineFile>,
}

impl Timeline {
    /// The timelines of these files. The one that has ended last is the last.
    pub fn group(pieces: impl IntoIterator<Item = TimelineFile>) -> Vec<Self> {
        let key = |piece: &TimelineFile| (piece.timeline.clone(), piece.lineage.id().map(str::to_owned));
        let groups = grouped(pieces.into_iter().map(|piece| (key(&piece), piece)));
        let mut all: Vec<Self> = groups.into_values().filter_map(Self::of).collect();
        all.sort_by_key(|timeline| (timeline.end.time, timeline.end.revision));
        all
    }

    fn of(mut pieces: Vec<TimelineFile>) -> Option<Self> {
        pieces.sort_by_key(|piece| (piece.after, piece.kind, piece.last, piece.time));
        let last = pieces.iter().max_by_key(|piece| piece.end())?;
        let lineage = pieces.iter().map(|piece| &piece.lineage).max_by_key(|lineage| lineage.ids().len())?.clone();
        Some(Self { id: last.timeline.clone(), lineage, end: last.end(), pieces })
    }

    /// Its files, by their first revisions.
    #[must_use]
    pub fn pieces(&self) -> &[TimelineFile] {
        &self.pieces
    }

    /// Its bases, oldest first.
    pub fn bases(&self) -> impl DoubleEndedIterator<Item = &TimelineFile> {
        self.pieces.iter().filter(|piece| piece.is_base())
    }

    /// Its segments, which may overlap.
    pub fn segments(&self) -> impl DoubleEndedIterator<Item = &TimelineFile> {
        self.pieces.iter().filter(|piece| !piece.is_base())
    }

    /// Whether any of it can be restored.
    #[must_use]
    pub fn has_base(&self) -> bool {
        self.bases().next().is_some()
    }

    /// The segment that reaches furthest from this revision.
    #[must_use]
    pub fn segment_with(&self, revision: i64) -> Option<&TimelineFile> {
        self.segments()
            .filter(|segment| (segment.after..=segment.last).contains(&revision))
            .max_by_key(|segment| segment.end())
    }

    /// What can be restored, oldest first. There are several if segments are missing, and none without a base.
    #[must_use]
    pub fn spans(&self) -> Vec<Span> {
        let mut spans: Vec<Span> = Vec::new();
        for base in self.bases() {
            if spans.last().is_none_or(|span| span.to.revision < base.last) {
                let to = self.pieces.iter().fold(base.end(), reach);
                spans.push(Span { from: base.end(), to: Point { time: to.time.max(base.time), ..to } });
            }
        }
        spans
    }

    /// The revisions after its first base whose segments are lost: a later segment exists.
    #[must_use]
    pub fn missing(&self) -> Vec<RangeInclusive<i64>> {
        let Some(mut reached) = self.bases().next().map(|base| base.last) else { return Vec::new() };
        let mut missing = Vec::new();
        for segment in self.segments() {
            missing.extend((segment.after > reached).then(|| reached + 1..=segment.after));
            reached = reached.max(segment.last);
        }
        missing
    }

    /// For each base that follows an interruption: the state before that, and the base. force-new-cluster leaves such a pair.
    #[must_use]
    pub fn resumptions(&self) -> Vec<Span> {
        let stops = self.segments().filter_map(|one| Some(Point { revision: one.after, time: one.unwatched?[0] }));
        let stops = stops.collect_vec();
        let pairs = self.bases().tuple_windows().filter_map(|(earlier, base)| {
            let from =
                stops.iter().rfind(|stop| (earlier.end()..base.end()).contains(stop) && stop.time < base.time)?;
            Some(Span { from: *from, to: base.end() })
        });
        pairs.collect()
    }

    /// The bases from which the target can be rebuilt, the nearest first.
    pub fn bases_for(&self, target: RestorePoint) -> impl Iterator<Item = &TimelineFile> {
        let span = self.spans().into_iter().rfind(|span| span.has(target));
        let within =
            self.bases().rev().filter(move |base| span.is_some_and(|span| span.has(RestorePoint::Revision(base.last))));
        within.filter(move |base| target.admits(base.end()))
    }

    /// The nearest of them.
    #[must_use]
    pub fn base_for(&self, target: RestorePoint) -> Option<&TimelineFile> {
        self.bases_for(target).next()
    }

    /// The segments to read for all that follows this revision, in order, up to the first missing one.
    #[must_use]
    pub fn chain(&self, mut after: i64) -> Vec<&TimelineFile> {
        // What precedes a base may be encrypted for an earlier key.
        let base = self.bases().rfind(|base| base.last == after).map(TimelineFile::end);
        let (mut chain, mut rest) =
            (Vec::new(), self.segments().filter(|segment| Some(segment.end()) >= base).peekable());
        loop {
            let mut longest: Option<&TimelineFile> = None;
            while let Some(segment) = rest.next_if(|segment| segment.after <= after) {
                if segment.after == after && segment.last == after {
                    chain.push(segment);
                } else if segment.last > after && longest.is_none_or(|known| known.end() <= segment.end()) {
                    longest = Some(segment);
                }
            }
            let Some(segment) = longest else { return chain };
            chain.push(segment);
            after = segment.last;
        }
    }

    /// The files that a rebuild reads: the base, and the segments up to an hour after the target, which have the next hash.
    #[must_use]
    pub fn needed(&self, target: RestorePoint) -> Vec<&TimelineFile> {
        let Some(base) = self.base_for(target) else { return Vec::new() };
        let mut chain = self.chain(base.last);
        let passed = chain.iter().find(|segment| !target.admits(segment.end())).map(|segment| segment.time);
        let enough = chain
            .iter()
            .position(|segment| passed.is_some_and(|time| segment.time.duration_since(time).as_hours() >= 1));
        chain.truncate(enough.map_or(chain.len(), |position| position + 1));
        std::iter::once(base).chain(chain).collect()
    }
}

fn reach(reached: Point, piece: &TimelineFile) -> Point {
    if piece.after <= reached.revision { reached.max(piece.end()) } else { reached }
}
