//! Plans the salvage of a cluster whose members' data is damaged. One pass stops all members and makes the snapshot, and
//! the next one decides whether it is restored.

use super::cluster::ClusterRecovery;
use super::remains::{Found, Remains};
use super::tasks::{Action, Recovery};
use crate::common::refused::{Refused, refuse};
use crate::common::restore_record;
use crate::restore;
use etcd_cluster::guard::quorum;
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::Listed;
use itertools::Itertools;

/// A result that is complete, or that the user wants anyway.
pub(super) struct Accepted<'a> {
    /// As `HOST:FILE`.
    pub(super) file: String,
    /// The verdict, and then what is missing, in doubt or damaged.
    pub(super) lines: Vec<String>,
    pub(super) members: &'a [Listed],
}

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
    pub(super) fn salvage(&self, remains: &Remains<'_>, recovery: &mut Recovery) -> Result<(), Refused> {
        let cause = format!("cluster {} has no quorum of members with sound data", self.cluster.name);
        self.salvage_because(cause, remains, recovery)
    }

    /// Plans the salvage, and reports this as the reason for it.
    pub(super) fn salvage_because(
        &self,
        cause: String,
        remains: &Remains<'_>,
        recovery: &mut Recovery,
    ) -> Result<(), Refused> {
        let name = &self.cluster.name;
        refuse(restore::without(&self.unseen().collect_vec()))?;
        if let alive @ [_, ..] = self.alive_elsewhere().as_slice() {
            return Err(refusal!(HostUnreachable, name;
                "etcd still runs as {} of cluster {name}, on a host that is not in the inventory: add that host, or stop etcd \
                 there, before the cluster is salvaged", alive.join(" and ")).into());
        }

        let with_data = remains.whole.iter().chain(&remains.damaged).collect_vec();
        let can_apply = |(_, seen): &Found<'_>| seen.version.is_some() || seen.supervised().is_some();
        let Some((worker, _)) = with_data.iter().max_by_key(|found| (can_apply(found), found.1.newness())) else {
            return Ok(());
        };
        recovery.found.push(cause);
        recovery.found.extend(remains.damaged.iter().map(|found| self.damage_of(*found)));

        let failed = with_data.iter().filter(|(_, seen)| !seen.logged_failure().is_empty());
        recovery.found.extend(failed.map(|(member, seen)| format!("on {}, {}", member.host, seen.activity())));

        for (member, _) in &with_data {
            if !self.request.unsupervised {
                recovery.stop(&member.host);
            }
            recovery.steps.add(Action::Salvage, &member.host);
        }
        recovery.salvage.clone_from(&worker.host);
        recovery.intends.push(self.intention(&with_data, &worker.host));
        Ok(())
    }

    /// The result of the last pass, or why it is not used. `None` if that pass has not salvaged.
    pub(super) fn salvaged(&self) -> Result<Option<Accepted<'_>>, Refusal> {
        let Some(host) = self.request.salvaged_on() else { return Ok(None) };
        let name = &self.cluster.name;
        let stopped = "its members stay stopped, and their data is as it was";
        let other = Playbook::Recover.run().set("etcd_snapshot", "FILE");
        let with_logs = other.clone().force(Force::Salvage);

        let Some(salvaged) = self.request.salvaged.found.get(host) else {
            let cause =
                self.request.salvaged.failed.get(host).map_or("the host was lost", |cause| cause.trim_end_matches('.'));
            let refusal = refusal!(NoData, name, restore = other, salvage = with_logs;
                "cluster {name} could not be salvaged on {host} ({cause}); {stopped}; to restore a snapshot: {restore}; to add \
                 the later writes in the logs to it: {salvage}");
            return Err(self.or_recording(refusal));
        };

        let file = format!("{host}:{}", salvaged.path.display());
        let (later, is_forced) = (self.recorded_after(salvaged.revision), self.cluster.is_forced(Force::Salvage));
        let lines = salvaged.lines.iter().cloned().chain(later.clone()).collect_vec();
        if is_forced || salvaged.is_complete && later.is_none() {
            return Ok(Some(Accepted { file, lines, members: &salvaged.members }));
        }

        let refusal = refusal!(SalvageIncomplete, name, anyway = Command::again().force(Force::Salvage), salvage = with_logs;
            "the salvage of cluster {name}, {file}, is {}; {stopped}; to restore it, repeat the command with {anyway}; if you have a backup \
             elsewhere, the logs may continue it: {salvage}", lines.join("; "));
        Err(self.or_recording(refusal))
    }

    /// A recording also shows that the end of a log has vanished, which the log itself cannot.
    fn recorded_after(&self, revision: i64) -> Option<String> {
        let recorders = self.seen.iter().filter_map(|(host, seen)| Some((seen.recorder()?.revision, host)));
        let (last, host) = recorders.max().filter(|(last, _)| *last > revision)?;
        Some(format!("missing: the recording on {host} has revisions up to {last}"))
    }

    pub(super) fn restore_salvaged(&self, Accepted { file, mut lines, .. }: Accepted<'_>, recovery: &mut Recovery) {
        if let Some(verdict) = lines.first_mut() {
            *verdict = format!("the salvage of cluster {} is {verdict}", self.cluster.name);
        }
        recovery.found.extend(lines);
        self.restore_file(file, recovery);
    }

    /// Lets the same command finish a restore of its salvage. The members no longer have the data to repeat that from.
    pub(super) fn finishes_salvage(&self, recovery: &mut Recovery) -> bool {
        let request = self.request;
        let names_other =
            !request.from.is_empty() || !request.snapshot.is_empty() && !self.cluster.is_forced(Force::Salvage);
        let is_possible = !names_other && request.clusters.len() == 1;
        let Some(file) = restore_record::salvage_under_way(self).filter(|_| is_possible) else {
            return false;
        };

        recovery.found.push(format!("the restore of a salvage of cluster {} was interrupted", self.cluster.name));
        self.restore_file(file, recovery);
        true
    }

    /// Has role `etcd_restore` restore the result of a salvage.
    fn restore_file(&self, file: String, recovery: &mut Recovery) {
        let name = &self.cluster.name;
        let plan = format!("cluster {name}: restore {file} on all hosts; the current data is kept under another name");
        recovery.intends.push(plan);
        recovery.restore.clone_from(name);
        recovery.salvaged = file;
    }

    /// The command that salvages this cluster, whatever the result is.
    pub(super) fn salvaging(&self) -> Command {
        let command = Playbook::Recover.run().force(Force::Salvage);
        if self.request.clusters.len() > 1 { command.limit(&self.cluster.name) } else { command }
    }

    pub(super) fn damage_of(&self, found @ (member, _): Found<'_>) -> String {
        format!("the data of {} is damaged: {}", member.host, self.damage(found).unwrap_or("it cannot be read"))
    }

    fn intention(&self, with_data: &[&Found<'_>], worker: &str) -> String {
        let hosts = with_data.iter().map(|(member, _)| &member.host).join(", ");
        let named =
            if self.request.snapshot.is_empty() { String::new() } else { format!(", and {}", self.request.source()) };
        let condition = if self.cluster.is_forced(Force::Salvage) { "" } else { ", if it is complete" };
        let (first, last) = match self.request.unsupervised {
            true => ("", "make new data directories from it beside them"),
            false => ("stop the members, and ", "restore it on all hosts"),
        };
        format!(
            "cluster {}: {first}make a snapshot on {worker} from the databases, logs and backups of {hosts}{named}, which \
             stay as they are; {last}{condition}",
            self.cluster.name
        )
    }
}
