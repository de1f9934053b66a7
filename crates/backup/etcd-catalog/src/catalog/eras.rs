//! The periods of one cluster ID within which a revision always has the same data.

use super::timelines::{Recorded, goes_back};
use crate::recording::{Point, RestorePoint, Span};
use itertools::Itertools;

/// What the timelines have of one such period, oldest first.
pub(super) type Era<'a> = Vec<(&'a Recorded<'a>, Span)>;

/// Splits the timelines of one cluster ID wherever its data has gone back, oldest first.
pub(super) fn eras<'a>(timelines: &[&'a Recorded<'a>]) -> Vec<Era<'a>> {
    let spans = timelines.iter().flat_map(|one| cut(one, timelines).into_iter().map(|span| (*one, span)));
    let mut eras: Vec<Era<'_>> = Vec::new();
    for (one, span) in spans.sorted_by_key(|(_, span)| span.from.time) {
        match eras.last_mut().filter(|era| !era.iter().any(|(_, earlier)| goes_back(earlier.to, span.from))) {
            Some(era) => era.push((one, span)),
            None => eras.push(vec![(one, span)]),
        }
    }
    eras
}

/// The spans of a timeline, cut wherever it has left another one behind.
fn cut(recorded: &Recorded<'_>, others: &[&Recorded<'_>]) -> Vec<Span> {
    let mut spans = recorded.readable();
    for fork in others.iter().filter_map(|other| recorded.fork(other.summary.end)).sorted().dedup() {
        let has_it = |span: &&mut Span| {
            span.has(RestorePoint::Revision(fork.from.revision)) && span.has(RestorePoint::Time(fork.to.time))
        };
        if let Some(span) = spans.iter_mut().find(has_it) {
            let to = std::mem::replace(&mut span.to, fork.from);
            spans.push(Span { from: Point { time: fork.to.time, ..fork.from }, to });
        }
    }
    spans
}
