//! Finds the problems of clusters, and plans their repair. A cluster that has a quorum keeps it, and its data.

/// A cluster with the facts of its hosts.
mod cluster;
/// Members whose data differs.
mod compared;
/// force-new-cluster with the data of one member.
mod force_new_cluster;
/// Logins that do not work, or let anybody in.
mod logins;
/// Clusters without a quorum.
mod lost;
/// What each host of a running cluster needs.
mod need;
/// Static pods, and the control plane beside them.
mod pods;
/// Results of earlier releases.
mod released;
/// The remaining data of a cluster.
mod remains;
/// Members that are recreated.
mod replace;
/// The request.
mod request;
/// Clusters that have a quorum.
mod running;
/// The steps on each host, and the report.
mod tasks;

use crate::answers::Answers;
use crate::hosts::{self, Purpose};
use crate::leaving::Leaving;
use crate::restoring::under_way;
use crate::room::Spaces;
use crate::steps::{Delegation, StepList};
use cluster::ClusterRecovery;
use etcd_advice::{Command, Findings, Playbook, Refusal, refusal};
use etcd_facts::{Cluster, Force, Hashes, Tried};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use tasks::Action;
pub(crate) use tasks::run;

/// The options of the run, the facts, and the results of earlier steps.
#[derive(Debug, Deserialize)]
#[serde(from = "request::Options")]
pub struct Request {
    pub(crate) clusters: BTreeMap<String, Cluster>,
    observed: Answers,
    /// The host whose data a cluster without quorum continues with. Empty if it is not set.
    from: String,
    /// The snapshot to restore. Empty if it is not set.
    snapshot: String,
    /// The variable that has named it: a time or a revision stands for a snapshot too.
    source_variable: String,
    /// Members that could not be started, by host.
    tried: BTreeMap<String, Tried>,
    /// The clusters whose logins an earlier pass has tried to repair.
    logins_tried: BTreeSet<String>,
    /// The hashes of the members' data, for each cluster that was queried.
    hashes: BTreeMap<String, Option<Hashes>>,
    /// The hosts of the run.
    hosts: Vec<String>,
    /// The number of passes that this run has made, and their summary.
    passes: u32,
    done: Vec<String>,
}

/// The maximum number of passes in a run.
const PASSES: u32 = 5;

/// Values of `etcd_force` that may apply to only one cluster or member.
const FOR_ONE: [Force; 5] = [Force::Replace, Force::Unreachable, Force::Remove, Force::Damaged, Force::RootPassword];

/// The plan. Each pass gets the plan of the previous one.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Recovery {
    /// The number of earlier passes, and the members that could not be started.
    passes: u32,
    tried: BTreeMap<String, Tried>,
    /// The clusters whose logins this pass or an earlier one tries to repair.
    logins_tried: BTreeSet<String>,
    /// Messages: the problems, the planned repairs, and the problems that only the user can solve.
    found: Vec<String>,
    intends: Vec<String>,
    #[serde(serialize_with = "Refusal::serialize_messages")]
    left: Vec<Refusal>,
    /// The summary of this pass and the earlier ones.
    done: Vec<String>,
    /// The repairs of this pass.
    #[serde(skip)]
    steps: StepList<Action>,
    /// Clusters whose members' data has to be compared before anything else is planned.
    compare: Vec<Delegation>,
    /// Clusters whose `CORRUPT` alarm is disarmed.
    disarm: Vec<Delegation>,
    /// Members to remove from their cluster, in this order.
    leaving: Vec<Leaving>,
    /// Hosts whose data is renamed, and its owner.
    aside: BTreeMap<String, DataOwner>,
    /// Clusters that have to free space.
    space: Vec<Delegation>,
    /// The free space of their members, by cluster.
    disks: BTreeMap<String, Spaces>,
    /// The cluster that role `etcd_restore` restores from the snapshot. Empty if there is none.
    restore: String,
    /// Whether all hosts of the run were inspected.
    complete: bool,
}

/// The owner of data. Unknown if the data cannot be read.
#[derive(Debug, Serialize)]
struct DataOwner {
    member_id: Option<String>,
    cluster_id: Option<String>,
    unreadable: bool,
}

/// Plans the repair of all clusters in the run.
fn plan(request: &Request, findings: &mut Findings) -> Recovery {
    let recovery = diagnose(request, findings);
    let recovery = if request.passes >= PASSES && !recovery.steps.is_empty() { recovery.given_up() } else { recovery };
    Recovery { passes: request.passes, tried: request.tried.clone(), ..recovery }
}

