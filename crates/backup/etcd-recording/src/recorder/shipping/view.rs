//! What a destination has, at a cost that does not grow with its age. A bucket that may not delete gains 30,000 objects a day.
//!
//! A piece without a name stands for several files, which were folded or skipped.

use crate::RecordingPage;
use etcd_catalog::recording::{TimelineFile, TimelineFileKind};
use etcd_errors::Failure;
use etcd_facts::clock;
use itertools::Itertools;
use jiff::{SignedDuration, Timestamp};

/// Less than a page of uploads.
const RECENT: SignedDuration = SignedDuration::from_mins(10);
/// Seconds. Older segments are folded into one piece for each such period.
const FOLDED: i64 = 3600;
/// The seconds of uploads that fill a page.
const PAGE: u64 = 3000;

/// Lists one page, as `Store::page` does.
pub(super) type Lister<'a> = &'a mut dyn FnMut(&str, &str) -> Result<RecordingPage, Failure>;

/// The result of a listing.
#[derive(Debug, Default)]
pub(super) struct View {
    pub(super) pieces: Vec<TimelineFile>,
    /// How many pages a complete listing has, or would have.
    pub(super) pages: u64,
}

/// Lists the start and the end of each timeline whose names begin with `start`. Until a complete listing, what is between them counts
/// as being there, unless `known` has that timeline.
pub(super) fn skim(list: Lister<'_>, start: &str, known: &[TimelineFile], now: Timestamp) -> Result<View, Failure> {
    let (mut view, mut after) = (View::default(), String::new());
    loop {
        let page = list(start, &after)?;
        let last = page.pieces.last().cloned();
        view.pieces.extend(page.pieces);
        view.pages += 1;
        let Some(next) = page.next else { return Ok(view) };
        let Some(last) = last else {
            after = next;
            continue;
        };

        let newest = known.iter().filter(|piece| piece.timeline == last.timeline).map(|piece| piece.time).max();
        let end = match newest {
            Some(time) => since(list, last.stem(), time.max(last.time))?,
            None => find_end(list, &last, now)?,
        };
        if let Some(first) = end.first().filter(|_| newest.is_none()) {
            view.pages += first.time.as_second().abs_diff(last.time.as_second()) / PAGE;
            view.pieces.extend(assumed(&last, first));
        }
        view.pieces.extend(end);
        // No time sorts after this character.
        after = next.max(format!("{}~", last.stem()));
    }
}

/// The files of a timeline from this time on.
pub(super) fn since(list: Lister<'_>, stem: &str, time: Timestamp) -> Result<Vec<TimelineFile>, Failure> {
    let (mut pieces, mut next) = (Vec::new(), Some(format!("{stem}{}", clock::compact(time))));
    while let Some(after) = next {
        let page = list(stem, &after)?;
        pieces.extend(page.pieces);
        next = page.next;
    }
    Ok(pieces)
}

/// Bisects the time for the last page of the timeline of this file. That of a cluster in use is found at once.
fn find_end(list: Lister<'_>, known: &TimelineFile, now: Timestamp) -> Result<Vec<TimelineFile>, Failure> {
    let (stem, mut low, mut high, mut probe) = (known.stem(), known.time, now, now - RECENT);
    while high.duration_since(low) > RECENT {
        let page = list(stem, &format!("{stem}{}", clock::compact(probe)))?;
        match (page.pieces.last(), page.next) {
            (Some(_), None) => return Ok(page.pieces),
            (Some(last), Some(_)) => low = last.time.max(probe),
            (None, _) => high = probe,
        }
        probe = low + high.duration_since(low) / 2;
    }
    since(list, stem, low)
}

/// What stands for the files between two that were listed: their segments, and bases at both ends.
fn assumed(before: &TimelineFile, after: &TimelineFile) -> Vec<TimelineFile> {
    if after.after <= before.last {
        return Vec::new();
    }

    let segments = TimelineFile {
        kind: TimelineFileKind::Segment,
        after: before.last,
        last: after.after,
        tag: 0,
        name: String::new(),
        ..after.clone()
    };
    let base = |revision, time| TimelineFile {
        kind: TimelineFileKind::Base,
        after: revision,
        last: revision,
        time,
        ..segments.clone()
    };
    vec![base(before.last, before.time), base(after.after, after.time), segments]
}

/// Joins old segments that follow each other. Gaps and bases stay, and so does a tag for each period.
pub(super) fn fold(mut pieces: Vec<TimelineFile>, now: Timestamp) -> Vec<TimelineFile> {
    pieces.sort_by(|one, other| order(one).cmp(&order(other)));
    pieces.dedup();

    let period = |piece: &TimelineFile| piece.time.as_second() / FOLDED;
    let mut folded: Vec<TimelineFile> = Vec::new();
    for piece in pieces {
        let is_old = !piece.is_base() && piece.time.as_second() < now.as_second() - FOLDED;
        let earlier = folded.pop_if(|earlier| {
            let touches = piece.after <= earlier.last && earlier.after <= piece.last;
            is_old
                && touches
                && !earlier.is_base()
                && earlier.timeline == piece.timeline
                && period(earlier) == period(&piece)
        });
        folded.push(match earlier {
            Some(earlier) => TimelineFile {
                after: earlier.after.min(piece.after),
                name: String::new(),
                ..std::cmp::max_by_key(earlier, piece, TimelineFile::end)
            },
            None => piece,
        });
    }
    folded
}

