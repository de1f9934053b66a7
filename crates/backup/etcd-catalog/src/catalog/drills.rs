//! The copies that a drill restores. A member's own snapshot proves nothing about a destination, or about the private key.

use super::choosing::Chosen;
use super::listing::{Found, Listing, address, location};
use super::targets::Reach;
use super::timelines::{Recorded, best};
use crate::lineage::Lineage;
use crate::recording::RestorePoint;
use etcd_errors::{Findings, Playbook, Refusal, refusal};
use etcd_facts::location::Location;
use serde::Serialize;
use std::collections::BTreeSet;

/// The plan of a drill.
#[derive(Debug, Default, Serialize)]
pub struct Drills {
    /// The chosen snapshot, and the newest copy in each destination; also the same for the recording.
    drills: Vec<Location>,
    /// The destinations without a copy. The run fails after the others.
    #[serde(serialize_with = "Refusal::serialize_messages")]
    pub unproved: Vec<Refusal>,
}

impl Drills {
    /// A snapshot that passes dates its destination in the status. So a recording that fails has to end the run before that.
    pub(super) fn put_in_order(&mut self) {
        self.drills.sort_by_key(|drill| drill.selection.is_none());
    }
}

impl Listing<'_> {
    /// The destinations that receive this cluster's backups.
    pub(super) fn written_destinations(&self) -> BTreeSet<&String> {
        self.indexes
            .iter()
            .flat_map(|index| index.destinations.iter().filter(|place| !index.read_only.contains(place)))
            .collect()
    }

    /// The snapshots that a destination has in the history of a cluster ID.
    fn copies_in(&self, destination: &str, id: &str) -> impl Iterator<Item = &Found<'_>> + Clone {
        self.histories.line(id).filter(move |copy| copy.item.1.destination.as_deref() == Some(destination))
    }

    pub(super) fn drills(&self, chosen: &Chosen<'_>, findings: &mut Findings) -> Drills {
        let mut plan = Drills { drills: vec![location(chosen.snapshot)], unproved: Vec::new() };
        for destination in self.written_destinations() {
            let mut copies = self.copies_in(destination, chosen.id());
            let has_any = copies.clone().next().is_some();
            let newest = copies.find(|copy| chosen.admits(copy));
            if let Some(older) = newest.filter(|copy| copy.entry.taken < chosen.snapshot.entry.taken) {
                findings.warnings.push(format!(
                    "{destination} has no copy of {}; its newest one up to then is from {}, at revision {}",
                    address(chosen.snapshot),
                    older.entry.taken,
                    older.entry.revision
                ));
            }
            match newest {
                Some(copy) if plan.drills.contains(&location(copy)) => {}
                Some(copy) if copy.item.1.place.ends_with(".age") && !self.request.decrypts => findings.warnings.push(format!(
                    "the drill does not prove {destination}, because {} is encrypted: set etcd_backup_identity to the file with the private key",
                    address(copy)
                )),
                Some(copy) => plan.drills.push(location(copy)),
                None if has_any => findings.warnings.push(format!(
                    "the drill does not prove {destination}, because all copies there are later than etcd_snapshot"
                )),
                None => plan.unproved.push(refusal!(NoBackup, self.name, backup = Playbook::Backup.run().limit(self.name);
                    "no copy of a snapshot of cluster {} was found in {destination}: take a backup with {backup}", self.name)),
            }
        }
        plan
    }

    /// Adds the chosen timeline, and one in each destination that has the target.
    pub(super) fn add_recordings(
        &self,
        plan: &mut Drills,
        reach: Option<&Reach<'_>>,
        history: &Lineage,
        findings: &mut Findings,
    ) {
        plan.drills.extend(reach.map(Reach::location));
        let recorded = self.timelines_of(history.id().unwrap_or_default());
        if recorded.is_empty() || !self.request.timeline.is_empty() {
            return;
        }
        let target = reach.map_or(RestorePoint::Latest, |reach| reach.target);
        let lacks_copy = !plan.unproved.is_empty();
        for destination in self.written_destinations() {
            let there: Vec<&Recorded<'_>> =
                recorded.iter().copied().filter(|one| one.summary.place == *destination).collect();
            let missing: Vec<String> =
                there.iter().filter(|one| !one.is_covered_by(&there)).flat_map(|one| one.missing()).collect();
            let has_snapshot = self.copies_in(destination, history.id().unwrap_or_default()).next().is_some();
            match best(&there, target) {
                Some(copy) if copy.is_locked => findings.warnings.push(format!(
                    "the drill does not prove the recording in {destination}, because it is encrypted: set \
                     etcd_backup_identity to the file with the private key"
                )),
                Some(copy) => {
                    let location = copy.location(copy.extent(target), None);
                    plan.drills.extend((!plan.drills.contains(&location)).then_some(location));
                }
                None if there.is_empty() && !has_snapshot && !lacks_copy => plan.unproved.push(refusal!(NotRecorded, self.name, status = Playbook::Status.run().limit(self.name);
                    "{destination} has neither a snapshot nor a recording of cluster {}: this shows why: {status}", self.name)),
                None => findings.warnings.push(format!(
                    "the drill does not prove the recording in {destination}, because no timeline there has its target"
                )),
            }
            if !missing.is_empty() {
                plan.unproved.push(refusal!(NotRecorded, self.name, list = self.list_command();
                    "{}: find out what deletes files there; this shows what can still be restored: {list}",
                    missing.join("; ")));
            }
        }
    }
}
