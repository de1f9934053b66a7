//! Plans `state=catalogue`: all snapshots and recordings of clusters in all places, and the one that `latest`, a time or
//! a revision stands for.

/// What `-t etcd_history` reads and shows.
pub mod history;
/// What the user asks for, and what was listed.
mod request;
/// What follows the reading of a period.
pub mod scanned;

use etcd_catalog::{Catalog, Drills};
use etcd_errors::{Command, Failure, Findings, Refusal, refusal};
use etcd_facts::changes::Query;
use etcd_facts::location::Location;
use history::Reads;
pub use request::CatalogueRequest;
use request::Inquiry;
use serde::Serialize;

/// The result of `state=catalogue`.
#[derive(Debug, Serialize)]
pub struct CataloguePlan {
    table: Vec<String>,
    /// `None` if the user has only asked for the table.
    #[serde(flatten)]
    selected: Option<Selected>,
}

/// What the following steps read.
#[derive(Debug, Serialize)]
#[serde(untagged)]
enum Selected {
    Source {
        chosen: Location,
        history: Vec<String>,
        recorded_revision: i64,
        #[serde(flatten)]
        drills: Option<Drills>,
        /// The destinations without a copy, if the purpose is a drill.
        #[serde(skip_serializing_if = "Option::is_none")]
        refusals: Option<Vec<Refusal>>,
    },
    Period {
        reads: Reads,
        scans: Vec<Location>,
        query: Query,
        renamed: bool,
    },
}

/// Plans `state=catalogue`.
pub fn plan(request: &CatalogueRequest, findings: &mut Findings) -> Result<CataloguePlan, Failure> {
    let names: Vec<&str> = request.clusters.keys().map(String::as_str).collect();
    if let [first, _, ..] = names[..]
        && let Some(what) = request.for_one_cluster()
    {
        findings.problems.push(refusal!(InvalidRestore, names.join(","), option = Command::again().limit(first);
            "the run includes clusters {}, and {what} applies to only one: select it, as with {option}",
            names.join(" and ")));
        findings.report()?;
    }

    let mut plan = CataloguePlan { table: Vec::new(), selected: None };
    for cluster in request.clusters.values() {
        let catalog = request.catalog(cluster);
        let selected = match (&request.inquiry, &request.file) {
            (Some(inquiry), _) => scans(&catalog, inquiry, findings),
            (None, Some(file)) => source(&catalog, file, findings),
            (None, None) => {
                plan.table.extend(catalog.tables(findings));
                continue;
            }
        };
        if let Some((selected, lines)) = selected {
            plan.table.extend(lines);
            plan.selected = Some(selected);
        }
    }
    findings.report()?;
    Ok(plan)
}

/// The results and the lines for the backup that `file` stands for.
fn source(catalog: &Catalog, file: &Location, findings: &mut Findings) -> Option<(Selected, Vec<String>)> {
    let (source, lines) = catalog.source(file, findings)?;

    let selected = Selected::Source {
        chosen: source.location,
        history: source.history.ids().to_vec(),
        recorded_revision: source.recorded_revision,
        refusals: source.drills.as_ref().map(|drills| drills.unproved.clone()),
        drills: source.drills,
    };
    Some((selected, lines))
}

/// The results and the lines for the period of `-t etcd_history`.
fn scans(catalog: &Catalog, inquiry: &Inquiry, findings: &mut Findings) -> Option<(Selected, Vec<String>)> {
    let query = inquiry.query().map_err(|refusal| findings.problems.push(refusal)).ok()?;
    let (parts, lines) = catalog.period(&query, findings)?;

    let reads = Reads::of(&parts.locations);
    Some((Selected::Period { reads, scans: parts.locations, query, renamed: parts.is_renamed }, lines))
}
