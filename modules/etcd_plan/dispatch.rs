//! Calls the planner of each `state`, and renders its reports.

use ansible_protocol::ResultValues;
use etcd_errors::{Failure, Findings};
use etcd_facts::Urgency;
use etcd_facts::{Context, Outcome};
use etcd_planner::backups::catalogue::history::{HistoryRequest, MergedChanges};
use etcd_planner::backups::{self, catalogue, fetching};
use etcd_planner::health::has_finding;
use etcd_planner::maintenance::{self, jobs};
use etcd_planner::removal::{self, last_snapshot};
use etcd_planner::restore::{self, keys, worker};
use etcd_planner::start::{self, restart};
use etcd_planner::status::usage::{self, UsageReport, UsageReportRequest};
use etcd_planner::status::{self, StatusRequest, perf, preflight};
use etcd_planner::{PlanRequest, consumers, monitoring, recovery, takeover, upgrade};
use etcd_report::changes;
use etcd_report::page::page;
use serde::Serialize;
use std::collections::BTreeMap;

pub(crate) fn run(request: PlanRequest, context: &Context) -> Result<Outcome, Failure> {
    let mut findings = request.begin();
    let outcome = plan(request, context, &mut findings)?;
    Ok(Outcome { warnings: findings.warnings, ..outcome })
}

fn plan(request: PlanRequest, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    Ok(match request {
        PlanRequest::Start(request) => result(start::plan(&request, context, findings)?),
        PlanRequest::Restart(request) => result(restart::plan(&request, context, findings)),
        PlanRequest::Remove(request) => result(removal::plan(&request, context, findings)?),
        PlanRequest::LastSnapshot(request) => result(last_snapshot::plan(&request, context, findings)?),
        PlanRequest::Restore(request) => result(restore::plan(&request, context, findings)?),
        PlanRequest::RestoreReady(request) => result(restore::check_hosts(request, context, findings)),
        PlanRequest::Restored(request) => result(restore::check_result(&request, findings)?),
        PlanRequest::Keys(request) => result(keys::plan(&request, findings)?),
        PlanRequest::Worker(request) => result(worker::plan(&request)?),
        PlanRequest::Recover(request) => result(recovery::plan(&request, context, findings)?),
        PlanRequest::Upgrade(request) => result(upgrade::plan(&request, context, findings)?),
        PlanRequest::Status(request) => status_report(&request, findings)?,
        PlanRequest::Perf(request) => result(perf::of_clusters(&request, context)),
        PlanRequest::UsageReaders(request) => Outcome::new(false).with("readers", usage::readers(&request)),
        PlanRequest::Usage(request) => usage_report(&request)?,
        PlanRequest::Preflight(request) => result(preflight::check(&request, findings)?),
        PlanRequest::Maintain(request) => result(maintenance::plan(&request, context, findings)?),
        PlanRequest::Jobs(request) => result(jobs::plan(&request, context, findings)?),
        PlanRequest::Backup(request) => result(backups::plan(&request, context, findings)?),
        PlanRequest::Fetch(request) => result(fetching::plan(&request, context, findings)?),
        PlanRequest::Catalogue(request) => result(catalogue::plan(&request, findings)?),
        PlanRequest::Scanned(request) => result(catalogue::scanned::plan(request)),
        PlanRequest::History(request) => history_report(request),
        PlanRequest::Monitor(request) => result(monitoring::plan(&request, context, findings)?),
        PlanRequest::Consumers(request) => result(consumers::plan(&request, context, findings)?),
        PlanRequest::Takeover(request) => result(takeover::plan(&request, context, findings)?),
    })
}

/// A plan changes nothing, so its fields are the whole result.
fn result(plan: impl Serialize) -> Outcome {
    Outcome::of(false, plan).untyped()
}

fn status_report(request: &StatusRequest, findings: &mut Findings) -> Result<Outcome, Failure> {
    let clusters = status::of_clusters(request, findings);
    let page = request.page.then(|| page(&clusters, &BTreeMap::new())).transpose()?;
    Ok(Outcome::new(false)
        .with("page", page)
        .with("report", etcd_report::status::report(&clusters))
        .with("critical", has_finding(&clusters, Urgency::Critical))
        .with("warning", has_finding(&clusters, Urgency::Warning))
        .with("status", clusters))
}

fn usage_report(request: &UsageReportRequest) -> Result<Outcome, Failure> {
    let UsageReport { clusters, unread } = usage::of_clusters(request);
    let page = request.page.then(|| page(&request.status, &clusters)).transpose()?;
    Ok(Outcome::new(false)
        .with("page", page)
        .with("report", Vec::from_iter(clusters.values().flat_map(etcd_report::usage::report)))
        .with("unread", unread)
        .with("usage", clusters))
}

fn history_report(request: HistoryRequest) -> Outcome {
    let MergedChanges { changes, query, restore } = catalogue::history::merge(request);
    let mut table = changes::lines(&changes, &query, &restore);
    table.extend(changes::more(&changes));
    Outcome::new(false).with("table", table)
}
