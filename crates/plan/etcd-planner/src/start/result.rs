//! The result of `state=start`, and which problems fail it.

use super::action::Action;
use super::cluster::Scope;
use super::plan::{Plan, plan_clusters};
use super::request::StartRequest;
use super::settings::Writes;
use super::{files, passwords};
use crate::common::monitors::Update;
use crate::common::steps::{Name, Task};
use crate::common::zones;
use etcd_errors::{Failure, Findings, Refusal};
use etcd_facts::desired::Configuration;
use etcd_facts::{Context, Job};
use serde::Serialize;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher, RandomState};

/// The result of `state=start`.
#[derive(Debug, Serialize)]
pub struct StartPlan<'a> {
    steps: Vec<Task<Action>>,
    /// `None` if the only step asks for the root password.
    #[serde(flatten)]
    values: Option<StepValues<'a>>,
}

/// What the steps of role `etcd` pass to modules, and what they print.
#[derive(Debug, Serialize)]
struct StepValues<'a> {
    table: Vec<String>,
    /// The files of members outside of the run.
    configurations: BTreeMap<&'a str, Configuration>,
    monitors: Vec<Update<'a>>,
    #[serde(flatten)]
    plan: Plan,
}

/// Plans `state=start`.
pub fn plan<'a>(start: &'a StartRequest, context: &Context, findings: &mut Findings) -> Result<StartPlan<'a>, Failure> {
    findings.warnings.extend(start.clusters.values().flat_map(|cluster| zones::risks(cluster, |_| true)));
    if start.clusters.values().any(|cluster| passwords::is_presumed_wrongly(cluster, &start.observed)) {
        return Ok(StartPlan { steps: vec![Task::of_run(Action::AskPassword)], values: None });
    }

    let scope = Scope {
        starts: start.starts,
        steps: start.steps,
        unique: &unique(context),
        batched: &start.batched,
        inspected: start.inspected,
        servers: (!start.monitors.is_empty()).then_some(&start.servers),
        in_turns: start.forks < start.observed.found.len(),
        round: start.round,
        check_mode: context.check_mode,
    };

    let mut plan = plan_clusters(&start.clusters, &start.observed, &start.outside, scope, findings);
    refuse_unloaded(start, &plan, findings)?;

    findings.report_for(|work| scope.does(work))?;

    for (host, settings) in &mut plan.hosts {
        let writes = start.desired.get(host).map(|desired| Writes::of(host, desired, settings, &plan.steps));
        settings.writes = writes.unwrap_or_default();
    }
    if plan.steps.iter().any(|(action, _)| matches!(action, Action::Configure | Action::WriteDirectories)) {
        plan.steps.merge(Action::Configure, files::is_write);
    }

    plan.summary.splice(..0, start.done.clone());
    for job in Job::ALL {
        let earlier = start.done_of_jobs.get(&job).cloned().unwrap_or_default();
        plan.summary_of_jobs.entry(job).or_default().splice(..0, earlier);
    }
    let mut tasks = plan.steps.tasks_with_table(context.check_mode);
    if plan.next_round.is_some() {
        tasks.push(Task::of_run(Action::NextRound));
    } else if !start.recovers {
        // A recovery has a report of its own.
        tasks.extend(Task::printing(Name::Summarize, [&plan.summary[..], &plan.closing].concat()));
    }

    let others = start.desired.iter().filter(|(host, _)| plan.steps.has(Action::UpdateOthers, host));
    let values = StepValues {
        table: plan.steps.table(),
        configurations: others.map(|(host, desired)| (host.as_str(), files::of_other(desired))).collect(),
        monitors: start.servers.updates(false),
        plan,
    };
    Ok(StartPlan { steps: tasks, values: Some(values) })
}

/// Variables that were not loaded do no harm in a run that changes nothing. They may be the cause of other problems.
fn refuse_unloaded(start: &StartRequest, plan: &Plan, findings: &Findings) -> Result<(), Failure> {
    let changes = plan.steps.iter().any(|(action, _)| !READING.contains(&action)) || !findings.problems.is_empty();
    let unloaded = start.clusters.values().take(1).flat_map(|cluster| &cluster.unloaded).filter(|_| changes);
    Findings { problems: unloaded.map(Refusal::from).collect(), ..Findings::new(findings.progress) }.report()
}

/// The random part of a new cluster's token. Check mode returns a placeholder.
fn unique(context: &Context) -> String {
    if context.check_mode {
        return "UNIQUE".to_owned();
    }
    format!("{:08x}", RandomState::new().build_hasher().finish() & 0xffff_ffff)
}

/// The steps that leave the hosts as they are.
const READING: [Action; 6] = [
    Action::Preflight,
    Action::DecryptCaKey,
    Action::Inspect,
    Action::InspectOthers,
    Action::InspectMonitors,
    Action::PlanAgain,
];
