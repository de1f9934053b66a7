//! The order in which the members of a cluster are upgraded, and the steps on each host.

use super::cluster::{Candidate, ClusterUpgrade};
use super::plan::{Action, ClusterPlan, HostPlan, Upgrade};
use super::route::Route;
use crate::common::disk_space;
use crate::common::steps::Row;
use crate::common::waves::awaits_consumers;
use etcd_config::version::Version;
use etcd_errors::{Findings, grouped};
use etcd_facts::Live;
use std::collections::BTreeMap;

/// The turn of a member. One that is down comes first, because the others have the quorum without it, and the leader
/// comes last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Position {
    Down,
    Learner,
    Follower,
    Leader,
}

impl Position {
    fn of(live: &Live, candidate: &Candidate<'_>) -> Self {
        match candidate.listed {
            listed if !listed.healthy => Self::Down,
            listed if listed.is_learner => Self::Learner,
            listed if live.leader.as_ref() != Some(&listed.id) => Self::Follower,
            _ => Self::Leader,
        }
    }
}

impl ClusterUpgrade<'_> {
    /// Adds the next step: one member after the other, or all members at once in an `outage`.
    pub(super) fn take_turns(
        &self,
        live: &Live,
        candidates: &[Candidate<'_>],
        route: &Route,
        outage: bool,
        upgrade: &mut Upgrade,
        findings: &mut Findings,
    ) {
        let next = route.next_version();
        let ends = route.ends_downgrade(live);
        let leads = |candidate: &Candidate<'_>| live.leader.as_ref() == Some(&candidate.listed.id);
        let due = candidates.iter().filter(|candidate| candidate.is_due(route) || ends && leads(candidate));
        let mut due = Vec::from_iter(due.map(|candidate| (Position::of(live, candidate), candidate)));
        // The sort is stable, so followers keep the order of `etcd_seq`.
        due.sort_by_key(|(turn, _)| *turn);
        let limit = if outage || self.request.pause_after == 0 { due.len() } else { self.request.pause_after };
        let waiting = due.split_off(limit.min(due.len()));

        self.add_unchanged_hosts(candidates, upgrade);
        let first = if outage || due.is_empty() { 0 } else { upgrade.first_wave(candidates.len()) };
        let one_is_down = due.iter().any(|(turn, _)| *turn == Position::Down);
        let serves = candidates.iter().find(|candidate| candidate.listed.healthy && !due.is_empty());
        let saves = serves.filter(|_| self.live.is_some()).map(|candidate| &candidate.member.host);
        if let Some(host) = saves {
            upgrade.steps.add(Action::Snapshot, host).announce(disk_space::saving(Some(live)));
        }

        for (wave, (turn, candidate)) in due.iter().enumerate() {
            let host = &candidate.member.host;
            // A member that is down may have a later version already.
            let to = route.after(candidate.version);
            let plan = HostPlan {
                ends_downgrade: ends && candidate.version == Some(to),
                unguarded: self.check_mode && one_is_down && *turn != Position::Down,
                ..self.host_plan(candidate, to, route, findings)
            };

            add_installations(candidate, to, &plan, upgrade);
            let preparations = [
                (Action::StopAll, outage),
                (Action::SaveDatabase, outage && saves.is_none() && !self.check_mode),
                (Action::CheckData, outage && plan.checks_v2_store),
                (Action::AwaitConsumers, !outage && awaits_consumers(self.cluster)),
            ];
            upgrade.steps.add_due(preparations, host);
            let action = if outage { Action::StartAll } else { Action::Upgrade { wave: first + wave } };
            let step = upgrade.steps.add(action, host);
            step.rows([plan.row(host, *turn, action, route.verb())]);
            if !plan.translated.is_empty() {
                step.changes("change its configuration", plan.translated.join(", "));
            }
            upgrade.hosts.insert(host.clone(), plan);
        }

        let waiting: Vec<String> = waiting.iter().map(|(_, candidate)| candidate.member.host.clone()).collect();
        let remaining: Vec<String> = route.steps.iter().skip(1).map(|step| step.to.to_string()).collect();
        upgrade.later.extend(self.later_rows(route, &waiting, &remaining));
        let next = (!due.is_empty()).then(|| next.to_string());
        let plan = ClusterPlan { versions: versions(candidates), next, remaining, waiting };
        upgrade.clusters.insert(self.cluster.name.clone(), plan);
    }

    /// Gives each host the plan of a member that keeps its version.
    fn add_unchanged_hosts(&self, candidates: &[Candidate<'_>], upgrade: &mut Upgrade) {
        for member in &self.cluster.members {
            upgrade.hosts.insert(member.host.clone(), HostPlan::default());
        }
        for candidate in candidates {
            let version = candidate.version.map(|version| version.to_string());
            let plan = HostPlan { from: version.clone(), to: version, ..HostPlan::default() };
            upgrade.hosts.insert(candidate.member.host.clone(), plan);
        }
    }

    /// The rows for the hosts that wait for the next run, and for the versions that follow this one.
    fn later_rows(&self, route: &Route, waiting: &[String], remaining: &[String]) -> Vec<Row> {
        let pause = format!("etcd_upgrade_pause_after is {}", self.request.pause_after);
        let postponed = format!("{} etcd to {} in the next run", route.verb(), route.next_version());
        let mut rows = Vec::from_iter(waiting.iter().map(|host| Row::new(host, &postponed, &pause)));
        if !remaining.is_empty() {
            let steps = format!("{} etcd to {}", route.verb(), remaining.join(", then to "));
            rows.push(Row::new(&self.cluster.name, steps, "the next steps of the whole cluster"));
        }
        rows
    }
}

impl Candidate<'_> {
    /// Whether the member takes part in the step. One that serves with the version already may still have the record of
    /// an interrupted upgrade, which is removed.
    fn is_due(&self, route: &Route) -> bool {
        let other = self.version != Some(route.after(self.version));
        !self.listed.healthy || other || self.seen.is_some_and(|seen| seen.upgrading)
    }
}

