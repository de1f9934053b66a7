//! Finds interrupted restores of earlier runs, and decides how this run continues.

use super::cluster::ClusterRestore;
use crate::common::cluster::non_empty;
use crate::common::restore_record::{self, or_put_back};
use etcd_errors::{Command, Findings, Force, Playbook, Refusal, refusal};
use etcd_facts::{Phase, RestoreRecord, Snapshot};

/// How a restore deals with earlier ones.
#[derive(Debug)]
pub(super) enum Continuation<'a> {
    /// Starts a new restore, because no other one is in progress.
    New,
    /// Continues an interrupted restore.
    Continue(&'a RestoreRecord),
    /// Replaces an interrupted restore, and keeps the data from before that.
    Replace(&'a RestoreRecord),
}

impl ClusterRestore<'_> {
    /// The last restore or rollback that was interrupted before all hosts were done.
    pub(super) fn interrupted(&self) -> Option<&RestoreRecord> {
        self.notes.values().filter(|note| note.fenced()).max_by_key(|note| &note.token)
    }

    /// Whether an interrupted run may still be changing data directories. Only the modules that move data can detect
    /// that. While members serve, no host has started, or all are done.
    pub(super) fn may_still_run(&self) -> bool {
        self.interrupted().is_some() && self.live().is_none()
    }

    /// The last restore in the phase in which members may start.
    fn starting(&self) -> Option<&RestoreRecord> {
        self.notes.values().filter(|note| note.phase == Phase::Starting).max_by_key(|note| &note.token)
    }

    /// Decides how this run continues, and reports problems with that.
    pub(super) fn continuation(&self, snapshot: &Snapshot, findings: &mut Findings) -> Continuation<'_> {
        let forced = self.cluster.is_forced(Force::Restore);
        if let Some(note) = self.interrupted() {
            let problem = self.several().or_else(|| self.other_than(note, snapshot)).or_else(|| self.part_lost(note));
            if forced && problem.is_some() {
                return Continuation::Replace(note);
            }
            findings.problems.extend(problem);
            return Continuation::Continue(note);
        }
        let Some(note) = self.starting().filter(|note| self.is_same(note, snapshot)) else { return Continuation::New };
        // If none of its data is left, the restored cluster may have been started and lost since.
        let left = self.cluster.hosts.iter().any(|host| self.holds(host, &note.cluster_id));
        if self.all_hold(&note.cluster_id) || (left && !self.was_started(&note.cluster_id)) {
            return Continuation::Continue(note);
        }
        findings.problems.extend(self.part_lost(note).filter(|_| left && !forced));
        Continuation::New
    }

    fn is_same(&self, note: &RestoreRecord, snapshot: &Snapshot) -> bool {
        note.sha256 == snapshot.sha256 && note.initial_cluster == self.cluster.initial_cluster
    }

    /// Refuses if hosts have records of different restores.
    fn several(&self) -> Option<Refusal> {
        let mut fenced = self.notes.iter().filter(|(_, note)| note.fenced());
        let (host, first) = fenced.next()?;
        let (other, _) = fenced.find(|(_, note)| note.time != first.time)?;
        Some(refusal!(OtherRestore, self.name(), force = Force::Restore;
            "{host} and {other} have different restores in progress: to restore all hosts again, and keep the data from before: {force}"))
    }

    /// Refuses to continue an interrupted restore with another snapshot or other members.
    fn other_than(&self, note: &RestoreRecord, snapshot: &Snapshot) -> Option<Refusal> {
        let name = self.name();
        let replace = "or replace it with this one, which keeps the data from before:";
        if note.phase == Phase::Returning {
            return Some(refusal!(OtherRestore, name, rollback = Playbook::Restore.run().tag("etcd_rollback"),
                force = Force::Restore;
                "a rollback of cluster {name} was interrupted: finish it first: {rollback}, {replace} {force}"));
        }
        let cause = if note.sha256 != snapshot.sha256 {
            // An age such as 2m means another revision of the same recording in each run.
            let [old, new] = [&note.rebuilt, &self.request.rebuilt].map(|rebuilt| {
                rebuilt.as_ref().map(|recipe| format!(" at revision {}", recipe.revision)).unwrap_or_default()
            });
            format!(
                "another snapshot, {}{old} (SHA-256 {}), instead of {}{new}",
                note.snapshot, note.sha256, snapshot.path
            )
        } else if note.initial_cluster != self.cluster.initial_cluster {
            format!("other members, {}, instead of {}", note.initial_cluster, self.cluster.initial_cluster)
        } else {
            return None;
        };
        let rollback = self.rollback(note);
        let refusal = refusal!(OtherRestore, name, finish = self.same_again(note), force = Force::Restore;
            "the interrupted restore of cluster {name} has {cause}: finish it with {finish}{}, {replace} {force}",
            or_put_back(rollback.as_ref()));
        Some(refusal.suggesting(rollback))
    }

    /// Refuses to recreate a member with the same ID after the restored cluster has started, because the member would
    /// have lost its raft votes.
    fn part_lost(&self, note: &RestoreRecord) -> Option<Refusal> {
        if !self.was_started(&note.cluster_id) {
            return None;
        }
        let hosts = self.cluster.hosts.iter().map(String::as_str);
        let lost = non_empty(hosts.filter(|host| !self.holds(host, &note.cluster_id)))?;
        Some(refusal!(OtherRestore, self.name(), recover = Playbook::Recover, force = Force::Restore;
            "cluster {} was restored at {} and has started since, but {} has lost its data: to recreate such members from the others: {recover}; to restore the whole cluster again: {force}",
            self.name(), note.time, lost.join(", ")))
    }

    /// The command that undoes the restore, if that is possible.
    pub(super) fn rollback(&self, note: &RestoreRecord) -> Option<Command> {
        restore_record::rollback(note, self.cluster, self.notes.values())
    }

    /// The state of the cluster if the run stops before it changes anything.
    pub(super) fn otherwise(&self) -> String {
        match self.interrupted() {
            None => format!("cluster {} is as it was", self.name()),
            Some(note) => format!(
                "the interrupted restore of cluster {} is unchanged, and etcd stays down on its hosts until the restore is finished, with {}{}",
                self.name(),
                self.same_again(note),
                if self.rollback(note).is_some() { ", or undone, with -t etcd_rollback" } else { "" }
            ),
        }
    }
}
