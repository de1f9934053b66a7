//! What two results of a salvage must have in common if both are right.

use crate::base::Base;
use crate::record::{Record, hash, hash_put};
use crate::tables::LEASES;
use std::collections::{BTreeSet, HashMap};
use std::io;

/// A summary of a snapshot. Its compactions may be at any stage.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Digest {
    revision: i64,
    /// For the hash of each key, that of its last record.
    keys: HashMap<u64, u64>,
    leases: u64,
    pub(crate) access: u64,
}

impl Digest {
    pub(crate) fn of(snapshot: &Base<'_>) -> io::Result<Self> {
        let tables = &snapshot.buckets.tables;
        let (mut revision, mut keys) = (tables.compacted(), HashMap::new());
        snapshot.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                revision = revision.max(record.name.revision);
                match record.is_put() {
                    true => keys.insert(hash(record.fields.key), hash_record(&record)),
                    false => keys.remove(&hash(record.fields.key)),
                };
            }
            Ok(())
        })?;

        let access = hash((tables.is_auth_enabled(), tables.hash_access()));
        Ok(Self { revision, keys, leases: hash(Vec::from_iter(tables.get(LEASES).keys())), access })
    }

    /// The keys of this digest's snapshot that the other one lacks or has otherwise, and the number of those that only
    /// the other one has.
    pub(crate) fn differences(&self, snapshot: &Base<'_>, other: &Self) -> io::Result<(BTreeSet<Vec<u8>>, usize)> {
        let mut differing = BTreeSet::new();
        snapshot.leaves(&mut |leaf| {
            let keys = leaf.iter().filter_map(Record::of).map(|record| record.fields.key);
            let differs =
                |key: &&[u8]| self.keys.get(&hash(key)).is_some_and(|own| other.keys.get(&hash(key)) != Some(own));
            differing.extend(keys.filter(differs).map(<[u8]>::to_vec));
            Ok(())
        })?;
        Ok((differing, other.keys.keys().filter(|key| !self.keys.contains_key(key)).count()))
    }
}

fn hash_record(record: &Record<'_>) -> u64 {
    let fields = &record.fields;
    hash((
        hash_put(fields.key, fields.value),
        fields.mod_revision,
        fields.create_revision,
        fields.version,
        fields.lease,
    ))
}
