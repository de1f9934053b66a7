//! Plans `state=upgrade`: the next version of each cluster, and the order in which its members get it. A run that takes
//! several steps plans each of them again, so that all conditions are checked right before they matter.

/// A cluster with the facts of its hosts, and its members.
mod cluster;
/// What has to be in order before any member is upgraded.
mod health;
/// Interrupted upgrades of clusters that have no leader without the member.
mod interrupted;
/// The order of the members, and their steps.
mod order;
/// The steps of an upgrade, and the versions of each cluster and host.
mod plan;
/// What a host needs for another version.
mod preparation;
/// The request of `state=upgrade`.
mod request;
/// The steps to the requested version, and their conditions.
mod route;

pub use request::UpgradeRequest;

use crate::common::cluster::ClusterFacts;
use crate::common::hosts::{self, Purpose};
use crate::common::live::{Listing, leading, together};
use crate::common::observed::{Observed, runs};
use crate::common::restore_record::under_way;
use crate::common::steps::{Task, table};
use crate::common::{force_new_cluster, logins};
use cluster::{Candidate, ClusterUpgrade};
use etcd_errors::{Command, Failure, Findings, Force, Manual, Playbook, Refusal, refusal};
use etcd_facts::{Context, Live, Member};
use itertools::Itertools;
use plan::{Action, ClusterPlan, HostPlan, Upgrade};
use route::Route;
use serde::Serialize;
use std::collections::BTreeMap;

/// The result of `state=upgrade`.
#[derive(Debug, Serialize)]
pub struct UpgradePlan {
    steps: Vec<Task<Action>>,
    /// The table or, if the run does not carry the plan out, the versions of the clusters.
    report: Vec<String>,
    table: Vec<String>,
    hosts: BTreeMap<String, HostPlan>,
    clusters: BTreeMap<String, ClusterPlan>,
    /// Whether the run goes on with another plan after this one.
    again: bool,
}

/// Plans `state=upgrade`.
pub fn plan(request: &UpgradeRequest, context: &Context, findings: &mut Findings) -> Result<UpgradePlan, Failure> {
    let mut upgrade = Upgrade::default();
    findings.problems.extend(hosts::one_machine(&request.observed));
    for cluster in request.clusters.values() {
        let facts = ClusterFacts::read(cluster, &request.observed, findings);
        match leading(&facts) {
            Ok(host) => {
                let live = host.and_then(|host| together(&facts, host));
                ClusterUpgrade { facts, request, live, check_mode: context.check_mode }.plan(&mut upgrade, findings);
            }
            Err(problem) => findings.problems.push(problem),
        }
    }
    findings.report()?;

    // After its last step, a run only checks the clusters.
    let acts = request.previous.is_none_or(|previous| previous.again) && !upgrade.steps.is_empty();
    let remains = upgrade.resumes || upgrade.clusters.values().any(|cluster| !cluster.remaining.is_empty());
    let table = table(&[upgrade.steps.rows(), upgrade.later.clone()].concat());
    let mut tasks = upgrade.steps.tasks(context.check_mode);
    tasks.extend((!context.check_mode).then(|| Task::of_run(Action::PlanAgain)));
    let mut report = if acts { table.clone() } else { upgrade.versions() };
    if !acts && !upgrade.steps.is_empty() && request.pause_after > 0 {
        report.push("the run pauses here, because of etcd_upgrade_pause_after: the same command goes on".to_owned());
    }
    Ok(UpgradePlan {
        steps: if acts { tasks } else { Vec::new() },
        report,
        table,
        hosts: upgrade.hosts,
        clusters: upgrade.clusters,
        // In check mode, the next plan would be the same.
        again: !context.check_mode && request.pause_after == 0 && remains,
    })
}

