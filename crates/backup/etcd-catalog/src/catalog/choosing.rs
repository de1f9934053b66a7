//! Chooses the snapshot that `latest` or a time stands for, and words why there is none.

use super::listed::CatalogPurpose;
use super::listing::{Found, Listing, address, is_remote};
use crate::choice::{NamedSnapshot, SnapshotQuery, Undecided};
use crate::lineage::Lineage;
use crate::series::SeriesEntry;
use etcd_errors::{Code, Command, Playbook, Refusal, Setting, refusal};
use etcd_facts::backup::Indexed;
use etcd_facts::clock;

/// The variable that chooses among histories.
const VARIABLE: &str = "etcd_snapshot_cluster_id";

/// The chosen snapshot.
pub(super) struct Chosen<'a> {
    pub(super) snapshot: &'a Found<'a>,
    /// The cluster ID that it was chosen for, and the earlier ones.
    pub(super) lineage: Lineage,
    /// The time that was asked for; empty for `latest`.
    until: String,
}

impl Chosen<'_> {
    /// What the run says about it.
    pub(super) fn lines(&self) -> [String; 2] {
        let SeriesEntry { taken, revision, .. } = &self.snapshot.entry;
        let until = if self.until.is_empty() { String::new() } else { format!(" up to {}", self.until) };
        [
            format!("the snapshot is {}, taken at {taken} at revision {revision}", address(self.snapshot)),
            format!("it is the newest one{until} in the history of the cluster ID {}", self.id()),
        ]
    }

    pub(super) fn id(&self) -> &str {
        self.lineage.id().unwrap_or_default()
    }

    /// Whether a snapshot was taken in time.
    pub(super) fn admits<T>(&self, found: &NamedSnapshot<T>) -> bool {
        SnapshotQuery { until: clock::read(&self.until), ..SnapshotQuery::default() }.admits(found)
    }
}

pub(super) fn choice(id: &str) -> Command {
    Command::again().set(VARIABLE, id)
}

/// The option that names a snapshot.
pub(super) fn snapshot_option(snapshot: &str) -> Command {
    Command::again().set("etcd_snapshot", snapshot)
}

impl<'a> Listing<'a> {
    pub(super) fn list_command(&self) -> Command {
        Playbook::Backup.run().limit(self.name).tag("etcd_list")
    }

    /// Refuses to say what is the newest while a bucket is unknown.
    pub(super) fn check_listed(&self) -> Result<(), Refusal> {
        let name = self.name;
        if !self.unlisted_buckets.is_empty() {
            return Err(refusal!(NoBackup, name, list = self.list_command();
                "the newest snapshot of cluster {name} is unknown ({}): correct that, or set {} to one of those that this shows: {list}",
                self.unlisted_buckets.join("; "), Setting::Snapshot));
        }
        Ok(())
    }

