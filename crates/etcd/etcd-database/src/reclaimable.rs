//! How much of a database a compaction at each revision would release.

use crate::damage::Damage;
use crate::keys::walk_changes;
use std::collections::HashMap;
use std::fs::File;

/// What a record takes besides its key and its value: its revision, its other fields, and its entry in a page.
const RECORD_OVERHEAD_BYTES: u64 = 50;

/// The records that compactions would delete. Sizes are in bytes.
#[derive(Debug, Default)]
pub struct Reclaimable {
    /// All records.
    total: u64,
    /// The revisions that replace or delete a key, each with all that a compaction there releases.
    released: Vec<(i64, u64)>,
}

impl Reclaimable {
    /// Reads a snapshot. `in_use` is its size without free pages, of which each record is taken to have its share.
    pub fn read(file: &File, in_use: u64) -> Result<Self, Damage> {
        let (mut found, mut current) = (Self::default(), HashMap::new());
        walk_changes(file, |revision, key, put| {
            found.add(&mut current, revision, key, put.map(|put| put.value.len()));
        })?;
        Ok(found.scaled_to(in_use))
    }

    /// What a compaction at this revision releases.
    #[must_use]
    pub fn at(&self, revision: i64) -> u64 {
        let count = self.released.partition_point(|(changed, _)| *changed <= revision);
        self.released[..count].last().map_or(0, |(_, bytes)| *bytes)
    }

    /// The oldest revision at which a compaction releases that much. `None` if there is none.
    #[must_use]
    pub fn releasing(&self, bytes: u64) -> Option<i64> {
        let index = self.released.partition_point(|(_, released)| *released < bytes);
        self.released.get(index).map(|(revision, _)| *revision)
    }

    /// `current` has the size of the last record of each key that exists. A delete has no value.
    fn add(&mut self, current: &mut HashMap<Box<[u8]>, u64>, revision: i64, key: &[u8], value_length: Option<usize>) {
        let size = RECORD_OVERHEAD_BYTES + (key.len() + value_length.unwrap_or(0)) as u64;
        self.total += size;

        let obsolete = match value_length {
            Some(_) => current.insert(key.into(), size),
            None => Some(current.remove(key).unwrap_or(0) + size),
        };
        if let Some(bytes) = obsolete {
            let before = self.released.last().map_or(0, |(_, released)| *released);
            self.released.push((revision, before + bytes));
        }
    }

    fn scaled_to(mut self, in_use: u64) -> Self {
        for (_, bytes) in &mut self.released {
            let scaled = u128::from(*bytes) * u128::from(in_use) / u128::from(self.total);
            *bytes = u64::try_from(scaled).unwrap_or(in_use);
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_is_released_at_the_revision_that_replaces_or_deletes_it() {
        let (mut found, mut current) = (Reclaimable::default(), HashMap::new());
        for (revision, key, value) in [(2, "a", Some(49)), (3, "b", Some(149)), (4, "a", Some(49)), (5, "b", None)] {
            found.add(&mut current, revision, key.as_bytes(), value);
        }
        let found = found.scaled_to(2 * 451);

        assert_eq!([3, 4, 5, 9].map(|revision| found.at(revision)), [0, 200, 702, 702]);
        assert_eq!([1, 200, 201, 703].map(|bytes| found.releasing(bytes)), [Some(4), Some(4), Some(5), None]);
    }
}
