//! A snapshot that was taken.

use ansible_protocol::clock;
use etcd_snapshots::series::{Retention, Series};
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
        let entry = |name| if self.is_packed() { self.series.packed_entry(name) } else { self.series.entry(name) };
        self.retention.expired(&names.filter_map(entry).collect::<Vec<_>>(), self.name, clock::now())
    }
}
