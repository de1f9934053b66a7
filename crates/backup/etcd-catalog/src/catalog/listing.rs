//! All snapshots and timelines of a cluster.

use super::listed::Catalog;
use super::timelines::Recorded;
use crate::choice::{Histories, NamedSnapshot};
use crate::lineage::Lineage;
use crate::series::SeriesEntry;
use etcd_facts::backup::{Form, Index, Indexed, is_in_bucket};
use etcd_facts::location::Location;
use etcd_facts::{clock, size};
use std::collections::BTreeSet;

/// A snapshot with the host that has found it.
pub(super) type Found<'a> = NamedSnapshot<(&'a str, &'a Indexed)>;

pub(super) fn location(found: &Found<'_>) -> Location {
    let (host, indexed) = found.item;
    let remote = is_remote(indexed);
    let form = if remote { Form::Packed } else { Form::of(&indexed.place) };
    Location { host: host.to_owned(), path: indexed.place.clone(), form, remote, selection: None }
}

/// As it is named in `etcd_snapshot`.
pub(super) fn address(found: &Found<'_>) -> String {
    let (host, Indexed { place, .. }) = found.item;
    if place.starts_with('/') && !host.is_empty() { format!("{host}:{place}") } else { place.clone() }
}

/// Whether only the members' own ssh reaches it.
pub(super) fn is_remote(snapshot: &Indexed) -> bool {
    !snapshot.place.starts_with('/') && !is_in_bucket(&snapshot.place)
}

pub(super) fn found<'a>((host, indexed): (&'a str, &'a Indexed)) -> Option<Found<'a>> {
    let lineage = Lineage::of(std::iter::once(&indexed.cluster_id).chain(&indexed.restored_from));
    let entry =
        SeriesEntry { taken: clock::read(&indexed.taken_at)?, revision: indexed.revision, name: indexed.place.clone() };
    Some(NamedSnapshot { lineage, entry, item: (host, indexed) })
}

/// All snapshots that were listed, each with the host that has found it.
pub(super) fn snapshots(catalog: &Catalog) -> impl Iterator<Item = (&str, &Indexed)> {
    catalog.indexes.iter().flat_map(|(host, index)| index.snapshots.iter().map(|one| (host.as_str(), one)))
}

pub(super) struct Listing<'a> {
    pub(super) name: &'a str,
    pub(super) request: &'a Catalog,
    /// Of the copies of a snapshot, the first is the easiest to get.
    pub(super) histories: Histories<(&'a str, &'a Indexed)>,
    /// The easiest to read comes first.
    pub(super) timelines: &'a [Recorded<'a>],
    /// The histories of snapshots and recordings together, in which the ends of timelines count as snapshots.
    pub(super) combined: Histories<(&'a str, &'a Indexed)>,
    /// The answers of hosts and buckets.
    pub(super) indexes: Vec<&'a Index>,
    pub(super) unlisted: BTreeSet<String>,
    pub(super) unlisted_buckets: Vec<String>,
}

