//! Plans `state=catalogue`: all snapshots and recordings of clusters in all places, and the one that `latest`, a time or
//! a revision stands for.

/// Chooses a snapshot, or refuses to.
mod choosing;
/// The copies that a drill restores.
mod drills;
/// Where the data of a cluster ID went back.
mod eras;
/// What `-t etcd_history` reads and shows.
pub(crate) mod history;
/// What `latest` stands for with a recording.
mod latest;
/// Descendants and parents of the cluster.
mod relatives;
/// The backups under other names.
mod renamed;
/// What follows the reading of a period.
pub(crate) mod scanned;
/// Chooses the timeline for a target, or refuses to.
mod targets;
/// The timelines of recordings, and their table.
mod timelines;

use crate::answers::Answers;
use crate::status::size;
use ansible_protocol::{Failure, Outcome, clock};
use etcd_advice::{Command, Findings, Refusal, refusal};
use etcd_facts::backup::{Form, Index, Indexed};
use etcd_facts::location::Location;
use etcd_facts::{Cluster, Job};
use etcd_lineage::series::Entry;
use etcd_lineage::{Histories, Lineage, Saved};
use serde::Deserialize;
use std::collections::{BTreeMap, BTreeSet};
use timelines::Recorded;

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
    /// `etcd_restore_timeline`.
    timeline: String,
    /// Why the cluster itself does not have the revision, if it was asked.
    unavailable: String,
    /// What `-t etcd_history` asks for.
    inquiry: Option<history::Inquiry>,
}

/// What the snapshot is for.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
enum Purpose {
    /// It is fetched.
    Read,
    /// It is compared with the running cluster, as for putting keys back.
    Compare,
    Restore,
    Drill,
}

/// A snapshot with the host that has found it.
type Found<'a> = Saved<(&'a str, &'a Indexed)>;

/// The lines to show, and the other results.
type Planned = (Vec<String>, Outcome);

impl Request {
    /// What the user has asked for, if that needs a single cluster.
    fn for_one_cluster(&self) -> Option<&'static str> {
        match &self.file {
            Some(file) if file.form == Form::Recorded => Some("a time or a revision"),
            Some(_) => Some("etcd_snapshot"),
            None => self.inquiry.as_ref().map(|_| "-t etcd_history"),
        }
    }
}

pub(crate) fn run(request: &Request, findings: &mut Findings) -> Result<Outcome, Failure> {
    let mut outcome = Outcome::new(false);
    let mut table = Vec::new();
    let names: Vec<&str> = request.clusters.keys().map(String::as_str).collect();
    if let [first, _, ..] = names[..]
        && let Some(what) = request.for_one_cluster()
    {
        findings.problems.push(refusal!(InvalidRestore, names.join(","), option = Command::again().limit(first);
            "the run includes clusters {}, and {what} applies to only one: select it, as with {option}",
            names.join(" and ")));
        findings.report()?;
    }
    for cluster in request.clusters.values() {
        let timelines = Recorded::all(cluster, request);
        let catalogue = Catalogue::of(cluster, request, &timelines);
        let planned = match (&request.inquiry, &request.file) {
            (Some(inquiry), _) => catalogue.scans(request, inquiry, findings),
            (None, None) => Ok(catalogue.list(findings)),
            (None, Some(file)) => catalogue.source(request, file, findings),
        };
        match planned {
            Ok((lines, values)) => {
                table.extend(lines);
                outcome = values;
            }
            Err(refusal) => findings.problems.push(catalogue.or_renamed(refusal)),
        }
        findings.warnings.extend(catalogue.unlisted.into_iter().chain(catalogue.unlisted_buckets));
    }
    findings.report()?;
    Ok(outcome.with("table", table))
}

fn location(found: &Found<'_>) -> Location {
    let (host, indexed) = found.item;
    let remote = is_remote(indexed);
    let form = if remote { Form::Packed } else { Form::of(&indexed.place) };
    Location { host: host.to_owned(), path: indexed.place.clone(), form, remote, selection: None }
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
    /// The easiest to read comes first.
    timelines: &'a [Recorded<'a>],
    /// The histories of snapshots and recordings together, in which the ends of timelines count as snapshots.
    combined: Histories<(&'a str, &'a Indexed)>,
    /// The answers of hosts and buckets.
    indexes: Vec<&'a Index>,
    /// The newest backups under other names, each with that name.
    others: Vec<(&'a str, (&'a str, &'a Indexed))>,
    unlisted: BTreeSet<String>,
    unlisted_buckets: Vec<String>,
}

