//! Plans what a run does to clusters, and refuses unsafe operations.
//!
//! It runs on the controller, once for all hosts, and connects to nothing. Each `state` has its own planner, a pure
//! function that reports the problems of all hosts in one message.

/// Whether backups can be set up.
mod backups;
/// The snapshots in all places.
mod catalogue;
/// What the planners of several playbooks share.
mod common;
/// Applications that use a cluster.
mod consumers;
/// The newest snapshot of each cluster.
mod fetching;
/// The checks of health.
pub mod health;
/// Maintenance.
mod maintenance;
/// Setting up monitoring.
mod monitoring;
/// The parameters of each state.
mod params;
/// Repairs of clusters.
mod recovery;
/// Removals.
mod removal;
/// Restores and rollbacks.
mod restore;
/// Starting members.
mod start;
/// How clusters are.
mod status;
/// Members that others have installed.
mod takeover;
/// Upgrades.
mod upgrade;

pub use catalogue::places::{Answer, Places};
pub use params::Params;
pub use status::usage::of_database as usage_of;

use etcd_errors::{Failure, Findings, Invocation, Refusal};
use etcd_facts::{Context, Outcome, clock, text as report};
use params::Restored;
use restore::Progress;

/// Does what the parameters ask for or, in check mode, predicts it.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let mut findings = Findings::new(params.progress());
    let clusters = params.clusters().into_iter().flat_map(|clusters| clusters.values());
    Invocation::has_ungrouped(
        clusters.filter(|cluster| cluster.ungrouped).map(|cluster| (&cluster.name, &cluster.hosts)),
    );
    let outcome = match params {
        Params::Start(start) => {
            findings.warnings.extend(start.clusters.values().flat_map(|cluster| zones::risks(cluster, |_| true)));
            start::run(&start, context, &mut findings)?
        }
        Params::Restart(restart) => {
            let waves = waves::order(&restart.clusters, &restart.restarts);
            findings.warnings.extend(waves::interruptions(&restart.clusters, &waves));
            let steps = waves::steps(&restart.clusters, &restart.restarts, &waves);
            Outcome::new(false)
                .with("steps", steps.tasks_with_table(context.check_mode))
                .with("table", steps.table())
                .with("summary", steps.summary(|_| !context.check_mode))
                .with("waves", waves)
        }
        Params::Remove(request) => removal::run(&request, context, &mut findings)?,
        Params::LastSnapshot(request) => removal::last_snapshot::run(&request, context, &mut findings)?,
        Params::Restore(restore) => {
            let plan = restore::plan(&restore, &mut findings);
            findings.report()?;
            plan.outcome(Progress::Inspected, context)
        }
        Params::RestoreReady(ready) => {
            let (plan, refusal) = restore::ready(ready.restore, &ready.predicted, &ready.returned, &ready.sent);
            findings.warnings.extend(plan.announcement(!ready.sent.is_empty()));
            let progress = if ready.sent.is_empty() { Progress::Predicted } else { Progress::Sent };
            plan.outcome(progress, context).with("refusals", refusal.as_slice())
        }
        Params::Restored(restored) => {
            let Restored { clusters, observed, restore, returned, emptied } = restored;
            let moved = [&returned, &emptied];
            let proof = restore::prove(&clusters, &restore, &observed, moved, &mut findings)?;
            Outcome::new(false).with("proof", proof)
        }
        Params::Recover(request) => recovery::run(&request, context, &mut findings)?,
        Params::Upgrade(request) => upgrade::run(&request, context, &mut findings)?,
        Params::Status(asked) => {
            let clusters = status::of(&asked, &mut findings);
            findings.only_warn();
            let page = asked.page.then(|| status::page(&clusters)).transpose()?;
            Outcome::new(false)
                .with("page", page)
                .with("report", status::report(&clusters))
                .with("critical", status::is_critical(&clusters))
                .with("status", clusters)
        }
        Params::Maintain(request) => maintenance::run(&request, context, &mut findings)?,
        Params::Perf(asked) => Outcome::new(false).with_fields(perf::of(&asked, context)),
        Params::UsageReaders(request) => usage::readers(&request),
        Params::Usage(request) => usage::run(&request)?,
        Params::Preflight(asked) => {
            let report = preflight::check(&asked, clock::now().as_second());
            report.react(&asked, &mut findings)?;
            Outcome::new(false)
                .with("report", report.lines())
                .with("problems", Refusal::messages(&report.problems))
                .with("advice", report.advice)
        }
        Params::Jobs(request) => jobs::run(&request, context, &mut findings)?,
        Params::Backup(request) => backups::run(request, context, &mut findings)?,
        Params::Monitor(request) => monitoring::run(&request, context, &mut findings)?,
        Params::Consumers(request) => consumers::run(&request, context, &mut findings)?,
        Params::Catalogue(request) => catalogue::run(&request, &mut findings)?,
        Params::Scanned(request) => catalogue::scanned::run(request),
        Params::History(scanned) => catalogue::history::report(scanned),
        Params::Worker(request) => worker::run(&request)?,
        Params::Keys(request) => keys::run(&request, &mut findings)?,
        Params::Takeover(request) => takeover::run(&request, context, &mut findings)?,
        Params::Fetch(fetch) => {
            let plan = fetching::choose(&fetch.clusters, &fetch.listed, context.check_mode, &mut findings);
            findings.problems.extend(plan.is_not_of(fetch.cluster_id.trim()));
            findings.report()?;
            plan.steps(&fetch.tags, fetch.listed.keys()).outcome(context, Vec::new()).with("fetch", plan)
        }
    };
    Ok(Outcome { warnings: findings.warnings, ..outcome })
}
