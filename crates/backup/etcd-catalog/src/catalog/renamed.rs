//! The backups and recordings that a cluster may have under an earlier name. They are named, and never chosen: two clusters can have one ID.

use super::listing::{Listing, address, found};
use etcd_errors::{Code, Command, Refusal, Setting};
use itertools::Itertools;
use std::collections::BTreeMap;

/// How many names a message has, because many clusters may share a bucket.
const MOST: usize = 5;

impl Listing<'_> {
    /// A sentence and its option for each other name with a recording of the cluster's history. If the hosts have no data, any may be meant.
    fn renamings(&self) -> impl Iterator<Item = (String, Command)> {
        let recorded = self.timelines.iter().map(|one| one.id().to_owned());
        let own = self.own().into_iter().chain(recorded).map(|id| self.histories.lineage(&id)).collect_vec();
        let whose = if own.is_empty() { "there is a recording" } else { "its history was also recorded" };
        let all = self.indexes.iter().flat_map(|index| &index.other_recordings);
        let related = all.filter(|(_, ids)| own.is_empty() || ids.iter().any(|id| own.iter().any(|own| own.has(id))));
        related.map(|(name, _)| name).sorted().dedup().take(MOST).map(move |name| {
            (format!("{whose} under the name {name}; to read that:"), Command::again().set("etcd_cluster", name))
        })
    }

    pub(super) fn other_recordings(&self) -> Vec<String> {
        self.renamings().map(|(sentence, option)| format!("{sentence} {option}")).collect()
    }

    /// Adds them to a refusal about something that was not found.
    pub(super) fn or_renamed(&self, refusal: Refusal) -> Refusal {
        let is_missing = matches!(refusal.code, Code::NotRecorded | Code::NoBackup | Code::KeysNotFound);
        self.renamings()
            .filter(|_| is_missing)
            .fold(refusal, |refusal, (sentence, option)| refusal.or(&sentence, option))
    }

    /// One sentence for each other name with an ID of the cluster's history. If its own name has no snapshot, any ID may be meant.
    pub(super) fn other_names(&self) -> Vec<String> {
        let history = self.own().map(|id| self.histories.lineage(&id)).unwrap_or_default();
        let mut others = Vec::new();
        for (host, index) in &self.request.indexes {
            for (name, newest) in &index.other_names {
                others.extend(newest.iter().filter_map(|one| Some((name.as_str(), found((host, one))?))));
            }
        }
        let is_related = others.iter().any(|(_, one)| history.meets(&one.lineage));
        if is_related || !self.histories.newest().is_empty() {
            others.retain(|(_, one)| history.meets(&one.lineage));
        }
        others.sort_by_key(|(_, one)| one.entry.taken);
        let newest = BTreeMap::from_iter(others);
        let sentences = newest.iter().take(MOST).map(|(name, one)| {
            let whose = if is_related { "its history also has backups" } else { "there are backups" };
            let list = self.list_command().set("etcd_cluster", name);
            format!(
                "{whose} under the name {name}, which {} can name: the newest is {}, and this shows all: {list}",
                Setting::Snapshot,
                address(one)
            )
        });
        let rest: Vec<&str> = newest.keys().skip(MOST).copied().collect();
        sentences.chain((!rest.is_empty()).then(|| format!("further names are {}", rest.join(", ")))).collect()
    }
}
