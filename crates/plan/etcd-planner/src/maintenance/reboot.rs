//! Patches and reboots hosts: one of each cluster at a time, and the leader last.

use super::request::MaintenanceRequest;
use super::steps::Action;
use crate::common::answers::HostResults;
use crate::common::cluster::ClusterFacts;
use crate::common::live::Listing;
use crate::common::observed::Observed;
use crate::common::steps::StepList;
use crate::common::{hosts, kubernetes, shutdowns, waves};
use crate::status::ClusterStatus;
use etcd_errors::{Command, Findings, Force, Playbook, Refusal, grouped, listed, refusal};
use etcd_facts::reboot::{Inspection, RebootProgress, When};
use etcd_facts::{Live, Member};
use etcd_host::patching;

pub(super) fn steps(request: &MaintenanceRequest, findings: &mut Findings) -> StepList<Action> {
    let mut steps = StepList::default();
    for cluster in request.clusters.values() {
        let planner = ClusterStatus::new(cluster, &request.observed, findings);
        let (members, others): (Vec<_>, Vec<_>) =
            cluster.members.iter().partition(|member| request.hosts.contains(&member.host));
        if let Some(inspections) = &request.reboots {
            planner.reboots(&members, inspections, &request.outside, &mut steps, findings);
        } else {
            findings.problems.extend(planner.not_ready_to_reboot(&members));
            steps.add_all(Action::InspectOthers, others.iter().map(|member| &member.host));
            steps.add_all(Action::PlanReboots, members.iter().map(|member| &member.host));
        }
    }
    steps
}

/// What a host does in its turn, and why. None if it has no turn.
fn change(inspection: &Inspection) -> Option<(&'static str, String)> {
    let Inspection { work, needs, progress, .. } = inspection;
    let interrupted = ("finish its turn", "an earlier run was interrupted".to_owned());
    let files = work.files().join(", ");
    Some(match (progress, files.is_empty(), work.reboot_when) {
        (Some(RebootProgress::Done), ..) => return None,
        (Some(RebootProgress::Returned), ..) => interrupted,
        (_, false, When::Always) => ("run the tasks, and reboot", files),
        (_, false, When::Needed) => ("run the tasks, and reboot if needed", files),
        (_, false, When::Never) => ("run the tasks", files),
        (_, true, When::Always) => ("reboot", "etcd_reboot_when is always".to_owned()),
        (_, true, When::Needed) if !needs.is_empty() => ("reboot", needs.join("; ")),
        (Some(RebootProgress::Begun), true, _) => interrupted,
        (None, true, _) => return None,
    })
}

