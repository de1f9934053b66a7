//! Tells the changes up to `until_revision` from later ones, which an undo leaves alone.

use super::report::{line, listing};
use crate::selector::digest;
use ansible_protocol::Failure;
use etcd_database::{Keys, Stored, read_compacted, walk_changes};
use etcd_facts::changes::Changes;
use etcd_keyspace::{Difference, Live};
use etcd_snapshots::scratch;
use std::collections::BTreeSet;

/// Takes the later changes out of `differences`, and returns the lines of the report. `later` has the keys at revision `until`.
pub(super) async fn leave_later(
    live: &Live,
    until: i64,
    later: &Keys,
    recorded: &[Changes],
    differences: &mut Vec<Difference<'_>>,
) -> Vec<String> {
    let mut left = Vec::from_iter(differences.extract_if(.., |one| !existed_by(one, later.get(one.key))));

    let mut missing = differences.iter().filter(|one| one.now.is_none()).map(|one| one.key).collect();
    let known = drop_recorded(recorded, until, &mut missing);
    let doubt = match drop_deleted_again(live, known, &mut missing).await {
        Ok(compacted) if compacted <= known => None,
        Ok(compacted) => Some(format!("the cluster is compacted up to revision {compacted}")),
        Err(failure) => Some(failure.msg),
    };
    left.extend(differences.extract_if(.., |one| one.now.is_none() && !missing.contains(one.key)));

    let heading = format!("changed after revision {until}, and left as they are");
    let mut report = listing(&heading, left.iter().map(|one| line(one, false)));
    report.extend(doubt.map(|cause| {
        format!("NOTE: a key that was created and deleted again after revision {known} may come back too: {cause}")
    }));
    report
}

/// Whether the difference had come about when the key was like `later`.
fn existed_by(one: &Difference<'_>, later: Option<&Stored>) -> bool {
    let [created, created_later, created_now] =
        [one.then, later, one.now].map(|stored| stored.map(|stored| stored.create_revision));
    match (one.then, one.now) {
        (_, None) => created_later != created,
        (None, _) => created_later == created_now,
        (then, _) => later != then,
    }
}

/// Drops the keys that the recording has seen deleted once more. Returns the revision up to which it has seen all.
fn drop_recorded(recorded: &[Changes], until: i64, missing: &mut BTreeSet<&[u8]>) -> i64 {
    let mut known = until;
    for part in recorded.iter().filter_map(|changes| changes.later.as_ref()) {
        missing.retain(|key| !part.digests.contains(&digest(key)));
        if part.after <= known {
            known = known.max(part.last);
        }
    }
    known
}

/// Drops the keys that the cluster has deleted after `until`. Returns the revision up to which the cluster does not know that.
///
/// It reads a snapshot, because a watch of old revisions holds up writes, and has no reliable end.
async fn drop_deleted_again(live: &Live, until: i64, missing: &mut BTreeSet<&[u8]>) -> Result<i64, Failure> {
    let Some(key) = missing.first() else { return Ok(0) };
    if live.revision(key).await? <= until {
        return Ok(0);
    }

    let directories = ["/var/tmp".into(), std::env::temp_dir()];
    let file = scratch::save(&live.client(), &directories, live.deadline()).await?;
    let read = walk_changes(&file, |revision, key, put| {
        if revision > until && put.is_none() {
            missing.remove(key);
        }
    });
    read.and_then(|()| read_compacted(&file)).map_err(|damage| Failure::io("read the snapshot of a member", damage))
}
