//! Plans `state=catalogue`: all snapshots and recordings of clusters in all places, and the one that `latest`, a time or
//! a revision stands for.

/// What `-t etcd_history` reads and shows.
pub mod history;
/// What the user asks for, and what was listed.
mod request;
/// What follows the reading of a period.
pub mod scanned;

use etcd_catalog::Catalog;
use etcd_errors::{Command, Failure, Findings, refusal};
use etcd_facts::Outcome;
use etcd_facts::location::Location;
use history::Reads;
use request::Inquiry;
pub use request::Request;

/// Plans `state=catalogue`.
pub fn run(request: &Request, findings: &mut Findings) -> Result<Outcome, Failure> {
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
        let catalog = request.catalog(cluster);
        let planned = match (&request.inquiry, &request.file) {
            (Some(inquiry), _) => scans(&catalog, inquiry, findings),
            (None, None) => Some((Outcome::new(false), catalog.tables(findings))),
            (None, Some(file)) => source(&catalog, file, findings),
        };
        if let Some((values, lines)) = planned {
            table.extend(lines);
            outcome = values;
        }
    }
    findings.report()?;
    Ok(outcome.with("table", table))
}

/// The results and the lines for the backup that `file` stands for.
fn source(catalog: &Catalog, file: &Location, findings: &mut Findings) -> Option<(Outcome, Vec<String>)> {
    let (source, lines) = catalog.source(file, findings)?;

    let mut outcome = Outcome::new(false).with("chosen", source.location).with("history", source.history.ids());
    if let Some(drills) = source.drills {
        outcome = outcome.with("refusals", &drills.unproved).with_fields(drills);
    }
    Some((outcome.with("recorded_revision", source.recorded_revision), lines))
}

/// The results and the lines for the period of `-t etcd_history`.
fn scans(catalog: &Catalog, inquiry: &Inquiry, findings: &mut Findings) -> Option<(Outcome, Vec<String>)> {
    let query = inquiry.query().map_err(|refusal| findings.problems.push(refusal)).ok()?;
    let (parts, lines) = catalog.period(&query, findings)?;

    let outcome = Outcome::new(false)
        .with("reads", Reads::of(&parts.locations))
        .with("scans", &parts.locations)
        .with("query", query)
        .with("renamed", parts.is_renamed);
    Some((outcome, lines))
}
