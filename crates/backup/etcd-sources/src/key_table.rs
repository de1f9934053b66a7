//! Many keys in their order, each with an entry. It is made from their changes, and sorts once, where a tree would search for each.

use etcd_database::Stored;
use std::cmp::Ordering;

/// So many replaced versions are kept in any case, before they are sorted out.
const MIN_REPLACED: usize = 1 << 16;
/// So many bytes of their values are kept at most, beside twice those of the keys that exist.
const MAX_REPLACED_BYTES: usize = 16 << 20;
/// The bytes of a block of keys. One growing buffer would leave its earlier copies in memory.
const BLOCK_BYTES: usize = 1 << 18;
/// The bytes of the length before each key.
const LENGTH_BYTES: usize = 4;

/// Keys in their order.
#[derive(Debug)]
pub struct KeyTable<T> {
    names: KeyNames,
    /// A key, and its entry. `None` stands for a delete.
    rows: Vec<(Position, Option<T>)>,
}

/// The length and the bytes of each key, in the order of the changes. An allocation for each would take half as much again.
#[derive(Debug, Default)]
struct KeyNames(Vec<Vec<u8>>);

/// Where a key begins. That of a later change is greater.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    block: u32,
    offset: u32,
}

/// Collects the changes that lead to a table.
pub(crate) struct KeyTableBuilder<T> {
    table: KeyTable<T>,
    /// How many rows may replace earlier ones.
    replacing: usize,
    /// The bytes of a value that an entry keeps.
    value_bytes: fn(&T) -> usize,
    /// Their sum in all rows.
    bytes: usize,
    /// That sum when the replaced versions were last sorted out.
    sorted_bytes: usize,
}

impl<T> KeyTable<T> {
    /// The keys with their entries.
    pub fn iter(&self) -> impl Iterator<Item = (&[u8], &T)> + Clone {
        self.rows.iter().filter_map(|(position, entry)| Some((self.names.get(*position), entry.as_ref()?)))
    }

    /// The entries without their keys.
    pub fn entries(&self) -> impl Iterator<Item = &T> {
        self.rows.iter().filter_map(|(_, entry)| entry.as_ref())
    }

    /// The number of keys.
    #[must_use]
    pub fn count(&self) -> usize {
        self.rows.len()
    }

    pub(crate) fn into_entries(self) -> impl Iterator<Item = (Vec<u8>, T)> {
        let Self { names, rows } = self;
        rows.into_iter().filter_map(move |(position, entry)| Some((names.get(position).to_vec(), entry?)))
    }

    /// Sorts the rows, and leaves the last one of each key that still exists.
    fn keep_latest(&mut self) {
        let Self { names, rows } = self;
        let order = |one: Position, other: Position| key_order(names.get(one), names.get(other));
        rows.sort_unstable_by(|(one, _), (other, _)| order(*one, *other).then(other.cmp(one)));
        rows.dedup_by(|(one, _), (other, _)| order(*one, *other).is_eq());
        rows.retain(|(_, entry)| entry.is_some());
    }
}

impl<T> KeyTableBuilder<T> {
    pub(crate) fn new(value_bytes: fn(&T) -> usize) -> Self {
        let table = KeyTable { names: KeyNames::default(), rows: Vec::new() };
        Self { table, replacing: 0, value_bytes, bytes: 0, sorted_bytes: 0 }
    }

    /// Adds the next change of a key. `None` stands for a delete.
    pub(crate) fn add(&mut self, key: &[u8], stored: Option<Stored>, entry: impl FnOnce(Stored) -> T) {
        let is_creation = stored.as_ref().is_some_and(|stored| stored.create_revision == stored.mod_revision);
        self.replacing += usize::from(!is_creation);
        self.push(key, stored.map(entry));

        let has_many = self.replacing > MIN_REPLACED + self.table.rows.len() / 2;
        let has_large = self.replacing > 0 && self.bytes > MAX_REPLACED_BYTES + 2 * self.sorted_bytes;
        if has_many || has_large {
            self.sort_out_replaced();
        }
    }

