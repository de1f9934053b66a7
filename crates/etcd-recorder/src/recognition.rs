//! Whether a member that has compacted the last revision of a timeline still has the same data.
//!
//! A watch cannot repeat that revision, and a restored snapshot usually is compacted up to its own. The keys still tell.

use crate::state::{Shared, patiently};
use crate::tail::{Tail, read_segment};
use ansible_protocol::Failure;
use etcd_client::GetOptions;
use etcd_cluster::client::MemberClient;
use etcd_lineage::recording::Timeline;
use etcd_segments::segment::Record;
use std::io;

/// How many changes of the revision are looked for.
const COMPARED: usize = 16;

/// A key, and its value unless it was deleted.
type Change = (Vec<u8>, Option<Vec<u8>>);

/// False if that is unknown, as when the timeline has only a base.
pub(crate) async fn has_other_data(shared: &Shared, client: &MemberClient, tail: &Tail) -> Result<bool, Failure> {
    let then = GetOptions::new().with_serializable().with_revision(tail.revision);
    for (key, value) in last_changes(shared, tail).unwrap_or_default() {
        let read = async |mut etcd: etcd_client::Client| etcd.get(key.clone(), Some(then.clone())).await;
        // After a later compaction, the watch ends the timeline.
        let Ok(answer) = patiently(client).ask("read a key of the last revision", read).await? else { break };

        let found = answer.kvs().first().map(|found| (found.mod_revision(), found.value()));
        if found != value.as_deref().map(|value| (tail.revision, value)) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn last_changes(shared: &Shared, tail: &Tail) -> io::Result<Vec<Change>> {
    let mut store = shared.store();
    let timelines = store.timelines().map_err(io::Error::other)?;
    let mut segments = timelines.iter().filter(|one| one.id == tail.of.timeline).flat_map(Timeline::segments);
    let Some(segment) = segments.rfind(|one| one.after < one.last && one.last == tail.revision) else {
        return Ok(Vec::new());
    };

    let (mut reader, mut changes, mut is_last) = (read_segment(&mut store, segment)?, Vec::new(), false);
    while let Some(record) = reader.record()?.filter(|_| changes.len() < COMPARED) {
        match record {
            Record::Begin { revision, .. } => is_last = revision == tail.revision,
            Record::Put(message) if is_last => {
                let put = etcd_database::key_value(message).map_err(io::Error::other)?;
                changes.push((put.key.to_vec(), Some(put.value.to_vec())));
            }
            Record::Delete(key) if is_last => changes.push((key.to_vec(), None)),
            _ => {}
        }
    }
    Ok(changes)
}
