//! Reads and writes etcd's write-ahead log (WAL), as `server/storage/wal` defines it, and the `.snap` files of raft.
//!
//! A log is a directory of segments, `SEQUENCE-INDEX.wal`. A segment consists of frames: a little-endian 64-bit length
//! whose upper byte contains the padding, and a record with a type, a CRC and data. The CRC covers the data of all records
//! so far, also those in earlier segments. etcd allocates a segment in advance, so the last one ends with zeros.

/// Reads a segment, also past its damage.
mod reader;
/// The messages in a log.
mod record;
/// The `.snap` files.
pub mod snap;
#[cfg(test)]
mod tests;
/// Writes a log of one segment.
mod writer;

pub use reader::{FrameContent, SegmentTail, WalReader};
pub use record::{ConfChange, ConfState, HardState, RaftEntry, SnapshotPosition, WalMetadata, WalRecord};
pub use writer::WalWriter;

use crc_fast::{CrcAlgorithm, Digest};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The name of the segment with which a member starts. It is purged after many entries.
pub const FIRST_SEGMENT: &str = "0000000000000000-0000000000000000.wal";

/// The segments in a directory, oldest first. A missing directory has none.
///
/// # Errors
///
/// Fails if the directory cannot be listed.
pub fn segments(wal: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = match std::fs::read_dir(wal) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut segments: Vec<PathBuf> = entries.flatten().map(|entry| entry.path()).collect();
    segments.retain(|path| path.extension().is_some_and(|extension| extension == "wal"));
    segments.sort();
    Ok(segments)
}

/// Continues a CRC-32C.
fn crc(previous: u32, data: &[u8]) -> u32 {
    let mut digest = Digest::new_with_init_state(CrcAlgorithm::Crc32Iscsi, (!previous).into());
    digest.update(data);
    digest.finalize() as u32
}