impl HostPlan {
    /// The step for the table of the plan.
    fn row(&self, host: &str, turn: Position, action: Action, verb: &str) -> Row {
        let to = self.to.as_deref().unwrap_or_default();
        let step = match (self.from == self.to, self.checks_v2_store) {
            (true, _) if turn == Position::Down => format!("start etcd {to}"),
            (true, _) if self.ends_downgrade => "end the downgrade of the cluster".to_owned(),
            (true, _) => format!("finish the upgrade to etcd {to}"),
            (false, true) => format!("check its data for v2 content, {verb} etcd to {to}"),
            (false, false) => format!("{verb} etcd to {to}"),
        };
        let from = self.from.as_deref().unwrap_or("an unknown version");
        let why = match turn {
            _ if action == Action::StartAll => format!("it has {from}; all members are stopped meanwhile"),
            Position::Down => format!("it has {from}, and is down, so it comes first"),
            Position::Learner | Position::Follower => format!("it has {from}"),
            Position::Leader => format!("it has {from}, and is the leader, which comes last"),
        };
        Row::new(host, step, why)
    }
}

/// The hosts with each version.
fn versions(candidates: &[Candidate<'_>]) -> BTreeMap<String, Vec<String>> {
    grouped(candidates.iter().map(|candidate| {
        let version = candidate.version.map_or_else(|| "unknown".to_owned(), |version| version.to_string());
        (version, candidate.member.host.clone())
    }))
}

/// Adds the steps that unpack releases on the host of a member.
fn add_installations(candidate: &Candidate<'_>, to: Version, plan: &HostPlan, upgrade: &mut Upgrade) {
    let host = &candidate.member.host;
    if let Some(release) = &plan.tools {
        let step = upgrade.steps.add(Action::InstallTools, host);
        step.changes(format!("unpack etcd {release}"), "it has no etcdutl to check its data with");
    }
    if candidate.version != Some(to) {
        upgrade.steps.add(Action::Install, host).announce(format!("installing etcd {to} from a release archive"));
    }
}
