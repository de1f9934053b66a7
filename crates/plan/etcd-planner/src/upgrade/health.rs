//! What has to be in order before any member is upgraded: all members are known and in the run, serve, and have the
//! same data. Only one may be down, and is upgraded first.

use super::cluster::{Candidate, ClusterUpgrade};
use crate::common::cluster::non_empty;
use crate::health::alarm_kinds;
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::{Live, LiveMember};
use itertools::Itertools;

impl ClusterUpgrade<'_> {
    pub(super) fn health(&self, live: &Live, candidates: &[Candidate<'_>]) -> Vec<Refusal> {
        let mut problems = self.absent(candidates);
        problems.extend(self.unknown_members(live, candidates));
        problems.extend(self.alarms(live));
        problems.extend(candidates.iter().filter_map(|candidate| self.unfinished(candidate)));
        problems.extend(self.down(candidates));
        problems.extend(self.differing(live));
        problems
    }

    /// Members whose hosts are not in the run, or do not answer.
    fn absent(&self, candidates: &[Candidate<'_>]) -> Vec<Refusal> {
        let name = &self.cluster.name;
        let observed = &self.request.observed;
        // Unexpected facts are reported already.
        let absent = candidates.iter().filter(|candidate| candidate.seen.is_none());
        let (asked, left_out): (Vec<&str>, Vec<&str>) =
            absent.map(|candidate| candidate.member.host.as_str()).partition(|host| observed.asked(host));
        let silent = asked.into_iter().filter(|host| !observed.found.contains_key(*host));
        let mut problems = Vec::new();
        for host in silent {
            problems.push(refusal!(PartialUpgrade, host, remove = Playbook::Remove.run().limit(host);
                "{host} {}, and all members of cluster {name} are upgraded together: bring it back; if it never comes back: {remove}",
                observed.why_unknown(host)));
        }
        if !left_out.is_empty() {
            problems.push(refusal!(PartialUpgrade, left_out.join(","), option = Command::again().limit(name);
                "{} of cluster {name} {} not in this run, and all its members are upgraded together: run the same command again with {option}",
                left_out.join(", "), if left_out.len() == 1 { "is" } else { "are" }));
        }
        problems
    }

    /// Members that the inventory lacks would keep the old version.
    fn unknown_members(&self, live: &Live, candidates: &[Candidate<'_>]) -> Vec<Refusal> {
        let known = |listed: &LiveMember| candidates.iter().any(|candidate| candidate.listed.id == listed.id);
        let strange = live.members.iter().filter(|listed| !known(listed));
        let problem = |listed: &LiveMember| {
            refusal!(UpgradeUnhealthy, self.cluster.name,
                remove = Playbook::Remove.run().set("etcd_rm_members", [&listed.id]);
                "{} of cluster {} is not in the inventory, and would keep its version: add it to the inventory, or remove it: {remove}",
                listed.label(), self.cluster.name)
        };
        strange.map(problem).collect()
    }

    fn alarms(&self, live: &Live) -> Option<Refusal> {
        let kinds = non_empty(alarm_kinds(live))?;
        Some(refusal!(Alarm, self.cluster.name, recover = Playbook::Recover;
            "cluster {} has the alarm {}: repair it first: {recover}", self.cluster.name, kinds.iter().join(" and ")))
    }

    /// Members that have never started, and learners.
    fn unfinished(&self, candidate: &Candidate<'_>) -> Option<Refusal> {
        let (name, host) = (&self.cluster.name, &candidate.member.host);
        let label = candidate.listed.label();
        if !candidate.listed.started {
            return Some(refusal!(UpgradeUnhealthy, host, recover = Playbook::Recover;
                "{label} was added to cluster {name}, and has never started: finish that first: {recover}"));
        }
        let promote = Playbook::Etcd.run().limit(host);
        let promote = if candidate.member.learns { promote.set("etcd_learner", false) } else { promote };
        (candidate.listed.is_learner && !self.cluster.is_forced(Force::Learner)).then(|| {
            refusal!(UpgradeLearner, host, promote = promote, force = Force::Learner;
                "{label} of cluster {name} is a learner, and etcd does not support that during upgrades: promote it first: {promote}; to upgrade it as a learner: {force}")
        })
    }

    /// Members that do not serve. The quorum survives while one of them is upgraded, because it is not part of it.
    fn down(&self, candidates: &[Candidate<'_>]) -> Option<Refusal> {
        let name = &self.cluster.name;
        let down = non_empty(candidates.iter().filter(|one| one.listed.started && !one.listed.healthy))?;
        let [only] = down.as_slice() else {
            let labels = down.iter().map(|candidate| candidate.listed.label()).join(", ");
            return Some(refusal!(UpgradeUnhealthy, name, recover = Playbook::Recover;
                "{labels} of cluster {name} are down, and an upgrade may begin with at most one such member: bring the others back first: {recover}"));
        };
        // Problems with the host itself are reported already.
        let seen = only.seen?;
        let host = &only.member.host;
        if let Some(unmounted) = seen.unmounted(host) {
            return Some(unmounted);
        }
        (seen.data.member_id.as_ref() != Some(&only.listed.id)).then(|| {
            refusal!(DataLost, host, recover = Playbook::Recover;
                "{} of cluster {name} is down, and {} of {host} does not hold its data: recreate it first: {recover}",
                only.listed.label(), only.member.data_dir)
        })
    }

    /// Members with different data. Any of them may be the one that the others copy later.
    fn differing(&self, live: &Live) -> Option<Refusal> {
        let name = &self.cluster.name;
        if live.members.len() < 2 {
            return None;
        }
        let mut views = self.views().filter(|view| view.id == live.id);
        let Some(hashes) = views.find_map(|view| view.hashes.as_ref()) else {
            return Some(refusal!(NotCompared, name;
                "the data of the members of cluster {name} could not be compared: run the same command again"));
        };
        (!hashes.members.values().all_equal()).then(|| {
            refusal!(DataDiffers, name, recover = Playbook::Recover;
                "the members of cluster {name} hold different data at revision {}: find out which is right, and repair the others: {recover}",
                hashes.revision)
        })
    }
}
