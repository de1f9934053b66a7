//! Checks `etcd_clean`, which replaces a whole cluster in one run.

use super::cluster::ClusterStart;
use crate::common::cluster::non_empty;
use crate::common::observed::Observed;
use etcd_errors::{Command, Playbook, Refusal, refusal};
use etcd_facts::{DataState, Member};

impl ClusterStart<'_> {
    /// Whether `etcd_clean` replaces the existing cluster, and none of its hosts is protected.
    pub(super) fn cleans(&self) -> bool {
        let guarded = self.cluster.members.iter().any(|member| member.safeguard);
        !guarded && self.instances().any(|member| member.clean == Some(true))
    }

    /// Hosts with an etcd instance.
    pub(super) fn instances(&self) -> impl Iterator<Item = &Member> {
        let there = |seen: &Observed| seen.data.state != DataState::Absent || seen.unit.is_active();
        self.members_seen().filter(move |(_, seen)| there(seen)).map(|(member, _)| member)
    }

    /// Refuses to replace only some members of a cluster.
    pub(super) fn partly_cleaned(&self) -> Option<Refusal> {
        let out = non_empty(self.unseen())?;
        Some(refusal!(PartialClean, self.cluster.name;
            "etcd_clean is true, which removes cluster {} and creates a new one, but {} is unreachable or left out by -l: run it for all its hosts, or leave etcd_clean unset",
            self.cluster.name, out.join(" and ")))
    }

    /// Refuses to remove a cluster in a run that does not create the new one.
    pub(super) fn not_recreated(&self) -> Option<Refusal> {
        (!self.scope.steps.creates).then(|| {
            refusal!(PartialClean, self.cluster.name;
                "etcd_clean is true, which removes cluster {} and creates a new one, but the run's tags skip some of the steps: run it without tags, or leave etcd_clean unset",
                self.cluster.name)
        })
    }

    /// Refuses `etcd_clean: false`, and `etcd_clean: true` on protected hosts.
    pub(super) fn kept(&self) -> Option<Refusal> {
        let with_option = self.instances().filter(|member| self.scope.starts && member.clean.is_some());
        let hosts = non_empty(with_option.map(|member| member.host.as_str()))?;
        let (cause, remedy) = if self.instances().all(|member| member.clean == Some(true)) {
            ("etcd_clean is true and so is etcd_safeguard", Command::again().set("etcd_safeguard", false))
        } else {
            ("etcd_clean is false", Command::again().set("etcd_clean", true))
        };
        Some(refusal!(CleanForbidden, self.cluster.name, option = remedy;
            "{cause}, and cluster {} exists on {}: to keep it and bring it to its desired state, leave etcd_clean unset; to remove it and create a new one: {option}",
            self.cluster.name, hosts.join(", ")))
    }
}

/// Refuses to replace one cluster and keep another one in the same run.
pub(super) fn replaced_beside_kept(planners: &[ClusterStart<'_>]) -> Option<Refusal> {
    let existing = planners.iter().filter(|planner| planner.instances().next().is_some());
    let (replaced, kept): (Vec<_>, Vec<_>) = existing.partition(|planner| planner.cleans());
    let [replaced, kept] = [replaced, kept].map(|all| Vec::from_iter(all.iter().map(|one| one.cluster.name.as_str())));
    let first = replaced.first().filter(|_| !kept.is_empty())?;
    Some(refusal!(PartialClean, replaced.join(","), converge = Playbook::Etcd.run().limit(first);
        "etcd_clean is true for cluster {}, which is removed and created again, and not for {}, which is kept: run them separately: {converge}",
        replaced.join(" and "), kept.join(" and ")))
}