impl<'a> Catalogue<'a> {
    fn of(cluster: &'a Cluster, request: &'a Request, timelines: &'a [Recorded<'a>]) -> Self {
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
        let known: Vec<Lineage> = known.chain(timelines.iter().map(|one| Lineage::of(&one.summary.lineage))).collect();
        let all = snapshots.iter().copied().chain(timelines.iter().flat_map(Recorded::ends));
        let combined = Histories::new(all.filter_map(found), known.clone(), clock::now());
        let begun = timelines.iter().filter_map(|one| Some((one.id().to_owned(), one.first()?.time))).collect();
        let histories =
            Histories::new(snapshots.into_iter().filter_map(found), known, clock::now()).with_recordings(begun);
        Self { name: &cluster.name, histories, timelines, combined, indexes, others, unlisted, unlisted_buckets }
    }

    fn list(&self, findings: &mut Findings) -> Planned {
        findings.warnings.extend(self.histories.newest().into_iter().filter_map(|one| self.clock(one)));
        ([self.table(), self.other_names(), self.recordings(), self.other_recordings()].concat(), Outcome::new(false))
    }

    /// Chooses what `file` stands for, unless it is a file.
    fn source(&self, request: &Request, file: &Location, findings: &mut Findings) -> Result<Planned, Refusal> {
        let restores = request.purpose == Purpose::Restore;
        if restores && matches!(file.form, Form::Time | Form::Recorded) {
            self.check_sources(request)?;
        }
        if file.form == Form::Time {
            match self.check_descendants(request, &file.path) {
                Err(refusal) if !restores => findings.warnings.push(refusal.message),
                checked => checked?,
            }
        }

        let reach = match file.form {
            Form::Plain | Form::Packed => return Ok((Vec::new(), Outcome::new(false))),
            Form::Time if !file.path.is_empty() => None,
            Form::Time => self.latest(request)?,
            Form::Recorded => Some(self.reach(request, &file.path)?),
        };
        let (lines, location, history, snapshot) = if let Some(reach) = &reach {
            findings.warnings.extend(self.other_histories(request, &reach.lineage));
            let snapshot = self.choose(request, "").ok().filter(|_| file.form == Form::Time);
            (self.account(reach), reach.location(), self.histories.lineage(reach.recorded.id()), snapshot)
        } else {
            let chosen = self.choose(request, &file.path)?;
            findings.warnings.extend(self.doubts(&chosen));
            let lines = chosen.lines().into_iter().chain(self.copies(&chosen)).chain(self.later(&chosen)).collect();
            (lines, location(chosen.snapshot), self.histories.lineage(chosen.snapshot.id()), Some(chosen))
        };
        if request.purpose == Purpose::Restore {
            findings.warnings.extend(history.id().and_then(|id| self.beside_parent(id)));
        }

        let mut outcome = Outcome::new(false).with("chosen", location).with("history", history.ids());
        if request.purpose == Purpose::Drill {
            let mut drills =
                snapshot.map(|chosen| self.drills(&chosen, request.decrypts, findings)).unwrap_or_default();
            // A cluster that only records may have old snapshots, and would never copy another one.
            let only_records = !self.timelines.is_empty() && request.clusters[self.name].turns_off(Job::Backup);
            if only_records && file.path.is_empty() {
                drills.unproved.clear();
            }
            if reach.is_some() || file.path.is_empty() {
                self.add_recordings(&mut drills, reach.as_ref(), &history, request, findings);
            }
            drills.put_in_order();
            outcome = outcome.with("refusals", &drills.unproved).with_fields(drills);
        }
        Ok((lines, outcome.with("recorded_revision", self.recorded_revision(&history))))
    }

    /// The cluster ID on the hosts: that of their data, or without any that of their last backup. During a restore, or if a host has
    /// missed one, it is the restored one. None if they belong to different clusters.
    fn own(&self) -> Option<String> {
        let mut held = Lineage::of(self.indexes.iter().filter_map(|index| index.cluster_id.as_ref()));
        if held.id().is_none() {
            let last = self.indexes.iter().filter_map(|index| index.last.as_deref()).map(Lineage::of_path);
            held = Lineage::of(last.filter_map(|last| last.id().map(str::to_owned)));
            held = Lineage::of(self.recorded_since(&held)).then(&held);
        }
        let mut lineages = held.ids().iter().map(|id| self.histories.lineage(id));
        lineages.find(|lineage| held.ids().iter().all(|id| lineage.has(id)))?.id().map(str::to_owned)
    }

    /// The ID that the members have recorded last, if it was restored from that of their last backup, and ran after it.
    fn recorded_since(&self, backed_up: &Lineage) -> Option<&str> {
        let newest = self.timelines.iter().filter(|one| !one.summary.is_copy).max_by_key(|one| one.summary.end.time)?;
        let mut backups = self.indexes.iter().filter_map(|index| Saved::of_path(index.last.as_deref()?));
        let is_later = backups.all(|backup| backup.entry.taken < newest.summary.end.time);
        (is_later && self.histories.lineage(newest.id()).meets(backed_up)).then(|| newest.id())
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
