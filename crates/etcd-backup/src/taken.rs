//! A snapshot that was taken.

use ansible_protocol::clock;
use etcd_snapshots::series::{Entry, Retention, Series};
use std::path::Path;
use std::time::Instant;

/// Marks failures because of damaged snapshots.
pub(crate) const DAMAGED: &str = "damaged";

/// A verified snapshot in the directory, or a packed copy of it, with what is needed to store it elsewhere.
#[derive(Clone, Copy)]
pub(crate) struct Taken<'a> {
    pub(crate) series: &'a Series,
    /// Which others stay in its place.
    pub(crate) retention: Retention,
    pub(crate) path: &'a Path,
    pub(crate) name: &'a str,
    pub(crate) size: u64,
    pub(crate) sha256: &'a str,
    /// When all copies must be done.
    pub(crate) until: Instant,
}

impl Taken<'_> {
    pub(crate) fn is_packed(&self) -> bool {
        self.series.entry(self.name).is_none()
    }

    /// Those of these files to delete, once this one is among them. Where nothing is packed, packed files are the user's.
    pub(crate) fn expired<'a>(&self, names: impl Iterator<Item = &'a str>) -> Vec<String> {
        self.retention.expired(&self.entries(names), self.name, clock::now())
    }

    /// A warning if any of these files has the cluster's ID, and a revision that it has not reached.
    pub(crate) fn beyond<'a>(&self, names: impl Iterator<Item = &'a str>) -> Option<String> {
        let entries = self.entries(names);
        let highest = Retention::beyond(&entries, self.name).max_by_key(|entry| entry.revision)?;
        Some(format!(
            "{} has this cluster's ID and a higher revision, so another cluster has or had the same ID: move its snapshots \
             elsewhere, because they expire once this one passes their revisions",
            highest.name
        ))
    }

    fn entries<'a>(&self, names: impl Iterator<Item = &'a str>) -> Vec<Entry> {
        let entry = if self.is_packed() { Series::packed_entry } else { Series::entry };
        names.filter_map(|name| entry(self.series, name)).collect()
    }
}
