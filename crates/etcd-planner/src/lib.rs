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
/// Applications that use a cluster.
mod consumers;
/// The newest snapshot of each cluster.
mod fetching;
/// Files in the format of `etcd_conf`.
mod files;
/// Interrupted runs of force-new-cluster.
mod force_new_cluster;
/// Checks of the hosts.
mod hosts;
/// Hosts that join a running cluster.
mod joining;
/// Members that leave a running cluster.
mod leaving;
/// Queries on the view of a live cluster.
mod live;
/// Problems with the logins on members.
mod logins;
/// Maintenance.
mod maintenance;
/// Members with a new address.
mod moved;
/// The facts of hosts and clusters.
mod observed;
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
/// Starting members.
mod start;
/// How clusters are.
mod status;
/// The steps of a plan.
mod steps;
/// Upgrades.
mod upgrade;
/// The order of restarts.
mod waves;

use ansible_protocol::{Context, Failure, Outcome, clock};
use etcd_advice::{Findings, Refusal};
use etcd_report::text as report;
pub use params::Params;
use params::{Restored, Start};
use serde::Serialize;
use start::Scope;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher, RandomState};
use steps::{Action, Task};

/// Does what the parameters ask for or, in check mode, predicts it.
///
/// # Errors
///
/// The failure to report.
pub fn run(params: Params, context: &Context) -> Result<Outcome, Failure> {
    let mut findings = Findings::default();
    let outcome = match params {
        Params::Start(start) => plan_start(&start, context, &mut findings)?,
        Params::Restart(restart) => {
            let waves = waves::order(&restart.clusters, &restart.restarts);
            findings.warnings.extend(waves::interruptions(&restart.clusters, &waves));
            let count = waves.values().max().map_or(0, |last| last + 1);
            let steps = waves::steps(&restart.restarts, &waves);
            Outcome::new(false)
                .with("steps", steps.tasks(context.check_mode))
                .with("table", steps.table())
                .with("waves", waves)
                .with("wave_count", count)
        }
        Params::Remove(removal) => {
            let mut removal = removal::plan(&removal, &mut findings);
            findings.report()?;
            findings.warnings.append(&mut removal.remarks);
            Outcome::new(false)
                .with("table", report::table(&removal.rows()))
                .with("hosts", removal.hosts)
                .with("leaving", leaving::in_turn(removal.leaving, context))
                .with("snapshots", removal.snapshots)
                .with("targets", removal.targets)
        }
        Params::Restore(restore) => {
            let plan = restoring::plan(restore, &mut findings);
            findings.report()?;
            plan_restore(&plan, context)
        }
        Params::RestoreReady(ready) => {
            let plan = restoring::ready(ready.restore, &ready.predicted, &ready.returned, &ready.sent);
            findings.warnings.extend(plan.announcement(!ready.sent.is_empty()));
            plan_restore(&plan, context)
        }
        Params::Restored(restored) => {
            let Restored { clusters, observed, restore, returned, emptied } = restored;
            let moved = [&returned, &emptied];
            let proof = restoring::prove(&clusters, &restore, &observed.found, moved, &mut findings)?;
            Outcome::new(false).with("proof", proof)
        }
        Params::Recover(recover) => {
            let mut recovery = recovery::plan(&recover, &mut findings);
            findings.report()?;
            recovery.leaving = leaving::in_turn(std::mem::take(&mut recovery.leaving), context);
            Outcome::new(false)
                .with("hosts", recovery.tasks(&recover))
                .with("report", recovery.report(&recover))
                .with("remains", Refusal::join(&recovery.left))
                .with("refusals", &recovery.left)
                .with("recovery", &recovery)
        }
        Params::Upgrade(request) => {
            let upgrade = upgrade::plan(&request, context.check_mode, &mut findings);
            request.check(&findings)?;
            // In check mode, the next plan would be the same.
            let again = !context.check_mode && upgrade.continues(&request);
            let acts = upgrade.acts(&request);
            Outcome::new(false)
                .with("report", upgrade.report(acts))
                .with("acts", acts)
                .with("saves", &upgrade.saves)
                .with("table", report::table(&upgrade.rows))
                .with("wave_count", upgrade.wave_count())
                .with("waves", upgrade.waves)
                .with("hosts", upgrade.hosts)
                .with("clusters", upgrade.clusters)
                .with("again", again)
        }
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
        Params::Maintain(request) => {
            let maintenance = maintenance::plan(&request, &mut findings);
            findings.report()?;
            Outcome::new(false)
                .with("table", report::table(&maintenance.rows))
                .with("outage", maintenance.is_outage())
                .with("hosts", maintenance.hosts)
                .with("turns", maintenance.turns)
        }
        Params::Perf(asked) => {
            let speeds = perf::of(&asked, context);
            Outcome::new(false)
                .with("report", speeds.report)
                .with("perf", speeds.clusters)
                .with("stopped", speeds.stopped)
        }
        Params::Preflight(asked) => {
            let report = preflight::check(&asked, clock::now().as_second());
            report.react(&asked, &mut findings)?;
            Outcome::new(false)
                .with("report", report.lines())
                .with("problems", Refusal::messages(&report.problems))
                .with("advice", report.advice)
        }
        Params::Backup(request) => {
            backups::check(&request, &mut findings);
            findings.report()?;
            Outcome::new(false)
        }
        Params::Consumers(request) => {
            let plans = consumers::plan(&request, context.check_mode, &mut findings);
            consumers::report(&findings)?;
            let refusals: Vec<&Refusal> = plans.values().flat_map(|plan| &plan.refusals).collect();
            Outcome::new(false).with("refusals", refusals).with("consumers", &plans)
        }
        Params::Fetch(fetch) => {
            let plan = fetching::choose(&fetch.clusters, &fetch.listed, context.check_mode, &mut findings);
            findings.report()?;
            Outcome::new(false).with("fetch", plan)
        }
    };
    Ok(Outcome { warnings: findings.warnings, ..outcome })
}

