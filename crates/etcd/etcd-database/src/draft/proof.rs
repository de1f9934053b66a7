//! Computes `HashKV` of a history, and compares it with what etcd reported.
//!
//! etcd sums the records after the compacted revision, and the older ones that are live at the hashed revision. That
//! holds while a compaction runs, and for the hash that a compaction caches. There are two exceptions:
//!
//! * If no key is live, etcd sums all older records that the compaction has not removed yet.
//! * From 3.4.34 and 3.5.16 on, etcd overlooks a key that the revision in question deletes and puts again. For the hashed
//!   revision that can lead to the first exception. At the compacted one, etcd has lost the key, which the history has.

use super::history::{History, Row};
use crate::crc::Crc;
use crate::damage::Damage;
use crate::fingerprint::ReportedHash;
use crate::load::size_of_tree;

impl ReportedHash {
    /// Whether the record counts in it.
    pub(super) fn covers(&self, row: &Row<'_>) -> bool {
        row.revision <= self.revision && (row.revision > self.compacted || row.is_live_at(self.revision))
    }
}

/// The result of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProofVerdict {
    /// The history has that hash.
    Equal,
    /// The history has this hash instead.
    Differs(u32),
    /// The history does not determine what etcd reports.
    Ambiguous,
}

/// What is known before a snapshot is written.
#[derive(Debug)]
pub struct CheckedDraft {
    /// The revision of the snapshot.
    pub revision: i64,
    /// The hashes, in the given order.
    pub verdicts: Vec<(ReportedHash, ProofVerdict)>,
    /// An upper estimate of the bytes that its keys and leases take.
    pub size: u64,
}

impl CheckedDraft {
    /// The hashes that the history has.
    pub fn confirmed(&self) -> impl Iterator<Item = &ReportedHash> {
        self.verdicts.iter().filter(|(_, verdict)| *verdict == ProofVerdict::Equal).map(|(reported, _)| reported)
    }
}

impl History {
    /// Compares it with hashes that [`super::Draft::can_check`], and measures the snapshot of a committed revision.
    ///
    /// # Errors
    ///
    /// Fails if the base or a temporary file cannot be read.
    pub fn check(&mut self, revision: i64, hashes: &[ReportedHash]) -> Result<CheckedDraft, Damage> {
        /// The most bytes in the name and the value of a lease.
        const LEASE: u64 = 25;
        let mut sums: Vec<_> = hashes.iter().map(|reported| (*reported, Sum::default())).collect();
        let (mut entries, mut bytes) = (0, 0);
        self.rows(|row| {
            sums.iter_mut().for_each(|(reported, sum)| sum.add(reported, row));
            if row.is_live_at(revision) {
                let leases = u64::from(row.lease != 0);
                entries += 1 + leases;
                bytes += (row.name.len() + row.value.len()) as u64 + leases * LEASE;
            }
            Ok(())
        })?;
        let verdicts = sums.into_iter().map(|(reported, sum)| (reported, sum.verdict(&reported))).collect();
        Ok(CheckedDraft { revision, verdicts, size: size_of_tree(entries, bytes) })
    }
}

#[derive(Default)]
struct Sum {
    usual: Crc,
    /// What etcd reports after a finished compaction if it finds no live key.
    without_keys: Crc,
    /// Whether every release finds a live key.
    has_keys: bool,
    recreates_at_hashed: bool,
    recreates_at_compacted: bool,
}

impl Sum {
    fn add(&mut self, reported: &ReportedHash, row: &Row<'_>) {
        if row.deletes && row.superseded == Some(row.revision) {
            self.recreates_at_hashed |= row.revision == reported.revision;
            self.recreates_at_compacted |= row.revision == reported.compacted;
        }
        self.has_keys |= row.is_live_at(reported.revision) && !self.recreates_at_hashed;
        let counts = reported.covers(row);
        if counts {
            self.usual.add(row.name, row.value);
        }
        if !self.has_keys && reported.compacted > 0 && (counts || row.is_live_at(reported.compacted)) {
            self.without_keys.add(row.name, row.value);
        }
    }

    fn verdict(self, reported: &ReportedHash) -> ProofVerdict {
        let (usual, may_sum_all) = (self.usual.sum(), !self.has_keys && reported.compacted > 0);
        if usual == reported.hash || (may_sum_all && self.without_keys.sum() == reported.hash) {
            ProofVerdict::Equal
        } else if may_sum_all || self.recreates_at_compacted {
            ProofVerdict::Ambiguous
        } else {
            ProofVerdict::Differs(usual)
        }
    }
}
