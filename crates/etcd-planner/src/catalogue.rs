//! Plans `state=catalogue`: all snapshots of clusters in all places, and the one that `latest` or a time stands for.

/// Chooses a snapshot, or refuses to.
mod choosing;
/// The copies that a drill restores.
mod drills;
/// The backups under other names.
mod renamed;

use crate::answers::Answers;
use crate::status::size;
use ansible_protocol::{Failure, Outcome, clock};
use etcd_advice::{Command, Findings, refusal};
use etcd_facts::Cluster;
use etcd_facts::backup::{Form, Index, Indexed};
use etcd_history::series::Entry;
use etcd_history::{Histories, Lineage, Saved};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The request, with the facts.
#[derive(Debug, Deserialize)]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    /// What `etcd_storage` has found on each host.
    indexed: Answers<Index>,
    /// What it has found in buckets, registered for one host of each cluster.
    stored: Answers<Index>,
    /// The snapshot that the user asks for, as `etcd_inventory` returned it. Without it, there is only a table.
    file: Option<Location>,
    purpose: Purpose,
    /// `etcd_snapshot_cluster_id`.
    cluster_id: String,
    /// Whether the run has a private key.
    decrypts: bool,
}

/// What the snapshot is for.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum Purpose {
    /// It is fetched, or keys are taken from it.
    Read,
    Restore,
    Drill,
}

/// A snapshot.
#[derive(Debug, Deserialize, Serialize, PartialEq, Eq)]
struct Location {
    /// Empty for the controller and for buckets.
    host: String,
    path: String,
    #[serde(default)]
    form: Form,
    /// Whether the host has to get it from an SSH destination first.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    remote: bool,
}

impl Location {
    fn of(found: &Found<'_>) -> Self {
        let (host, indexed) = found.item;
        let remote = is_remote(indexed);
        let form = if remote { Form::Packed } else { Form::of(&indexed.place) };
        Self { host: host.to_owned(), path: indexed.place.clone(), form, remote }
    }
}

/// A snapshot with the host that has found it.
type Found<'a> = Saved<(&'a str, &'a Indexed)>;

pub(crate) fn run(request: &Request, findings: &mut Findings) -> Result<Outcome, Failure> {
    let mut outcome = Outcome::new(false);
    let mut table = Vec::new();
    let names: Vec<&str> = request.clusters.keys().map(String::as_str).collect();
    if let ([first, _, ..], Some(_)) = (&names[..], &request.file) {
        findings.problems.push(refusal!(InvalidRestore, names.join(","), option = Command::again().limit(first); "the run includes clusters {}, and etcd_snapshot applies to only one: select it, as with {option}", names.join(" and ")));
        findings.report()?;
    }
    for cluster in request.clusters.values() {
        let catalogue = Catalogue::of(cluster, request);
        match &request.file {
            None => {
                table.extend(catalogue.table().into_iter().chain(catalogue.other_names()));
                findings
                    .warnings
                    .extend(catalogue.histories.newest().into_iter().filter_map(|one| catalogue.clock(one)));
            }
            Some(file) if file.form != Form::Time => {}
            Some(file) => match catalogue.choose(request, &file.path) {
                Ok(chosen) => {
                    table.extend(chosen.lines().into_iter().chain(catalogue.copies(&chosen)));
                    findings.warnings.extend(catalogue.doubts(&chosen));
                    let history = catalogue.histories.lineage(chosen.snapshot.id());
                    outcome = outcome.with("chosen", Location::of(chosen.snapshot)).with("history", history.ids());
                    if request.purpose == Purpose::Drill {
                        let drills = catalogue.drills(&chosen, request.decrypts, findings);
                        outcome = outcome.with("refusals", &drills.unproved).with_fields(drills);
                    }
                }
                Err(refusal) => findings.problems.push(refusal),
            },
        }
        findings.warnings.extend(catalogue.unlisted.into_iter().chain(catalogue.unlisted_buckets));
    }
    findings.report()?;
    Ok(outcome.with("table", table))
}

/// As it is named in `etcd_snapshot`.
fn address(found: &Found<'_>) -> String {
    let (host, Indexed { place, .. }) = found.item;
    if place.starts_with('/') { format!("{host}:{place}") } else { place.clone() }
}

/// Whether only the members' own ssh reaches it.
fn is_remote(snapshot: &Indexed) -> bool {
    !snapshot.place.starts_with('/') && !snapshot.place.starts_with("s3://")
}

