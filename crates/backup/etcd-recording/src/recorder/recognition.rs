//! Whether a member still has the data with which a timeline ends.
//!
//! A restore by hand keeps the cluster ID, and clients can reach the same revision again, even with the same last change. Only a hash of
//! all keys tells the two apart. Destinations know a revision only by its last change, so the result is kept for the uploads.

use crate::rebuild::rebuild;
use crate::recorder::room::Room;
use crate::recorder::state::{Shared, patiently};
use crate::recorder::tail::{Tail, read_segment};
use crate::segment::SegmentRecord;
use crate::{Recording, RecordingFiles};
use etcd_catalog::recording::{RestorePoint, Timeline};
use etcd_client::GetOptions;
use etcd_cluster::client::MemberClient;
use etcd_errors::Failure;
use etcd_os::files::write_atomic;
use etcd_snapshots::digest;
use jiff::Timestamp;
use std::fs::File;
use std::io;
use std::path::Path;
use std::time::Instant;

/// The end of a timeline while it is rebuilt. It loses this name as soon as it is complete.
const REBUILT: &str = ".rebuilt";
/// Has a line for each timeline that began because the hashes differed: its ID, and the second in which the earlier data was last seen.
const FORKS: &str = ".forks";

/// Whether the member's keys at the last revision of the timeline have another hash than the recorded ones. False if that is unknown:
/// the member has compacted that revision, or the timeline cannot be rebuilt, for lack of a base or of room.
pub(crate) async fn has_other_hash(shared: &Shared, client: &MemberClient, tail: &Tail) -> Result<bool, Failure> {
    let (path, database) = (shared.dir.join(REBUILT), shared.state().database);
    let _ = std::fs::remove_file(&path);
    if Room::of(shared)?.check(3 * database).is_err() {
        return Ok(false);
    }

    let deadline = Instant::now() + shared.settings.timeout;
    let directories = std::slice::from_ref(&shared.dir);
    let Some(present) = digest::of_member(client, tail.revision, directories, deadline.into()).await? else {
        return Ok(false);
    };

    // The connection has to answer pings meanwhile.
    let (cluster, place, tail) = (shared.settings.cluster.clone(), shared.settings.dir.clone(), tail.clone());
    let recorded =
        tokio::task::spawn_blocking(move || recorded_hash(RecordingFiles::local(&cluster, &place), &tail, &path));
    Ok(recorded.await.ok().flatten().is_some_and(|recorded| recorded != present))
}

fn recorded_hash(store: RecordingFiles, tail: &Tail, path: &Path) -> Option<u32> {
    let mut recording = Recording::open(store, &tail.of.timeline, None).ok()?;
    rebuild(&mut recording, RestorePoint::Revision(tail.revision), path, u64::MAX).ok()?;
    let file = File::open(path);
    let _ = std::fs::remove_file(path);
    digest::of_file(&file.ok()?, tail.revision).ok()?
}

/// Notes that a new timeline has other data than the one with this tail.
pub(crate) fn note_fork(shared: &Shared, timeline: &str, earlier: &Tail) -> Result<(), Failure> {
    let path = shared.dir.join(FORKS);
    let lines = std::fs::read_to_string(&path).unwrap_or_default();
    let lines = format!("{lines}{timeline} {}\n", earlier.quiet.as_second() + 1);
    write_atomic(&path, lines.as_bytes(), None, 0o600).map_err(|error| shared.unwritable(error))
}

/// When the data that this timeline has left behind was last seen. `None` unless it began because the hashes differed.
pub(crate) fn fork(shared: &Shared, timeline: &str) -> Option<Timestamp> {
    let lines = std::fs::read_to_string(shared.dir.join(FORKS)).ok()?;
    let (_, second) = lines.lines().filter_map(|line| line.split_once(' ')).find(|(id, _)| *id == timeline)?;
    Timestamp::from_second(second.parse().ok()?).ok()
}

/// How many changes of the revision are looked for.
const COMPARED: usize = 16;

/// A key, and its value unless it was deleted.
type Change = (Vec<u8>, Option<Vec<u8>>);

/// Compares only the keys of the last revision, for a member that has compacted it: a watch cannot repeat that. It needs no room.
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
            SegmentRecord::Begin { revision, .. } => is_last = revision == tail.revision,
            SegmentRecord::Put(message) if is_last => {
                let put = etcd_database::key_value(message).map_err(io::Error::other)?;
                changes.push((put.key.to_vec(), Some(put.value.to_vec())));
            }
            SegmentRecord::Delete(key) if is_last => changes.push((key.to_vec(), None)),
            _ => {}
        }
    }
    Ok(changes)
}
