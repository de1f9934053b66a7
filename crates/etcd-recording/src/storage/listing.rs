//! Summarizes the timelines in the places of snapshots.

use super::members::Members;
use crate::Store;
use ansible_protocol::{Failure, Outcome};
use etcd_facts::backup::Index;
use etcd_facts::timelines::{Moment, Summary};
use etcd_history::recording::{Piece, Point, Span, Timeline};
use etcd_snapshots::stores::Search;
use etcd_variables::Place;
use jiff::Timestamp;
use std::time::Duration;

/// Adds the timelines in the places that have answered.
pub(super) fn with_timelines(search: &Search, (mut index, places): (Index, Vec<Place>)) -> Outcome {
    let (mut outcome, mut members) = (Outcome::new(false), Members::new(search));
    // The member's own directory comes last, so that a recording that goes on reaches furthest there.
    for place in places.iter().rev() {
        if let Err(failure) = add(search, place, &mut index, &mut members, &mut outcome) {
            index.problems.push(failure.msg);
        }
    }
    index.peer_urls = members.peer_urls(&index.snapshots, &places);
    outcome.with("etcd", index)
}

fn add(
    search: &Search,
    place: &Place,
    index: &mut Index,
    members: &mut Members<'_>,
    outcome: &mut Outcome,
) -> Result<(), Failure> {
    let mut store =
        Store::new(&search.cluster_in(place), place, &search.credentials, Duration::from_secs(search.timeout))?;
    store.ignored.clone_from(&search.damaged);
    let is_copy = index.destinations.contains(&place.to_string());
    let timelines = match store.timelines() {
        // Keys may be limited to the snapshots. No recorder works with those, and `latest` has to.
        Err(failure) if store.was_denied() => {
            outcome.warn(failure.msg);
            return Ok(());
        }
        timelines => timelines?,
    };

    for timeline in &timelines {
        let lacks_room = index.room.is_some_and(|room| room < search.database_size() + part_size(timeline));
        index.timelines.push(Summary { lacks_room, ..summary(timeline, place, is_copy) });
    }
    for (name, base) in store.other_bases() {
        index.other_recordings.entry(name.to_owned()).or_default().extend(base.lineage.id().map(str::to_owned));
    }
    members.add(store, &timelines);
    Ok(())
}

/// The mean size of a base with the segments that follow it.
fn part_size(timeline: &Timeline) -> u64 {
    timeline.pieces().iter().map(|piece| piece.size).sum::<u64>() / timeline.bases().count().max(1) as u64
}

fn summary(timeline: &Timeline, place: &Place, is_copy: bool) -> Summary {
    Summary {
        timeline: timeline.id.clone(),
        place: place.to_string(),
        is_copy,
        lacks_room: false,
        encrypted: timeline.pieces().iter().any(Piece::is_encrypted),
        lineage: timeline.lineage.ids().to_vec(),
        spans: moments(&timeline.spans()),
        missing: timeline.missing().iter().map(|range| [*range.start(), *range.end()]).collect(),
        unwatched: timeline
            .segments()
            .filter_map(|segment| Some(segment.unwatched?.map(Timestamp::as_second)))
            .collect(),
        resumptions: moments(&timeline.resumptions()),
        end: moment(timeline.end),
    }
}

fn moments(spans: &[Span]) -> Vec<[Moment; 2]> {
    spans.iter().map(|span| [span.from, span.to].map(moment)).collect()
}

fn moment(Point { revision, time }: Point) -> Moment {
    Moment { revision, time }
}
