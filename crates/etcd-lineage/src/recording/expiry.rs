//! Which files of a recording have left the window.

use super::{Piece, Timeline};
use crate::Lineage;
use itertools::Itertools;
use jiff::Timestamp;
use std::time::Duration;

/// The files that no time in the window needs, in an order that leaves no hole if deleting is interrupted.
///
/// The window ends with the last base but one, so that a clock that jumps ahead deletes nothing. The last state of each cluster ID
/// stays. Another ID of the history loses nothing until it has left the window, because it may be a cluster that still runs.
#[must_use]
pub fn expired<'a>(timelines: &'a [Timeline], own: &Lineage, keep: Duration, now: Timestamp) -> Vec<&'a Piece> {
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
    expired
}

/// The files to give up next when a disk is full: those before the second oldest base. The last base of all stays with its segments,
/// and so does that of the timeline `current`.
#[must_use]
pub fn oldest<'a>(timelines: &'a [Timeline], current: &str) -> Vec<&'a Piece> {
    let bases = timelines.iter().flat_map(Timeline::bases).count();
    for timeline in timelines {
        if let Some(second) = timeline.bases().nth(1) {
            return before(timeline, second).collect();
        } else if timeline.id != current && bases > timeline.bases().count() {
            return timeline.bases().chain(timeline.segments()).collect();
        }
    }
    Vec::new()
}

/// The segment that ends with the base stays, because a recorder may be writing it.
fn before<'a>(timeline: &'a Timeline, base: &'a Piece) -> impl Iterator<Item = &'a Piece> {
    let bases = timeline.bases().take_while(move |other| *other != base);
    bases.chain(timeline.segments().filter(|segment| segment.last < base.last))
}
