//! Plans `state=consumers`: the endpoints that applications get, which of them are updated, and whose old passwords still have to work.

/// Endpoints that go away.
mod ending;
/// The request of `state=consumers`.
mod request;
/// What a run does for the applications of one cluster.
mod updates;

pub use request::ConsumersRequest;

use crate::common::applications::Inspected;
use crate::common::authorities;
use crate::common::cluster::ClusterFacts;
use crate::common::observed::Observed;
use crate::common::restore_record::restored_at;
use crate::common::steps::{RoleSteps, Row, StepList};
use ending::Ending;
use etcd_errors::{Failure, Findings, Refusal};
use etcd_facts::{AuthState, Context, LiveMember};
use itertools::Itertools;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use updates::{Due, Plan};

/// The result of `state=consumers`.
#[derive(Debug, Serialize)]
pub struct ConsumersPlan<'a> {
    #[serde(flatten)]
    steps: RoleSteps<Action>,
    refusals: Vec<Refusal>,
    consumers: BTreeMap<&'a str, Plan<'a>>,
}

/// Plans `state=consumers`.
pub fn plan<'a>(
    request: &'a ConsumersRequest,
    context: &Context,
    findings: &mut Findings,
) -> Result<ConsumersPlan<'a>, Failure> {
    let (mut plans, mut steps, check_mode) = (BTreeMap::new(), StepList::default(), context.check_mode);
    for (name, cluster) in &request.clusters {
        let facts = ClusterFacts::read(cluster, &request.observed, findings);
        let mut plan = updates(request, &facts, check_mode);
        let applications = request.applications.get(name);
        let first = cluster.members.iter().find(|member| request.batch.contains(&member.host));
        if let Some(first) = first {
            let places = applications.map(|applications| applications.hosts.as_slice()).unwrap_or_default();
            let ending = Ending { request, facts: &facts, first, places };
            findings.problems.extend(applications.and_then(|_| decide(&ending, check_mode, &mut plan)));
            add_steps(&ending, &plan, check_mode, &mut steps);
        }
        plans.insert(name.as_str(), plan);
    }
    findings.report()?;
    let refusals = plans.values().flat_map(|plan| plan.refusals.clone()).collect();
    Ok(ConsumersPlan { steps: steps.for_role(context, Vec::new()), refusals, consumers: plans })
}

/// The endpoints of a cluster, and the applications that are due for an update.
fn updates<'a>(request: &'a ConsumersRequest, facts: &ClusterFacts<'_>, check_mode: bool) -> Plan<'a> {
    // An isolated member may have an old member list.
    let views = facts.views().max_set_by_key(|live| live.leader.is_some());
    let voters: Vec<&LiveMember> =
        views.iter().flat_map(|live| &live.members).filter(|member| !member.is_learner).collect();

    let applications = request.applications.get(&facts.cluster.name);
    let desired = applications.map(|desired| desired.endpoints.clone()).unwrap_or_default();
    let mut endpoints = desired.clone();
    endpoints.retain(|url| voters.iter().any(|voter| voter.client_urls.contains(url)));
    let serving: BTreeSet<&String> =
        voters.iter().filter(|voter| voter.healthy).flat_map(|voter| &voter.client_urls).collect();
    let auth = views.last().and_then(|live| live.auth);
    let newest = facts.seen.values().filter_map(Observed::release).max();

    let results = request.consumers.on(&facts.cluster.hosts);
    let hosts = |has: fn(&Inspected) -> bool| -> BTreeSet<&str> {
        results.iter().filter(|result| has(result)).map(|result| result.item.host.as_str()).collect()
    };
    let missed = hosts(|result| result.failed || result.unreachable);
    let behind = results.iter().filter(|result| result.outdated || missed.contains(result.item.host.as_str()));
    let due = results.iter().filter(|result| !result.actions.is_empty());

    Plan {
        endpoints: if endpoints.is_empty() { desired } else { endpoints },
        serving: serving.into_iter().cloned().collect(),
        restored_at: facts.seen.values().find_map(restored_at).unwrap_or_default(),
        etcd_version: newest.map(|version| version.to_string()).unwrap_or_default(),
        // In check mode, the cluster may not exist yet. Authentication that is off stays off.
        creates_users: !check_mode && auth != Some(AuthState::Off) && facts.cluster.authenticates(),
        deletes_users: !check_mode || auth == Some(AuthState::On),
        due: due.map(|result| Due { item: &result.item, certify: result.certify, actions: &result.actions }).collect(),
        controller: applications.map(|desired| desired.controller.as_slice()).unwrap_or_default(),
        behind: behind.map(|result| result.item.name.as_str()).collect(),
        failed: hosts(|result| result.failed),
        missed,
        ..Plan::default()
    }
}

/// Completes the plan for what the run is about to do. Returns the refusal that ends the run on all hosts.
fn decide<'a>(ending: &Ending<'a, '_>, check_mode: bool, plan: &mut Plan<'a>) -> Option<Refusal> {
    let (request, name) = (ending.request, &ending.cluster.name);
    if !request.moving.is_empty() {
        return ending.change_port(plan);
    }
    let unsigned = plan.without_authority(name, &request.missing_authorities).filter(|_| !check_mode);
    let foreign = authorities::not_of_the_members(ending, "the applications");
    let unsigned = unsigned.or(foreign.filter(|_| plan.certifies()));
    if request.leaving.is_empty() {
        if unsigned.is_some() {
            plan.update_none();
        }
        plan.refusals.extend(unsigned.or_else(|| plan.left_out(ending.cluster)));
        return None;
    }
    let untold = ending.untold(plan);
    if !ending.loses_members() {
        // The removal has chosen no member of it to create users with.
        plan.update_none();
        return untold;
    }
    untold.or(unsigned).or_else(|| ending.leave(plan))
}

/// What a step does, in the order in which a run does it.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
enum Action {
    /// First, because the files get the names of the users.
    UpdateUsers,
    Inspect,
    PlanAgain,
    Update,
    /// Wait until the applications know an endpoint that remains, and refuse to go on otherwise.
    Wait,
    /// Delete the users of old passwords.
    DeleteUsers,
    /// Set the variables for later plays.
    Export,
    GiveUp,
}

/// Adds the steps for one cluster. Its first host takes them, because the applications' hosts need not be in the run.
fn add_steps(ending: &Ending<'_, '_>, plan: &Plan<'_>, check_mode: bool, steps: &mut StepList<Action>) {
    let (request, host) = (ending.request, &ending.first.host);
    let waits = (Action::Wait, !plan.waits.is_empty());
    let due = match (request.inspected, request.leaving.is_empty()) {
        _ if !request.moving.is_empty() => vec![waits],
        (false, all_stay) => vec![(Action::UpdateUsers, all_stay && plan.creates_users), (Action::Inspect, true)],
        // A removal changes users only after it has found nothing to refuse.
        (true, false) => vec![(Action::UpdateUsers, ending.loses_members() && !check_mode), waits],
        (true, true) => vec![(Action::DeleteUsers, plan.deletes_users), (Action::Export, true)],
    };
    steps.add_due(due, host);
    if steps.has(Action::Inspect, host) {
        steps.add(Action::PlanAgain, host);
    }
    if request.inspected && !(plan.due.is_empty() && plan.controller.is_empty()) {
        let row = |due: &Due<'_>| Row::new(&due.item.host, format!("update {}", due.item.name), due.actions.join(", "));
        steps.add(Action::Update, host).rows(plan.due.iter().map(row));
    }
    steps.refuse(Action::GiveUp, host, plan.refusals.iter().filter(|_| request.inspected));
}
