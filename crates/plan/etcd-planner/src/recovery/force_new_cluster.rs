//! Plans force-new-cluster, which continues with the data of one member when the quorum is lost for good.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains, with_logs};
use super::tasks::{Action, Recovery};
use crate::common::cluster::non_empty;
use crate::common::observed::Observed;
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::Member;
use itertools::Itertools;

impl ClusterRecovery<'_> {
    /// The reasons why the cluster cannot continue with this host's data.
    pub(super) fn force_problems(&self, from: &Member, remains: &Remains<'_>) -> Vec<Refusal> {
        let name = &self.cluster.name;
        let Some((_, own)) = remains.whole.iter().find(|(member, _)| member.host == from.host) else {
            return vec![self.unusable(from, remains)];
        };
        if !self.votes(remains, (from, own)) {
            let newest = self.newest(remains, &remains.whole).unwrap_or((from, own));
            return vec![refusal!(SurvivorUnusable, from.host, next = self.continuing_with(remains, newest);
                "the member on {} is a learner, so force-new-cluster would leave cluster {name} without a voter; to continue with the newest data, that of {}: {next}",
                from.host, newest.0.host)];
        }

        let mut problems = Vec::new();
        // An interrupted force-new-cluster appends to the log, which does not make the data newer.
        let newer =
            remains.whole.iter().filter(|(_, seen)| !seen.may_be_own_cluster() && seen.newness() > own.newness());
        if let Some((member, seen)) = self.newest(remains, &newer.copied().collect_vec()) {
            problems.push(refusal!(NewerData, member.host,
                recover_from = self.continuing_with(remains, (member, seen));
                "{} has newer data of cluster {name} than {} ({}, while {} has {}): {recover_from}", member.host,
                from.host, seen.log(), from.host, own.log()));
        }
        if own.version.is_none() && own.supervised().is_none() {
            problems.push(refusal!(SurvivorUnusable, from.host;
                "{} has no working etcd to run force-new-cluster with: install the release that its member had, or set etcd_binary to its path",
                from.host));
        }
        if own.data.log.is_none() {
            problems.push(refusal!(SurvivorUnusable, from.host;
                "the log of {} does not show how new its data is: check its data directory", from.host));
        }
        let may_be_newer = |seen: &Observed| seen.data.log.is_none() || seen.newness() > own.newness();
        let damaged: Vec<_> = remains.damaged.iter().copied().filter(|(_, seen)| may_be_newer(seen)).collect();
        if !damaged.is_empty() && !self.cluster.is_forced(Force::Damaged) && !self.cluster.is_forced(Force::Replace) {
            problems.push(refusal!(DamagedDataNewer, name,
                salvage = self.salvaging(),
                force = Force::Damaged;
                "the data of {} is damaged, and may be newer than that of {} ({}): to take what the data of all members gives: {salvage}; to continue without it: {force}",
                with_logs(&damaged), from.host, own.log()));
        }

        problems.extend(self.unseen_host_problems(from));
        problems
    }

    /// The reasons against force-new-cluster that come from hosts which were not inspected.
    fn unseen_host_problems(&self, from: &Member) -> Vec<Refusal> {
        let name = &self.cluster.name;
        let mut problems = Vec::new();

        let alive = self.alive_elsewhere();
        if !alive.is_empty() {
            problems.push(refusal!(HostUnreachable, name;
                "etcd still runs as {} of cluster {name}, on a host that cannot be inspected or is not in the inventory: bring the host back, or stop etcd there, before the cluster continues with the data of {}",
                alive.join(" and "), from.host));
        }
        let failed = self.failed().into_iter().map(|host| {
            refusal!(HostNotInspected, host, recover = Playbook::Recover;
                "{host} {}, and may have newer data: correct that, then run {recover} again; etcd_force=unreachable does not override this, because the host answers",
                self.why_unseen(host))
        });
        problems.extend(failed);
        let unreachable = self.unreachable();
        if !unreachable.is_empty() && !self.cluster.is_forced(Force::Unreachable) {
            problems.push(refusal!(HostUnreachable, unreachable.join(","), force = Force::Unreachable;
                "{} cannot be reached over SSH, may have newer data, and may come back and form a second cluster: bring them back first; if they are gone for good, or stay off the network until their data is deleted: {force}",
                unreachable.join(", ")));
        }
        problems
    }

    /// The member with the newest data, and a voter if one has it.
    pub(super) fn newest<'b>(&self, remains: &Remains<'_>, among: &[Found<'b>]) -> Option<Found<'b>> {
        among.iter().copied().max_by_key(|found| (found.1.newness(), self.votes(remains, *found)))
    }

    /// The command that continues with the data of a member. On a learner, force-new-cluster panics with "removed all voters".
    pub(super) fn continuing_with(&self, remains: &Remains<'_>, found: Found<'_>) -> Command {
        let Member { host, data_dir, .. } = found.0;
        if self.votes(remains, found) {
            return Playbook::Recover.run().set("etcd_recover_from", host);
        }
        Playbook::Recover.run().set("etcd_snapshot", format!("{host}:{data_dir}/member/snap/db")).force(Force::Unhashed)
    }

    fn unusable(&self, from: &Member, remains: &Remains<'_>) -> Refusal {
        let why = match (self.seen(from), self.seen(from).and_then(|seen| self.damage((from, seen)))) {
            (None, _) => self.why_unseen(&from.host),
            (Some(_), Some(damage)) => format!("has damaged data ({damage})"),
            (Some(seen), None) => format!("has no data of the cluster ({})", seen.data.state),
        };
        let hosts = remains.whole.iter().map(|(member, _)| member.host.as_str()).join(" or ");
        refusal!(SurvivorUnusable, from.host;
            "cluster {} cannot continue with the data of {}, which {why}: use {hosts} instead", self.cluster.name, from.host)
    }

    /// Stops all members, starts one with force-new-cluster, and lets the others join it once it serves.
    pub(super) fn force_new_cluster(&self, from: &Member, remains: &Remains<'_>, recovery: &mut Recovery) {
        let is_foreign = |member: &Member| remains.foreign.iter().any(|(other, _)| other.host == member.host);
        let log = remains.whole.iter().find(|(member, _)| member.host == from.host).map(|(_, seen)| seen.log());
        let mut others = Vec::new();
        for (member, _) in self.members_seen().filter(|(member, _)| !is_foreign(member)) {
            // Skip hosts that never were members.
            if !self.was_member(remains, member) || self.awaits_kubeadm(member) {
                continue;
            }
            if member.host == from.host {
                recovery.stop(&member.host);
            } else {
                self.clear(member, recovery);
                others.extend(self.awaits_installer(member).is_none().then_some(member));
            }
        }
        recovery.add(Action::ForceNewCluster, &from.host, "force-new-cluster");
        let then = non_empty(others.iter().map(|member| member.host.as_str())).map(|hosts| {
            format!(
                "; once it serves, rename the data directories of the others, and let {} join again",
                hosts.join(", ")
            )
        });
        let (name, host, log) = (&self.cluster.name, &from.host, log.unwrap_or_default());
        recovery.intends.push(format!(
            "cluster {name}: stop all members, and start {host} ({log}) with force-new-cluster, which keeps only its data{}",
            then.unwrap_or_default()
        ));
        others.iter().for_each(|member| self.rejoin(member, recovery));
        recovery.left.extend(remains.foreign.iter().map(|(member, seen)| {
            refusal!(ForeignData, member.host, recover = Playbook::Recover;
                "{} of {} holds the data of another cluster ({}, {}): {}; then run {recover} again", member.data_dir,
                member.host, seen.data.cluster_id.as_deref().unwrap_or("unknown"), seen.log(),
                seen.moving(&member.data_dir))
        }));
        let away = self.cluster.members.iter().filter(|member| self.unreachable().contains(&member.host.as_str()));
        recovery.left.extend(away.map(|member| {
            refusal!(HostUnreachable, member.host, recover = Playbook::Recover;
                "{} cannot be reached, and holds data of the cluster as it was: before it is connected again, {}, then run {recover} again",
                member.host, self.retiring(member))
        }));
    }

    /// How the user keeps a former member from serving its old data.
    pub(super) fn retiring(&self, member: &Member) -> String {
        let supervised = self.seen.values().find_map(|seen| seen.supervised());
        let stop = supervised.map_or("systemctl disable --now etcd", |own| &own.stop_command);
        let aside = self.seen.values().next().map(|seen| seen.aside(&member.data_dir)).unwrap_or_default();
        format!("stop etcd there and rename its data directory ({stop}; mv {} {aside})", member.data_dir)
    }
}