    /// Puts the request to histories as a query, and words why they have no answer.
    pub(super) fn ask<T>(
        &'a self,
        until: &str,
        decide: impl FnOnce(SnapshotQuery<'_>) -> Result<T, Undecided<'a, (&'a str, &'a Indexed)>>,
    ) -> Result<T, Refusal> {
        let (own, given) = (self.own(), self.request.cluster_id.trim());
        let named = Lineage::named(given);
        // What is no ID has no snapshots, and the refusal lists the IDs that have.
        let named = named.id().or(Some(given).filter(|given| !given.is_empty()));
        let replaces = self.request.purpose == CatalogPurpose::Restore;
        let query = SnapshotQuery { own: own.as_deref(), named, until: clock::read(until), replaces };
        decide(query).map_err(|undecided| self.refusal(undecided, query))
    }

    /// The newest one up to this time, or without one of all.
    pub(super) fn choose(&'a self, until: &str) -> Result<Chosen<'a>, Refusal> {
        let name = self.name;
        self.check_listed()?;
        let choice = self.ask(until, |query| self.histories.choose(query)).map_err(|refusal| {
            if refusal.code != Code::NoBackup || self.timelines.is_empty() {
                return refusal;
            }
            let time = if until.is_empty() { "TIME" } else { until };
            refusal.or("to use the recording:", snapshot_option("").set("etcd_restore_time", time))
        })?;
        let snapshot = choice.snapshot;
        self.check_reached(snapshot)?;
        let (host, indexed) = snapshot.item;
        if is_remote(indexed) && !host.is_empty() && self.request.purpose != CatalogPurpose::Drill {
            return Err(refusal!(NoBackup, name;
                "the snapshot of cluster {name} is only at {}: copy it to this machine, and set etcd_snapshot to that file",
                address(snapshot)));
        }
        Ok(Chosen { snapshot, lineage: choice.lineage, until: until.to_owned() })
    }

    fn refusal(&self, undecided: Undecided<'_, (&'a str, &'a Indexed)>, query: SnapshotQuery<'_>) -> Refusal {
        let name = self.name;
        let renamed: String = self.other_names().iter().flat_map(|sentence| ["; ", sentence]).collect();
        match undecided {
            Undecided::Nothing => refusal!(NoBackup, name;
                "no snapshot of cluster {name} was found in etcd_backup_dir on its hosts, or in etcd_backup_copy_to: check these and etcd_cluster, or set etcd_snapshot to a file, such as one that was fetched to files/backups{renamed}"),
            Undecided::TooEarly(oldest) => refusal!(NoBackup, name, list = self.list_command();
                "the oldest snapshot that was found in the history of cluster {name} was taken at {}: choose a later time, or set {} to a file; this shows all with that name: {list}{renamed}",
                oldest.entry.taken, Setting::Snapshot),
            Undecided::Foreign(newest) => {
                let cause = match query.named {
                    Some(id) => format!("no snapshot of cluster {name} has the ID {id} of {}", Setting::ClusterId),
                    None => format!(
                        "cluster {name} has the ID {}, and its history has no snapshot; those with its name are from another site, from before a restore by hand, or from a cluster that was lost",
                        query.own.unwrap_or_default()
                    ),
                };
                self.offer(Refusal::new(Code::ForeignSnapshot, name, cause + &renamed), &newest)
            }
            Undecided::Several(newest) => {
                let cause = format!(
                    "the snapshots of {} clusters with the name {name} fit, and only you know which one is meant",
                    newest.len()
                );
                self.offer(Refusal::new(Code::SeveralHistories, name, cause), &newest)
            }
        }
    }

    /// Adds the option that chooses each of these cluster IDs.
    pub(super) fn offer(&self, refusal: Refusal, newest: &[&Found<'a>]) -> Refusal {
        let own = self.own();
        newest.iter().fold(refusal, |refusal, found| {
            let SeriesEntry { taken, revision, .. } = &found.entry;
            let is_own = if own.as_deref() == Some(found.id()) { ", which the hosts have" } else { "" };
            let (id, place) = (self.described(found.id()), address(found));
            let urls = self.indexes.iter().find_map(|index| index.peer_urls.get(found.id()));
            let members = urls.map(|urls| format!(", with members at {}", urls.join(" "))).unwrap_or_default();
            refusal.or(
                &format!("for {id}{is_own}{members}, saved at {taken} at revision {revision} in {place}:"),
                choice(found.id()),
            )
        })
    }

    /// Refuses a revision that the cluster has not reached by its own backups. Clusters with the same peer URLs and the same token have
    /// the same ID, and only this tells their snapshots apart.
    fn check_reached(&self, found: &Found<'a>) -> Result<(), Refusal> {
        let last = self.last_backups().filter(|(_, last)| last.id() == found.id()).map(|(_, last)| last.entry);
        let Some(last) = last.max_by_key(|last| last.revision) else { return Ok(()) };
        // A backup whose copies have failed is not recorded as the last one, and neither is a snapshot before an upgrade.
        let all = self.histories.of(found.id());
        let later = all.iter().find(|one| one.item.1.destination.is_none() && one.entry.taken >= last.taken);
        let reached = later.map_or(last.revision, |later| later.entry.revision.max(last.revision));
        if found.entry.revision <= reached {
            return Ok(());
        }
        let (name, place) = (self.name, address(found));
        let refusal = refusal!(SeveralHistories, name;
            "{place} has revision {}, but the backups that the hosts of cluster {name} know have only reached {reached}: another cluster has or had the same ID {}, or the member that took it is gone",
            found.entry.revision, found.id());
        let own = all
            .iter()
            .find(|one| one.entry.revision <= reached)
            .map(|own| ("for the newest one up to that revision:", own));
        Err([("to use it anyway:", found)].into_iter().chain(own).fold(refusal, |refusal, (purpose, one)| {
            if is_remote(one.item.1) {
                let purpose = format!("{purpose} copy {} to this machine, and use", address(one));
                refusal.or(&purpose, snapshot_option("FILE"))
            } else {
                refusal.or(purpose, snapshot_option(&address(one)))
            }
        }))
    }

    /// Names the other copies of the chosen snapshot, in case that this one is damaged.
    pub(super) fn copies(&self, chosen: &Chosen<'a>) -> Option<String> {
        let SeriesEntry { taken, revision, name } = &chosen.snapshot.entry;
        let same = self
            .histories
            .of(chosen.snapshot.id())
            .iter()
            .filter(|one| (&one.entry.taken, &one.entry.revision) == (taken, revision) && one.entry.name != *name);
        let places: Vec<String> = same.filter(|one| !is_remote(one.item.1)).map(address).collect();
        (!places.is_empty())
            .then(|| format!("if it is damaged, set {} to a copy: {}", Setting::Snapshot, places.join(", ")))
    }

    /// What may make it the wrong one: a clock that disagrees, and the cluster IDs that were left out.
    pub(super) fn doubts(&self, chosen: &Chosen<'a>) -> Vec<String> {
        let others = self.left_out(&chosen.lineage);
        self.clock(chosen.snapshot).into_iter().chain(self.missed(chosen)).chain(others).collect()
    }

    /// Names the cluster IDs outside of the chosen history.
    fn left_out(&self, chosen: &Lineage) -> Vec<String> {
        // Only the hosts know whether the last restore was rolled back.
        let mut others = if self.own().is_some() { self.histories.tips() } else { self.histories.newest() };
        others.retain(|tip| !chosen.has(tip.id()));
        let others = others.into_iter().map(|tip| {
            format!(
                "the snapshots of another cluster with the name {} were left out: {}, last saved at {} at revision {}; to use those: {}",
                self.name, self.described(tip.id()), tip.entry.taken, tip.entry.revision, choice(tip.id())
            )
        });
        others.collect()
    }

    /// Names a later backup of the history that the hosts have recorded, and that was not found.
    fn missed(&self, chosen: &Chosen<'a>) -> Option<String> {
        let later = self.last_backups().filter(|(_, last)| {
            self.histories.is_past(&chosen.lineage, last.id(), last.entry.taken)
                && chosen.admits(last)
                && last.entry.revision > chosen.snapshot.entry.revision
        });
        let (path, NamedSnapshot { entry, .. }) = later.max_by_key(|(_, last)| last.entry.revision)?;
        Some(format!(
            "the hosts have recorded a later backup, which was not found: {path}, taken at {} at revision {}; it is deleted, out of reach, or has another {} in its name",
            entry.taken,
            entry.revision,
            Setting::Cluster
        ))
    }
}
