//! Plans the salvage of a cluster whose members' data is damaged. One pass stops all members and makes the snapshot, and
//! the next one decides whether it is restored.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains};
use super::tasks::{Action, Recovery};
use crate::observed::hosts_unseen;
use crate::restoring;
use etcd_advice::{Command, Playbook, Refusal, refusal};
use etcd_cluster::guard::quorum;
use etcd_facts::Force;
use itertools::Itertools;

impl ClusterRecovery<'_> {
    /// Whether a cluster without a quorum is salvaged. Unasked, that is done only if it may be complete, or if no member
    /// could continue anyway, because it stops the members that still run.
    pub(super) fn wants_salvage(&self, remains: &Remains<'_>) -> bool {
        let with_data = remains.whole.iter().chain(&remains.damaged).collect_vec();
        if with_data.is_empty() || !self.request.from.is_empty() {
            return false;
        }

        let voting = with_data.iter().filter(|found| self.votes(remains, ***found)).count();
        let is_promising = remains.whole.is_empty() || voting >= quorum(self.voters(remains));
        let can_restore =
            self.request.clusters.len() == 1 && self.away().is_none() && self.alive_elsewhere().is_empty();
        self.cluster.is_forced(Force::Salvage)
            || (self.request.snapshot.is_empty() && !remains.damaged.is_empty() && is_promising && can_restore)
    }

    /// Stops all members, and salvages their data on the host that has the newest.
    pub(super) fn salvage(&self, remains: &Remains<'_>, recovery: &mut Recovery) -> Vec<Refusal> {
        let name = &self.cluster.name;
        if let Some(problem) = restoring::without(&hosts_unseen(self.cluster, &self.seen).collect_vec()) {
            return vec![problem];
        }
        if let alive @ [_, ..] = self.alive_elsewhere().as_slice() {
            return vec![refusal!(HostUnreachable, name;
                "etcd still runs as {} of cluster {name}, on a host that is not in the inventory: add that host, or stop etcd \
                 there, before the cluster is salvaged", alive.join(" and "))];
        }

        let with_data = remains.whole.iter().chain(&remains.damaged).collect_vec();
        let can_apply = |(_, seen): &Found<'_>| seen.version.is_some() || seen.supervised().is_some();
        let Some((worker, _)) = with_data.iter().max_by_key(|found| (can_apply(found), found.1.newness())) else {
            return Vec::new();
        };
        recovery.found.push(format!("cluster {name} has no quorum of members with sound data"));
        recovery.found.extend(remains.damaged.iter().map(|found| self.damage_of(*found)));

        for (member, _) in &with_data {
            recovery.stop(&member.host);
            recovery.steps.add(Action::Salvage, &member.host);
        }
        recovery.salvage.clone_from(&worker.host);
        recovery.intends.push(self.intention(&with_data, &worker.host));
        Vec::new()
    }

    /// Restores the result of the last pass, or refuses it. `None` if that pass has not salvaged.
    pub(super) fn after_salvage(&self, recovery: &mut Recovery) -> Option<Vec<Refusal>> {
        let (name, host) = (&self.cluster.name, self.request.salvaged_on()?);
        let stopped = "its members stay stopped, and their data is as it was";
        let other = Playbook::Recover.run().set("etcd_snapshot", "FILE");
        let with_logs = other.clone().force(Force::Salvage);

        let Some(salvaged) = self.request.salvaged.found.get(host) else {
            let cause =
                self.request.salvaged.failed.get(host).map_or("the host was lost", |cause| cause.trim_end_matches('.'));
            let refusal = refusal!(NoData, name, restore = other, salvage = with_logs;
                "cluster {name} could not be salvaged on {host} ({cause}); {stopped}; to restore a snapshot: {restore}; to add \
                 the later writes in the logs to it: {salvage}");
            return Some(vec![self.or_recording(refusal)]);
        };

        let file = format!("{host}:{}", salvaged.path.display());
        if !salvaged.is_complete && !self.cluster.is_forced(Force::Salvage) {
            let refusal = refusal!(SalvageIncomplete, name, anyway = Command::again().force(Force::Salvage), salvage = with_logs;
                "the salvage of cluster {name}, {file}, is {}; {stopped}; to restore it: {anyway}; if you have a backup \
                 elsewhere, the logs may continue it: {salvage}", salvaged.lines.join("; "));
            return Some(vec![self.or_recording(refusal)]);
        }

        let verdict = salvaged.lines.first().map(|verdict| format!("the salvage of cluster {name} is {verdict}"));
        recovery.found.extend(verdict.into_iter().chain(salvaged.lines.iter().skip(1).cloned()));
        recovery
            .intends
            .push(format!("cluster {name}: restore {file} on all hosts; the current data is kept under another name"));
        recovery.restore.clone_from(name);
        recovery.salvaged = file;
        Some(Vec::new())
    }

    /// The command that salvages this cluster, whatever the result is.
    pub(super) fn salvaging(&self) -> Command {
        let command = Playbook::Recover.run().force(Force::Salvage);
        if self.request.clusters.len() > 1 { command.limit(&self.cluster.name) } else { command }
    }

    fn damage_of(&self, found @ (member, _): Found<'_>) -> String {
        format!("the data of {} is damaged: {}", member.host, self.damage(found).unwrap_or("it cannot be read"))
    }

    fn intention(&self, with_data: &[&Found<'_>], worker: &str) -> String {
        let hosts = with_data.iter().map(|(member, _)| &member.host).join(", ");
        let named =
            if self.request.snapshot.is_empty() { String::new() } else { format!(", and {}", self.request.source()) };
        let condition = if self.cluster.is_forced(Force::Salvage) { "" } else { ", if it is complete" };
        format!(
            "cluster {}: stop the members, and make a snapshot on {worker} from the databases, logs and backups of \
             {hosts}{named}, which stay as they are; restore it on all hosts{condition}",
            self.cluster.name
        )
    }
}
