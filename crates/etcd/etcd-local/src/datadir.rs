//! Reads the member ID and the cluster ID from a data directory. They are in the first record of its write-ahead log.

/// The marker for an unfinished force-new-cluster.
mod force_new_cluster;
/// The position of the write-ahead log.
mod log;
/// The members that raft knows.
mod membership;

pub use force_new_cluster::{is_marked_force_new_cluster, mark_force_new_cluster, unmark_force_new_cluster};
pub use log::wal_end;
pub use membership::unknown_to_raft;

use etcd_wal::{FIRST_SEGMENT, FrameContent, RaftEntry, SegmentTail, WalReader, WalRecord, segments};
use itertools::Itertools;
use sha1::{Digest, Sha1};
use std::fs::File;
use std::path::{Path, PathBuf};

/// The member that a data directory belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display("member {} of cluster {}", etcd_facts::hex(*member_id), etcd_facts::hex(*cluster_id))]
pub struct Identity {
    /// The member ID.
    pub member_id: u64,
    /// The cluster ID.
    pub cluster_id: u64,
    /// Whether the cluster ever had a leader. This is known if the log has entries after those of the initial members,
    /// or starts with a snapshot. If `false`, the bootstrap never finished, so the cluster has no data.
    pub had_leader: bool,
    /// Whether the log was created by etcd, not by a restore. Also `false` if that is unknown, because the first segment was purged.
    pub by_etcd: bool,
}

/// Whether a separate WAL directory still holds a log, although the `member` directory is missing. etcd would start
/// with the identity in that log.
#[must_use]
pub fn left_log(data_dir: &Path, wal_dir: Option<&Path>) -> bool {
    let member = data_dir.join("member");
    let apart = wal_dir.filter(|wal| !wal.starts_with(&member));
    apart.is_some_and(|wal| matches!(member.try_exists(), Ok(false)) && observe_log(wal) != DataDir::Absent)
}

/// The state of a data directory.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::Display)]
pub enum DataDir {
    /// No directory, or one without a `member` directory.
    #[display("no data")]
    Absent,
    /// The data of a member.
    #[display("data of {_0}")]
    Member(Identity),
    /// A `member` directory without a readable identity.
    #[display("data without a known owner: {reason}")]
    Unreadable {
        /// The reason.
        reason: String,
    },
}

impl DataDir {
    /// The owner of the data, if it is known.
    #[must_use]
    pub fn identity(&self) -> Option<Identity> {
        if let Self::Member(identity) = self { Some(*identity) } else { None }
    }
}

/// The directory of the log: the configured one, or else etcd's default.
#[must_use]
pub fn wal(data_dir: &Path, wal_dir: Option<&Path>) -> PathBuf {
    wal_dir.map_or_else(|| data_dir.join("member/wal"), Path::to_path_buf)
}

/// Reads the state of a data directory.
#[must_use]
pub fn observe(data_dir: &Path, wal_dir: Option<&Path>) -> DataDir {
    let member = data_dir.join("member");
    match member.try_exists() {
        Ok(false) => return DataDir::Absent,
        Ok(true) => {}
        Err(error) => return DataDir::Unreadable { reason: format!("{}: {error}", member.display()) },
    }
    let wal = wal(data_dir, wal_dir);
    match read_identity(&wal) {
        Ok(Some(identity)) => DataDir::Member(identity),
        // etcd creates `member` before it writes the log, so a bootstrap that was interrupted this early left no data.
        Ok(None) if is_empty_tree(&member) => DataDir::Absent,
        Ok(None) => DataDir::Unreadable { reason: format!("{} holds no write-ahead log", wal.display()) },
        Err(error) => DataDir::Unreadable { reason: format!("{}: {error}", wal.display()) },
    }
}

