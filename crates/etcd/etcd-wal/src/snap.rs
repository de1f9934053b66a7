//! The `.snap` files, `TERM-INDEX.snap`. Each has the position and the membership of a snapshot of raft, and the v2 store.

use crate::record::{ConfState, SnapshotPosition};
use prost::Message;
use std::io;
use std::path::Path;

/// Larger ones have much data in the v2 store, and are not read.
const MAX_SIZE: u64 = 32 << 20;

/// A `snappb.Snapshot`.
#[derive(Message)]
struct Checked {
    #[prost(uint32, required, tag = "1")]
    crc: u32,
    #[prost(bytes = "vec", tag = "2")]
    data: Vec<u8>,
}

/// A `raftpb.Snapshot`.
#[derive(Message)]
struct Content {
    #[prost(bytes = "vec", tag = "1")]
    v2_store: Vec<u8>,
    #[prost(message, required, tag = "2")]
    position: Position,
}

/// A `raftpb.SnapshotMetadata`.
#[derive(Message)]
struct Position {
    #[prost(message, optional, tag = "1")]
    conf_state: Option<ConfState>,
    #[prost(uint64, required, tag = "2")]
    index: u64,
    #[prost(uint64, required, tag = "3")]
    term: u64,
}

/// The snapshots in a directory whose files can be read, and have a valid CRC.
#[must_use]
pub fn read_all(dir: &Path) -> Vec<SnapshotPosition> {
    let entries = std::fs::read_dir(dir).into_iter().flatten().flatten();
    let paths = entries.map(|entry| entry.path());
    paths.filter(|path| path.extension().is_some_and(|end| end == "snap")).filter_map(|path| read(&path)).collect()
}

fn read(path: &Path) -> Option<SnapshotPosition> {
    path.metadata().ok().filter(|metadata| metadata.is_file() && metadata.len() <= MAX_SIZE)?;
    let checked = Checked::decode(std::fs::read(path).ok()?.as_slice()).ok()?;
    if checked.data.is_empty() || crate::crc(0, &checked.data) != checked.crc {
        return None;
    }

    let Position { conf_state, index, term } = Content::decode(checked.data.as_slice()).ok()?.position;
    Some(SnapshotPosition { index, term, conf_state })
}

/// Writes the file of a snapshot with an empty v2 store. It is not synced.
///
/// # Errors
///
/// Fails if it cannot be written.
pub fn write(dir: &Path, snapshot: &SnapshotPosition) -> io::Result<()> {
    let SnapshotPosition { index, term, conf_state } = snapshot.clone();
    let data = Content { v2_store: b"{}".to_vec(), position: Position { conf_state, index, term } }.encode_to_vec();
    let checked = Checked { crc: crate::crc(0, &data), data };
    std::fs::write(dir.join(format!("{term:016x}-{index:016x}.snap")), checked.encode_to_vec())
}
