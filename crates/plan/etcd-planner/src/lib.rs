//! Plans what a run does to clusters, and refuses unsafe operations.
//!
//! It runs on the controller, once for all hosts, and connects to nothing. Each `state` has its own planner, a pure
//! function that reports the problems of all hosts in one message.

/// Results that tasks registered on the hosts.
mod answers;
/// The certificate authorities of members.
mod authorities;
/// Whether backups can be set up.
mod backups;
/// The snapshots in all places.
mod catalogue;
/// Applications that use a cluster.
mod consumers;
/// Data that its members do not use.
mod displaced;
/// The newest snapshot of each cluster.
mod fetching;
/// Interrupted runs of force-new-cluster.
mod force_new_cluster;
/// The checks of health.
pub mod health;
/// Checks of the hosts.
mod hosts;
/// Differences of jobs.
mod jobs;
/// Hosts that join a running cluster.
mod joining;
/// Keys that are put back.
mod keys;
/// What the planners share about Kubernetes.
mod kubernetes;
/// Members that leave a running cluster.
mod leaving;
/// Queries on the view of a live cluster.
mod live;
/// Problems with the logins on members.
mod logins;
/// Maintenance.
mod maintenance;
/// Setting up monitoring.
mod monitoring;
/// Differences of monitoring hosts.
mod monitors;
/// Members with a new address.
mod moved;
/// The facts of hosts and clusters.
mod observed;
/// What new members would allow.
mod openings;
/// The member that a host is, or was.
mod own;
/// The parameters of each state.
mod params;
/// How fast clusters are.
mod perf;
/// Whether hosts are ready for etcd.
mod preflight;
/// Repairs of clusters.
mod recovery;
/// Releases of etcd on joining hosts.
mod releases;
/// Removals.
mod removal;
/// Restores and rollbacks.
mod restoring;
/// Free space for a step.
mod room;
/// Hosts that go down by themselves.
mod shutdowns;
/// Starting members.
mod start;
/// How clusters are.
mod status;
/// The steps of a plan.
mod steps;
/// What starts a member.
mod supervision;
/// Members that others have installed.
mod takeover;
/// Upgrades.
mod upgrade;
/// What fills databases.
mod usage;
/// Keys that no snapshot holds.
mod v2;
/// The order of restarts.
mod waves;
/// The host for work that any member can do.
mod worker;
/// The loss of a zone.
mod zones;

use etcd_errors::{Failure, Findings, Invocation, Refusal};
use etcd_facts::{Context, Outcome, clock};
use etcd_report::text as report;
pub use params::Params;
use params::Restored;
use restoring::Progress;
pub use usage::of_database as usage_of;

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
            let plan = restoring::plan(&restore, &mut findings);
            findings.report()?;
            plan.outcome(Progress::Inspected, context)
        }
        Params::RestoreReady(ready) => {
            let (plan, refusal) = restoring::ready(ready.restore, &ready.predicted, &ready.returned, &ready.sent);
            findings.warnings.extend(plan.announcement(!ready.sent.is_empty()));
            let progress = if ready.sent.is_empty() { Progress::Predicted } else { Progress::Sent };
            plan.outcome(progress, context).with("refusals", refusal.as_slice())
        }
        Params::Restored(restored) => {
            let Restored { clusters, observed, restore, returned, emptied } = restored;
            let moved = [&returned, &emptied];
            let proof = restoring::prove(&clusters, &restore, &observed, moved, &mut findings)?;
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
