//! The timelines of recordings in all places, which of them to prefer, and their table.

use super::listed::Catalog;
use crate::recording::{Point, ROUNDED, RestorePoint, Span, gaps};
use etcd_facts::backup::{Form, Indexed};
use etcd_facts::location::Location;
use etcd_facts::timelines::{Extent, Selection, Summary};
use itertools::Itertools;
use std::cmp::Reverse;

/// A timeline with the host that has found it, which is empty for this machine.
pub(super) struct Recorded<'a> {
    host: &'a str,
    pub(super) summary: &'a Summary,
    pub(super) spans: Vec<Span>,
    /// The first and the last state that can be restored, as if they were snapshots.
    ends: Vec<Indexed>,
    /// Whether it is encrypted, and the run has no key.
    pub(super) is_locked: bool,
}

fn span(&[from, to]: &[Point; 2]) -> Span {
    Span { from, to }
}

/// Whether a base is later than this point, and has a lower revision.
pub(super) fn goes_back(earlier: Point, base: Point) -> bool {
    base.time.duration_since(earlier.time).as_secs() > ROUNDED && base.revision < earlier.revision
}

impl<'a> Recorded<'a> {
    /// The timelines of a cluster, the easiest to read first.
    pub(super) fn all(request: &'a Catalog) -> Vec<Self> {
        let mut all = Vec::new();
        for (host, index) in &request.indexes {
            all.extend(index.timelines.iter().map(|summary| Self::new(host, summary, request.decrypts)));
        }
        all.sort_by_key(|one| (one.effort(), Reverse(one.summary.end.revision)));
        // All members see the same files on a mount, and on another host.
        all.into_iter().unique_by(|one| (&one.summary.timeline, &one.summary.place)).collect()
    }

    fn new(host: &'a str, summary: &'a Summary, decrypts: bool) -> Self {
        let spans = summary.spans.iter().map(span).collect();
        let new = Self { host, summary, spans, ends: Vec::new(), is_locked: summary.encrypted && !decrypts };
        let ends = new.first().into_iter().chain(new.last()).map(|end| Indexed {
            place: new.path(),
            taken_at: end.time.to_string(),
            revision: end.revision,
            size: 0,
            cluster_id: new.id().to_owned(),
            restored_from: summary.lineage.iter().skip(1).cloned().collect(),
            destination: None,
            deleted: false,
        });
        Self { ends: ends.collect(), ..new }
    }

    pub(super) fn ends(&self) -> impl Iterator<Item = (&str, &Indexed)> {
        self.ends.iter().map(|end| (self.host, end))
    }

    /// Its cluster ID.
    pub(super) fn id(&self) -> &str {
        self.summary.lineage.first().map_or("", String::as_str)
    }

    pub(super) fn first(&self) -> Option<Point> {
        self.spans.first().map(|span| span.from)
    }

    pub(super) fn last(&self) -> Option<Point> {
        self.spans.last().map(|span| span.to)
    }

    pub(super) fn has(&self, target: RestorePoint) -> bool {
        self.spans.iter().any(|span| span.has(target))
    }

    /// Whether the target is a time at which its recorder or its member was down.
    pub(super) fn has_missed(&self, target: RestorePoint) -> bool {
        let RestorePoint::Time(time) = target else { return false };
        self.summary.unwatched.iter().any(|[from, to]| (*from..=*to).contains(&time.as_second()))
    }

    /// Less is easier to read.
    pub(super) fn effort(&self) -> [bool; 6] {
        [
            self.is_locked,
            self.summary.lacks_room,
            self.summary.encrypted,
            self.is_remote(),
            self.host.is_empty(),
            self.summary.is_copy,
        ]
    }

    fn is_remote(&self) -> bool {
        !self.host.is_empty() && !self.summary.place.starts_with('/')
    }

    /// Whether it has a base after this point, with a lower revision. Then the data has gone back under one cluster ID, as
    /// with an image of the disk, and the same revision may have other keys.
    pub(super) fn abandons(&self, earlier: Point) -> bool {
        self.first().is_some_and(|first| goes_back(earlier, first)) || self.fork(earlier).is_some()
    }

    /// Where it has left the data of this point behind. The survivor of force-new-cluster keeps its timeline, and takes a base.
    pub(super) fn fork(&self, earlier: Point) -> Option<Span> {
        self.summary.resumptions.iter().map(span).find(|resumption| goes_back(earlier, resumption.to))
    }

    pub(super) fn supersedes(&self, other: &Self) -> bool {
        self.abandons(other.summary.end)
    }

    /// Whether it has begun in the same place after the other one has ended. Even with the same revision, their data may differ.
    pub(super) fn succeeds(&self, other: &Self) -> bool {
        let is_beside = (self.host, &self.summary.place) == (other.host, &other.summary.place);
        is_beside && self.first().is_some_and(|first| first.time > other.summary.end.time)
    }