    fn push(&mut self, key: &[u8], entry: Option<T>) {
        self.bytes += entry.as_ref().map_or(0, self.value_bytes);
        self.table.rows.push((self.table.names.push(key), entry));
    }

    fn sort_out_replaced(&mut self) {
        let KeyTable { names, rows } = std::mem::replace(self, Self::new(self.value_bytes)).finish();
        rows.into_iter().for_each(|(position, entry)| self.push(names.get(position), entry));
        self.sorted_bytes = self.bytes;
    }

    pub(crate) fn finish(mut self) -> KeyTable<T> {
        self.table.keep_latest();
        self.table
    }
}

impl KeyNames {
    /// etcd takes no request of 4 GiB, so all numbers fit.
    fn push(&mut self, key: &[u8]) -> Position {
        let size = LENGTH_BYTES + key.len();
        if self.0.last().is_none_or(|block| block.len() + size > block.capacity()) {
            self.0.push(Vec::with_capacity(size.max(BLOCK_BYTES)));
        }

        let last = self.0.len() - 1;
        let block = &mut self.0[last];
        let position = Position { block: last as u32, offset: block.len() as u32 };
        block.extend((key.len() as u32).to_le_bytes());
        block.extend_from_slice(key);
        position
    }

    fn get(&self, position: Position) -> &[u8] {
        let start = &self.0[position.block as usize][position.offset as usize..];
        start
            .split_first_chunk::<LENGTH_BYTES>()
            .map_or(&[], |(length, rest)| &rest[..u32::from_le_bytes(*length) as usize])
    }
}

/// The order of two keys. Those of a cluster share long prefixes, which musl's `memcmp` would compare byte by byte.
pub(crate) fn key_order(one: &[u8], other: &[u8]) -> Ordering {
    let mut same = 0;
    for (own, others) in one.as_chunks().0.iter().zip(other.as_chunks().0) {
        match u64::from_be_bytes(*own).cmp(&u64::from_be_bytes(*others)) {
            Ordering::Equal => same += own.len(),
            order => return order,
        }
    }
    one[same..].cmp(&other[same..])
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    proptest! {
        #[test]
        fn keys_have_the_order_of_their_bytes(
            start in prop::collection::vec(any::<u8>(), 0..20),
            ends in prop::array::uniform2(prop::collection::vec(prop::sample::select(&[0_u8, 1, 255][..]), 0..20)),
        ) {
            let [one, other] = ends.map(|end| [start.clone(), end].concat());
            prop_assert_eq!(key_order(&one, &other), one.cmp(&other));
        }
    }

    #[test]
    fn the_last_change_of_each_key_counts_and_replaced_ones_are_not_kept() {
        let (mut builder, mut expected) = (KeyTableBuilder::new(|_| 0), BTreeMap::new());
        for revision in 2..300_000 {
            let key = format!("/app/sessions/{}", revision * 7919 % 1000).into_bytes();
            let stored = (revision % 7 > 0).then(|| Stored { mod_revision: revision, ..Stored::default() });
            match &stored {
                Some(_) => expected.insert(key.clone(), revision),
                None => expected.remove(&key),
            };
            builder.add(&key, stored, |stored| stored.mod_revision);
            assert!(builder.table.rows.len() < 3 * MIN_REPLACED);
        }
        assert_eq!(Vec::from_iter(builder.finish().into_entries()), Vec::from_iter(expected));
    }

    #[test]
    fn the_history_of_a_large_value_is_not_kept() {
        let mut builder = KeyTableBuilder::new(|stored: &Stored| stored.value.len());
        for revision in 2..200 {
            let stored = Stored { value: vec![0; 1 << 20], mod_revision: revision, ..Stored::default() };
            builder.add(b"/large", Some(stored), |stored| stored);
            assert!(builder.table.rows.len() < 20);
        }
        assert_eq!(Vec::from_iter(builder.finish().entries().map(|stored| stored.mod_revision)), [199]);
    }
}
