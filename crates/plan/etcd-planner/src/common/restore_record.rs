//! The record of a restore on a host, in `/var/lib/etcd-restore/restore.json`.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_catalog::Lineage;
use etcd_cluster::guard::quorum;
use etcd_errors::{Command, Force, Playbook, Refusal, refusal};
use etcd_facts::timelines::Recipe;
use etcd_facts::{Cluster, DataState, Phase, Salvaged};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::path::Path;

/// The record of a restore on one host.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub(crate) struct RestoreRecord {
    pub(crate) cluster: String,
    pub(crate) phase: Phase,
    /// The token of the restored cluster. It contains the time, so the token of a later restore is greater.
    pub(crate) token: String,
    pub(crate) cluster_id: String,
    pub(crate) initial_cluster: String,
    /// The path of the snapshot as the user has given it, its SHA-256, and whether it had no hash at its end.
    pub(crate) snapshot: String,
    pub(crate) sha256: String,
    #[serde(default)]
    pub(crate) unhashed: bool,
    /// The cluster ID of the snapshot and the earlier ones, as far as they are known.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) restored_from: Vec<String>,
    /// What the snapshot was rebuilt from, and the time or the revision that the user has asked for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) rebuilt: Option<Recipe>,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) target: String,
    /// The start time, in the format that is used in the names of renamed data. A restore that replaces an interrupted
    /// one keeps the time of that, and its record of the previous data.
    pub(crate) time: String,
    /// The previous state of the data directory (`absent`, `member` or `unreadable`), and the owner of the data.
    pub(crate) former: DataState,
    pub(crate) former_member_id: Option<String>,
    pub(crate) former_cluster_id: Option<String>,
    /// Whether force-new-cluster was interrupted on the previous data.
    #[serde(default)]
    pub(crate) former_alone: bool,
    /// Whether static pods each ran a cluster of their own.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) former_apart: bool,
    /// The new paths of the previous data and its WAL, and of data from interrupted restores.
    #[serde(default)]
    pub(crate) asides: Vec<String>,
    /// How far revisions are raised. The value is the same for all members, and does not change when the run is repeated.
    #[serde(default)]
    pub(crate) bump: u64,
    /// The revision that the restored cluster starts with.
    pub(crate) revision: Option<i64>,
}

impl RestoreRecord {
    /// The ID of the restored cluster, and the earlier ones.
    pub(crate) fn lineage(&self) -> Lineage {
        Lineage::of(std::iter::once(&self.cluster_id).chain(&self.restored_from))
            .then(&Lineage::of_path(&self.snapshot))
    }

    /// Whether etcd must not start, because not all hosts are done.
    pub(crate) fn fenced(&self) -> bool {
        matches!(self.phase, Phase::Restoring | Phase::Returning)
    }

    /// Whether a rollback of this restore covers the record `other`. A restore that replaces another one may have been
    /// interrupted before all hosts had its record.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        other.fenced() || other.token == self.token
    }

    /// The command that undoes the restore. `None` if the hosts that had data before it would have no quorum.
    pub(crate) fn rollback<'a>(&self, cluster: &Cluster, notes: impl Iterator<Item = &'a Self>) -> Option<Command> {
        let empty = notes.filter(|own| self.covers(own) && own.former == DataState::Absent).count();
        let voters = cluster.members.len().max(self.initial_cluster.split(',').count());
        let is_possible = empty == 0 || cluster.members.len() >= empty + quorum(voters);
        is_possible.then(|| Playbook::Restore.run().tag("etcd_rollback"))
    }

    /// The options that finish the restore.
    pub(crate) fn same_again(&self, facts: &ClusterFacts<'_>) -> Command {
        if let Some(Recipe { timeline, revision, .. }) = &self.rebuilt {
            // A whole command, because the last one may have another source.
            let restore = Playbook::Restore.run().limit(&facts.cluster.name);
            return restore.set("etcd_restore_revision", revision).set("etcd_restore_timeline", timeline);
        }
        let command = Command::again().set("etcd_snapshot", self.moved(facts).as_ref().unwrap_or(&self.snapshot));
        if self.unhashed { command.force(Force::Unhashed) } else { command }
    }

    /// The new path of the snapshot, if it was a member's own database that has been moved with its data directory.
    fn moved(&self, facts: &ClusterFacts<'_>) -> Option<String> {
        let (host, path) = self.snapshot.split_once(":/")?;
        let member = facts.cluster.members.iter().find(|member| member.host == host)?;
        let seen = facts.seen.get(host)?;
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
    is_current.then(|| Command { playbook: Some(Playbook::Restore), ..note.same_again(facts) })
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

    let rollback = note.rollback(facts.cluster, notes.iter().map(|(_, note)| note));
    let refusal = refusal!(RestoreInterrupted, name,
        finish = Command { playbook: Some(Playbook::Restore), ..note.same_again(facts) };
        "a restore of cluster {name} was interrupted on {host}: finish it: {finish}{}", or_put_back(rollback.as_ref()));
    Some(refusal.suggesting(rollback))
}

/// The end of a message that offers the rollback, if there is one.
pub(crate) fn or_put_back(rollback: Option<&Command>) -> String {
    rollback.map(|rollback| format!(", or put the previous data back: {rollback}")).unwrap_or_default()
}

/// The record of a restore. It is kept after the restore, because it contains the location of the previous data.
pub(crate) const RESTORE_RECORD: &str = "/var/lib/etcd-restore/restore.json";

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