impl<'a> Listing<'a> {
    pub(super) fn of(request: &'a Catalog, timelines: &'a [Recorded<'a>]) -> Self {
        let (mut unlisted, mut unlisted_buckets) = (request.unlisted.clone(), Vec::new());
        for (host, index) in &request.indexes {
            if host.is_empty() {
                unlisted_buckets.extend(index.problems.iter().cloned());
            } else {
                unlisted.extend(index.problems.iter().map(|problem| format!("{host} {problem}")));
            }
        }

        let indexes = Vec::from_iter(request.indexes.iter().map(|(_, index)| index));
        let mut snapshots = Vec::from_iter(snapshots(request));
        snapshots.sort_by_key(|(_, one)| {
            (is_remote(one), one.deleted, !Form::of(&one.place).is_plain(), one.destination.is_some(), &one.place)
        });
        // All members see the same files on a mount, and on another host.
        snapshots.dedup_by_key(|(_, one)| &one.place);
        let known = indexes.iter().flat_map(|index| {
            [Lineage::of(&index.restored), Lineage::of_path(index.last.as_deref().unwrap_or_default())]
        });
        let known: Vec<Lineage> = known.chain(timelines.iter().map(|one| Lineage::of(&one.summary.lineage))).collect();
        let all = snapshots.iter().copied().chain(timelines.iter().flat_map(Recorded::ends));
        let combined = Histories::new(all.filter_map(found), known.clone(), clock::now());
        let begun = timelines.iter().filter_map(|one| Some((one.id().to_owned(), one.first()?.time))).collect();
        let histories =
            Histories::new(snapshots.into_iter().filter_map(found), known, clock::now()).with_recordings(begun);
        let name = &request.name;
        Self { name, request, histories, timelines, combined, indexes, unlisted, unlisted_buckets }
    }

    /// The cluster ID on the hosts: that of their data, or without any that of their last backup. During a restore, or if a host has
    /// missed one, it is the restored one. None if they belong to different clusters.
    pub(super) fn own(&self) -> Option<String> {
        let mut held = Lineage::of(self.indexes.iter().filter_map(|index| index.cluster_id.as_ref()));
        if held.id().is_none() {
            held = Lineage::of(self.last_backups().map(|(_, last)| last.id().to_owned()));
            held = Lineage::of(self.recorded_since(&held)).then(&held);
        }
        let mut lineages = held.ids().iter().map(|id| self.histories.lineage(id));
        lineages.find(|lineage| held.ids().iter().all(|id| lineage.has(id)))?.id().map(str::to_owned)
    }

    /// The last backup that each host knows of, with its path.
    pub(super) fn last_backups(&self) -> impl Iterator<Item = (&str, NamedSnapshot<()>)> {
        let paths = self.indexes.iter().filter_map(|index| index.last.as_deref());
        paths.filter_map(|path| Some((path, NamedSnapshot::of_path(path)?)))
    }

    /// The ID that the members have recorded last, if it was restored from that of their last backup, and ran after it.
    pub(super) fn recorded_since(&self, backed_up: &Lineage) -> Option<&str> {
        let newest = self.timelines.iter().filter(|one| !one.summary.is_copy).max_by_key(|one| one.summary.end.time)?;
        let is_later = self.last_backups().all(|(_, backup)| backup.entry.taken < newest.summary.end.time);
        (is_later && self.histories.lineage(newest.id()).meets(backed_up)).then(|| newest.id())
    }

    pub(super) fn table(&self) -> Vec<String> {
        let ids: Vec<&str> = self.histories.newest().into_iter().map(NamedSnapshot::id).collect();
        if ids.is_empty() {
            return vec![format!("no snapshot of cluster {} was found", self.name)];
        }
        let own = self.own().map(|id| format!(", with the ID {} on its hosts", self.described(&id)));
        let heading = format!("cluster {}{}", self.name, own.unwrap_or_default());
        let mut table = vec![heading, row(["TIME", "REVISION", "SIZE", "CLUSTER ID", "PLACE"])];
        for found in ids.iter().flat_map(|id| self.histories.of(id).iter().rev()) {
            let (_, one) = found.item;
            let size = size(one.size.try_into().unwrap_or(i64::MAX));
            let place = address(found) + if one.deleted { "  (deleted; a version is left)" } else { "" };
            table.push(row([&one.taken_at, &one.revision.to_string(), &size, &one.cluster_id, &place]));
        }
        table
    }

    /// `0123abcd (restored from 4567cdef)`.
    pub(super) fn described(&self, id: &str) -> String {
        match self.histories.lineage(id).earlier() {
            [] => id.to_owned(),
            [source, ..] => format!("{id} (restored from {source})"),
        }
    }

    /// Names a clock that disagrees with the revision of this snapshot.
    pub(super) fn clock(&self, found: &Found<'a>) -> Option<String> {
        let other = self.histories.contradiction(found)?;
        let (place, SeriesEntry { taken, revision, .. }) = (address(found), &found.entry);
        Some(if other.entry == found.entry {
            format!(
                "{place} is named {taken}, which is in the future: check the clocks of the members and of this machine"
            )
        } else {
            format!(
                "{place} has revision {revision} at {taken}, but {} has {} at {}: a clock was wrong, the data was emptied or restored by hand, or two clusters have had the ID {}; revisions give the order",
                address(other),
                other.entry.revision,
                other.entry.taken,
                found.id()
            )
        })
    }
}

pub(super) fn row([time, revision, size, id, place]: [&str; 5]) -> String {
    format!("{time:<20}  {revision:>12}  {size:>9}  {id:<10}  {place}")
}