/// The results of planning a restore.
fn plan_restore(plan: &restoring::Plan, context: &Context) -> Outcome {
    Outcome::new(false)
        .with("restore", plan)
        .with("hosts", plan.tasks())
        .with("failing", plan.failing(context.check_mode))
}

fn plan_start(start: &Start, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let steps = start.steps;
    let scope = Scope {
        starts: start.starts,
        steps,
        unique: &unique(context),
        batched: &start.batched,
        inspected: start.inspected,
        in_turns: start.forks < start.observed.found.len(),
        check_mode: context.check_mode,
    };
    let plan = start::plan(&start.clusters, &start.observed.found, &start.outside.found, scope, findings);
    let safe = start.starts && !plan.inspect_clusters;
    // Problems with certificates only matter to runs that issue certificates.
    let certificates = if steps.certify { plan.certificates } else { Vec::new() };
    let writes_mistakes = plan.misidentifies && steps.conf;
    let only_writes = !start.starts && (writes_mistakes || !certificates.is_empty());
    if start.starts || plan.refuses || only_writes {
        findings.problems.extend(certificates);
        findings.report()?;
    }
    findings.only_warn();
    let mut tasks = plan.steps.tasks(context.check_mode);
    tasks.extend(Task::printing(Action::Summarize, plan.summary));
    let prepares = (start.starts || !steps.known) && !safe || plan.installs && steps.install;
    Ok(Outcome::new(false).with_fields(Started {
        steps: tasks,
        table: plan.steps.table(),
        // A tag of another playbook may select any step.
        acts: !plan.steps.is_empty() || !steps.known,
        safe_to_start: safe,
        prepares,
        installs: plan.installs,
        cleans: plan.cleans,
        join_waves: start::join_waves(&plan.hosts),
        ask: plan.ask,
        other_members: &plan.other_members,
        neighbours: &plan.other_members,
        delegates: &plan.serving_hosts,
        speakers: plan.delegates,
        voices: &plan.serving_hosts,
        hosts: &plan.hosts,
    }))
}

/// The result of `state=start`, as the module documents it.
#[derive(Serialize)]
struct Started<'a> {
    steps: Vec<Task>,
    table: Vec<String>,
    hosts: &'a BTreeMap<String, start::Settings>,
    ask: Vec<String>,
    other_members: &'a [start::OtherMember],
    delegates: &'a BTreeMap<String, String>,
    // The roles do not read the others, which earlier releases returned.
    acts: bool,
    safe_to_start: bool,
    prepares: bool,
    installs: bool,
    cleans: bool,
    join_waves: Vec<Vec<&'a str>>,
    neighbours: &'a [start::OtherMember],
    speakers: BTreeMap<String, String>,
    voices: &'a BTreeMap<String, String>,
}

/// The random part of a new cluster's token. Check mode returns a placeholder.
fn unique(context: &Context) -> String {
    if context.check_mode {
        return "UNIQUE".to_owned();
    }
    let random = RandomState::new().build_hasher().finish();
    format!("{:08x}", random & 0xffff_ffff)
}
