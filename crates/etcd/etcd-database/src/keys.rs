//! Reads the keys of a snapshot, as of its revision.

use crate::contents::{Compaction, Record, StoredKeyValue, key_value, records};
use crate::damage::Damage;
use std::collections::BTreeMap;
use std::fs::File;

/// The value of a key, with its metadata.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stored {
    /// Its value.
    pub value: Vec<u8>,
    /// The revision of its creation.
    pub create_revision: i64,
    /// The revision of its last change.
    pub mod_revision: i64,
    /// Whether it ends with a lease.
    pub has_lease: bool,
}

/// Keys with their values.
pub type StoredKeys = BTreeMap<Vec<u8>, Stored>;

/// The keys with a prefix. They are all in memory, with their values.
///
/// # Errors
///
/// Fails if the file is not a valid etcd database.
pub fn read_keys(file: &File, prefix: &[u8]) -> Result<StoredKeys, Damage> {
    read_parts(file, |key, value| key.starts_with(prefix).then_some(value))
}

/// The keys of whose last value `select` returns a part, each with that part.
pub fn read_parts(
    file: &File,
    select: impl for<'a> Fn(&[u8], &'a [u8]) -> Option<&'a [u8]>,
) -> Result<StoredKeys, Damage> {
    let mut keys = StoredKeys::new();
    walk_changes(file, |mod_revision, key, put| {
        if let Some(put) = put
            && let Some(value) = select(key, put.value)
        {
            let (create_revision, has_lease) = (put.create_revision, put.lease != 0);
            keys.insert(key.to_vec(), Stored { value: value.to_vec(), create_revision, mod_revision, has_lease });
        } else {
            keys.remove(key);
        }
    })?;
    Ok(keys)
}

/// The revision up to which earlier versions may be gone.
pub fn read_compacted(file: &File) -> Result<i64, Damage> {
    Compaction::read(&crate::bolt::open(file)?).map(Compaction::revision)
}

/// Passes on each change that is not compacted, oldest first: its revision, its key, and `None` for a delete.
///
/// # Errors
///
/// Fails if the file is not a valid etcd database.
pub fn walk_changes(file: &File, mut visit: impl FnMut(i64, &[u8], Option<&StoredKeyValue<'_>>)) -> Result<(), Damage> {
    records(&crate::bolt::open(file)?, &mut |record, _, message| pass_change(record, message, &mut visit))
}

pub(crate) fn pass_change(
    record: Record,
    message: &[u8],
    visit: &mut impl FnMut(i64, &[u8], Option<&StoredKeyValue<'_>>),
) -> Result<(), Damage> {
    let found = key_value(message)?;
    if !found.key.is_empty() {
        visit(record.revision, found.key, (!record.deletes).then_some(&found));
    }
    Ok(())
}