fn order(piece: &TimelineFile) -> impl Ord + '_ {
    (&piece.timeline, piece.time, piece.last, piece.after, &piece.name)
}

/// Lists all that begins with `start`. The first `named` files keep their names, so that they can be deleted.
pub(super) fn complete(list: Lister<'_>, start: &str, named: usize, now: Timestamp) -> Result<View, Failure> {
    let (mut view, mut next) = (View::default(), Some(String::new()));
    while let Some(after) = next {
        let page = list(start, &after)?;
        let pieces = if view.pieces.len() < named { page.pieces } else { fold(page.pieces, now) };
        view.pieces.extend(pieces);
        (view.pages, next) = (view.pages + 1, page.next);
    }
    Ok(view)
}

/// The ID of a cluster that `own` was restored from, and that has uploaded since, within the last day.
pub(super) fn living_parent(pieces: &[TimelineFile], own: &etcd_catalog::Lineage, now: Timestamp) -> Option<String> {
    let (ours, others): (Vec<&TimelineFile>, Vec<&TimelineFile>) =
        pieces.iter().partition(|piece| piece.lineage.id() == own.id());
    // Clocks differ a little.
    let began = ours.iter().map(|piece| piece.time).min()? + SignedDuration::from_secs(10);
    let later = others.into_iter().filter(|piece| piece.time > began.max(now - SignedDuration::from_hours(24)));
    later.filter_map(|piece| piece.lineage.id()).dedup().find(|id| own.has(id)).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_catalog::Lineage;
    use etcd_catalog::recording::Timeline;

    fn time(upload: i64) -> Timestamp {
        Timestamp::from_second(1_800_000_000 + 3 * upload).unwrap()
    }

    /// A base, and a segment with one revision every three seconds.
    fn uploads(label: &str, count: i64) -> Vec<TimelineFile> {
        let base =
            TimelineFile::read("main", &format!("main-{label}-c0000000-20270115T080000Z-0-0-00000001.db"), 1).unwrap();
        let segment = |last| {
            TimelineFile { kind: TimelineFileKind::Segment, time: time(last), after: last - 1, last, ..base.clone() }
                .named("main", "")
        };
        std::iter::once(base.clone()).chain((1..=count).map(segment)).collect()
    }

    /// The result, and the number of requests.
    fn listed(bucket: &[TimelineFile], read: impl FnOnce(Lister<'_>) -> Result<View, Failure>) -> (View, usize) {
        let mut requests = 0;
        let view = read(&mut |_, after| {
            requests += 1;
            let rest = &bucket[bucket.partition_point(|piece| piece.name.as_str() <= after)..];
            Ok(RecordingPage {
                pieces: rest.iter().take(1000).cloned().collect(),
                next: rest.get(1000).map(|_| rest[999].name.clone()),
            })
        });
        (view.unwrap(), requests)
    }

    fn spans(pieces: Vec<TimelineFile>) -> Vec<(i64, i64)> {
        Timeline::group(pieces)
            .iter()
            .flat_map(Timeline::spans)
            .map(|span| (span.from.revision, span.to.revision))
            .collect()
    }

    #[test]
    fn the_end_of_a_timeline_is_found_in_a_few_requests_whatever_its_age() {
        let all = uploads("0000000a", 60_000);
        for (count, idle, most) in [(3000, 0, 3), (60_000, 0, 3), (60_000, 100_000, 12), (1001, 100_000, 14)] {
            let (view, requests) = listed(&all[..=count as usize], |list| skim(list, "main-", &[], time(count + idle)));
            assert!(
                requests <= most && view.pages.abs_diff(count as u64 / 1000) <= 2,
                "{count}: {requests}, {}",
                view.pages
            );
            assert_eq!(spans(view.pieces), [(0, count)]);
        }
    }

    #[test]
    fn a_gap_outlasts_folding_and_a_later_skim() {
        let (mut bucket, now) = (uploads("0000000a", 20_000), time(20_000));
        bucket.remove(7000);

        let known = fold(listed(&bucket, |list| complete(list, "main-", 0, now)).0.pieces, now);
        assert!(known.len() < 1300, "{}", known.len());
        let skimmed = listed(&bucket, |list| skim(list, "main-", &known, now)).0.pieces;
        assert_eq!(Timeline::group(fold([known, skimmed].concat(), now))[0].missing(), [7000..=7000]);
    }

    #[test]
    fn a_parent_counts_only_while_it_uploads() {
        let (copy, own) = (uploads("0000000b-from-0000000a", 100).split_off(50), Lineage::of(["0000000b", "0000000a"]));
        let parent = |count, now| living_parent(&[copy.clone(), uploads("0000000a", count)].concat(), &own, time(now));
        assert_eq!([parent(49, 100), parent(90, 100), parent(90, 100_000)], [None, Some("0000000a".into()), None]);
    }
}