impl ClusterStatus<'_> {
    /// Why the cluster cannot spare these members, or their hosts cannot be inspected.
    fn not_ready_to_reboot(&self, members: &[&Member]) -> Vec<Refusal> {
        let (name, outage) = (&self.cluster.name, self.outage());
        let Some(live) = self.live.as_ref().filter(|_| outage.is_empty()) else { return outage };
        let mut problems = self.alarms();
        let down = live.members.iter().filter(|listed| !listed.healthy && !listed.is_learner);
        problems.extend(down.filter(|_| !self.cluster.is_forced(Force::Restart)).map(|listed| {
            refusal!(RestartVoterDown, name, status = Playbook::Status.run().limit(name);
                "{} of cluster {name} does not serve, and a host reboots only while all voters do: bring it back first; \
                 this says how: {status}",
                listed.label())
        }));
        if !problems.is_empty() {
            return problems;
        }
        for member in members {
            let (host, serves) = (&member.host, self.listed(member).is_some_and(|listed| listed.healthy));
            let cause = match self.seen.get(host.as_str()) {
                Some(_) if serves => continue,
                Some(_) => "has no member that serves".to_owned(),
                None => self.observed.why_unknown(host),
            };
            problems.push(refusal!(RebootUnsafe, host, others = Command::again().limit(format!("{name},!{host}"));
                "{host} {cause}: correct that, or leave it out with {others}"));
        }
        problems
    }

    fn reboots(
        &self,
        members: &[&Member],
        inspections: &HostResults<Inspection>,
        outside: &HostResults,
        steps: &mut StepList<Action>,
        findings: &mut Findings,
    ) {
        let (mut due, mut done, mut unknown, mut invalid) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for member in members {
            let host = member.host.as_str();
            match inspections.found.get(host) {
                None if inspections.invalid.contains(host) => {
                    invalid.extend(inspections.failed.get(host).map(|cause| (cause, host)));
                }
                None => unknown.push((inspections.why_unknown(host), host)),
                Some(inspection) if inspection.progress == Some(RebootProgress::Done) => done.push(host),
                Some(inspection) => due.extend(change(inspection).map(|change| (*member, inspection, change))),
            }
            steps.add(Action::FinishReboots, host);
        }
        for (cause, hosts) in grouped(invalid) {
            findings.problems.push(refusal!(InvalidVariable, hosts.join(","); "{cause}"));
        }
        for (cause, hosts) in grouped(unknown) {
            findings.problems.push(refusal!(RebootUnsafe, hosts.join(","); "{} {cause}", listed(&hosts)));
        }
        findings.warnings.extend((!done.is_empty()).then(|| {
            format!(
                "this run skips {}, which an interrupted run has finished, even if tasks or variables have changed since; \
                 the run after it takes all hosts again",
                listed(&done)
            )
        }));
        // Tasks that have given one member another release would go on with the next. A run that only ends a turn does no harm.
        if due.iter().any(|(_, Inspection { work, .. }, _)| !work.is_empty()) {
            findings.problems.extend(self.mixed());
        }
        let leader = self.live.as_ref().and_then(|live| live.leader.as_ref());
        let leads = |member: &Member| self.listed(member).is_some_and(|listed| leader == Some(&listed.id));
        // A host that was interrupted may still hold the lock.
        due.sort_by_key(|(member, inspection, _)| (inspection.progress.is_none(), leads(member)));
        let mut rebooting = Vec::new();
        for (wave, (member, inspection, (what, why))) in due.into_iter().enumerate() {
            let obstacles = inspection.obstacles.iter().map(|obstacle| patching::refusal(&member.host, obstacle));
            findings.problems.extend(obstacles);
            rebooting.extend((inspection.work.reboot_when != When::Never).then_some(member));
            steps.add_due([(Action::AwaitConsumers, waves::awaits_consumers(self.cluster))], &member.host);
            steps.add(Action::MaintainHost { wave }, &member.host).changes(format!("{what} in wave {}", wave + 1), why);
        }
        if !rebooting.is_empty() {
            findings.problems.extend(self.risks_of_reboots(&rebooting));
            let others = ClusterFacts::read(self.cluster, outside, findings);
            findings.problems.extend([&self.facts, &others].into_iter().flat_map(shutdowns::scheduled));
        }
    }

    fn risks_of_reboots(&self, members: &[&Member]) -> Vec<Refusal> {
        let name = &self.cluster.name;
        let mut problems = hosts::paths::all_unstartable(self);
        for host in members.iter().map(|member| member.host.as_str()) {
            let obstacles = self.seen.get(host).and_then(Observed::pod).into_iter().flat_map(|pod| &pod.obstacles);
            problems.extend(obstacles.map(|obstacle| kubernetes::obstructed(host, obstacle)));
        }
        let managed = self.managed().filter(|(host, _)| members.iter().any(|member| member.host == **host));
        let behind =
            managed.filter(|(_, seen)| !seen.pending.is_empty()).map(|(host, seen)| (seen.pending.join(", "), *host));
        for (pending, hosts) in grouped(behind) {
            problems.push(refusal!(RebootUnsafe, hosts.join(","), converge = Playbook::Etcd.run().limit(name);
                "{} started before the changes of {pending}, and a reboot would apply them unchecked: first run {converge}",
                listed(&hosts)));
        }
        let voters = self.live.iter().flat_map(Live::voting).count();
        let has_voter = members.iter().filter_map(|member| self.listed(member)).any(|listed| !listed.is_learner);
        if voters < 3 && has_voter && !self.cluster.is_forced(Force::Restart) {
            problems.push(refusal!(SingleVoter, name, force = Force::Restart;
                "cluster {name} has fewer than three voters, so it does not serve while one reboots, and Patroni would \
                 demote PostgreSQL unless it is paused: to reboot anyway: {force}"));
        }
        problems
    }
}
