//! Finds the problems of clusters, and plans their repair. A cluster that has a quorum keeps it, and its data.

/// A cluster with the facts of its hosts.
mod cluster;
/// Members whose data differs.
mod compared;
/// force-new-cluster with the data of one member.
mod force_new_cluster;
/// Members with the units of another installer.
mod foreign;
/// Logins that do not work, or let anybody in.
mod logins;
/// Clusters without a quorum.
mod lost;
/// Members whose host has another address.
mod moved;
/// What each host of a running cluster needs.
mod need;
/// Static pods, and the control plane beside them.
mod pods;
/// The remaining data of a cluster.
mod remains;
/// Members that are recreated.
mod replace;
/// The request.
mod request;
/// Two clusters on the hosts of one.
mod rivals;
/// Clusters that have a quorum.
mod running;
/// Clusters whose data is damaged.
mod salvage;
/// Members that each run a cluster of their own.
mod split;
/// The steps on each host, and the report.
mod tasks;
/// Members in containers, or of scripts.
mod unsupervised;

pub use request::RecoveryRequest;

use crate::common::cluster::{ClusterFacts, non_empty};
use crate::common::hosts::{self, Purpose};
use crate::common::refused::{Refused, refuse};
use crate::common::restore_record::under_way;
use crate::common::steps::{Row, Task};
use cluster::ClusterRecovery;
use etcd_errors::{Command, Failure, Findings, Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Context};
use serde::Serialize;
use std::collections::BTreeMap;
use tasks::{Action, DataOwner, Recovery};

/// The maximum number of passes in a run.
const MAX_PASSES: u32 = 5;

/// The result of `state=recover`.
#[derive(Debug, Serialize)]
pub struct RecoveryPlan {
    steps: Vec<Task<Action>>,
    hosts: BTreeMap<String, Host>,
    report: Vec<String>,
    remains: String,
    refusals: Vec<Refusal>,
    recovery: Recovery,
}

/// Plans `state=recover`.
pub fn plan(asked: &RecoveryRequest, context: &Context, findings: &mut Findings) -> Result<RecoveryPlan, Failure> {
    let mut recovery = plan_clusters(asked, findings);
    findings.report()?;
    recovery.leaving = crate::common::leaving::in_turn(recovery.leaving, context);
    let steps = &mut recovery.steps;
    for leaving in &recovery.leaving {
        steps.add(Action::Leave, &leaving.delegate).rows([Row::new(&leaving.label, "leave the cluster", "")]);
    }
    // A plan that compares data is not carried out.
    let repairs = steps.summary(|_| recovery.compare.is_empty());
    recovery.done = asked.recovery.iter().flat_map(|last| last.done.clone()).chain(repairs).collect();
    if context.check_mode {
        let joining = steps.hosts_with(Action::joins);
        steps.retain(|action| !action.joins() && action != Action::Salvage);
        steps.add_all(Action::PredictJoin, &joining);
    } else if !steps.is_empty() && recovery.passes == 0 {
        steps.add_all(Action::Pause, &asked.hosts);
    }
    recovery.start = recovery.steps.hosts_with(|action| action == Action::Start);
    recovery.join = recovery.steps.hosts_with(|action| action.joins() || action == Action::PredictJoin);
    let hosts = asked.hosts.iter().map(|host| (host.clone(), Host { data: recovery.aside.get(host).cloned() }));
    Ok(RecoveryPlan {
        steps: recovery.tasks(context.check_mode),
        hosts: hosts.collect(),
        report: recovery.report(asked),
        remains: Refusal::join(&recovery.left),
        refusals: recovery.left.clone(),
        recovery,
    })
}

/// The plan for one host.
#[derive(Debug, Serialize)]
struct Host {
    /// The owner of the data that is renamed.
    data: Option<DataOwner>,
}

/// Plans the repair of all clusters in the run.
fn plan_clusters(request: &RecoveryRequest, findings: &mut Findings) -> Recovery {
    let mut recovery = diagnose(request, findings);
    if request.passes() >= MAX_PASSES && !recovery.steps.is_empty() {
        recovery = recovery.given_up();
    }
    let tried = request.tried().into_iter().map(|(host, tried)| (host.clone(), tried.clone())).collect();
    Recovery { passes: request.passes(), tried, ..recovery }
}

