//! The plan of all clusters.

use super::action::Action;
use super::checks::Stage;
use super::cluster::{ClusterStart, Scope};
use super::settings::Settings;
use super::{cleaning, firewall, migration};
use crate::common::answers::HostResults;
use crate::common::hosts;
use crate::common::steps::{Delegation, StepList};
use etcd_errors::Findings;
use etcd_facts::{Cluster, Job, Rotation};
use serde::Serialize;
use std::collections::BTreeMap;

/// The steps, and the values that they pass to modules.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Plan {
    #[serde(skip)]
    pub(crate) steps: StepList<Action>,
    /// The lines at the end of the run: its changes, and how to use the clusters.
    pub(crate) summary: Vec<String>,
    pub(crate) closing: Vec<String>,
    /// The lines of both that are about a job. The role leaves them out if a host cannot apply that job.
    pub(crate) summary_of_jobs: BTreeMap<Job, Vec<String>>,
    /// The values for each observed host.
    pub(crate) hosts: BTreeMap<String, Settings>,
    /// Members outside of the run, whose configuration files must list the new members.
    pub(crate) other_members: Vec<Delegation>,
    /// The rules for firewalls.
    pub(crate) firewalls: Vec<firewall::Change>,
    /// For each cluster, a host whose member serves. It may be outside of the run.
    pub(crate) delegates: BTreeMap<String, String>,
    /// The round that follows these steps, in which the inventory is read again.
    pub(crate) next_round: Option<Round>,
}

/// A round of a move to TLS, of a rotation of the CA, or of a change of the certificates for peers.
#[derive(Debug, Serialize)]
pub(crate) struct Round {
    number: usize,
    plain_peers: migration::Plain,
}

/// Plans all clusters. They only have to be queried if the run starts members, and not all members serve as configured.
pub(crate) fn plan_clusters(
    clusters: &BTreeMap<String, Cluster>,
    observed: &HostResults,
    outside: &HostResults,
    scope: Scope<'_>,
    findings: &mut Findings,
) -> Plan {
    findings.problems.extend(hosts::one_machine(observed));

    let (mut plan, mut planners) = (Plan::default(), Vec::new());
    let (mut needs_queries, mut asked) = (false, Vec::new());
    for cluster in clusters.values() {
        let planner = ClusterStart::new(cluster, observed, outside, scope, findings);
        if let Some(stage) = planner.check(findings) {
            findings.problems.extend(planner.releases_that_lose_data());
            findings.problems.extend(planner.open_peer_port().or_else(|| planner.unchecked_peers()));
            plan.add_cluster(&planner);
            needs_queries |= matches!(stage, Stage::Replaced | Stage::Unqueried);
            if stage == Stage::Unqueried {
                asked.extend(planner.ask());
            }
            planners.push(planner);
        }
    }

    findings.problems.extend(cleaning::replaced_beside_kept(&planners).filter(|_| scope.starts));

    add_steps(&planners, scope, needs_queries && !scope.inspected, &asked, &mut plan);
    planners.iter().for_each(|planner| planner.check_starts(&plan.steps, findings));
    plan
}

impl Plan {
    /// Adds the values for the steps of a cluster.
    fn add_cluster(&mut self, planner: &ClusterStart<'_>) {
        self.firewalls.extend(planner.firewall_changes());
        for (member, seen) in planner.members_seen() {
            self.hosts.insert(member.host.clone(), planner.settings(member, seen));
        }

        let (name, others) = (&planner.cluster.name, planner.joining.other_members.iter());
        self.other_members.extend(others.map(|host| Delegation { host: host.clone(), cluster: name.clone() }));
        self.delegates.extend(planner.serving_host().map(|host| (name.clone(), host.to_owned())));
    }
}

/// `queries` is whether the clusters have to be queried first, also by the `asked` hosts outside of the run.
fn add_steps(planners: &[ClusterStart<'_>], scope: Scope<'_>, queries: bool, asked: &[String], plan: &mut Plan) {
    for planner in planners {
        planner.steps(queries, &mut plan.steps);
        if scope.starts && planner.migrates() {
            planner.restrict_to_round(&mut plan.steps);
        }
    }

    let regroups = scope.starts && planners.iter().any(|planner| planner.other_round().is_some());
    if regroups && !queries {
        plan.steps = StepList::default();
    }

    let first = plan.hosts.keys().next();
    if queries || scope.servers.is_some() && !scope.inspected {
        plan.steps.add_all(Action::InspectOthers, asked);
        plan.steps.add_all(Action::InspectMonitors, scope.servers.and(first));
        plan.steps.add_all(Action::PlanAgain, plan.hosts.keys());
        // The others depend on the answers.
        plan.steps.retain(|action| action <= Action::PlanAgain);
        return;
    }

    let registers = plan.hosts.keys().find(|host| plan.steps.has(Action::Register, host));
    if let Some((servers, host)) = scope.servers.zip(registers) {
        plan.steps.retain(|action| action != Action::Register);
        if !servers.updates(false).is_empty() {
            plan.steps.add(Action::Register, host).rows(servers.rows());
        }
    }

    plan.next_round = next_round(planners, scope, regroups);
    for planner in planners.iter().filter(|_| !scope.check_mode) {
        let is_own = |host: &String| planner.cluster.hosts.contains(host);
        plan.summary.extend(plan.steps.summary(is_own));
        for job in Job::ALL {
            let lines = plan.steps.summary_of(is_own, |row| row.job == Some(job));
            plan.summary_of_jobs.entry(job).or_default().extend(lines);
        }
        plan.summary_of_jobs.entry(Job::Backup).or_default().extend(planner.first_backup(&plan.steps));
        if scope.starts && !regroups && planner.migrates() && planner.kept_plain().is_empty() {
            plan.summary.push(migration::DONE.to_owned());
        }
        plan.closing.extend(planner.closing(&plan.steps));
    }
}

/// The next round. With `regroups`, it is this one again, with other members that keep http.
fn next_round(planners: &[ClusterStart<'_>], scope: Scope<'_>, regroups: bool) -> Option<Round> {
    let mut authorities =
        planners.iter().flat_map(|planner| &planner.cluster.members).filter_map(|member| member.authority.as_ref());
    let rotates = scope.steps.rotate && authorities.any(|authority| authority.rotation != Some(Rotation::Replaced));
    let migrates = scope.starts && planners.iter().any(ClusterStart::migrates);
    let plain = |planner: &ClusterStart<'_>| {
        if regroups { planner.other_round().unwrap_or_else(|| planner.kept_plain()) } else { planner.next_round() }
    };
    let restricts = planners.iter().any(ClusterStart::restricts_next);
    (regroups || (rotates || migrates || restricts) && !scope.check_mode)
        .then(|| Round { number: scope.round + 1, plain_peers: planners.iter().flat_map(plain).collect() })
}
