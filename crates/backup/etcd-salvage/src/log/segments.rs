//! Which segments in a directory belong to one member, and what etcd has cut from them when it repaired them.

use etcd_wal::{FrameContent, HardState, SegmentTail, WalMetadata, WalReader, WalRecord};
use itertools::Itertools;
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

/// The size that etcd allocates for a segment.
const SEGMENT_SIZE: u64 = 64_000_000;

/// The segments in the directory of a log.
pub(super) struct Segments {
    /// The member's segments, and those too damaged to name an owner. The oldest is first.
    pub(super) own: Vec<PathBuf>,
    /// The segments that name another member or cluster.
    pub(super) foreign: Vec<(PathBuf, WalMetadata)>,
    /// Whether the database shows which of several owners is the member.
    pub(super) is_owner_known: bool,
}

impl Segments {
    /// `members` are the members that the database beside the log knows.
    pub(super) fn list(wal: &Path, members: &BTreeSet<u64>) -> io::Result<Self> {
        let all = etcd_wal::segments(wal)?.into_iter().map(|path| (owner_of(&path), path)).collect_vec();
        let owners = all.iter().filter_map(|(owner, _)| *owner).collect_vec();
        let known = owners.iter().filter(|owner| members.contains(&owner.node_id)).collect_vec();
        let member = known.first().copied().or(owners.first());

        let mut segments =
            Self { own: Vec::new(), foreign: Vec::new(), is_owner_known: known.iter().all_equal_value().is_ok() };
        for (owner, path) in all {
            match owner.filter(|owner| Some(owner) != member) {
                Some(other) => segments.foreign.push((path, other)),
                None => segments.own.push(path),
            }
        }
        Ok(segments)
    }
}

fn owner_of(segment: &Path) -> Option<WalMetadata> {
    match WalReader::new(&crate::open(segment).ok()?, None).ok()?.read().ok()?? {
        FrameContent::Record { record: WalRecord::Metadata(owner), .. } => Some(owner),
        _ => None,
    }
}

/// What `SEGMENT.broken` shows. etcd leaves that copy when it truncates a segment at a record that looks like a torn write.
/// From then on, the segment ends with its last record, and not with zeros.
#[derive(Debug)]
pub(super) struct Repair {
    /// The name of the copy in messages.
    pub(super) name: String,
    /// Where etcd has truncated the segment. `None` if the copy had been cut short itself, or has no damage.
    pub(super) truncated_at: Option<u64>,
    /// The last state after the damage. The entries that it commits were no torn write.
    pub(super) later_state: Option<HardState>,
}

impl Repair {
    /// The path of the copy that a repair of this segment leaves.
    pub(super) fn path(segment: &Path) -> PathBuf {
        segment.with_extension("wal.broken")
    }

    /// `None` if the segment has no such copy that can be read.
    pub(super) fn of(segment: &Path, name: String) -> Option<Self> {
        let path = Self::path(segment);
        let file = crate::open(&path).ok().filter(|_| owner_of(&path) == owner_of(segment))?;
        Self::read(&file, name).ok()
    }

    fn read(file: &File, name: String) -> io::Result<Self> {
        let (mut reader, mut damaged_at, mut later_state) = (WalReader::new(file, None)?, None, None);
        loop {
            let at = reader.offset();
            match reader.read()? {
                Some(FrameContent::Record { record: WalRecord::State(state), .. }) if damaged_at.is_some() => {
                    later_state = Some(state);
                }
                Some(FrameContent::Record { .. }) => {}
                None if !matches!(reader.skip()?, SegmentTail::Damage { .. }) => break,
                Some(FrameContent::Damaged { .. }) | None => damaged_at = damaged_at.or(Some(at)),
            }
        }

        let (size, mut last_word) = (file.metadata()?.len(), [0; 8]);
        file.read_exact_at(&mut last_word, size.saturating_sub(8))?;
        let has_its_end = size >= SEGMENT_SIZE || last_word == [0; 8];
        Ok(Self { name, truncated_at: damaged_at.filter(|_| has_its_end), later_state })
    }
}
