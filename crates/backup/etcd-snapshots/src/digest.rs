//! A digest of a member's keys that holds up no write. Writes wait while a member answers `HashKV`, but not while it sends a snapshot.

use crate::scratch;
use etcd_cluster::client::MemberClient;
use etcd_database::{Damage, read_compacted, read_revision, walk_changes};
use etcd_errors::Failure;
use std::collections::HashMap;
use std::fs::File;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::path::PathBuf;
use tokio::time::Instant;

/// The largest database that a job asks a member to hash. With the smallest keys, that takes about half a heartbeat.
pub const SMALL: u64 = 4 << 20;

/// The digest of its keys at a revision. `None` if the member does not have that.
///
/// # Errors
///
/// If its snapshot cannot be saved or read.
pub async fn of_member(
    client: &MemberClient,
    revision: i64,
    directories: &[PathBuf],
    deadline: Instant,
) -> Result<Option<u32>, Failure> {
    let file = scratch::save(client, directories, deadline).await?;
    of_file(&file, revision).map_err(|damage| Failure::io("read the snapshot of a member", damage))
}

/// The digest of a database's keys at a revision. It leaves out earlier versions, so it does not depend on how far a compaction has come.
///
/// # Errors
///
/// If the file is not a valid etcd database.
pub fn of_file(file: &File, revision: i64) -> Result<Option<u32>, Damage> {
    if !(read_compacted(file)?..=read_revision(file)?).contains(&revision) {
        return Ok(None);
    }

    let (hasher, mut keys) = (BuildHasherDefault::<DefaultHasher>::new(), HashMap::new());
    walk_changes(file, |changed, key, put| match put {
        _ if changed > revision => {}
        Some(put) => {
            let content = (key, changed, put.create_revision, put.version, put.lease, put.value);
            keys.insert(hasher.hash_one(key), hasher.hash_one(content) as u32);
        }
        None => _ = keys.remove(&hasher.hash_one(key)),
    })?;
    Ok(Some(keys.into_values().fold(0, u32::wrapping_add)))
}