fn found<'a>((host, indexed): (&'a str, &'a Indexed)) -> Option<Found<'a>> {
    let lineage = Lineage::of(std::iter::once(&indexed.cluster_id).chain(&indexed.restored_from));
    let entry =
        Entry { taken: clock::read(&indexed.taken_at)?, revision: indexed.revision, name: indexed.place.clone() };
    Some(Saved { lineage, entry, item: (host, indexed) })
}

struct Catalogue<'a> {
    name: &'a str,
    /// Of the copies of a snapshot, the first is the easiest to get.
    histories: Histories<(&'a str, &'a Indexed)>,
    /// The answers of hosts and buckets.
    indexes: Vec<&'a Index>,
    /// The newest backups under other names, each with that name.
    others: Vec<(&'a str, (&'a str, &'a Indexed))>,
    unlisted: BTreeSet<String>,
    unlisted_buckets: Vec<String>,
}

impl<'a> Catalogue<'a> {
    fn of(cluster: &'a Cluster, request: &'a Request) -> Self {
        let mut answers: Vec<(&str, &Index)> = Vec::new();
        let (mut unlisted, mut unlisted_buckets) = (BTreeSet::new(), Vec::new());
        for host in &cluster.hosts {
            if let Some(index) = request.indexed.found.get(host) {
                unlisted.extend(index.problems.iter().map(|problem| format!("{host} {problem}")));
                answers.push((host, index));
            } else if request.indexed.asked(host) {
                let cause = request.indexed.why_unknown(host);
                unlisted.insert(format!("the snapshots on {host} are unknown, because it {cause}"));
            }
            if let Some(index) = request.stored.found.get(host) {
                unlisted_buckets.extend(index.problems.iter().cloned());
                answers.push(("", index));
            }
        }
        let (mut snapshots, mut others, mut indexes) = (Vec::new(), Vec::new(), Vec::new());
        for (host, index) in answers {
            snapshots.extend(index.snapshots.iter().map(|snapshot| (host, snapshot)));
            for (name, newest) in &index.other_names {
                others.extend(newest.iter().map(|snapshot| (name.as_str(), (host, snapshot))));
            }
            indexes.push(index);
        }
        snapshots.sort_by_key(|(_, one)| {
            (is_remote(one), one.deleted, !Form::of(&one.place).is_plain(), one.destination.is_some(), &one.place)
        });
        // All members see the same files on a mount, and on another host.
        snapshots.dedup_by_key(|(_, one)| &one.place);
        let known = indexes.iter().flat_map(|index| {
            [Lineage::of(&index.restored), Lineage::of_path(index.last.as_deref().unwrap_or_default())]
        });
        let histories = Histories::new(snapshots.into_iter().filter_map(found), known.collect(), clock::now());
        Self { name: &cluster.name, histories, indexes, others, unlisted, unlisted_buckets }
    }

    /// The cluster ID on the hosts: that of their data, or without any that of their last backup. During a restore, or if a host has
    /// missed one, it is the restored one. None if they belong to different clusters.
    fn own(&self) -> Option<String> {
        let mut held = Lineage::of(self.indexes.iter().filter_map(|index| index.cluster_id.as_ref()));
        if held.id().is_none() {
            let last = self.indexes.iter().filter_map(|index| index.last.as_deref()).map(Lineage::of_path);
            held = Lineage::of(last.filter_map(|last| last.id().map(str::to_owned)));
        }
        let mut lineages = held.ids().iter().map(|id| self.histories.lineage(id));
        lineages.find(|lineage| held.ids().iter().all(|id| lineage.has(id)))?.id().map(str::to_owned)
    }

    fn table(&self) -> Vec<String> {
        let ids: Vec<&str> = self.histories.newest().into_iter().map(Saved::id).collect();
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
    fn described(&self, id: &str) -> String {
        match self.histories.lineage(id).earlier() {
            [] => id.to_owned(),
            [source, ..] => format!("{id} (restored from {source})"),
        }
    }

    /// Names a clock that disagrees with the revision of this snapshot.
    fn clock(&self, found: &Found<'a>) -> Option<String> {
        let other = self.histories.contradiction(found)?;
        let (place, Entry { taken, revision, .. }) = (address(found), &found.entry);
        Some(if other.entry == found.entry {
            format!(
                "{place} is named {taken}, which is in the future: check the clocks of the members and of this machine"
            )
        } else {
            format!(
                "{place} has revision {revision} at {taken}, but {} has {} at {}: a clock was wrong, or two clusters have had the ID {}; revisions give the order",
                address(other),
                other.entry.revision,
                other.entry.taken,
                found.id()
            )
        })
    }
}

fn row([time, revision, size, id, place]: [&str; 5]) -> String {
    format!("{time:<20}  {revision:>12}  {size:>9}  {id:<10}  {place}")
}
