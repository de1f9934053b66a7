//! How two sets of keys differ, and keys in messages. Pure.

use etcd_database::{Stored, StoredKeys};
use etcd_facts::key_names::shown;
use itertools::Itertools;

/// How many keys a message names.
const NAMED: usize = 5;

/// A few keys, for a message. None if there are none.
pub fn named<'a>(mut keys: impl Iterator<Item = &'a [u8]>) -> Option<String> {
    let first = keys.by_ref().take(NAMED).map(shown).join(", ");
    match keys.count() {
        0 => Some(first).filter(|first| !first.is_empty()),
        more => Some(format!("{first} and {more} more")),
    }
}

/// A key that is not the same in two sets. At least one has it.
pub struct KeyDifference<'a> {
    /// The key.
    pub key: &'a [u8],
    /// The state to give it, such as an earlier one.
    pub then: Option<&'a Stored>,
    /// Its present state.
    pub now: Option<&'a Stored>,
}

impl KeyDifference<'_> {
    /// The bytes of the key and of the value to write.
    #[must_use]
    pub fn size(&self) -> usize {
        self.key.len() + self.then.map_or(0, |then| then.value.len())
    }

    /// The revision of the key's last change when it was read; 0 if it did not exist.
    #[must_use]
    pub fn read_at(&self) -> i64 {
        self.now.map_or(0, |now| now.mod_revision)
    }
}

/// The keys whose existence or value differs, in their order.
#[must_use]
pub fn differences<'a>(then: &'a StoredKeys, now: &'a StoredKeys) -> Vec<KeyDifference<'a>> {
    let all = then.iter().merge_join_by(now, |(one, _), (other, _)| one.cmp(other)).filter_map(|pair| {
        let (then, now) = pair.left_and_right();
        let (key, _) = then.or(now)?;
        Some(KeyDifference { key, then: then.map(|(_, stored)| stored), now: now.map(|(_, stored)| stored) })
    });
    all.filter(|one| one.then.map(|stored| &stored.value) != one.now.map(|stored| &stored.value)).collect()
}
