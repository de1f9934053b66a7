//! Raises the revision of a snapshot, for a tool that lacks `--bump-revision` and `--mark-compacted`.
//!
//! The result has exactly the entries that those flags yield: an empty record at the new revision, and a scheduled compaction up to
//! it. So members that were restored with and without them have equal hashes. [`crate::draft`] compacts the history itself instead.

use crate::bolt::open;
use crate::contents::{Record, SCHEDULED};
use crate::damage::Damage;
use crate::draft::{name_of, write_meta};
use crate::load::Loader;
use crate::tree::{Bucket, Walk};
use std::fs::File;

/// Writes a sealed copy of a database to an empty file. Its revision is that of the last record plus `bump`.
pub fn write_bumped(database: &File, bump: u64, output: &File) -> Result<(), Damage> {
    let bolt = open(database)?;
    let (mut walk, mut loader) = (Walk::new(&bolt), Loader::new(output)?);
    let mut bumped = None;

    // Buckets are sorted, so the keys come before the metadata.
    for bucket in walk.buckets()? {
        match (bucket.name.as_slice(), bumped) {
            (b"key", _) => bumped = Some(write_keys(&mut walk, &bucket, bump, &mut loader)?),
            (b"meta", Some(revision)) => write_meta(&mut walk, &bucket, &[SCHEDULED], revision, &mut loader)?,
            (b"meta", None) => return Err(Damage::structure("it has no bucket of keys")),
            _ => walk.entries(&bucket, &mut |key, value| Ok(loader.put(key, value)?))?,
        }
        loader.end_bucket(&bucket.name)?;
    }
    Ok(loader.seal()?)
}

/// Returns the new revision.
fn write_keys(walk: &mut Walk<'_>, keys: &Bucket, bump: u64, loader: &mut Loader<'_>) -> Result<i64, Damage> {
    let mut last = 0;
    walk.entries(keys, &mut |name, value| {
        last = Record::of(name)?.revision;
        Ok(loader.put(name, value)?)
    })?;

    let revision = last.saturating_add_unsigned(bump);
    loader.put(&name_of(revision, 0), b"")?;
    Ok(revision)
}
