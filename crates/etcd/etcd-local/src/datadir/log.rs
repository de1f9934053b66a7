//! The position of the last entry in the write-ahead log.

use etcd_facts::Log;
use etcd_wal::{FrameContent, WalReader, WalRecord, segments};
use std::fs::File;
use std::path::Path;

/// The position of the member's log, without `applied`. `None` if there is no readable log. Segments are read up to
/// their end or the first broken frame, without damaged records, also while etcd writes to them.
#[must_use]
pub fn wal_end(data_dir: &Path, wal_dir: Option<&Path>) -> Option<Log> {
    let (mut end, mut commit) = (None, None);
    for segment in segments(&super::wal(data_dir, wal_dir)).ok()?.iter().rev() {
        // Skip segments that cannot be opened, because older ones are still useful.
        let (its_end, its_commit) = read_segment(segment).unwrap_or_default();
        end = end.or(its_end);
        commit = commit.or(its_commit);
        if end.is_some() && commit.is_some() {
            break;
        }
    }
    let (term, index) = end?;
    Some(Log { term, index, commit, applied: None })
}

type Place = (u64, u64);

/// The term and index of the segment's last entry, and the last commit index.
fn read_segment(segment: &Path) -> std::io::Result<(Option<Place>, Option<u64>)> {
    let file = File::open(segment)?;
    let mut reader = WalReader::new(&file, None)?;
    let (mut end, mut commit) = (None, None);
    while let Some(found) = reader.read()? {
        let FrameContent::Record { record, .. } = found else { continue };
        match record {
            WalRecord::Entry(entry) => end = Some((entry.term, entry.index)),
            WalRecord::State(state) => commit = Some(state.commit),
            // etcd also writes these records for its own snapshots, whose entries are still in the log.
            WalRecord::Snapshot(copied) => {
                end = end.filter(|(_, index)| *index >= copied.index).or(Some((copied.term, copied.index)));
            }
            WalRecord::Metadata(_) => {}
        }
    }
    Ok((end, commit))
}
