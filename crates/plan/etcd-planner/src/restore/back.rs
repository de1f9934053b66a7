//! Plans to put the previous data back.

use super::cluster::ClusterRestore;
use super::plan::Plan;
use etcd_errors::{Command, Findings, Force, Manual, Playbook, Refusal, quoted, refusal};
use etcd_facts::{DataState, Phase, RestoreRecord};
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet};

impl ClusterRestore<'_> {
    pub(super) fn roll_back(&self, findings: &mut Findings) -> Plan {
        // An interrupted restore is undone first, otherwise the last one.
        let unproved =
            || self.notes.values().filter(|note| note.phase != Phase::Restored).max_by_key(|note| &note.token);
        let last = || self.notes.values().max_by_key(|note| &note.time);
        let Some(note) = self.interrupted().or_else(unproved).or_else(last) else {
            findings.problems.push(refusal!(RollbackImpossible, self.name();
                "the hosts of cluster {} have no record of a restore, so there is nothing to roll back", self.name()));
            return Plan::default();
        };

        let notes = self.returning_records(note, findings);
        let empty: Vec<String> =
            notes.iter().filter(|(_, own)| own.former == DataState::Absent).map(|(host, _)| host.clone()).collect();
        findings.problems.extend(self.too_few(note, &empty).or_else(|| self.of_several(&notes)));
        findings.problems.extend(self.lone(&notes).or_else(|| self.apart(&notes)));
        // An interrupted run may still be working, even if the previous data is in place.
        let moves = self.may_still_run() || notes.iter().any(|(host, own)| self.is_away(host, own));
        if moves {
            findings.problems.extend(self.used(self.interrupted().is_some()));
        }

        let (prompt, rollback) = (self.rollback_prompt(note, &empty), Playbook::Restore.run().tag("etcd_rollback"));
        Plan {
            rollback: true,
            moves,
            notes,
            empty,
            digest: "none".to_owned(),
            token: note.token.clone(),
            cluster_id: note.cluster_id.clone(),
            initial_cluster: note.initial_cluster.clone(),
            bump: note.bump,
            revision: note.revision,
            time: note.time.clone(),
            prompt,
            next: format!("correct the error, then run the same command again: {rollback}"),
            ..self.common_plan()
        }
    }

    /// The records of the hosts whose previous data this rollback puts back.
    fn returning_records(&self, note: &RestoreRecord, findings: &mut Findings) -> BTreeMap<String, RestoreRecord> {
        let mut notes = BTreeMap::new();
        for host in &self.cluster.hosts {
            match self.notes.get(host.as_str()).filter(|own| note.covers(own)) {
                Some(own) => drop(notes.insert(host.clone(), RestoreRecord { phase: Phase::Returning, ..own.clone() })),
                None if self.holds(host, &note.cluster_id) => findings.problems.push(refusal!(RollbackImpossible, host,
                    remove = Playbook::Remove.run().limit(host);
                    "{host} holds restored data, but has no record of where its previous data is: look for it next to the data directory; if there is none, because the host joined later, remove it from the cluster ({remove}), and then from the inventory")),
                // The host was not changed yet, or has its previous data back already.
                None => {}
            }
        }
        notes
    }

    /// The announcement of a rollback. The `empty` hosts had no data before the restore.
    fn rollback_prompt(&self, note: &RestoreRecord, empty: &[String]) -> String {
        let (hosts, recover) = (empty.join(", "), Playbook::Recover);
        let without = if hosts.is_empty() {
            hosts
        } else {
            format!(" {hosts} had none, and its member stays down until {recover} recreates it from the others.")
        };
        format!(
            "This puts back the data that cluster {} had on {} before its restore of {}.{without} All its members stop; their current data is kept under another name",
            self.name(),
            self.cluster.hosts.join(", "),
            note.time
        )
    }

    /// Whether the previous data still has to be put back. After it was put back, later changes are intended.
    fn is_away(&self, host: &str, own: &RestoreRecord) -> bool {
        let returned = self.notes.get(host).is_some_and(|note| note.phase == Phase::Returned);
        let data = self.seen.get(host).map(|seen| &seen.data);
        !returned && data.is_none_or(|data| data.state != own.former || data.member_id != own.former_member_id)
    }

    /// Refuses if too many hosts had no data before the restore, because the others would have no quorum.
    fn too_few(&self, note: &RestoreRecord, empty: &[String]) -> Option<Refusal> {
        if self.rollback(note).is_some() {
            return None;
        }

        let others = if empty.len() == self.cluster.members.len() { "" } else { ", and the others have no quorum" };
        let (hosts, time) = (empty.join(", "), &note.time);
        let cause = format!("{hosts} had no data before the restore of {time}, so there is none to put back{others}");
        // Repeating a complete restore would discard what was written since.
        Some(if note.phase == Phase::Restored {
            let restore = |file: &str| Playbook::Restore.run().limit(self.name()).set("etcd_snapshot", file);
            let refusal = refusal!(RollbackImpossible, empty.join(","), restore = restore("FILE");
                "{cause}; that restore is complete, and the cluster can stay as it is; to replace its data: {restore}");
            let kept = self.notes.iter().filter(|(_, own)| own.former == DataState::Member);
            kept.filter_map(|(host, own)| Some((host, own.asides.first()?))).fold(refusal, |refusal, (host, aside)| {
                // Its database alone may lack the last writes of its log.
                let file = format!("{aside}.db");
                let salvage = format!("quorum-etcd salvage {} {}", quoted(aside), quoted(&file));
                let purpose = format!(
                    "to give all members the previous data of {host}, copy the program quorum-etcd there if it lacks that, run \
                     {salvage}, which says what that data lacks, and then:"
                );
                refusal.or(&purpose, restore(&format!("{host}:{file}")).after(Manual::RepairHost))
            })
        } else {
            refusal!(RollbackImpossible, empty.join(","), finish = self.same_again(note),
                restore = Command::again().set("etcd_snapshot", "FILE").force(Force::Restore);
                "{cause}; finish the restore: {finish}, or restore another snapshot: {restore}")
        })
    }

    /// Refuses to start the data of an interrupted force-new-cluster with the other members.
    fn lone(&self, notes: &BTreeMap<String, RestoreRecord>) -> Option<Refusal> {
        let (host, own) = notes.iter().find(|(_, own)| own.former_alone)?;
        let aside = own.asides.first().map_or("what was moved aside", String::as_str);
        (self.cluster.members.len() > 1).then(|| {
            refusal!(ForceNewClusterInterrupted, host,
                restore = Command::again().set("etcd_snapshot", "FILE").force(Force::Restore),
                option = Command::again().set("etcd_snapshot", format!("{host}:{aside}/member/snap/db")).force(Force::Restore).force(Force::Unhashed);
                "before the restore of {}, force-new-cluster was interrupted or failed on {host}: its previous data ({aside}) may belong to a cluster of its own, and is not started with the other members; restore a snapshot: {restore}; without one, use that data: {option}",
                own.time)
        })
    }

    /// Refuses to start a cluster on each node again.
    fn apart(&self, notes: &BTreeMap<String, RestoreRecord>) -> Option<Refusal> {
        let (host, own) = notes.iter().find(|(_, own)| own.former_apart)?;
        let database = format!("{host}:{}/member/snap/db", own.asides.first().map_or("DIRECTORY", String::as_str));
        Some(refusal!(RollbackImpossible, self.name(),
            restore = Playbook::Restore.run().set("etcd_snapshot", database).force(Force::Restore).force(Force::Unhashed);
            "before the restore of {}, the pods each ran a cluster of their own: to give all of them the previous data of \
             one node, such as {host}: {restore}", own.time))
    }

    /// Refuses if the previous data belongs to several clusters.
    fn of_several(&self, notes: &BTreeMap<String, RestoreRecord>) -> Option<Refusal> {
        let former: BTreeSet<&String> = notes.values().filter_map(|note| note.former_cluster_id.as_ref()).collect();
        (former.len() > 1 && self.interrupted().is_some_and(|first| notes.values().any(|note| note.time != first.time))).then(|| {
            let former = former.iter().map(|id| id.as_str()).join(" and ");
            refusal!(RollbackImpossible, self.name(),
                restore = Command::again().set("etcd_snapshot", "FILE").force(Force::Restore);
                "the previous data of the hosts of cluster {} belongs to clusters {former}, because they were restored separately: restore all hosts again: {restore}",
                self.name())
        })
    }
}
