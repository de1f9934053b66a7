//! Adds up the records of each key in one pass. It keeps the names of the keys, and no value.

use crate::bolt::Bolt;
use crate::contents::{Record, alarm_of, compaction, key_value};
use crate::damage::Damage;
use crate::tree::{LEAF_ELEMENT, Walk};
use hashbrown::HashTable;
use prost::Message;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};

/// The records of one key.
#[derive(Clone, Copy, Debug, Default)]
pub struct Records {
    /// The bytes of the current one; 0 if the key is deleted.
    pub live: u32,
    /// How many there are.
    pub count: u32,
    /// The bytes of all others.
    pub history: i64,
    /// The version in the last one.
    pub version: u64,
    /// Its lease; 0 without one.
    pub lease: i64,
}

type Entry = (Box<[u8]>, Records);

/// The positions of keys in a list. A map would take far more memory, above all while it grows.
#[derive(Default)]
struct Index {
    positions: HashTable<usize>,
    hasher: RandomState,
}

impl Index {
    /// The records of a key, which is appended if it is new.
    fn records<'a>(&mut self, keys: &'a mut Vec<Entry>, key: &[u8]) -> &'a mut Records {
        let entry = self.positions.entry(
            self.hasher.hash_one(key),
            |at| *keys[*at].0 == *key,
            |at| self.hasher.hash_one(&*keys[*at].0),
        );
        let position = *entry.or_insert(keys.len()).get();
        if position == keys.len() {
            keys.push((key.into(), Records::default()));
        }
        &mut keys[position].1
    }
}

/// A `leasepb.Lease`.
#[derive(Message)]
pub struct StoredLease {
    #[prost(int64, tag = "1")]
    pub id: i64,
    #[prost(int64, tag = "2")]
    pub ttl: i64,
}

impl StoredLease {
    pub(crate) fn read(message: &[u8]) -> Result<Self, Damage> {
        Self::decode(message).map_err(|_| Damage::structure("a lease is invalid"))
    }
}

/// What a database holds. Sizes are in bytes.
#[derive(Debug, Default)]
pub struct Census {
    /// Sorted, and with deleted keys that are not compacted yet.
    pub keys: Vec<Entry>,
    /// All leases.
    pub leases: Vec<StoredLease>,
    /// The current revision.
    pub revision: i64,
    /// The revision up to which it is compacted.
    pub compacted: i64,
    /// Whether it has the alarm NOSPACE.
    pub nospace: bool,
    /// Its size, in bytes.
    pub size: u64,
    /// Its size without free pages, in bytes.
    pub in_use: u64,
    /// The pages of the bucket `key`.
    pub of_keys: u64,
}

impl Census {
    /// Reads a snapshot whose SHA-256 was verified before.
    pub fn of_file(file: &File) -> Result<Self, Damage> {
        Self::read(&crate::bolt::open(file)?)
    }

    /// Reads the whole database, which also checks its structure.
    pub fn read(bolt: &Bolt<'_>) -> Result<Self, Damage> {
        let (mut walk, mut census) = (Walk::new(bolt), Self { size: bolt.size(), ..Self::default() });
        let buckets = walk.buckets()?;
        if !buckets.iter().any(|bucket| bucket.name == b"key") {
            return Err(Damage::structure("it has no keys of etcd"));
        }
        for bucket in &buckets {
            match bucket.name.as_slice() {
                b"key" => {
                    let (before, mut index) = (walk.visited(), Index::default());
                    walk.entries(bucket, &mut |name, message| census.add_record(&mut index, name, message))?;
                    census.of_keys = walk.visited() - before;
                }
                b"meta" => census.compacted = compaction(&mut walk, bucket)?.revision(),
                other => walk.entries(bucket, &mut |name, message| census.add_other(other, name, message))?,
            }
        }
        census.revision = census.revision.max(census.compacted).max(1);
        census.in_use = walk.visited();
        census.keys.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        Ok(census)
    }

    /// The records of each key, in the order of the keys.
    pub fn records(&self) -> impl Iterator<Item = &Records> {
        self.keys.iter().map(|(_, records)| records)
    }

    fn add_record(&mut self, index: &mut Index, name: &[u8], message: &[u8]) -> Result<(), Damage> {
        let (record, found) = (Record::of(name)?, key_value(message)?);
        self.revision = record.revision;
        // An empty record marks the first revision after a restore.
        if found.key.is_empty() {
            return Ok(());
        }
        let size = u32::try_from(LEAF_ELEMENT + name.len() + message.len()).unwrap_or(u32::MAX);
        let (live, tombstone) = if record.deletes { (0, size) } else { (size, 0) };
        let records = index.records(&mut self.keys, found.key);
        *records = Records {
            live,
            count: records.count.saturating_add(1),
            history: records.history + i64::from(records.live) + i64::from(tombstone),
            version: found.version,
            lease: found.lease,
        };
        Ok(())
    }

    fn add_other(&mut self, bucket: &[u8], name: &[u8], message: &[u8]) -> Result<(), Damage> {
        match bucket {
            b"lease" => self.leases.push(StoredLease::read(message)?),
            b"alarm" => self.nospace |= alarm_of(name).as_deref() == Some("NOSPACE"),
            _ => {}
        }
        Ok(())
    }
}
