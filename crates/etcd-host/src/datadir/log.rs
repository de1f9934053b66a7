//! Reads the write-ahead log, and the position of the last entry.
//!
//! The format is defined in etcd's `server/storage/wal`. Segments `SEQ-INDEX.wal` consist of frames: a little-endian
//! 64-bit length whose upper byte contains the padding, then a protobuf `Record { 1: type, 2: crc, 3: data }`. Type 1
//! is `Metadata { 1: node id, 2: cluster id }`, type 2 a raft `Entry { 2: term, 3: index }`, type 3 the raft `HardState
//! { 3: commit }`, and type 5 the `Snapshot { 1: index }` that the log continues from.

use etcd_facts::Log;
use prost::Message;
use std::fs::File;
use std::io::{BufReader, ErrorKind, Read};
use std::path::{Path, PathBuf};

/// The position of the member's log, without `applied`. `None` if there is no readable log. Segments are read up to
/// their end or the first damage, also while etcd writes to them.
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
    let mut reader = BufReader::new(File::open(segment)?);
    let (mut end, mut commit) = (None, None);
    while let Some(record) = read_record(&mut reader)? {
        match record.kind {
            // A later record replaces the entry at its index, and all entries after that.
            2 => {
                let entry = Entry::decode(record.data.as_slice()).unwrap_or_default();
                end = Some((entry.term, entry.index));
            }
            3 => commit = HardState::decode(record.data.as_slice()).ok().map(|state| state.commit).or(commit),
            5 => {
                let copied = Snapshot::decode(record.data.as_slice()).unwrap_or_default();
                // etcd also writes these records for its own snapshots, whose entries are still in the log.
                end = end.filter(|(_, index)| *index >= copied.index).or(Some((copied.term, copied.index)));
            }
            _ => {}
        }
    }
    Ok((end, commit))
}

/// The segments of the log, oldest first.
pub(super) fn segments(wal: &Path) -> std::io::Result<Vec<PathBuf>> {
    let Some(entries) = crate::files::existing(std::fs::read_dir(wal))? else { return Ok(Vec::new()) };
    let mut segments: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    segments.retain(|path| path.extension().is_some_and(|extension| extension == "wal"));
    segments.sort();
    Ok(segments)
}

/// Reads the next record. `None` at the end, where preallocated segments contain zeroes.
pub(super) fn read_record(reader: &mut impl Read) -> std::io::Result<Option<Record>> {
    let mut length = [0; 8];
    match reader.read_exact(&mut length) {
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(None),
        other => other?,
    }
    let field = u64::from_le_bytes(length);
    let padding = if field >> 63 == 1 { (field >> 56) & 0x7 } else { 0 };
    let size = field & 0x00ff_ffff_ffff_ffff;
    if size == 0 || size > 64 << 20 {
        return Ok(None);
    }
    let mut frame = vec![0; usize::try_from(size + padding).unwrap_or(0)];
    match reader.read_exact(&mut frame) {
        // The last write is incomplete, for example after a power failure.
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => return Ok(None),
        other => other?,
    }
    frame.truncate(usize::try_from(size).unwrap_or(0));
    Ok(Record::decode(frame.as_slice()).ok())
}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Record {
    #[prost(int64, tag = "1")]
    pub(super) kind: i64,
    #[prost(uint32, tag = "2")]
    crc: u32,
    #[prost(bytes = "vec", tag = "3")]
    pub(super) data: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Metadata {
    #[prost(uint64, tag = "1")]
    pub(super) node_id: u64,
    #[prost(uint64, tag = "2")]
    pub(super) cluster_id: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Entry {
    #[prost(int32, tag = "1")]
    pub(super) kind: i32,
    #[prost(uint64, tag = "2")]
    pub(super) term: u64,
    #[prost(uint64, tag = "3")]
    pub(super) index: u64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(super) struct Snapshot {
    #[prost(uint64, tag = "1")]
    pub(super) index: u64,
    #[prost(uint64, tag = "2")]
    pub(super) term: u64,
}

#[derive(Clone, Copy, PartialEq, prost::Message)]
struct HardState {
    #[prost(uint64, tag = "3")]
    commit: u64,
}
