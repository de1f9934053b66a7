//! The keys of a selection without their values, so that those of two large databases fit into memory.

use crate::key_table::{KeyTable, KeyTableBuilder, key_order};
use crate::scope::KeyScope;
use crate::source::Source;
use etcd_database::Stored;
use etcd_errors::Failure;
use foldhash::quality::RandomState;
use itertools::Itertools;
use std::hash::BuildHasher;
use std::path::Path;
use std::sync::LazyLock;

/// Its seed is random, so that no client can choose two values with one digest.
static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::default);

/// Keys at one revision.
#[derive(Debug)]
pub struct KeyListing {
    /// That revision.
    pub revision: i64,
    /// The keys, in their order.
    pub keys: KeyTable<ListedKey>,
}

/// What is kept of a key.
#[derive(Clone, Copy, Debug)]
pub struct ListedKey {
    /// The bytes of its value.
    pub size: u32,
    /// The revision of its last change.
    pub mod_revision: i64,
    /// Whether it ends with a lease.
    pub has_lease: bool,
    /// Whether an API server of Kubernetes has written it.
    pub(crate) is_object: bool,
    /// What its value adds to a fingerprint.
    pub(crate) checksum: u16,
    digest: u64,
}

/// A key that is not the same in two listings. At least one has it.
#[derive(Clone, Copy, Debug)]
pub struct KeyChange<'a> {
    /// The key.
    pub key: &'a [u8],
    /// What the first one has.
    pub before: Option<&'a ListedKey>,
    /// What the second one has.
    pub after: Option<&'a ListedKey>,
}

impl ListedKey {
    fn of(stored: &Stored) -> Self {
        let size = stored.value.len().try_into().unwrap_or(u32::MAX);
        Self {
            size,
            mod_revision: stored.mod_revision,
            has_lease: stored.has_lease,
            is_object: is_object(&stored.value),
            checksum: checksum(&stored.value),
            digest: HASHER.hash_one(&stored.value),
        }
    }
}

impl KeyListing {
    /// Reads a source once.
    pub fn read(source: &mut dyn Source, scope: &KeyScope<'_>, scratch: &Path) -> Result<Self, Failure> {
        let mut table = KeyTableBuilder::new(|_| 0);
        let revision = source.walk(scope, scratch, &mut |key, stored| {
            if scope.selects(key) {
                table.add(key, stored, |stored| ListedKey::of(&stored));
            }
        })?;
        Ok(Self { revision, keys: table.finish() })
    }

    /// The keys whose existence or value differs in a later listing, in their order.
    pub fn changes<'a>(&'a self, later: &'a Self) -> impl Iterator<Item = KeyChange<'a>> {
        self.keys.iter().merge_join_by(later.keys.iter(), |(one, _), (other, _)| key_order(one, other)).filter_map(
            |pair| {
                let (before, after) = pair.left_and_right();
                let (key, _) = before.or(after)?;
                let [before, after] = [before, after].map(|side| side.map(|(_, entry)| entry));
                (before.map(|entry| entry.digest) != after.map(|entry| entry.digest)).then_some(KeyChange {
                    key,
                    before,
                    after,
                })
            },
        )
    }
}

/// Whether an API server has written this value, as protobuf or encrypted.
fn is_object(value: &[u8]) -> bool {
    value.starts_with(b"k8s\0") || etcd_database::kubernetes::is_encrypted(value)
}

/// What a value adds to a fingerprint.
pub(crate) fn checksum(value: &[u8]) -> u16 {
    crc32fast::hash(value) as u16
}
