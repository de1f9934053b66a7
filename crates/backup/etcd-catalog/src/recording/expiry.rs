//! Which files of a recording have left the window.

use super::{Timeline, TimelineFile};
use crate::Lineage;
use itertools::Itertools;
use jiff::Timestamp;
use std::time::Duration;

/// The files that no time in the window needs, in an order that leaves no hole if deleting is interrupted.
///
/// The window ends with the last base but one, so that a clock that jumps ahead deletes nothing. The last state of each cluster ID
/// stays. Another ID of the history loses nothing until it has left the window, because it may be a cluster that still runs.
#[must_use]
pub fn expired<'a>(timelines: &'a [Timeline], own: &Lineage, keep: Duration, now: Timestamp) -> Vec<&'a TimelineFile> {
    let bases = timelines.iter().filter(|timeline| timeline.lineage.id() == own.id()).flat_map(Timeline::bases);
    let end = bases.map(|base| base.time).sorted().nth_back(1);
    let Some(start) = end.and_then(|end| end.min(now).checked_sub(keep).ok()) else { return Vec::new() };
    let mut expired = Vec::new();
    for timeline in timelines.iter().filter(|timeline| timeline.lineage.meets(own)) {
        let id = timeline.lineage.id();
        let newest = timelines.iter().rfind(|other| other.lineage.id() == id && other.has_base());
        if id != own.id() && newest.is_some_and(|newest| newest.end.time >= start) {
            continue;
        }
        if timeline.end.time < start && newest.is_none_or(|newest| newest.id != timeline.id) {
            expired.extend(timeline.bases().chain(timeline.segments()));
        } else if let Some(base) = timeline.bases().take_while(|base| base.time <= start).last() {
            expired.extend(before(timeline, base));
        }
    }
    let held = held(timelines);
    expired.retain(|piece| !held.contains(piece));
    expired
}

/// The timelines whose history has ended unexplained: later on, their cluster ID had a lower revision.
#[must_use]
pub fn ended(timelines: &[Timeline]) -> Vec<&Timeline> {
    timelines.iter().filter(|timeline| timeline.has_base() && successor(timeline, timelines).is_some()).collect()
}

/// The first timeline that has begun after this one's end, at a lower revision.
fn successor<'a>(timeline: &Timeline, timelines: &'a [Timeline]) -> Option<&'a Timeline> {
    let mut others =
        timelines.iter().filter(|other| other.id != timeline.id && other.lineage.id() == timeline.lineage.id());
    others.find(|other| {
        other.pieces().iter().all(|piece| piece.time >= timeline.end.time)
            && other.pieces().iter().any(|piece| piece.last < timeline.end.revision)
    })
}

/// The files that stay until a person removes them: the last state of each ended timeline, and what shows that it has ended.
fn held(timelines: &[Timeline]) -> Vec<&TimelineFile> {
    let mut held = Vec::new();
    for timeline in ended(timelines) {
        let Some((base, next)) = timeline.bases().next_back().zip(successor(timeline, timelines)) else { continue };
        held.push(base);
        held.extend(timeline.segments().filter(|segment| segment.last >= base.last));

        // A base without the segments that follow it would look like a damaged recording.
        match next.segments().find(|segment| segment.last < timeline.end.revision) {
            Some(witness) => held.push(witness),
            None => held.extend(next.pieces()),
        }
    }
    held
}

/// The files to give up next when a disk is full: those before the second oldest base. The last base of all stays with its segments,
/// and so does that of the timeline `current`.
#[must_use]
pub fn oldest<'a>(timelines: &'a [Timeline], current: &str) -> Vec<&'a TimelineFile> {
    let bases = timelines.iter().flat_map(Timeline::bases).count();
    let held = held(timelines);
    for timeline in timelines {
        let mut old = match timeline.bases().nth(1) {
            Some(second) => before(timeline, second).collect_vec(),
            None if timeline.id != current && bases > timeline.bases().count() => {
                timeline.bases().chain(timeline.segments()).collect()
            }
            None => continue,
        };
        old.retain(|piece| !held.contains(piece));
        if !old.is_empty() {
            return old;
        }
    }
    Vec::new()
}

/// The segment that ends with the base stays, because a recorder may be writing it.
fn before<'a>(timeline: &'a Timeline, base: &'a TimelineFile) -> impl Iterator<Item = &'a TimelineFile> {
    let bases = timeline.bases().take_while(move |other| *other != base);
    bases.chain(timeline.segments().filter(|segment| segment.last < base.last))
}
