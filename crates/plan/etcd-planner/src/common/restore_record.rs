//! What the records of a restore on the hosts mean for a plan: how to finish the restore, or undo it.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_cluster::guard::quorum;
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::timelines::Recipe;
use etcd_facts::{Cluster, DataState, Phase, RestoreRecord, Salvaged};
use serde_json::Value;
use std::path::Path;

/// The command that undoes the restore. `None` if the hosts that had data before it would have no quorum.
pub(crate) fn rollback<'a>(
    note: &RestoreRecord,
    cluster: &Cluster,
    notes: impl Iterator<Item = &'a RestoreRecord>,
) -> Option<Command> {
    let empty = notes.filter(|own| note.covers(own) && own.former == DataState::Absent).count();
    let voters = cluster.members.len().max(note.initial_cluster.split(',').count());
    let is_possible = empty == 0 || cluster.members.len() >= empty + quorum(voters);
    is_possible.then(|| Playbook::Restore.run().tag("etcd_rollback"))
}

impl ClusterFacts<'_> {
    /// The options that finish the restore.
    pub(crate) fn same_again(&self, note: &RestoreRecord) -> Command {
        if let Some(Recipe { timeline, revision, .. }) = &note.rebuilt {
            // A whole command, because the last one may have another source.
            let restore = Playbook::Restore.run().limit(&self.cluster.name);
            return restore.set("etcd_restore_revision", revision).set("etcd_restore_timeline", timeline);
        }
        let command =
            Command::again().set("etcd_snapshot", self.moved_snapshot(note).as_ref().unwrap_or(&note.snapshot));
        if note.unhashed { command.force(Force::Unhashed) } else { command }
    }

    /// The new path of the snapshot, if it was a member's own database that has been moved with its data directory.
    fn moved_snapshot(&self, note: &RestoreRecord) -> Option<String> {
        let (host, path) = note.snapshot.split_once(":/")?;
        let member = self.cluster.members.iter().find(|member| member.host == host)?;
        let seen = self.seen.get(host)?;
        let own = record_of(seen)?;
        let aside = own.asides.first()?;
        if seen.data.member_id == own.former_member_id {
            return None;
        }
        // A mount point cannot be moved, so its `member` directory was.
        let data_dir = Path::new(&member.data_dir);
        let inside = Path::new(aside).starts_with(data_dir);
        let from = if inside { data_dir.join("member") } else { data_dir.to_owned() };
        let rest = Path::new("/").join(path).strip_prefix(from).ok()?.to_owned();
        Some(format!("{host}:{}", Path::new(aside).join(rest).display()))
    }
}

/// Reads the record of a restore.
pub(crate) fn read(noted: Option<&Value>) -> Result<Option<RestoreRecord>, String> {
    let Some(noted) = noted.filter(|noted| !noted.is_null()) else { return Ok(None) };
    if let Some(problem) = noted["error"].as_str() {
        return Err(problem.to_owned());
    }
    serde_json::from_value(noted.clone()).map(Some).map_err(|error| error.to_string())
}

/// The record on a host, if it has one that can be read.
fn record_of(seen: &Observed) -> Option<RestoreRecord> {
    read(seen.restore.as_ref()).ok()?
}

/// The time in the host's record of a restore, once its members may serve.
pub(crate) fn restored_at(seen: &Observed) -> Option<String> {
    let note = record_of(seen)?;
    matches!(note.phase, Phase::Starting | Phase::Restored).then_some(note.time)
}

/// Whether the host is in the middle of a restore or a rollback. The record of a finished restore stays.
pub(crate) fn is_in_progress(seen: &Observed) -> bool {
    record_of(seen).is_some_and(|note| note.phase != Phase::Restored)
}

/// Whether the host's member may serve restored data, although the restore has not finished.
pub(crate) fn is_unchecked(seen: &Observed) -> bool {
    record_of(seen).is_some_and(|note| note.phase == Phase::Starting)
}

/// The command that finishes a restore whose data all members have. It replaces no data.
pub(crate) fn unfinished(facts: &ClusterFacts<'_>) -> Option<Command> {
    let note = facts.seen.values().filter_map(record_of).find(|note| note.phase == Phase::Starting)?;
    let is_current = note.initial_cluster == facts.cluster.initial_cluster
        && facts.seen.values().all(|seen| seen.data.cluster_id.as_ref() == Some(&note.cluster_id));
    is_current.then(|| Command { playbook: Some(Playbook::Restore), ..facts.same_again(&note) })
}

/// The result of a salvage, as `HOST:FILE`, if its restore was interrupted, and can go on.
pub(crate) fn salvage_under_way(facts: &ClusterFacts<'_>) -> Option<String> {
    let notes = facts.seen.values().filter_map(record_of).filter(|note| note.phase != Phase::Restored);
    let note = notes.max_by_key(|note| (note.token.clone(), note.fenced()))?;
    let is_sound = || facts.seen.values().all(|observed| observed.data.damage.is_none());
    let can_go_on = note.phase == Phase::Restoring || !note.fenced() && unfinished(facts).is_some() && is_sound();
    (can_go_on && Salvaged::is_at(&note.snapshot)).then_some(note.snapshot)
}

/// Refuses while a restore is in progress on any host, because no other run may start the members.
pub(crate) fn under_way(facts: &ClusterFacts<'_>) -> Option<Refusal> {
    let name = &facts.cluster.name;
    let mut notes = Vec::new();
    for (host, observed) in &facts.seen {
        match read(observed.restore.as_ref()) {
            Ok(note) => notes.extend(note.map(|note| (*host, note))),
            Err(problem) => {
                return Some(refusal!(RestoreRecordUnreadable, host, restore = Playbook::Restore;
                    "cannot read the record of a restore of cluster {name} on {host} ({problem}): to see what to do: {restore}"));
            }
        }
    }

    // The first host with the latest restore.
    let (host, note) = notes.iter().rev().filter(|(_, note)| note.fenced()).max_by_key(|(_, note)| &note.token)?;
    if note.phase == Phase::Returning {
        return Some(refusal!(RestoreInterrupted, name, rollback = Playbook::Restore.run().tag("etcd_rollback");
            "a rollback of cluster {name} was interrupted on {host}: finish it first: {rollback}"));
    }

    let rollback = rollback(note, facts.cluster, notes.iter().map(|(_, note)| note));
    let refusal = refusal!(RestoreInterrupted, name,
        finish = Command { playbook: Some(Playbook::Restore), ..facts.same_again(note) };
        "a restore of cluster {name} was interrupted on {host}: finish it: {finish}{}", or_put_back(rollback.as_ref()));
    Some(refusal.suggesting(rollback))
}

/// The end of a message that offers the rollback, if there is one.
pub(crate) fn or_put_back(rollback: Option<&Command>) -> String {
    rollback.map(|rollback| format!(", or put the previous data back: {rollback}")).unwrap_or_default()
}

/// While this drop-in exists, the unit does not start, neither at boot nor manually nor by another run.
pub(crate) const FENCE: &str = "/etc/systemd/system/etcd.service.d/restore.conf";

#[cfg(test)]
mod tests {
    use super::{Phase, read};

    #[test]
    fn the_records_of_earlier_releases_load() {
        for release in etcd_releases::releases().unwrap() {
            let record = std::fs::read(release.files.join("var/lib/etcd-restore/restore.json")).unwrap();
            let note = read(Some(&serde_json::from_slice(&record).unwrap())).unwrap().unwrap();
            assert_eq!((note.phase, note.asides.len()), (Phase::Restored, 1), "{}", release.name);
        }
    }
}
