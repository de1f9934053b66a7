//! Where the data of a cluster or a snapshot came from.
//!
//! A restore gives a cluster a new ID, and a snapshot has none. So each backup first makes sure that the cluster has its ID in a key.
//! A cluster that finds another one there was restored from that, by whatever tool.

use crate::status;
use etcd_catalog::Lineage;
use etcd_client::{Client, GetOptions, ResponseHeader};
use etcd_cluster::block_on;
use etcd_cluster::claim::BACKUPS;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_database::member;
use etcd_errors::{Failure, Findings, Force, refusal};
use etcd_facts::{Phase, RESTORE_RECORD, ROLLBACK_RECORD, RestoreRecord, hex};
use etcd_local::datadir;
use etcd_os::files;
use itertools::Itertools;
use serde::Deserialize;
use serde_json::json;
use std::path::{Path, PathBuf};

/// The key with the lineage, below [`BACKUPS`].
const HISTORY: &str = "history";
/// The record of the last backup, which earlier releases wrote too.
const LAST: &str = "last";

/// What those keys say about lineages.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Record {
    cluster_id: String,
    restored_from: Vec<String>,
}

fn recorded(json: &[u8]) -> Lineage {
    let record: Record = serde_json::from_slice(json).unwrap_or_default();
    Lineage::of(std::iter::once(record.cluster_id).chain(record.restored_from))
}

/// The record of this host's last restore, if it has one that can be read.
#[must_use]
pub fn restore_record() -> Option<RestoreRecord> {
    files::recorded(Path::new(RESTORE_RECORD))
}

/// The lineage of the cluster that this host's last restore has created. Empty without a readable record.
pub fn last_restore() -> Lineage {
    restore_record().as_ref().map(Lineage::of_restore).unwrap_or_default()
}

/// The ID of the cluster that the restore of `held` has replaced with the data of a descendant. What the host has saved of it is not the
/// past of `held`: it may be the empty cluster to which kubeadm gave the first ID again.
#[must_use]
pub fn displaced(held: &Lineage) -> Option<String> {
    displaced_by(&restore_record()?, held)
}

fn displaced_by(record: &RestoreRecord, held: &Lineage) -> Option<String> {
    let former = Lineage::of(&record.former_cluster_id);
    let lineage = Some(Lineage::of_restore(record)).filter(|lineage| lineage.id() == held.id())?;
    lineage.earlier().iter().skip(1).find(|id| former.has(id)).cloned()
}

/// The cluster ID that this host's last rollback has given up.
pub fn rolled_back() -> Option<String> {
    Lineage::of_restore(&files::recorded(Path::new(ROLLBACK_RECORD))?).id().map(str::to_owned)
}

/// The ID of this host's cluster, and those that the host's last restore has made it from.
#[must_use]
pub fn of_cluster(id: u64) -> Lineage {
    let (own, restored) = (Lineage::of([format!("{id:016x}")]), last_restore());
    if restored.id() == own.id() { restored } else { own }
}

/// The record which shows that a member has had other data than that of the cluster which it has created: that of a complete restore, or
/// `backup_status` with a later revision of the same cluster ID.
#[must_use]
pub fn contradiction(data_dir: &Path, wal_dir: Option<&Path>, backup_status: &Path) -> Option<PathBuf> {
    let identity =
        datadir::observe(data_dir, wal_dir).identity().filter(|_| member::is_bootstrapped(data_dir, wal_dir))?;
    if restore_record().is_some_and(|record| record.phase == Phase::Restored) {
        return Some(RESTORE_RECORD.into());
    }
    let last = status::last_backup(backup_status).filter(|last| last.cluster_id == hex(identity.cluster_id))?;
    (last.revision > member::revision(data_dir).ok()?).then(|| backup_status.to_owned())
}

/// The lineage in the keys of a snapshot. Empty if its cluster has never had a backup.
pub(crate) fn saved(path: &Path) -> Result<Lineage, Failure> {
    Ok(in_keys(&etcd_database::read_file(path, |file| etcd_database::read_keys(file, BACKUPS.as_bytes()))?))
}

/// The history of a snapshot, from keys that were read from it.
pub(crate) fn in_keys(keys: &etcd_database::StoredKeys) -> Lineage {
    let [history, last] = [HISTORY, LAST].map(|name| {
        let key = keys.get(format!("{BACKUPS}{name}").as_bytes());
        key.map(|key| recorded(&key.value)).unwrap_or_default()
    });
    history.then(&last)
}

