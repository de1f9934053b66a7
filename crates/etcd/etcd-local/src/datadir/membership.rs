//! Finds the members in a database that raft does not know.
//!
//! The restore of etcd 3.4 leaves the members of the snapshot in the database for good, beside those of the new cluster. Its server does
//! not mind, because it reads the membership from the `.snap` file and the log.

use etcd_wal::{FrameContent, WalReader, WalRecord, segments, snap};
use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;

/// Those of these member IDs that are neither in raft's last snapshot nor in a later change of the membership. `None` if that is
/// unknown: there is no snapshot, or the log since then is not whole.
#[must_use]
pub fn unknown_to_raft(data_dir: &Path, wal_dir: Option<&Path>, mut ids: BTreeSet<u64>) -> Option<BTreeSet<u64>> {
    let last = snap::read_all(&data_dir.join("member/snap")).into_iter().max_by_key(|snapshot| snapshot.index)?;
    let members = last.conf_state?;
    ids.retain(|id| !members.voters.contains(id) && !members.learners.contains(id));

    // Entries that follow a snapshot can stand before its record, so the first entry of a segment decides how far back to read.
    let mut newest_first = segments(&super::wal(data_dir, wal_dir)).ok()?.into_iter().rev();
    let mut first_index = u64::MAX;
    while !ids.is_empty() && first_index > last.index + 1 {
        let file = File::open(newest_first.next()?).ok()?;
        let mut reader = WalReader::new(&file, None).ok()?;
        while let Some(content) = reader.read().ok()? {
            let FrameContent::Record { record, .. } = content else { return None };
            let WalRecord::Entry(entry) = record else { continue };
            first_index = first_index.min(entry.index);
            if let Some(change) = entry.conf_change() {
                ids.remove(&change.node_id);
            }
        }
    }
    Some(ids)
}
