//! Compares the records of a database with those of a result. A record never changes, so in one history each revision
//! has the same records everywhere, until a compaction removes them.

use crate::base::Base;
use crate::record::{Name, Record, hash};
use std::io;

/// The size of a sector. Damage that leaves a record valid has replaced at least one.
const SECTOR: usize = 512;

/// Hashes of the parts of a record.
#[derive(Clone, Copy)]
struct Summary {
    /// Its lengths and numbers, which no damage changes without making it invalid.
    shape: u32,
    key: u32,
    value: u32,
}

impl Summary {
    fn of(record: &Record<'_>) -> Self {
        let fields = &record.fields;
        Self {
            shape: hash((fields.key.len(), fields.value.len(), fields.create_revision, fields.version)) as u32,
            key: crc_fast::crc32_iscsi(fields.key),
            value: crc_fast::crc32_iscsi(fields.value),
        }
    }
}

/// The records of a result.
pub(crate) struct Records {
    /// In the order of their names.
    all: Vec<(Name, Summary)>,
    compacted: i64,
    pub(crate) revision: i64,
}

/// How the records of a database that can be read compare with those of a result.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Comparison {
    pub(crate) equal: u64,
    /// Records that are other changes than the result has at their revision.
    pub(crate) different: u64,
    /// Records that differ only in the bytes of their key or of their value. Damage can do that too.
    altered: u64,
    /// The altered records that no lost sector or page explains.
    altered_within_sector: u64,
    /// The revision of the last record, if the result ends before it.
    pub(crate) later_revision: Option<i64>,
}

impl Records {
    pub(crate) fn of(result: &Base<'_>) -> io::Result<Self> {
        let mut all = Vec::new();
        result.leaves(&mut |leaf| {
            all.extend(leaf.iter().filter_map(Record::of).map(|record| (record.name, Summary::of(&record))));
            Ok(())
        })?;

        let compacted = result.buckets.tables.compacted();
        let revision = all.last().map_or(1, |(name, _)| name.revision).max(compacted);
        Ok(Self { all, compacted, revision })
    }

    pub(crate) fn compare(&self, base: &Base<'_>) -> io::Result<Comparison> {
        let mut comparison = Comparison::default();
        base.leaves(&mut |leaf| {
            leaf.iter().filter_map(Record::of).for_each(|record| self.count(&record, &mut comparison));
            Ok(())
        })?;
        Ok(comparison)
    }

    fn count(&self, record: &Record<'_>, comparison: &mut Comparison) {
        let (revision, value) = (record.name.revision, record.fields.value);
        if revision > self.revision {
            comparison.later_revision = comparison.later_revision.max(Some(revision));
            return;
        }
        let Ok(position) = self.all.binary_search_by_key(&record.name, |(name, _)| *name) else {
            comparison.different += u64::from(revision > self.compacted);
            return;
        };

        let (own, other) = (Summary::of(record), self.all[position].1);
        match (own.shape == other.shape, own.key == other.key, own.value == other.value) {
            (true, true, true) => comparison.equal += 1,
            (false, ..) | (true, false, false) => comparison.different += 1,
            (true, ..) => {
                comparison.altered += 1;
                comparison.altered_within_sector += u64::from(value.len() < SECTOR && !value.ends_with(&[0]));
            }
        }
    }
}

impl Comparison {
    /// Whether the database has writes that the result lacks at their revisions, beyond what damage explains.
    pub(crate) fn is_other_history(&self) -> bool {
        self.different > 0 || self.altered_within_sector > 1 || self.altered > self.equal
    }
}