impl ClusterUpgrade<'_> {
    /// Adds the next step of the cluster, or the problems that prevent it.
    fn plan(&self, upgrade: &mut Upgrade, findings: &mut Findings) {
        let stopped = self.stopped();
        let Some(live) = self.live.as_ref().or(stopped.as_ref()) else {
            findings.problems.extend(self.on_hosts());
            match self.interrupted() {
                Some((member, version)) => self.resume(member, version, upgrade),
                None => findings.problems.push(self.unknown()),
            }
            return;
        };
        let candidates = self.candidates(live);
        let route = self.route(&candidates);
        let at_target = |route: &Route| route.steps.is_empty() && !route.ends_downgrade(live);
        let done = route.as_ref().is_ok_and(at_target) && candidates.iter().all(|candidate| candidate.listed.healthy);
        // After an upgrade, the cluster has to be in order too.
        if !done || self.request.has_begun() {
            findings.problems.extend(self.on_hosts());
            if stopped.is_none() {
                findings.problems.extend(self.health(live, &candidates));
            }
        }
        match route {
            Err(problem) => {
                findings.problems.push(problem);
                findings.problems.extend(self.without_archive());
            }
            Ok(route) => {
                findings.problems.extend(self.obstacles(live, &candidates, &route));
                findings.warnings.extend(self.remarks(live, &route));
                let outage = stopped.is_some() || self.needs_outage(live, &route);
                self.take_turns(live, &candidates, &route, outage, upgrade, findings);
            }
        }
    }

    /// Problems with the hosts themselves.
    fn on_hosts(&self) -> Vec<Refusal> {
        let mut problems = hosts::problems(self, Purpose::Upgrade);
        problems.extend(under_way(self));
        problems.extend(force_new_cluster::interrupted(self, self.live.is_some()));
        problems
    }

    /// The members of the inventory that are in the cluster, by `etcd_seq`.
    fn candidates<'b>(&'b self, live: &'b Live) -> Vec<Candidate<'b>> {
        let candidate = |member: &'b Member| {
            let seen = self.seen(member);
            let listed = live.of_host(member, seen)?;
            let running = listed.status.as_ref().map(|status| status.version.as_str());
            let version = running.or_else(|| {
                let in_unit = seen?.unit_etcd.as_ref().and_then(|unit| unit.version.as_deref());
                in_unit.or(seen?.version.as_deref())
            });
            Some(Candidate { member, listed, seen, version: version.and_then(|version| version.parse().ok()) })
        };
        self.cluster.members.iter().filter_map(candidate).collect()
    }

    /// The members of a cluster that is stopped on all its hosts, from their data. `None` if any member runs, or
    /// `etcd_force` does not have `outage`. An interrupted outage may have started some of them.
    fn stopped(&self) -> Option<Live> {
        let stays_down = |seen: &Observed| !runs(seen) || seen.upgrading && !seen.serving;
        let down =
            |host: &String| self.seen.get(host.as_str()).is_some_and(|seen| seen.has_member_data() && stays_down(seen));
        let stopped =
            self.live.is_none() && self.cluster.is_forced(Force::Outage) && self.cluster.hosts.iter().all(down);
        self.seen.values().filter(|_| stopped).find_map(Observed::cluster_by_data)
    }

    /// The message about a cluster of which no host knows the leader.
    fn unknown(&self) -> Refusal {
        let name = &self.cluster.name;
        if let Some(rejection) = logins::rejection(name, self.seen.values()) {
            return rejection;
        }
        let observed = &self.request.observed;
        let reason = |host: &String| match self.seen.get(host.as_str()) {
            Some(seen) => format!("{host}: {}", seen.cluster_trouble().unwrap_or("its cluster was not queried")),
            None if observed.asked(host) => format!("{host} {}", observed.why_unknown(host)),
            None => format!("{host} is not in this run"),
        };
        let refusal = refusal!(NoLeader, name, converge = Playbook::Etcd, recover = Playbook::Recover;
            "cannot find out who leads cluster {name} ({}): bring it back first ({converge}, or {recover})",
            self.cluster.hosts.iter().map(reason).join("; "));

        if self.seen.values().any(|seen| !seen.has_member_data()) {
            return refusal;
        }
        let outage = Command::from(Force::Outage).after(Manual::RepairHost);
        refusal.or("to upgrade a cluster that is stopped on all its hosts:", outage)
    }
}
