//! Counts deleted keys, and keeps their common prefix instead of their names.

use super::Revision;
use super::keyspace::top;
use super::text::SHOWN;
use std::collections::BTreeMap;

/// The most rows for one revision.
const ROWS: usize = 8;

#[derive(Clone)]
pub(super) struct Tally {
    pub(super) first: Revision,
    pub(super) last: Revision,
    pub(super) count: u64,
    pub(super) prefix: Vec<u8>,
    /// The revision that has created the newest of the keys.
    pub(super) created: i64,
}

impl Tally {
    pub(super) fn of(key: &[u8], created: i64, revision: Revision) -> Self {
        Self { first: revision, last: revision, count: 1, prefix: key[..key.len().min(SHOWN)].to_vec(), created }
    }

    /// Whether the revision before both has the keys of both.
    pub(super) fn can_join(&self, other: &Self) -> bool {
        self.created.max(other.created) < self.first.number.min(other.first.number)
    }

    pub(super) fn join(&mut self, later: &Self) {
        self.prefix.truncate(self.prefix.iter().zip(&later.prefix).take_while(|(one, other)| one == other).count());
        self.first = std::cmp::min_by_key(self.first, later.first, |revision| revision.number);
        self.last = later.last;
        self.count += later.count;
        self.created = self.created.max(later.created);
    }
}

/// The keys that one revision deletes, in a few tallies.
#[derive(Default)]
pub(super) struct Partition {
    by: Criterion,
    tallies: BTreeMap<Vec<u8>, Tally>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Criterion {
    #[default]
    Directory,
    FirstByte,
    Nothing,
}

impl Partition {
    pub(super) fn add(&mut self, tally: Tally) {
        let name = match self.by {
            Criterion::Directory => top(&tally.prefix),
            Criterion::FirstByte => tally.prefix.get(..1).unwrap_or_default(),
            Criterion::Nothing => &[],
        };
        if let Some(known) = self.tallies.get_mut(name) {
            return known.join(&tally);
        }
        self.tallies.insert(name.to_vec(), tally);
        if self.tallies.len() > ROWS {
            self.by = if self.by == Criterion::Directory { Criterion::FirstByte } else { Criterion::Nothing };
            std::mem::take(&mut self.tallies).into_values().for_each(|tally| self.add(tally));
        }
    }

    pub(super) fn into_tallies(self) -> Vec<Tally> {
        self.tallies.into_values().collect()
    }
}
