//! The newest snapshot of a cluster, among those that its hosts have verified.

use crate::choice::{Histories, NamedSnapshot};
use crate::lineage::Lineage;
use crate::series::SeriesEntry;
use etcd_facts::backup::{Backup, Listing, StoredSnapshot};
use etcd_facts::clock;
use std::collections::BTreeMap;

/// What the hosts of one cluster have listed, each with its host.
#[derive(Debug)]
pub struct HostListings<'a>(pub Vec<(&'a str, &'a Listing)>);

impl<'a> HostListings<'a> {
    /// The newest undamaged snapshot in the history of the members' data, or else of the last backup, and its host.
    #[must_use]
    pub fn newest(&self) -> Option<(&'a str, &'a StoredSnapshot)> {
        let whole = self.0.iter().filter_map(|(host, listing)| {
            let found = listing.newest.as_ref()?;
            named(lineage(&found.cluster_id, &found.path), &found.taken_at, found.revision, (*host, found))
        });
        let last = self.last();
        let last =
            last.and_then(|last| named(lineage(&last.cluster_id, &last.path), &last.taken_at, last.revision, ()));
        let held = self.held();

        let known = last.iter().map(|last| last.lineage.clone()).chain([held.clone()]);
        let histories = Histories::new(whole, known.collect(), clock::now());
        histories.usable(held.id(), last.as_ref()).first().map(|saved| saved.item)
    }

    /// The last backup that any host knows of, if it is newer than the `newest` snapshot.
    #[must_use]
    pub fn missed(&self, newest: Option<&StoredSnapshot>) -> Option<&'a Backup> {
        let last = self.last()?;
        let Some(newest) = newest else { return Some(last) };
        let has_other_id = Lineage::of([&last.cluster_id]).id() != Some(&newest.cluster_id);
        (has_other_id || (last.revision, &last.taken_at) > (newest.revision, &newest.taken_at)).then_some(last)
    }

    /// For each cluster ID outside of the history of `newest`: the time, the path and the host of its latest snapshot.
    #[must_use]
    pub fn others(&self, newest: Option<&StoredSnapshot>) -> BTreeMap<&'a str, (&'a str, &'a str, &'a str)> {
        let own = newest.map(|newest| lineage(&newest.cluster_id, &newest.path)).unwrap_or_default();
        let mut others: BTreeMap<&str, (&str, &str, &str)> = BTreeMap::new();
        for &(host, listing) in &self.0 {
            let newest = listing.newest.iter().map(|found| (&*found.cluster_id, &*found.taken_at, &*found.path));
            let further = listing.others.iter().map(|found| (&*found.cluster_id, &*found.taken_at, &*found.path));
            for (id, taken_at, path) in newest.chain(further).filter(|(id, ..)| !own.has(id)) {
                let other = others.entry(id).or_default();
                *other = (*other).max((taken_at, path, host));
            }
        }
        others
    }

    /// The last backup that any host knows of. Only the clock can order those of different cluster IDs.
    fn last(&self) -> Option<&'a Backup> {
        let all = self.0.iter().filter_map(|(_, listing)| listing.last.as_ref());
        let latest = all.clone().max_by_key(|last| &last.taken_at)?;
        all.filter(|last| last.cluster_id == latest.cluster_id).max_by_key(|last| (last.revision, &last.taken_at))
    }

    /// The cluster ID of the members' data, and the earlier ones. Empty if they have none, or several.
    fn held(&self) -> Lineage {
        let all = self.0.iter().map(|(_, listing)| &listing.held).filter(|held| !held.is_empty());
        let longest = all.clone().max_by_key(|held| held.len());
        Lineage::of(longest.filter(|longest| all.clone().all(|held| held[0] == longest[0])).into_iter().flatten())
    }
}

fn lineage(cluster_id: &str, path: &str) -> Lineage {
    Lineage::of([cluster_id]).then(&Lineage::of_path(path))
}

fn named<T>(lineage: Lineage, taken_at: &str, revision: i64, item: T) -> Option<NamedSnapshot<T>> {
    let entry = SeriesEntry { taken: clock::read(taken_at)?, revision, name: String::new() };
    Some(NamedSnapshot { lineage, entry, item })
}