/// Reads the state of a separate WAL directory, whose `member` directory may be missing.
#[must_use]
pub fn observe_log(wal: &Path) -> DataDir {
    match read_identity(wal) {
        Ok(Some(identity)) => DataDir::Member(identity),
        Ok(None) if segments(wal).is_ok_and(|segments| segments.is_empty()) => DataDir::Absent,
        Ok(None) => DataDir::Unreadable { reason: format!("the log in {} does not name its member", wal.display()) },
        Err(error) => DataDir::Unreadable { reason: format!("{}: {error}", wal.display()) },
    }
}

/// Whether the tree contains only empty files that etcd creates before its log.
fn is_empty_tree(directory: &Path) -> bool {
    let Ok(entries) = std::fs::read_dir(directory) else { return false };
    entries.flatten().all(|entry| match entry.file_type() {
        Ok(kind) if kind.is_dir() => is_empty_tree(&entry.path()),
        Ok(_) => match entry.file_name().to_str() {
            Some("db") => is_unused_db(&entry.path()),
            name => matches!(name, Some("0.tmp" | "tmp")),
        },
        Err(_) => false,
    })
}

/// Whether the database has no `members` bucket. An early failure, such as `member count is unequal`, leaves such a
/// database. Without this check, a member with a separate WAL directory could be mistaken for an empty one.
fn is_unused_db(db: &Path) -> bool {
    // etcd preallocates 16 MiB.
    let small = std::fs::metadata(db).is_ok_and(|metadata| metadata.len() <= 64 << 20);
    let needle = b"members";
    small && std::fs::read(db).is_ok_and(|bytes| !bytes.windows(needle.len()).any(|window| window == needle))
}

fn read_identity(wal: &Path) -> std::io::Result<Option<Identity>> {
    let segments = segments(wal)?;
    let Some(first) = segments.first() else { return Ok(None) };
    let mut metadata = None;
    // Each segment repeats the metadata. The first segment is purged only after many entries.
    let whole = first.ends_with(FIRST_SEGMENT);
    let (mut led, mut copied) = (false, false);
    let mut founders = 0;

    let file = File::open(first)?;
    let mut reader = WalReader::new(&file, None)?;
    while !((led || copied) && metadata.is_some()) {
        let Some(found) = reader.read()? else {
            // Damage may hide the entries of a leader. A torn write of the last record does not.
            led |= matches!(reader.skip()?, SegmentTail::Damage { .. }) && reader.read()?.is_some();
            break;
        };
        let FrameContent::Record { record, .. } = found else { continue };
        match record {
            WalRecord::Metadata(found) => metadata = Some(found),
            WalRecord::Entry(entry) => {
                // The entries of the initial members are configuration changes in term 1. Those of the first leader follow.
                led |= entry.term > 1 || (entry.kind == RaftEntry::NORMAL && entry.index > founders);
                founders = founders.max(entry.index);
            }
            // Each log starts with a snapshot record of index 0.
            WalRecord::Snapshot(snapshot) => copied = snapshot.index > 0,
            WalRecord::State(_) => {}
        }
    }

    Ok(metadata.map(|metadata| Identity {
        member_id: metadata.node_id,
        cluster_id: metadata.cluster_id,
        had_leader: led || copied || !whole || segments.len() > 1,
        by_etcd: whole && !copied,
    }))
}

/// Computes the ID of an initial member from its peer URLs and the cluster token (`computeMemberID` in
/// `server/etcdserver/api/membership/member.go`).
#[must_use]
pub fn founding_member_id(peer_urls: &[String], token: &str) -> u64 {
    first_eight(&Sha1::digest(format!("{}{token}", peer_urls.iter().sorted().join(""))))
}

/// Computes the ID of a cluster from the IDs of its initial members (`genID` in `server/etcdserver/api/membership/cluster.go`).
#[must_use]
pub fn founding_cluster_id(member_ids: &[u64]) -> u64 {
    let bytes: Vec<u8> = member_ids.iter().sorted().flat_map(|id| id.to_be_bytes()).collect();
    first_eight(&Sha1::digest(bytes))
}

fn first_eight(digest: &[u8]) -> u64 {
    digest.iter().take(8).fold(0, |id, byte| id << 8 | u64::from(*byte))
}
