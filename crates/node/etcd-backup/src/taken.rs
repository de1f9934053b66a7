//! A snapshot that was taken.

use etcd_catalog::series::{Series, SeriesEntry};
use etcd_catalog::{NamedSnapshot, Retention, ended};
use etcd_facts::clock;
use etcd_snapshots::continuity;
use std::path::Path;
use std::time::Instant;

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
    /// Whether this member has the claim. Without one, all members copy their snapshots at the same time.
    pub(crate) is_claimed: bool,
}

impl Taken<'_> {
    pub(crate) fn is_packed(&self) -> bool {
        self.series.entry(self.name).is_none()
    }

    /// Which of these files to delete, once this one is among them. Where nothing is packed, packed files are the user's. Warns of
    /// those of a history that has ended.
    pub(crate) fn expired<'a>(&self, names: impl Iterator<Item = &'a str>, warnings: &mut Vec<String>) -> Vec<String> {
        let names: Vec<&str> = names.collect();
        warnings.extend(self.living_parent(&names).map(|id| etcd_facts::recorder::shared_with(&id, "a destination")));

        let entries = self.entries(names.into_iter());
        warnings.extend(continuity::warning(&entries, self.name));
        self.retention.expired(&entries, self.name, clock::now())
    }

    /// The last of these files that belongs to a history which has ended unexplained.
    pub(crate) fn last_of_ended<'a>(&self, names: impl Iterator<Item = &'a str>) -> Option<String> {
        ended::last_snapshot(&self.entries(names), self.name).map(|last| last.name.clone())
    }

    fn entries<'a>(&self, names: impl Iterator<Item = &'a str>) -> Vec<SeriesEntry> {
        self.series.with_markers(names, |_, name| self.entry(name))
    }

    /// The ID of a cluster that this one was restored from, and that has saved a snapshot here since the previous one of this cluster.
    fn living_parent(&self, names: &[&str]) -> Option<String> {
        let own = NamedSnapshot::of_path(self.name)?;
        let others = Vec::from_iter(
            names.iter().filter(|name| **name != self.name).filter_map(|name| NamedSnapshot::of_path(name)),
        );
        let previous = others.iter().filter(|other| other.id() == own.id()).map(|other| other.entry.taken).max()?;
        let mut later =
            others.iter().filter(|other| other.entry.taken > previous && !other.entry.is_ahead(clock::now()));
        later.find(|other| own.lineage.has(other.id())).map(|parent| parent.id().to_owned())
    }

    /// The copy of another member that may have taken its place: one with the same name replaces it, and a later one lets it expire.
    pub(crate) fn successor<'a>(&self, names: impl Iterator<Item = &'a str>) -> Option<SeriesEntry> {
        let own = self.entry(self.name).filter(|_| !self.is_claimed)?;
        names.filter_map(|name| self.entry(name)).filter(|other| *other >= own && !other.is_ahead(clock::now())).max()
    }

    pub(crate) fn entry(&self, name: &str) -> Option<SeriesEntry> {
        if self.is_packed() { self.series.packed_entry(name) } else { self.series.entry(name) }
    }
}
