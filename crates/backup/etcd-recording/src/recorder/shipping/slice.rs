//! Reads parts of the segments on this host.

use crate::RecordingFiles;
use crate::recorder::tail::read_segment;
use crate::segment::{Header, SegmentReader, SegmentRecord, SegmentWriter};
use etcd_catalog::recording::TimelineFile;
use std::collections::VecDeque;
use std::io::{self, Read, Seek};
use std::path::Path;
use tempfile::SpooledTempFile;

/// How many earlier leases a part repeats.
const REPEATED: usize = 256;

/// What follows the revision `after` in a segment, as a segment of another timeline.
pub(super) fn slice(
    store: &mut RecordingFiles,
    segment: &TimelineFile,
    after: i64,
    timeline: &str,
    scratch: &Path,
) -> io::Result<(TimelineFile, SpooledTempFile)> {
    let mut reader = read_segment(store, segment)?;
    // Another member may have uploaded their puts, and not their TTLs any more.
    let leases = skip(&mut reader, after)?;
    let (timeline, start) = (timeline.to_owned(), reader.position());
    let header =
        Header { timeline: timeline.clone(), after, previous: start.link, cluster_id: reader.header().cluster_id };
    let mut writer = SegmentWriter::new(tempfile::spooled_tempfile_in(1 << 20, scratch), &header)?;
    leases.into_iter().try_for_each(|lease| writer.write(lease))?;
    while let Some(record) = reader.record()? {
        writer.write(record)?;
    }
    let piece = writer.position().piece(TimelineFile { timeline, after, ..segment.clone() });
    let mut file = writer.finish()?;
    file.rewind()?;
    Ok((piece, file))
}

/// The tag of a revision in a segment.
pub(super) fn tag(store: &mut RecordingFiles, segment: &TimelineFile, revision: i64) -> io::Result<u32> {
    let mut reader = read_segment(store, segment)?;
    skip(&mut reader, revision)?;
    Ok(reader.position().link.tag)
}

/// Reads up to the end of a revision. Returns the last leases.
fn skip(reader: &mut SegmentReader<impl Read>, revision: i64) -> io::Result<VecDeque<SegmentRecord<'static>>> {
    let mut leases = VecDeque::new();
    while reader.position().revision < revision {
        if let SegmentRecord::Lease { id, ttl } = reader.record()?.ok_or(io::ErrorKind::UnexpectedEof)? {
            leases.truncate(REPEATED - 1);
            leases.push_front(SegmentRecord::Lease { id, ttl });
        }
    }
    Ok(leases)
}
