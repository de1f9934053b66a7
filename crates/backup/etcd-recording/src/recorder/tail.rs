//! Where a timeline on this host ends.

use crate::RecordingFiles;
use crate::recorder::state::Current;
use crate::segment::{Link, SegmentReader, SegmentRecord};
use etcd_catalog::recording::{Timeline, TimelineFile};
use etcd_stores::layers;
use jiff::Timestamp;
use std::io::{self, Read};

/// The end of a timeline.
#[derive(Clone, Debug)]
pub(crate) struct Tail {
    pub(crate) of: Current,
    pub(crate) revision: i64,
    pub(crate) link: Link,
    /// A time at which the cluster had no later revision.
    pub(crate) quiet: Timestamp,
    /// The mean size of its last revisions, in bytes.
    pub(crate) revision_size: u64,
}

impl Tail {
    /// Reads the last segment. None if that is damaged, so that the timeline cannot go on.
    pub(crate) fn read(store: &mut RecordingFiles, timeline: &Timeline) -> Option<Self> {
        let last = timeline.segment_with(timeline.end.revision)?;
        let (mut reader, mut quiet) = (read_segment(store, last).ok()?, last.time);
        while let Some(record) = reader.record().ok()? {
            if let SegmentRecord::Quiet(time) | SegmentRecord::Begin { earliest: time, .. } = record {
                quiet = time;
            }
        }
        let (end, cluster_id) = (reader.position(), reader.header().cluster_id);
        let of_base = timeline.bases().rfind(|base| base.last == end.revision && end.link == Link::default());
        Some(Self {
            of: Current { cluster_id, lineage: timeline.lineage.clone(), timeline: timeline.id.clone() },
            revision: end.revision,
            link: of_base.map_or(end.link, |base| Link::of_tag(base.tag)),
            quiet,
            revision_size: end.length.checked_div(last.last.abs_diff(last.after)).unwrap_or(0),
        })
    }
}

/// The content of a file on this host.
pub(crate) fn unpacked<'a>(store: &'a mut RecordingFiles, piece: &TimelineFile) -> io::Result<Box<dyn Read + 'a>> {
    layers(store.open(piece).map_err(io::Error::other)?, None).map_err(io::Error::other)
}

pub(crate) fn read_segment<'a>(
    store: &'a mut RecordingFiles,
    segment: &TimelineFile,
) -> io::Result<SegmentReader<Box<dyn Read + 'a>>> {
    SegmentReader::new(unpacked(store, segment)?)
}
