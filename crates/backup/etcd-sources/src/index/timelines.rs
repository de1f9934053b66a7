//! Summarizes the timelines in the places of snapshots.

use etcd_catalog::recording::{Point, Span, Timeline, TimelineFile};
use etcd_errors::Failure;
use etcd_facts::backup::Index;
use etcd_facts::timelines::Summary;
use etcd_recording::RecordingFiles;
use etcd_stores::StorePlace;
use jiff::Timestamp;

/// Adds the timelines in a place, and returns them. Reading one takes room for a database of this size.
pub(super) fn add(
    index: &mut Index,
    files: &mut RecordingFiles,
    place: &StorePlace,
    database_size: u64,
) -> Result<Vec<Timeline>, Failure> {
    let timelines = files.timelines()?;
    for timeline in &timelines {
        index.timelines.push(summary(index, timeline, place, database_size));
    }

    for (name, base) in files.other_bases() {
        index.other_recordings.entry(name.to_owned()).or_default().extend(base.lineage.id().map(str::to_owned));
    }
    Ok(timelines)
}

/// The mean size of a base with the segments that follow it.
fn part_size(timeline: &Timeline) -> u64 {
    timeline.pieces().iter().map(|piece| piece.size).sum::<u64>() / timeline.bases().count().max(1) as u64
}

fn summary(index: &Index, timeline: &Timeline, place: &StorePlace, database_size: u64) -> Summary {
    Summary {
        timeline: timeline.id.clone(),
        place: place.to_string(),
        is_copy: index.destinations.contains(&place.to_string()),
        lacks_room: index.room.is_some_and(|room| room < database_size + part_size(timeline)),
        encrypted: timeline.pieces().iter().any(TimelineFile::is_encrypted),
        lineage: timeline.lineage.ids().to_vec(),
        spans: ends(&timeline.spans()),
        missing: timeline.missing().iter().map(|range| [*range.start(), *range.end()]).collect(),
        unwatched: timeline
            .segments()
            .filter_map(|segment| Some(segment.unwatched?.map(Timestamp::as_second)))
            .collect(),
        resumptions: ends(&timeline.resumptions()),
        end: timeline.end,
    }
}

fn ends(spans: &[Span]) -> Vec<[Point; 2]> {
    spans.iter().map(|span| [span.from, span.to]).collect()
}
