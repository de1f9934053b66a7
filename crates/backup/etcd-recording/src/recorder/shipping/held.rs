//! What a destination has of a span on this host, and what to upload next. Pure.
//!
//! Equal revision numbers prove nothing: force-new-cluster, a restore by hand and a recreated cluster keep the cluster ID. The tags in
//! names tell whether both have the same revisions.

use crate::segment::Link;
use etcd_catalog::recording::{Point, RestorePoint, Span, Timeline};

/// How many files are compared to find where two timelines have parted.
const COMPARED: usize = 30;
/// Members begin to record within this many seconds. So little is not worth a second base.
const TOGETHER: i64 = 60;

/// Revisions that both have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Held {
    /// The timeline in the destination.
    pub(super) timeline: String,
    pub(super) from: Point,
    pub(super) to: i64,
    /// Up to where that is known. Beyond it, a segment there reaches past the own span, so no name could be compared.
    pub(super) proven: i64,
    /// Whether other data follows there.
    pub(super) has_parted: bool,
}

/// Revisions that the destination lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Gap {
    /// The timeline that ends before them.
    pub(super) timeline: String,
    pub(super) from: Point,
    /// The tag of that end, or 0.
    pub(super) tag: u32,
    pub(super) to: Point,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Step<'a> {
    /// The destination has the end of the span there.
    Done(&'a Held),
    /// Upload what follows that.
    Append(&'a Held),
    /// Begin a timeline that has this revision.
    Begin(i64),
}

/// Compares the timelines of the destination with a span of the same cluster ID. `tag` gives that of an own revision, or 0. With
/// `is_latest`, the cluster had no revision after the span when the destination was listed.
pub(super) fn held(timelines: &[Timeline], own: Span, is_latest: bool, tag: &mut impl FnMut(i64) -> u32) -> Vec<Held> {
    let spans = spans(timelines);
    let mut all = Vec::new();
    for &(remote, span) in spans.iter().filter(|(_, span)| span.overlaps(own)) {
        let mut ends: Vec<(i64, u32)> = remote.pieces().iter().map(|piece| (piece.last, piece.tag)).collect();
        ends.retain(|(last, tag)| *tag != 0 && [span, own].iter().all(|span| span.has(RestorePoint::Revision(*last))));
        ends.sort_unstable();
        let same = ends
            .iter()
            .rev()
            .take(COMPARED)
            .find(|(last, theirs)| !Link::of_tag(tag(*last)).contradicts(Link::of_tag(*theirs)));
        let has_parted = same != ends.last() || is_latest && span.to.revision > own.to.revision;

        // Nobody has seen what happened in between. A restore by hand may have come back to a revision of the span, or to its very end.
        let is_earlier = span.to.time < own.from.time;
        if is_earlier && (has_parted || is_left(span, own.from, &spans) || has_only_one_tag(remote, span, own, tag)) {
            continue;
        }

        let to = if has_parted { same.map(|(last, _)| *last) } else { Some(span.to.revision) };
        let proven = to.filter(|to| *to <= own.to.revision).or(same.map(|(last, _)| *last)).unwrap_or(0);
        all.extend(to.map(|to| Held { timeline: remote.id.clone(), from: span.from, to, proven, has_parted }));
    }
    all
}

/// The gap that ends with this point, if the destination has anything before it.
pub(super) fn gap_before(timelines: &[Timeline], to: Point) -> Option<Gap> {
    let spans = spans(timelines);
    let earlier = spans.iter().filter(|(_, span)| (span.from.time, span.from.revision) < (to.time, to.revision));
    let (timeline, span) = earlier.filter(|(_, span)| !is_left(*span, to, &spans)).max_by_key(|(_, span)| span.to)?;

    let mut tags = timeline.pieces().iter().filter(|piece| piece.last == span.to.revision).map(|piece| piece.tag);
    let tag = tags.find(|tag| *tag != 0).unwrap_or(0);
    (span.to.revision + 1 < to.revision).then(|| Gap { timeline: timeline.id.clone(), from: span.to, tag, to })
}

fn spans(timelines: &[Timeline]) -> Vec<(&Timeline, Span)> {
    timelines.iter().flat_map(|one| one.spans().into_iter().map(move |span| (one, span))).collect()
}

/// Whether the data went back after a span, and before the own one began.
fn is_left(span: Span, own: Point, all: &[(&Timeline, Span)]) -> bool {
    let mut between = all.iter().map(|(_, other)| other.from).filter(|base| base.time < own.time);
    between.any(|base| base.time > span.to.time && base.revision < span.to.revision)
}

/// Whether the end of a span cannot be compared, because a base was compacted there. Members that begin together after a restore all
/// have such a base.
fn has_only_one_tag(remote: &Timeline, span: Span, own: Span, tag: &mut impl FnMut(i64) -> u32) -> bool {
    let end = span.to.revision;
    let is_known_there = remote.pieces().iter().any(|piece| piece.last == end && piece.tag != 0);
    end <= own.to.revision && is_known_there != (tag(end) != 0)
}

/// The next step towards having the revisions from `wanted.from` to `wanted.to`.
pub(super) fn step(held: &[Held], wanted: Span) -> Step<'_> {
    let first = held
        .iter()
        .map(|held| held.from)
        .min()
        .filter(|first| first.time.duration_since(wanted.from.time).as_secs() < TOGETHER);
    let mut reached = wanted.from.revision.max(first.map_or(0, |first| first.revision));
    loop {
        let furthest = held.iter().filter(|held| (held.from.revision..=held.to).contains(&reached));
        match furthest.max_by_key(|held| (held.to, !held.has_parted, &held.timeline)) {
            Some(held) if held.to > reached => reached = held.to,
            Some(held) if held.to >= wanted.to.revision => return Step::Done(held),
            Some(held) if !held.has_parted => return Step::Append(held),
            _ => return Step::Begin(reached),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_catalog::recording::TimelineFile;

    /// Revisions 10 to 30, whose tags are their numbers.
    fn remote() -> Timeline {
        let names = ["10-10-0000000a.db", "10-20-00000014.seg", "20-30-0000001e.seg"];
        let pieces = names
            .map(|end| TimelineFile::read("a", &format!("a-aaaaaaaa-cccccccc-19700101T010000Z-{end}"), 0).unwrap());
        Timeline::group(pieces).remove(0)
    }

    /// For a span whose data differs after the revision `same`.
    fn next(from: i64, to: i64, same: i64, is_latest: bool) -> String {
        let [from, to] = [from, to].map(|revision| Point { revision, time: jiff::Timestamp::UNIX_EPOCH });
        let own = Span { from, to };
        match step(
            &held(&[remote()], own, is_latest, &mut |revision| if revision <= same { revision as u32 } else { 1 }),
            own,
        ) {
            Step::Done(_) => "done".to_owned(),
            Step::Append(held) => format!("append {}", held.to),
            Step::Begin(revision) => format!("begin {revision}"),
        }
    }

    #[test]
    fn the_same_data_is_continued() {
        assert_eq!(next(15, 40, 40, true), "append 30");
        assert_eq!(next(15, 30, 40, true), "done");
        assert_eq!(next(15, 25, 40, false), "done");
    }

    /// For a base at revision 30, which is taken an hour after the end of the others.
    fn after_a_pause(others: &[&str], tag: u32) -> usize {
        let pieces =
            others.iter().map(|end| TimelineFile::read("a", &format!("a-aaaaaaaa-dddddddd-{end}"), 0).unwrap());
        let timelines = [vec![remote()], Timeline::group(pieces)].concat();
        let base = Point { revision: 30, time: "1970-01-01T02:00:00Z".parse().unwrap() };
        held(&timelines, Span { from: base, to: base }, true, &mut |_| tag).len()
    }

    #[test]
    fn a_restore_to_the_last_revision_of_a_timeline_does_not_continue_it() {
        assert_eq!(after_a_pause(&[], 30), 1);
        assert_eq!(after_a_pause(&[], 0), 0);
        assert_eq!(after_a_pause(&["19700101T013000Z-12-12-00000000.db"], 30), 0);
    }

    #[test]
    fn a_gap_follows_the_last_timeline_that_no_restore_has_left() {
        let gap = |others: &[&str], revision| {
            let pieces =
                others.iter().map(|end| TimelineFile::read("a", &format!("a-aaaaaaaa-dddddddd-{end}"), 0).unwrap());
            let to = Point { revision, time: "1970-01-01T02:00:00Z".parse().unwrap() };
            gap_before(&[vec![remote()], Timeline::group(pieces)].concat(), to).map(|gap| (gap.from.revision, gap.tag))
        };
        assert_eq!([5, 25, 31, 32].map(|revision| gap(&[], revision)), [None, None, None, Some((30, 30))]);
        assert_eq!(gap(&["19700101T013000Z-12-12-00000007.db"], 40), Some((12, 7)));
        // The data has gone back into the gap.
        assert_eq!(gap(&["19700101T013000Z-50-50-00000007.db"], 40), None);
    }

    #[test]
    fn a_span_within_one_segment_is_not_proven() {
        let [from, to] = [22, 25].map(|revision| Point { revision, time: jiff::Timestamp::UNIX_EPOCH });
        assert_eq!(held(&[remote()], Span { from, to }, false, &mut |_| 1)[0].proven, 0);
    }

    #[test]
    fn what_is_earlier_or_later_needs_a_base() {
        assert_eq!(next(5, 40, 40, true), "begin 5");
        assert_eq!(next(35, 40, 40, true), "begin 35");
    }

    #[test]
    fn data_that_has_gone_back_gets_its_own_timeline() {
        assert_eq!(next(15, 25, 22, true), "begin 20");
        assert_eq!(next(15, 40, 22, true), "begin 20");
        assert_eq!(next(15, 40, 0, true), "begin 15");
    }
}
