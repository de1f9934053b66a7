//! The backups that a cluster may have under an earlier name. They are named, and never chosen: two clusters can have one ID.

use super::{Catalogue, address, found};
use etcd_advice::Playbook;
use std::collections::BTreeMap;

/// How many names a message has, because many clusters may share a bucket.
const MOST: usize = 5;

impl Catalogue<'_> {
    /// One sentence for each other name with an ID of the cluster's history. If its own name has no snapshot, any ID may be meant.
    pub(super) fn other_names(&self) -> Vec<String> {
        let history = self.own().map(|id| self.histories.lineage(&id)).unwrap_or_default();
        let mut others: Vec<_> = self.others.iter().filter_map(|(name, one)| Some((*name, found(*one)?))).collect();
        let is_related = others.iter().any(|(_, one)| history.meets(&one.lineage));
        if is_related || !self.histories.newest().is_empty() {
            others.retain(|(_, one)| history.meets(&one.lineage));
        }
        others.sort_by_key(|(_, one)| one.entry.taken);
        let newest = BTreeMap::from_iter(others);
        let sentences = newest.iter().take(MOST).map(|(name, one)| {
            let whose = if is_related { "its history also has backups" } else { "there are backups" };
            let list = Playbook::Backup.run().limit(self.name).tag("etcd_list").set("etcd_cluster", name);
            format!(
                "{whose} under the name {name}, which etcd_snapshot can name: the newest is {}, and this shows all: {list}",
                address(one)
            )
        });
        let rest: Vec<&str> = newest.keys().skip(MOST).copied().collect();
        sentences.chain((!rest.is_empty()).then(|| format!("further names are {}", rest.join(", ")))).collect()
    }
}
