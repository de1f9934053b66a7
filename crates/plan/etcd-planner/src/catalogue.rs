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
/// All snapshots and timelines of a cluster.
mod listing;
/// The catalogue of the command line.
pub(crate) mod places;
/// The recordings of a cluster, and their table.
mod recordings;
/// Descendants and parents of the cluster.
mod relatives;
/// The backups under other names.
mod renamed;
/// What the user asks for, and what was listed.
mod request;
/// What follows the reading of a period.
pub(crate) mod scanned;
/// Chooses the timeline for a target, or refuses to.
mod targets;
/// The timelines of recordings.
mod timelines;

use choosing::Chosen;
use etcd_catalog::Lineage;
use etcd_errors::{Command, Failure, Findings, Refusal, refusal};
use etcd_facts::backup::Form;
use etcd_facts::location::Location;
use etcd_facts::{Job, Outcome};
use listing::{Catalogue, Planned, location};
use request::Purpose;
pub(crate) use request::Request;
use targets::Reach;
use timelines::Recorded;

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
            (Some(inquiry), _) => catalogue.scans(inquiry, findings),
            (None, None) => Ok((catalogue.list(findings), Outcome::new(false))),
            (None, Some(file)) => catalogue.source(file, findings),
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

/// What `latest`, a time or a revision stands for.
struct Choice<'a> {
    /// What the run says about it.
    lines: Vec<String>,
    location: Location,
    history: Lineage,
    /// The snapshot; with a recording, the newest one if `latest` was asked for.
    snapshot: Option<Chosen<'a>>,
    reach: Option<Reach<'a>>,
}

impl<'a> Catalogue<'a> {
    fn list(&self, findings: &mut Findings) -> Vec<String> {
        findings.warnings.extend(self.histories.newest().into_iter().filter_map(|one| self.clock(one)));
        [self.table(), self.other_names(), self.recordings(), self.other_recordings()].concat()
    }

    /// Chooses for a `file` that is a time or a revision.
    fn choice(&'a self, file: &'a Location, findings: &mut Findings) -> Result<Choice<'a>, Refusal> {
        let restores = self.request.purpose == Purpose::Restore;
        if restores {
            self.check_sources()?;
        }
        if file.form == Form::Time {
            match self.check_descendants(&file.path) {
                Err(refusal) if !restores => findings.warnings.push(refusal.message),
                checked => checked?,
            }
        }

        let reach = match file.form {
            Form::Recorded => Some(self.reach(&file.path)?),
            _ if file.path.is_empty() => self.latest()?,
            _ => None,
        };
        let (lines, location, history, snapshot) = if let Some(reach) = &reach {
            findings.warnings.extend(self.other_histories(&reach.lineage));
            let snapshot = self.choose("").ok().filter(|_| file.form == Form::Time);
            (self.account(reach), reach.location(), self.histories.lineage(reach.recorded.id()), snapshot)
        } else {
            let chosen = self.choose(&file.path)?;
            findings.warnings.extend(self.doubts(&chosen));
            let lines = chosen.lines().into_iter().chain(self.copies(&chosen)).chain(self.later(&chosen)).collect();
            (lines, location(chosen.snapshot), self.histories.lineage(chosen.snapshot.id()), Some(chosen))
        };
        if restores {
            findings.warnings.extend(history.id().and_then(|id| self.beside_parent(id)));
        }
        Ok(Choice { lines, location, history, snapshot, reach })
    }

    /// Chooses what `file` stands for, unless it is a file.
    fn source(&'a self, file: &'a Location, findings: &mut Findings) -> Result<Planned, Refusal> {
        if matches!(file.form, Form::Plain | Form::Packed) {
            return Ok((Vec::new(), Outcome::new(false)));
        }
        let Choice { lines, location, history, snapshot, reach } = self.choice(file, findings)?;

        let mut outcome = Outcome::new(false).with("chosen", location).with("history", history.ids());
        if self.request.purpose == Purpose::Drill {
            let mut drills = snapshot.map(|chosen| self.drills(&chosen, findings)).unwrap_or_default();
            // A cluster that only records may have old snapshots, and would never copy another one.
            let only_records = !self.timelines.is_empty() && self.request.clusters[self.name].turns_off(Job::Backup);
            if only_records && file.path.is_empty() {
                drills.unproved.clear();
            }
            if reach.is_some() || file.path.is_empty() {
                self.add_recordings(&mut drills, reach.as_ref(), &history, findings);
            }
            drills.put_in_order();
            outcome = outcome.with("refusals", &drills.unproved).with_fields(drills);
        }
        Ok((lines, outcome.with("recorded_revision", self.recorded_revision(&history))))
    }
}