fn diagnose(request: &Request, findings: &mut Findings) -> Recovery {
    let Request { clusters, observed, .. } = request;
    let mut recovery = Recovery {
        complete: clusters.values().flat_map(|cluster| &cluster.hosts).all(|host| observed.found.contains_key(host)),
        logins_tried: request.logins_tried.clone(),
        ..Recovery::default()
    };
    findings.problems.extend(invalid(request));
    if !findings.problems.is_empty() {
        return recovery;
    }

    let mut blocked = Vec::new();
    for cluster in clusters.values() {
        blocked.extend(
            repair(cluster, request, &mut recovery, findings).into_iter().map(|problem| (&cluster.name, problem)),
        );
    }

    // After the first change, problems no longer stop the run, and problems of one cluster never prevent the repair of another one.
    let goes_on = request.passes > 0 || !recovery.steps.is_empty() || !recovery.compare.is_empty();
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
fn invalid(request: &Request) -> Vec<Refusal> {
    let hosts = request.clusters.values().flat_map(|cluster| &cluster.hosts);
    let mut problems = Vec::new();
    if !request.from.is_empty() && hosts.clone().all(|host| *host != request.from) {
        problems.push(refusal!(InvalidRecovery, request.from;
            "etcd_recover_from is {}, which is not a host of the run's clusters: use the host's name in the inventory",
            request.from));
    }

    // A host that is left out may have the newest data.
    let left_out = Vec::from_iter(hosts.filter(|host| !request.hosts.contains(host)).map(String::as_str));
    if left_out.is_empty() {
        problems.extend(request.ambiguous());
    } else {
        problems.push(refusal!(InvalidRecovery, left_out.join(",");
            "a recovery inspects all hosts of a cluster, and the run leaves {} out: run it without -l",
            left_out.join(", ")));
    }
    if problems.is_empty() { hosts::one_machine(&request.observed) } else { problems }
}

/// Checks one cluster, and adds the steps of this pass. Returns what blocks its repair.
fn repair(
    cluster: &etcd_facts::Cluster,
    request: &Request,
    recovery: &mut Recovery,
    findings: &mut Findings,
) -> Vec<Refusal> {
    if let Some(problems) = pods::first(cluster, request, recovery) {
        return problems;
    }
    let planner = match ClusterRecovery::new(cluster, request, findings) {
        Ok(planner) => planner,
        Err(problem) => return vec![problem],
    };
    let of_hosts = hosts::problems(cluster, &planner.seen, Purpose::Repair);
    if !of_hosts.is_empty() {
        return of_hosts;
    }

    // These options are checked against the state of the cluster first.
    let replaces_data = request.passes == 0 && !(request.from.is_empty() && request.snapshot.is_empty());
    let restoring = under_way(cluster, &planner.seen);
    if !replaces_data
        && restoring.is_none()
        && let Some(problems) = planner.logins(recovery, findings)
    {
        return problems;
    }

    let problems = match (&planner.live, restoring) {
        (None, Some(_)) if !request.snapshot.is_empty() => planner.finish_restore(recovery),
        (_, Some(problem)) => vec![problem],
        (Some(live), None) => planner.running(live, recovery),
        (None, None) => planner.lost(recovery),
    };
    if problems.is_empty() {
        planner.complete_for_pods(recovery, findings);
    }
    problems
}

impl Recovery {
    /// Ends the run with a message about the remaining work.
    fn given_up(mut self) -> Self {
        self.left.push(refusal!(RepairIncomplete, "", recover = Playbook::Recover;
            "problems remain after {PASSES} passes, the most that one run makes ({}); still to do: {}; run {recover} again",
            self.found.join("; "), self.intends.join("; ")));
        Self { found: self.found, left: self.left, complete: self.complete, ..Self::default() }
    }
}

impl Request {
    /// Refuses options that conflict, or may apply to only one cluster.
    fn ambiguous(&self) -> Option<Refusal> {
        let names: Vec<&str> = self.clusters.keys().map(String::as_str).collect();
        let several = names.len() > 1;
        let first = names.first().copied().unwrap_or("etcd");
        if !self.snapshot.is_empty() && !self.from.is_empty() {
            return Some(refusal!(InvalidRecovery, first;
                "{} restores a snapshot, and etcd_recover_from continues with the data of one member: set only one of them",
                self.source_variable));
        }
        if several && !self.snapshot.is_empty() {
            return Some(refusal!(InvalidRecovery, names.join(","),
                restore = Playbook::Recover.run().limit(first).set(&self.source_variable, &self.snapshot);
                "the run includes clusters {}, and a snapshot can restore only one: select it with -l, as in {restore}",
                names.join(" and ")));
        }
        let members = || self.clusters.values().flat_map(|cluster| &cluster.members);
        let word = FOR_ONE.into_iter().find(|word| members().all(|member| member.is_forced(*word)))?;
        several.then(|| {
            refusal!(InvalidRecovery, names.join(","), recover = Playbook::Recover.run().limit(first).force(word);
                "etcd_force={word} is set for clusters {}, and may apply to only one: select it with -l, as in {recover}, or set it only for the host in question",
                names.join(" and "))
        })
    }
}