    /// Whether both were written to one place at the same time. The members of a cluster share a timeline there.
    pub(super) fn rivals(&self, other: &Self) -> bool {
        let together = |(own, theirs): (&Span, &Span)| {
            own.to.time.min(theirs.to.time).duration_since(own.from.time.max(theirs.from.time)).as_secs() > ROUNDED
        };
        let is_beside = self.summary.place == other.summary.place && self.id() == other.id();
        is_beside && self.spans.iter().cartesian_product(&other.spans).any(together)
    }

    fn directory(&self) -> String {
        format!("{}/recording", self.summary.place.trim_end_matches('/'))
    }

    fn path(&self) -> String {
        format!("{}, timeline {}", self.directory(), self.summary.timeline)
    }

    /// Its directory, with the host.
    pub(super) fn address(&self) -> String {
        let directory = self.directory();
        if directory.starts_with('/') && !self.host.is_empty() {
            format!("{}:{directory}", self.host)
        } else {
            directory
        }
    }

    pub(super) fn described(&self) -> String {
        format!("timeline {} in {}", self.summary.timeline, self.address())
    }

    /// `latest` is fixed here, so that the run restores what it has announced.
    pub(super) fn extent(&self, target: RestorePoint) -> Extent {
        match target {
            RestorePoint::Latest => Extent::Revision(self.last().map_or(0, |last| last.revision)),
            RestorePoint::Revision(revision) => Extent::Revision(revision),
            RestorePoint::Time(time) => Extent::Time(time),
        }
    }

    pub(super) fn location(&self, extent: Extent, base: Option<String>) -> Location {
        let Summary { place, timeline, encrypted, .. } = self.summary.clone();
        let selection = Some(Selection { place, timeline, encrypted, extent, base, is_abandoned: false, gap: None });
        Location {
            host: self.host.to_owned(),
            path: self.path(),
            form: Form::Recorded,
            remote: self.is_remote(),
            selection,
        }
    }

    /// Whether other timelines can restore all that it has lost, as after a recorder has filled an emptied destination again.
    pub(super) fn is_covered_by(&self, others: &[&Self]) -> bool {
        let end = self.summary.end.revision;
        let mut lost = self.summary.missing.iter().copied().chain(self.spans.is_empty().then_some([end, end]));
        let spans = others.iter().flat_map(|other| &other.spans);
        lost.all(|ends| {
            spans.clone().any(|span| ends.iter().all(|revision| span.has(RestorePoint::Revision(*revision))))
        })
    }

    /// The revisions whose changes can be read: its spans, and what follows a lost segment. The times of the latter are outer bounds.
    pub(super) fn readable(&self) -> Vec<Span> {
        let (missing, end) = (&self.summary.missing, self.summary.end);
        let mut readable = self.spans.clone();
        for (index, [_, lost]) in missing.iter().enumerate() {
            let last = missing.get(index + 1).map_or(end.revision, |[first, _]| first - 1);
            let Some(earlier) = self.spans.iter().rfind(|span| span.from.revision <= *lost) else { continue };
            let next = self.spans.iter().map(|span| span.from).find(|base| base.revision > *lost).unwrap_or(end);
            if earlier.to.revision < *lost {
                let from = Point { revision: *lost, time: earlier.to.time };
                readable.push(Span { from, to: Point { revision: last.min(next.revision), time: next.time } });
            }
        }
        readable
    }

    /// A sentence for each of its files that is lost.
    pub(super) fn missing(&self) -> Vec<String> {
        let timeline = self.described();
        let segments =
            self.summary.missing.iter().map(|[first, last]| {
                format!("the segments with revisions {first} to {last} of {timeline} are missing")
            });
        segments.chain(self.spans.is_empty().then(|| format!("the base of {timeline} is missing"))).collect()
    }
}

/// The one to read, of those timelines of one cluster ID that have the target with the same data.
pub(super) fn best<'a>(timelines: &[&'a Recorded<'a>], target: RestorePoint) -> Option<&'a Recorded<'a>> {
    let having = timelines.iter().copied().filter(|one| one.has(target));
    let replaces = |later: &Recorded<'_>, one: &Recorded<'_>| {
        let is_at_its_end =
            later.succeeds(one) && later.first().is_some_and(|first| first.revision == one.summary.end.revision);
        (later.supersedes(one) || is_at_its_end) && !later.has_missed(target)
    };
    let current = having.clone().filter(|one| !having.clone().any(|later| replaces(later, one)));
    if target == RestorePoint::Latest {
        current.min_by_key(|one| Reverse(one.last().map(|last| last.revision)))
    } else {
        current.min_by_key(|one| one.has_missed(target))
    }
}

/// A sentence for each period that none of these spans has.
pub(super) fn described_gaps(spans: impl IntoIterator<Item = Span>) -> impl Iterator<Item = String> {
    gaps(spans).into_iter().map(|Span { from, to }| format!("gap: nothing can be restored between {from} and {to}"))
}
