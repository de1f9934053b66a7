//! The result of `state=start`, and which problems fail it.

use super::{Action, Scope};
use crate::params::Start;
use crate::steps::{Name, Task};
use ansible_protocol::{Context, Failure, Outcome};
use etcd_advice::Findings;
use serde::Serialize;
use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher, RandomState};

/// Plans `state=start`.
pub(crate) fn run(start: &Start, context: &Context, findings: &mut Findings) -> Result<Outcome, Failure> {
    let steps = start.steps;
    let scope = Scope {
        starts: start.starts,
        steps,
        unique: &unique(context),
        batched: &start.batched,
        inspected: start.inspected,
        in_turns: start.forks < start.observed.found.len(),
        round: start.round,
        check_mode: context.check_mode,
    };
    let plan = super::plan(&start.clusters, &start.observed, &start.outside, scope, findings);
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
    let mut tasks = plan.steps.tasks_with_table(context.check_mode);
    tasks.extend(plan.next_round.is_some().then(|| Task::of_run(Action::NextRound)));
    // A recovery has a report of its own.
    tasks.extend(Task::printing(Name::Summarize, plan.summary).filter(|_| !start.recovers));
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
        join_waves: super::join_waves(&plan.hosts),
        ask: plan.ask,
        next_round: plan.next_round,
        other_members: &plan.other_members,
        neighbours: &plan.other_members,
        firewalls: &plan.firewalls,
        delegates: &plan.serving_hosts,
        speakers: plan.delegates,
        voices: &plan.serving_hosts,
        hosts: &plan.hosts,
    }))
}

/// The result of `state=start`, as the module documents it.
#[derive(Serialize)]
struct Started<'a> {
    steps: Vec<Task<Action>>,
    table: Vec<String>,
    hosts: &'a BTreeMap<String, super::Settings>,
    ask: Vec<String>,
    next_round: Option<super::Round>,
    other_members: &'a [super::OtherMember],
    firewalls: &'a [super::firewall::Change],
    delegates: &'a BTreeMap<String, String>,
    // The roles do not read the others, which earlier releases returned.
    acts: bool,
    safe_to_start: bool,
    prepares: bool,
    installs: bool,
    cleans: bool,
    join_waves: Vec<Vec<&'a str>>,
    neighbours: &'a [super::OtherMember],
    speakers: BTreeMap<String, String>,
    voices: &'a BTreeMap<String, String>,
}

/// The random part of a new cluster's token. Check mode returns a placeholder.
fn unique(context: &Context) -> String {
    if context.check_mode {
        return "UNIQUE".to_owned();
    }
    format!("{:08x}", RandomState::new().build_hasher().finish() & 0xffff_ffff)
}
