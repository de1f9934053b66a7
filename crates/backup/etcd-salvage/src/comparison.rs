//! Compares the records of a database with those of a result. A record never changes, so in one history each revision
//! has the same records everywhere, until a compaction removes them. The log then still has their puts.

use crate::base::Base;
use crate::belonging::LoggedPuts;
use crate::log::Log;
use crate::record::{Name, Record, hash};
use std::cell::OnceCell;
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
pub(crate) struct Records<'a> {
    /// In the order of their names.
    all: Vec<(Name, Summary)>,
    compacted: i64,
    revision: i64,
    log: &'a Log,
    /// The log has made each revision after this one.
    logged_after: i64,
    /// Read when the first record needs them.
    logged_puts: OnceCell<LoggedPuts>,
}

/// How the records of a database that can be read compare with those of a result.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Comparison {
    pub(crate) equal: u64,
    /// Records that are other changes than the result has at their revision.
    pub(crate) different: u64,
    /// Whether a compaction has left nothing to compare the last put with.
    pub(crate) ends_unknown: bool,
    /// Records that differ only in the bytes of their key or of their value. Damage can do that too.
    altered: u64,
    /// The altered records that no lost sector or page explains.
    altered_within_sector: u64,
    /// Whether the last record is one of those. A history that has gone another way always ends with a write of its own.
    ends_altered: bool,
    /// The revision of the last record, if the result ends before it.
    pub(crate) later_revision: Option<i64>,
}

/// What a result says about one record of a database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Finding {
    Equal,
    Different,
    Altered,
    /// The result ends before its revision.
    Later,
    /// A compaction has removed the records of its revision, and the log does not show them.
    Unknown,
}

impl<'a> Records<'a> {
    /// `logged_after` is the revision after which this log has made all others.
    pub(crate) fn of(result: &Base<'_>, log: &'a Log, logged_after: i64) -> io::Result<Self> {
        let mut all = Vec::new();
        result.leaves(&mut |leaf| {
            all.extend(leaf.iter().filter_map(Record::of).map(|record| (record.name, Summary::of(&record))));
            Ok(())
        })?;

        let compacted = result.buckets.tables.compacted();
        let revision = all.last().map_or(1, |(name, _)| name.revision).max(compacted);
        Ok(Self { all, compacted, revision, log, logged_after, logged_puts: OnceCell::new() })
    }

    pub(crate) fn compare(&self, base: &Base<'_>) -> io::Result<Comparison> {
        let mut comparison = Comparison::default();
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                comparison.count(&record, self.judge(&record, base.has_checksums())?);
            }
            Ok(())
        })?;
        Ok(comparison)
    }

    fn judge(&self, record: &Record<'_>, has_checksums: bool) -> io::Result<Finding> {
        let finding = self.find(record);
        let is_open = matches!(finding, Finding::Altered | Finding::Unknown);
        if !is_open || !record.is_put() || record.name.revision <= self.logged_after {
            return Ok(finding);
        }

        Ok(match (self.logged_puts()?.may_have_made(record), finding) {
            (true, Finding::Unknown) => Finding::Equal,
            (false, _) if has_checksums => Finding::Different,
            _ => Finding::Altered,
        })
    }

    fn find(&self, record: &Record<'_>) -> Finding {
        if record.name.revision > self.revision {
            return Finding::Later;
        }
        let Ok(position) = self.all.binary_search_by_key(&record.name, |(name, _)| *name) else {
            return if record.name.revision > self.compacted { Finding::Different } else { Finding::Unknown };
        };

        let (own, other) = (Summary::of(record), self.all[position].1);
        match (own.shape == other.shape, own.key == other.key, own.value == other.value) {
            (true, true, true) => Finding::Equal,
            (false, ..) | (true, false, false) => Finding::Different,
            (true, ..) => Finding::Altered,
        }
    }

    fn logged_puts(&self) -> io::Result<&LoggedPuts> {
        if let Some(puts) = self.logged_puts.get() {
            return Ok(puts);
        }
        let puts = LoggedPuts::through(self.log, self.log.end())?;
        Ok(self.logged_puts.get_or_init(|| puts))
    }
}

impl Comparison {
    fn count(&mut self, record: &Record<'_>, finding: Finding) {
        let value = record.fields.value;
        self.ends_altered = finding == Finding::Altered && value.len() < SECTOR && !value.ends_with(&[0]);
        self.altered_within_sector += u64::from(self.ends_altered);
        if record.is_put() {
            self.ends_unknown = finding == Finding::Unknown;
        }

        match finding {
            Finding::Equal => self.equal += 1,
            Finding::Different => self.different += 1,
            Finding::Altered => self.altered += 1,
            Finding::Later => self.later_revision = self.later_revision.max(Some(record.name.revision)),
            Finding::Unknown => {}
        }
    }

    /// Whether the database has writes that the result lacks at their revisions, beyond what damage explains.
    pub(crate) fn is_other_history(&self) -> bool {
        self.different > 0 || self.altered_within_sector > 1 || self.ends_altered || self.altered > self.equal
    }
}
