//! The result of `state=start`, and which problems fail it.

use super::action::Action;
use super::cluster::Scope;
use super::plan::Plan;
use super::settings::Writes;
use super::{files, root_password};
use crate::common::steps::{Name, Task};
use crate::params::Start;
use etcd_errors::{Failure, Findings, Refusal};
use etcd_facts::{Context, Job, Outcome};
use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher, RandomState};

/// Plans `state=start`.
pub(crate) fn run(start: &Start, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    if start.clusters.values().any(|cluster| root_password::is_presumed_wrongly(cluster, &start.observed)) {
        return Ok(Outcome::new(false).with("steps", [Task::of_run(Action::AskPassword)]));
    }

    let steps = start.steps;
    let scope = Scope {
        starts: start.starts,
        steps,
        unique: &unique(context),
        batched: &start.batched,
        inspected: start.inspected,
        servers: (!start.monitors.is_empty()).then_some(&start.servers),
        in_turns: start.forks < start.observed.found.len(),
        round: start.round,
        check_mode: context.check_mode,
    };
    let mut plan = super::plan::plan(&start.clusters, &start.observed, &start.outside, scope, findings);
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
    let lines = [&plan.summary[..], &plan.closing].concat();
    // These are not true if a host cannot apply the job.
    let of_jobs = Job::ALL.map(|job| (job, Vec::from_iter(lines.iter().filter(|line| line.contains(&job.unit())))));
    let mut tasks = plan.steps.tasks_with_table(context.check_mode);
    if plan.next_round.is_some() {
        tasks.push(Task::of_run(Action::NextRound));
    } else if !start.recovers {
        // A recovery has a report of its own.
        tasks.extend(Task::printing(Name::Summarize, lines.clone()));
    }
    let others = start.desired.iter().filter(|(host, _)| plan.steps.has(Action::UpdateOthers, host));
    Ok(Outcome::new(false)
        .with("steps", tasks)
        .with("table", plan.steps.table())
        .with("summary", &plan.summary)
        .with("summary_of_jobs", BTreeMap::from(of_jobs))
        .with("closing", &plan.closing)
        .with("hosts", &plan.hosts)
        .with("next_round", &plan.next_round)
        .with("other_members", &plan.other_members)
        .with("configurations", BTreeMap::from_iter(others.map(|(host, desired)| (host, files::of_other(desired)))))
        .with("monitors", start.servers.updates(false))
        .with("firewalls", &plan.firewalls)
        .with("delegates", &plan.serving_hosts))
}

/// Variables that were not loaded do no harm in a run that changes nothing. They may be the cause of other problems.
fn refuse_unloaded(start: &Start, plan: &Plan, findings: &Findings) -> Result<(), Failure> {
    let changes = plan.steps.iter().any(|(action, _)| !action.only_reads()) || !findings.problems.is_empty();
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