/// The lineage of a running cluster, and the one in its key.
async fn live(client: &MemberClient) -> Result<(Lineage, Lineage), Failure> {
    let below = async |mut etcd: Client| etcd.get(BACKUPS, Some(GetOptions::new().with_prefix())).await;
    let found = client.call("read the history of the cluster", below).await?;
    let [history, last] = [HISTORY, LAST].map(|name| {
        let key = found.kvs().iter().find(|found| found.key() == format!("{BACKUPS}{name}").as_bytes());
        key.map(|key| recorded(key.value())).unwrap_or_default()
    });
    let own = of_cluster(found.header().map_or(0, ResponseHeader::cluster_id));
    Ok((own.then(&history).then(&last), history))
}

/// Returns the lineage of a running cluster. If it `accepts_writes`, its next snapshots contain that too.
///
/// # Errors
///
/// When the cluster does not answer.
pub async fn record(client: &MemberClient, accepts_writes: bool) -> Result<Lineage, Failure> {
    let (lineage, written) = live(client).await?;
    if accepts_writes && lineage != written {
        let value = json!({ "cluster_id": lineage.id(), "restored_from": lineage.earlier() }).to_string();
        let put = async |mut etcd: Client| etcd.put(format!("{BACKUPS}{HISTORY}"), value.clone(), None).await;
        client.call("record the history of the cluster", put).await?;
    }
    Ok(lineage)
}

/// Refuses a snapshot of another history than that of the running cluster. `origin` is the name that the user knows it by.
///
/// # Errors
///
/// The refusal, and those of reading the file and the cluster.
pub fn refuse_foreign(connection: &Connection, path: &Path, origin: &str) -> Result<(), Failure> {
    // The caller verifies the file, and has the better message for a damaged one.
    let Ok(snapshot) = etcd_database::verify(path, true) else { return Ok(()) };
    let saved = Lineage::of_path(origin).then(&saved(path)?);
    let (own, members) = block_on(async {
        let client = Session::new(connection)?.connect_any().await?;
        let members = client.member_list().await?;
        Ok((live(&client).await?.0, members))
    })?;
    let is_member = snapshot.contents.members.iter().any(|then| {
        // Two sites may have the same addresses, so those count only if nothing else is known.
        members.members().iter().any(|now| {
            now.id() == then.id
                || (saved.id().is_none() && now.peer_urls().iter().any(|url| then.peer_urls.contains(url)))
        })
    });
    let mut findings = Findings::default();
    if !is_member && !saved.meets(&own) {
        let names = snapshot.contents.members.iter().map(|then| format!("{} ({})", then.name, hex(then.id))).join(", ");
        findings.problems.push(refusal!(ForeignSnapshot, "", force = Force::OtherCluster;
            "snapshot {origin} belongs to another cluster: its members were {names}, and no known restore leads from it to the cluster ID {}; use a snapshot of the right cluster; to take its keys anyway: {force}", own.id().unwrap_or_default()));
    }
    findings.report()
}

#[cfg(test)]
mod tests {
    use super::{Lineage, RestoreRecord, displaced_by, recorded};

    #[test]
    fn the_record_of_an_earlier_release_has_the_source_in_a_name() {
        let (cluster_id, snapshot) = ("123456789abcdef".into(), "h:/b/etcd-pg-0000000a-20260102T030405Z-7.db".into());
        let record = RestoreRecord { cluster_id, snapshot, ..RestoreRecord::default() };
        assert_eq!(Lineage::of_restore(&record).ids(), ["01234567", "0000000a"]);
    }

    #[test]
    fn a_key_without_a_record_has_no_lineage() {
        assert_eq!(recorded(b"no JSON").id(), None);
    }

    #[test]
    fn only_the_data_of_a_descendant_displaces_a_cluster() {
        let displaced = |former: &str, held: &str| {
            let record = RestoreRecord {
                cluster_id: "0000000c".into(),
                restored_from: vec!["0000000b".into(), "279ea7f1".into()],
                former_cluster_id: Some(former.into()),
                ..RestoreRecord::default()
            };
            displaced_by(&record, &Lineage::of([held]))
        };
        assert_eq!(displaced("279ea7f1aabbccdd", "0000000c").as_deref(), Some("279ea7f1"));
        assert_eq!(displaced("0000000b", "0000000c"), None);
        assert_eq!(displaced("279ea7f1aabbccdd", "279ea7f1"), None);
    }
}
