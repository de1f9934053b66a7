//! Plans `state=catalogue`: all snapshots of clusters in all places, and the newest one up to a time.

use crate::answers::Answers;
use crate::status::size;
use ansible_protocol::{Failure, Outcome, clock};
use etcd_advice::{Command, Findings, Playbook, Refusal, refusal};
use etcd_facts::Cluster;
use etcd_facts::backup::{Form, Index, Indexed};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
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
}

/// A snapshot.
#[derive(Debug, Deserialize, Serialize)]
struct Location {
    /// Empty for the controller and for buckets.
    host: String,
    path: String,
    #[serde(default)]
    form: Form,
}

/// A snapshot with the host that has found it.
type Found<'a> = (&'a str, &'a Indexed);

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
            None => table.extend(catalogue.table()),
            Some(file) if file.form != Form::Time => {}
            Some(file) => match catalogue.choose(&file.path) {
                Ok(chosen) => {
                    table.push(format!(
                        "the snapshot is {}, taken at {} at revision {}",
                        address(chosen),
                        chosen.1.taken_at,
                        chosen.1.revision
                    ));
                    let (host, path) = (chosen.0.to_owned(), chosen.1.place.clone());
                    outcome = outcome.with("chosen", Location { host, form: Form::of(&path), path });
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
fn address((host, snapshot): Found<'_>) -> String {
    if snapshot.place.starts_with('/') { format!("{host}:{}", snapshot.place) } else { snapshot.place.clone() }
}

/// Whether only the members' own ssh reaches it.
fn is_remote(snapshot: &Indexed) -> bool {
    !snapshot.place.starts_with('/') && !snapshot.place.starts_with("s3://")
}

struct Catalogue<'a> {
    name: &'a str,
    /// Newest first. Of the copies of one, the first is the easiest to get.
    snapshots: Vec<Found<'a>>,
    unlisted: BTreeSet<String>,
    unlisted_buckets: Vec<String>,
}

impl<'a> Catalogue<'a> {
    fn of(cluster: &'a Cluster, request: &'a Request) -> Self {
        let mut catalogue = Self {
            name: &cluster.name,
            snapshots: Vec::new(),
            unlisted: BTreeSet::new(),
            unlisted_buckets: Vec::new(),
        };
        for host in &cluster.hosts {
            if let Some(index) = request.indexed.found.get(host) {
                catalogue.snapshots.extend(index.snapshots.iter().map(|snapshot| (host.as_str(), snapshot)));
                catalogue.unlisted.extend(index.problems.iter().map(|problem| format!("{host} {problem}")));
            } else if request.indexed.asked(host) {
                catalogue.unlisted.insert(format!(
                    "the snapshots on {host} are unknown, because it {}",
                    request.indexed.why_unknown(host)
                ));
            }
            if let Some(index) = request.stored.found.get(host) {
                catalogue.snapshots.extend(index.snapshots.iter().map(|snapshot| ("", snapshot)));
                catalogue.unlisted_buckets.extend(index.problems.iter().cloned());
            }
        }
        catalogue.snapshots.sort_by_key(|(_, one)| {
            (Reverse((&one.taken_at, one.revision)), is_remote(one), !Form::of(&one.place).is_plain(), &one.place)
        });
        // All members see the same files on a mount, and on another host.
        catalogue.snapshots.dedup_by_key(|(_, one)| &one.place);
        catalogue
    }

    fn table(&self) -> Vec<String> {
        let row = |time: &str, revision: &str, size: &str, id: &str, place: &str| {
            format!("{time:<20}  {revision:>12}  {size:>9}  {id:<10}  {place}")
        };
        let rows = self.snapshots.iter().rev().map(|found @ (_, one)| {
            row(
                &one.taken_at,
                &one.revision.to_string(),
                &size(one.size.try_into().unwrap_or(i64::MAX)),
                &one.cluster_id,
                &address(*found),
            )
        });
        if self.snapshots.is_empty() {
            return vec![format!("no snapshot of cluster {} was found", self.name)];
        }
        [format!("cluster {}", self.name), row("TIME", "REVISION", "SIZE", "CLUSTER ID", "PLACE")]
            .into_iter()
            .chain(rows)
            .collect()
    }

    /// The newest one up to this time, or without one up to now.
    fn choose(&self, until: &str) -> Result<Found<'a>, Refusal> {
        let (name, list) = (self.name, Playbook::Backup.run().limit(self.name).tag("etcd_list"));
        if !self.unlisted_buckets.is_empty() {
            return Err(
                refusal!(NoBackup, name, list = list; "the newest snapshot of cluster {name} is unknown ({}): correct that, or set etcd_snapshot to one of those that this shows: {list}", self.unlisted_buckets.join("; ")),
            );
        }
        // A time more than a day ahead comes from a wrong clock.
        let last =
            clock::read(until).unwrap_or_else(clock::now).as_second() + if until.is_empty() { 86_400 } else { 0 };
        let is_early = |(_, one): &&Found<'_>| clock::read(&one.taken_at).is_some_and(|time| time.as_second() <= last);
        match (self.snapshots.iter().find(is_early), self.snapshots.last()) {
            (Some((_, one)), _) if is_remote(one) => Err(
                refusal!(NoBackup, name; "the snapshot of cluster {name} is only at {}: copy it to this machine, and set etcd_snapshot to that file", one.place),
            ),
            (Some(found), _) => Ok(*found),
            (None, Some((_, oldest))) => Err(
                refusal!(NoBackup, name, list = list; "the oldest snapshot of cluster {name} was taken at {}: choose a later time; this shows all: {list}", oldest.taken_at),
            ),
            (None, None) => Err(
                refusal!(NoBackup, name; "no snapshot of cluster {name} was found in etcd_backup_dir on its hosts, or in etcd_backup_copy_to: check these and etcd_cluster, or set etcd_snapshot to a file"),
            ),
        }
    }
}
