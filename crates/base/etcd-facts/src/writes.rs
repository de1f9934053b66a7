//! Who writes how much.

use crate::changes::Interval;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The puts and deletes of a period.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Writes {
    /// The time from the first write to the last. `None` without times.
    pub period: Option<Interval>,
    /// The writes to the selected keys.
    pub total: WriteCount,
    /// The writes to all keys, which fill the database.
    pub unfiltered: WriteCount,
    /// The writes outside of Kubernetes, by each of the first prefixes of their keys.
    pub prefixes: WriteCounts,
    /// The writes of Kubernetes, by resource.
    pub resources: WriteCounts,
    /// The writes of Kubernetes, by namespace.
    pub namespaces: WriteCounts,
    /// The puts of Kubernetes, by the field manager that has changed the object last.
    pub managers: WriteCounts,
}

/// How full a member's database is.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct Fullness {
    /// The bytes in use. New writes take the unused room of the file first.
    pub in_use: u64,
    /// Its quota in bytes.
    pub quota: u64,
    /// Whether the alarm `NOSPACE` is raised. It stays after room was made.
    pub refuses_writes: bool,
}

/// Counts by the name of a group.
pub type WriteCounts = BTreeMap<String, WriteCount>;

/// A number of puts and deletes.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct WriteCount {
    /// The bytes of their keys and values.
    pub bytes: u64,
    /// Their number.
    pub writes: u64,
}

impl std::ops::AddAssign for WriteCount {
    fn add_assign(&mut self, other: Self) {
        (self.bytes, self.writes) = (self.bytes + other.bytes, self.writes + other.writes);
    }
}

impl Writes {
    /// Adds the writes of a later period.
    pub fn add(&mut self, later: Self) {
        self.period = match (self.period, later.period) {
            (Some(own), Some(later)) => Some(Interval { earliest: own.earliest, latest: later.latest }),
            (own, later) => own.or(later),
        };
        self.total += later.total;
        self.unfiltered += later.unfiltered;

        let own = [&mut self.prefixes, &mut self.resources, &mut self.namespaces, &mut self.managers];
        for (own, later) in own.into_iter().zip([later.prefixes, later.resources, later.namespaces, later.managers]) {
            later.into_iter().for_each(|(name, count)| *own.entry(name).or_default() += count);
        }
    }
}