fn diagnose(request: &RecoveryRequest, findings: &mut Findings) -> Recovery {
    let RecoveryRequest { clusters, observed, .. } = request;
    let mut recovery = Recovery {
        complete: clusters.values().flat_map(|cluster| &cluster.hosts).all(|host| observed.found.contains_key(host)),
        logins_tried: request.recovery.iter().flat_map(|last| last.logins_tried.clone()).collect(),
        ..Recovery::default()
    };
    findings.problems.extend(invalid(request));
    if !findings.problems.is_empty() {
        return recovery;
    }

    let mut blocked = Vec::new();
    for cluster in clusters.values() {
        if let Err(Refused(problems)) = repair(cluster, request, &mut recovery, findings) {
            blocked.extend(problems.into_iter().map(|problem| (&cluster.name, problem)));
        }
    }

    // After the first change, problems no longer stop the run, and problems of one cluster never prevent the repair of another one.
    let goes_on = request.has_repaired() || !recovery.steps.is_empty() || !recovery.compare.is_empty();
    for (name, problem) in blocked {
        if !goes_on {
            findings.problems.push(problem);
        } else if clusters.len() > 1 {
            let only = Command::again().limit(name);
            let message = format!("{problem} (to run only for cluster {name}: {only})");
            recovery.left.push(Refusal { message, ..problem }.suggesting([only]));
        } else {
            recovery.left.push(problem);
        }
    }
    recovery
}

/// What is wrong with the request, whatever state the clusters are in.
fn invalid(request: &RecoveryRequest) -> Vec<Refusal> {
    let hosts = request.clusters.values().flat_map(|cluster| &cluster.hosts);
    let mut problems = Vec::new();
    if !request.from.is_empty() && hosts.clone().all(|host| *host != request.from) {
        problems.push(refusal!(InvalidRecovery, request.from;
            "etcd_recover_from is {}, which is not a host of the run's clusters: use the host's name in the inventory",
            request.from));
    }

    // A host that is left out may have the newest data.
    if let Some(left_out) = non_empty(hosts.filter(|host| !request.hosts.contains(host)).map(String::as_str)) {
        problems.push(refusal!(InvalidRecovery, left_out.join(",");
            "a recovery inspects all hosts of a cluster, and the run leaves {} out: run it without -l",
            left_out.join(", ")));
    } else {
        problems.extend(request.ambiguous());
    }
    if problems.is_empty() { hosts::one_machine(&request.observed) } else { problems }
}

/// Checks one cluster, and adds the steps of this pass.
fn repair(
    cluster: &Cluster,
    request: &RecoveryRequest,
    recovery: &mut Recovery,
    findings: &mut Findings,
) -> Result<(), Refused> {
    let mut of_facts = Findings::default();
    let facts = ClusterFacts::read(cluster, &request.observed, &mut of_facts);
    let mut planner = ClusterRecovery { facts, request, live: None, view: None };
    if planner.clears_empty_pods(recovery)? || planner.keeps_one_cluster(recovery)? {
        return Ok(());
    }

    findings.problems.extend(of_facts.problems);
    planner.find_leader()?;
    if request.unsupervised {
        return planner.unsupervised(recovery);
    }
    refuse(hosts::problems(&planner, Purpose::Repair))?;
    if planner.finishes_salvage(recovery) {
        return Ok(());
    }

    // These options are checked against the state of the cluster first.
    let replaces_data = request.passes() == 0 && request.names_data();
    let restoring = under_way(&planner);
    refuse(planner.displaced().filter(|_| restoring.is_none()))?;
    if !replaces_data && restoring.is_none() && planner.repairs_logins(recovery, findings)? {
        return Ok(());
    }

    match (&planner.live, restoring) {
        (None, Some(_)) if !request.snapshot.is_empty() => planner.finish_restore(recovery)?,
        (_, Some(problem)) => return Err(problem.into()),
        (Some(live), None) => planner.running(live, recovery)?,
        (None, None) => planner.lost(recovery)?,
    }
    planner.complete_for_pods(recovery, findings);
    findings.warnings.extend(planner.unused());
    Ok(())
}

impl Recovery {
    /// Ends the run with a message about the remaining work.
    fn given_up(mut self) -> Self {
        self.left.push(refusal!(RepairIncomplete, "", recover = Playbook::Recover;
            "problems remain after {MAX_PASSES} passes, the most that one run makes ({}); still to do: {}; run {recover} again",
            self.found.join("; "), self.intends.join("; ")));
        Self { found: self.found, left: self.left, complete: self.complete, ..Self::default() }
    }
}
