//! Plans the removal of members and clusters. Data is deleted only after its member has left the cluster, or together
//! with the whole cluster.

/// The files that are deleted.
mod cleanup;
/// A cluster of the run, with the facts of its hosts.
mod cluster;
/// Removal of a whole cluster.
mod ending;
/// The last snapshot, once the members are stopped.
pub mod last_snapshot;
/// Removal of some members.
mod leaving;
/// The steps of a removal, and what becomes of each host.
mod plan;
/// The request of `state=remove`.
mod request;
/// What remains on the hosts.
mod staying;
/// The steps of the role.
mod steps;

pub use request::RemovalRequest;

use crate::common::hosts::{self, Purpose};
use crate::common::steps::Task;
use crate::common::zones;
use cluster::ClusterRemoval;
use etcd_errors::{Failure, Findings, refusal};
use etcd_facts::Context;
use plan::{Action, Removal};
use request::named;
use serde::Serialize;

/// The result of `state=remove`.
#[derive(Debug, Serialize)]
pub struct RemovalPlan {
    steps: Vec<Task<Action>>,
    table: Vec<String>,
    summary: Vec<String>,
    cleanup: cleanup::Cleanup,
    #[serde(flatten)]
    removal: Removal,
}

/// Plans `state=remove`.
pub fn plan(request: &RemovalRequest, context: &Context, findings: &mut Findings) -> Result<RemovalPlan, Failure> {
    let mut removal = plan_clusters(request, findings);
    findings.report()?;
    findings.warnings.append(&mut removal.remarks);
    removal.leaving = crate::common::leaving::in_turn(removal.leaving, context);
    let mut summary = removal.steps.summary(|_| !context.check_mode);
    if !summary.is_empty() {
        summary.append(&mut removal.results);
    } else if !context.check_mode && removal.steps.iter().any(|(action, _)| action == Action::Clean) {
        summary.push("no member was left to remove".to_owned());
    }
    let (steps, table) = (removal.steps.tasks_with_table(context.check_mode), removal.steps.table());
    Ok(RemovalPlan { steps, table, summary, cleanup: cleanup::options(context.check_mode), removal })
}

/// Plans the removal for every cluster of the run.
fn plan_clusters(request: &RemovalRequest, findings: &mut Findings) -> Removal {
    let mut removal = Removal::default();
    let members = match request.members.as_ref().map(named).transpose() {
        Ok(members) => members,
        Err(problem) => {
            findings.problems.push(problem);
            return removal;
        }
    };
    findings.problems.extend(request.unselected());
    findings.problems.extend(hosts::one_machine(&request.observed));

    let (mut unknown, mut known) = (members.clone().unwrap_or_default(), Vec::new());
    for cluster in request.clusters.values() {
        let planner = ClusterRemoval::new(cluster, request, findings);
        let risks = zones::risks(cluster, |member| members.is_some() || !request.hosts.contains(&member.host));
        findings.warnings.extend(risks.iter().map(|risk| format!("after the removal, {risk}")));
        if let Some(members) = &members {
            let others = planner.take_out_named(members, &mut removal, findings);
            unknown.retain(|name| others.contains(&name.as_str()));
            planner.deregister_named(&mut removal);
            known.extend(planner.described());
            planner.steps(&mut removal);
            continue;
        }
        findings.problems.extend(hosts::problems(&planner, Purpose::Remove));
        // Further advice would be to start such a member with a run.
        if planner.seen.values().any(|seen| seen.host.dormant().is_some()) {
            continue;
        }
        findings.warnings.extend(hosts::left_drop_ins(&planner));
        if planner.going().count() == cluster.members.len() {
            planner.end(&mut removal, findings);
        } else {
            planner.shrink(&mut removal, findings);
        }
        planner.steps(&mut removal);
        planner.remark(&mut removal);
    }

    // Some may have left in an interrupted run. If it is all of them, a name is probably mistyped.
    let mistyped = members.is_some_and(|members| members.len() == unknown.len());
    let known = known.join("; ");
    let refusal =
        |name: &String| refusal!(NoSuchMember, name; "{name} is not a member, so there is nothing to remove: {known}");
    findings.refuse_if(mistyped, unknown.iter().map(refusal));

    add_deregistration(request, &mut removal);
    for host in &request.hosts {
        removal.hosts.entry(host.clone()).or_default();
    }
    removal
}

/// Has one host delete the scrape targets of all removed members.
fn add_deregistration(request: &RemovalRequest, removal: &mut Removal) {
    // With `run_once`, an unreachable monitoring host would end the run for all hosts.
    let first = request.hosts.iter().find(|host| request.observed.asked(host));
    let Some(host) = first.filter(|_| !removal.hosts.is_empty() || !removal.targets.is_empty()) else { return };
    removal.hosts.entry(host.clone()).or_default().monitors.clone_from(&request.monitors);
    if !request.monitors.is_empty() && (request.all || request.steps.deregister) {
        removal.steps.add(Action::Deregister, host);
    }
}
