//! Plans to restore a snapshot.

use super::cluster::{ClusterRestore, saved_members};
use super::interrupted::Continuation;
use super::plan::Plan;
use crate::common::observed::Observed;
use crate::common::restore_record::{self, or_put_back};
use crate::common::{identity, kubernetes, moved, v2};
use etcd_errors::{Command, Findings, Playbook, Refusal, refusal};
use etcd_facts::{Data, DataState, MAX_BUMP, Phase, RestoreRecord, Snapshot, clock};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::path::PathBuf;

impl ClusterRestore<'_> {
    pub(super) fn restore(&self, findings: &mut Findings) -> Plan {
        self.check_options(findings);
        let Some(snapshot) = &self.request.snapshot() else {
            findings.problems.push(self.no_snapshot());
            return Plan::default();
        };
        let continuation = self.continuation(snapshot, findings);
        self.check_snapshot(snapshot, &continuation, findings);

        let begun = match continuation {
            Continuation::New => None,
            Continuation::Continue(note) | Continuation::Replace(note) => Some(note),
        };
        let now = self.request.time.clone().unwrap_or_else(|| clock::compact(clock::now()));
        let (token, bump, revision) = match continuation {
            Continuation::Continue(note) => (note.token.clone(), note.bump, note.revision),
            Continuation::New | Continuation::Replace(_) => {
                let digest = snapshot.sha256.get(..8).unwrap_or(&snapshot.sha256);
                (format!("{}-restored-{now}-{digest}", self.name()), self.bump(snapshot), None)
            }
        };
        let revision = revision.unwrap_or_else(|| snapshot.revision.saturating_add_unsigned(bump));

        let cluster_id = identity::founding_id(self.cluster, &token);
        let moves = self.may_still_run() || !self.all_hold(&cluster_id);
        if moves {
            findings.problems.extend(self.used(begun.is_some() || (self.request.recovers && self.live().is_none())));
        }

        let time = begun.map_or(now, |note| note.time.clone());

        let note = |host: &str| RestoreRecord {
            phase: Phase::Restoring,
            token: token.clone(),
            cluster_id: cluster_id.clone(),
            initial_cluster: self.cluster.initial_cluster.clone(),
            snapshot: snapshot.path.clone(),
            sha256: snapshot.sha256.clone(),
            unhashed: !snapshot.sealed,
            restored_from: self.lineage(snapshot).ids().to_vec(),
            rebuilt: self.request.rebuilt.clone(),
            target: self.request.target.clone(),
            bump,
            revision: Some(revision),
            ..self.kept(host, begun).unwrap_or_else(|| self.note(host, &time))
        };
        let notes = BTreeMap::from_iter(self.cluster.hosts.iter().map(|host| (host.clone(), note(host))));

        let asides = notes.iter().flat_map(|(host, note)| note.asides.iter().map(move |path| format!("{host}:{path}")));
        let had_data = notes.values().any(|note| note.former != DataState::Absent);
        let rollback =
            notes.values().next().and_then(|note| restore_record::rollback(note, self.cluster, notes.values()));
        let back = rollback.as_ref().map(|rollback| format!(", or {rollback}, which puts the previous data back"));
        Plan {
            moves,
            served: self.live().is_some_and(|live| live.id == cluster_id),
            source: self.source(),
            fetched: self.fetched(),
            digest: snapshot.sha256.get(..16).unwrap_or(&snapshot.sha256).to_owned(),
            initial_cluster: self.cluster.initial_cluster.clone(),
            bump,
            revision: Some(revision),
            asides: asides.collect(),
            snapshot: Some(snapshot.clone()),
            prompt: self.prompt(&continuation, snapshot, &time, had_data) + &back.unwrap_or_default(),
            next: format!("correct the error, then run the same command again{}", or_put_back(rollback.as_ref())),
            notes,
            cluster_id,
            token,
            time,
            ..self.common_plan()
        }
    }

    /// Refuses variables that a restore of all keys cannot follow.
    fn check_options(&self, findings: &mut Findings) {
        if let Some(variable) = self.request.variable_of_keys() {
            findings.problems.push(refusal!(InvalidRestore, self.name(), keys = Command::again().tag("etcd_keys"); "{variable} is set, but this run would replace all keys: to put only those back, add {keys}"));
        }
        if self.wanted_bump().is_none() {
            let bump = self.request.bump();
            findings.problems.push(refusal!(InvalidRestore, self.name();
                "etcd_restore_bump is {bump}: use a whole number from 0 to {MAX_BUMP}"));
        }
    }

    /// Checks whether the snapshot fits the cluster, and warns of what the restore loses.
    fn check_snapshot(&self, snapshot: &Snapshot, continuation: &Continuation<'_>, findings: &mut Findings) {
        if !snapshot.alarms.is_empty() {
            findings.warnings.push(format!(
                "snapshot {} has the alarm {}, with which the restored cluster starts: with NOSPACE it rejects writes, and with CORRUPT all requests, until {recover} has repaired that",
                snapshot.path, snapshot.alarms.join(" and "), recover = Playbook::Recover
            ));
        }
        findings.warnings.extend(v2::lost_by_restore(self));
        self.check_keys(snapshot, findings);

        findings.problems.extend(self.too_old(snapshot));
        findings.problems.extend(self.too_large(snapshot));
        let unconfigured = |(member, seen)| moved::unconfigured(self.cluster, member, seen);
        findings.problems.extend(self.members_seen().filter_map(unconfigured));

        if !matches!(continuation, Continuation::Continue(_)) {
            findings.problems.extend(self.unknown_members());
            findings.warnings.extend(self.later_writes(snapshot));
            match self.foreign(snapshot) {
                Some(refusal) => findings.problems.push(refusal),
                None => findings.warnings.extend(self.unrelated(snapshot)),
            }
        }
    }

    /// Why there is no snapshot to restore from.
    fn no_snapshot(&self) -> Refusal {
        match (self.request.unverified(), self.interrupted()) {
            (None, _) => refusal!(InvalidRestore, self.name(), restore = Command::again().set("etcd_snapshot", "FILE"),
                option = Command::again().set("etcd_snapshot", "HOST:/FILE"),
                time = Command::again().set("etcd_restore_time", "TIME"),
                rollback = Command::again().tag("etcd_rollback");
                "etcd_snapshot is not set: use {restore} for a file on this machine, or {option} for one on a host of the inventory; \
                 with a recording: {time}; to undo a restore: {rollback}"),
            (Some(unverified), None) => unverified,
            (Some(unverified), Some(note)) => {
                let finish = format!("to finish the interrupted restore of cluster {}:", self.name());
                unverified.or(&finish, self.same_again(note))
            }
        }
    }

    /// How far to raise revisions, so that clients never see the same revision with different data. Revisions that an
    /// earlier restore has raised count too, and those that were recorded after the snapshot.
    fn bump(&self, snapshot: &Snapshot) -> u64 {
        let live = self.seen.values().filter_map(|seen| Some(seen.cluster.as_ref()?.usage.as_ref()?.revision));
        let noted = self.notes.values().filter_map(|note| note.revision);
        let recorded = self.seen.values().filter_map(|seen| Some(seen.recorder()?.revision));
        let highest =
            live.chain(noted).chain(recorded).fold(self.request.recorded_revision, i64::max).max(snapshot.revision);
        let wanted = self.wanted_bump().unwrap_or_default();
        let above = u64::try_from(highest.saturating_sub(snapshot.revision)).unwrap_or_default().saturating_add(wanted);
        if wanted == 0 { 0 } else { above.min(MAX_BUMP) }
    }

    /// `etcd_restore_bump`, if it is valid.
    fn wanted_bump(&self) -> Option<u64> {
        self.request.bump().parse().ok().filter(|bump| *bump <= MAX_BUMP)
    }

    /// The directory on the controller for a snapshot that is fetched from a host. The name is the same in the next
    /// run, and different for a cluster of the same name in another inventory.
    fn fetched(&self) -> PathBuf {
        let id = identity::founding_id(self.cluster, self.name());
        self.request.fetch_dir.join(format!("etcd-restore-{}-{id}", self.name()))
    }

    /// The file on the controller that is sent to the hosts.
    fn source(&self) -> PathBuf {
        let Some(file) = &self.request.file else { return PathBuf::new() };
        if file.host.is_empty() { file.path.clone() } else { self.fetched().join("snapshot.db") }
    }

    /// The host's record of an interrupted restore, which contains the location of the previous data.
    fn kept(&self, host: &str, begun: Option<&RestoreRecord>) -> Option<RestoreRecord> {
        self.notes.get(host).filter(|note| begun.is_some_and(|begun| begun.covers(note))).cloned()
    }

    /// The part of a new restore's record that is about the current data of the host.
    fn note(&self, host: &str, time: &str) -> RestoreRecord {
        let seen = self.seen.get(host);
        let mut data = seen.map(|seen| seen.data.clone()).unwrap_or_default();
        // A rollback must not start the empty cluster of a pod that has lost its data.
        let is_lost = kubernetes::bootstrapped(self).iter().any(|member| member.host == host);
        if is_lost && self.cluster.members.len() > 1 {
            data = Data { state: DataState::Absent, ..Data::default() };
        }
        RestoreRecord {
            cluster: self.name().to_owned(),
            time: time.to_owned(),
            former: data.state,
            former_member_id: data.member_id,
            former_cluster_id: data.cluster_id,
            former_alone: seen.is_some_and(Observed::may_be_own_cluster),
            former_apart: !is_lost
                && kubernetes::apart(self).is_some()
                && seen.is_some_and(|seen| seen.listed().len() == 1),
            ..RestoreRecord::default()
        }
    }

    fn prompt(&self, continuation: &Continuation<'_>, snapshot: &Snapshot, time: &str, had_data: bool) -> String {
        let verb = match continuation {
            Continuation::New => "restores",
            Continuation::Continue(_) => "continues to restore",
            Continuation::Replace(_) => "replaces the interrupted restore, and restores",
        };
        let members = saved_members(snapshot);
        let of = if members.is_empty() { members } else { format!(", of a cluster with the members {members}") };
        let mut dirs = self.cluster.members.iter().map(|member| &member.data_dir).sorted().dedup();
        let kept = format!(
            " All its members stop; their current data is kept as {}.MEMBER_ID.{time}, or inside that directory if it \
             holds other files or has to stay.",
            dirs.join(" or ")
        );
        let kept = if had_data { kept.as_str() } else { "" };
        format!(
            "This {verb} cluster {} on {} from {} (revision {}, {} keys{of}).{kept} If the run is interrupted, etcd \
             stays down on all hosts until you run the same command again",
            self.name(),
            self.cluster.hosts.join(", "),
            snapshot.path,
            snapshot.revision,
            snapshot.total_keys,
        )
    }
}
