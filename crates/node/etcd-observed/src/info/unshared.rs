//! Finds the keys of a member that its cluster never had. A restore by hand or force-new-cluster keeps the cluster's ID, so a member
//! that was left out looks as if it were only behind.

use super::displaced;
use etcd_client::GetOptions;
use etcd_cluster::claim;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::{Connection, Session};
use etcd_errors::{Failure, Obstacle};
use etcd_facts::key_names::shown;
use etcd_facts::{DisplacedData, Facts, Live};
use itertools::Itertools;
use std::collections::VecDeque;
use std::fs::File;
use std::path::Path;

/// How many of the member's last changes are looked up in the cluster.
const CHECKED_CHANGES: usize = 1000;
/// How many keys the facts name.
const NAMED_KEYS: usize = 3;

/// A put of a key, with a checksum of its value.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Put {
    revision: i64,
    checksum: u32,
}

/// What the cluster says about a put of the member.
enum Lookup {
    /// It has that put, so the earlier history is the same.
    Shared,
    /// It has neither that put nor a later one of the key.
    Missing,
    /// The key has changed since, or a compaction has removed the revision.
    Unknown,
}

/// Adds these keys to the member's data, and to the directories near it. Beside a member that serves, such keys are all that shows a
/// directory to be newer, as after a restore by hand.
pub(super) async fn add(facts: &mut Facts, data_dir: &Path, connection: &Connection) {
    let Some(live) = &facts.cluster else { return };
    let own_id = facts.data.member_id.as_ref();
    if facts.data.cluster_id.as_ref() == Some(&live.id) {
        facts.data.unshared_keys =
            keys(&data_dir.join("member/snap/db"), live, own_id, connection).await.unwrap_or_default();
    }

    for data in facts.host.displaced.iter_mut().filter(|data| facts.serving || knows_any(data, live)) {
        data.unshared_keys = keys(&displaced::database_of(data), live, None, connection).await.unwrap_or_default();
    }

    if facts.serving && facts.host.has_other_installer() && facts.host.displaced.is_empty() {
        for data in displaced::near(data_dir) {
            facts.host.displaced.extend(if_newer(data, live, connection).await);
        }
    }
}

/// A directory, if its database has writes that the cluster lacks, or if the cluster lacks the last put that only its log has.
async fn if_newer(data: DisplacedData, live: &Live, connection: &Connection) -> Option<DisplacedData> {
    let applied = match keys(&displaced::database_of(&data), live, None, connection).await {
        Some(unshared_keys) if !unshared_keys.is_empty() => return Some(DisplacedData { unshared_keys, ..data }),
        Some(_) => data.applied,
        None => 0,
    };

    let (key, value) = displaced::files_of(&data.path).last_put_after(applied)?;
    match read(&connect(live, None, connection).await?, &key, 0).await.ok()? {
        None => Some(DisplacedData { unshared_keys: vec![shown(&key)], ..data }),
        // A log has no revisions, so the cluster's value may be the later one.
        Some(current) => (current.checksum != crc_fast::crc32_iscsi(&value)).then_some(data),
    }
}

/// Connects to a voter that is not `owner`.
async fn connect(live: &Live, owner: Option<&String>, connection: &Connection) -> Option<MemberClient> {
    let mut voters = live.members.iter().filter(|listed| listed.healthy && !listed.is_learner);
    let other = voters.find(|listed| owner != Some(&listed.id))?;
    Session::new(connection).ok()?.connect(other.client_urls.first()?).await.ok()
}

/// Some of these keys of a database, the last written first. `None` if no voter but its `owner` can be asked, or the
/// database cannot be read.
async fn keys(database: &Path, live: &Live, owner: Option<&String>, connection: &Connection) -> Option<Vec<String>> {
    let client = connect(live, owner, connection).await?;
    let mut missing = Vec::new();
    for (key, put) in last_puts(database)? {
        match look_up(&client, &key, put).await {
            Ok(Lookup::Missing) if missing.len() < NAMED_KEYS => missing.push(shown(&key)),
            Ok(Lookup::Unknown) => {}
            Ok(Lookup::Shared | Lookup::Missing) | Err(_) => break,
        }
    }
    Some(missing)
}

fn knows_any(data: &DisplacedData, live: &Live) -> bool {
    data.members.iter().any(|known| live.members.iter().any(|listed| listed.id == known.id))
}

/// The keys that the last changes have left, the newest first. Those with a lease belong to clients that put them again.
fn last_puts(database: &Path) -> Option<Vec<(Vec<u8>, Put)>> {
    let mut changes = VecDeque::new();
    let walked = etcd_database::walk_changes(&File::open(database).ok()?, |revision, key, put| {
        let put = put.filter(|put| put.lease == 0 && !key.starts_with(claim::PREFIX.as_bytes()));
        changes.push_front((key.to_vec(), put.map(|put| Put { revision, checksum: crc_fast::crc32_iscsi(put.value) })));
        changes.truncate(CHECKED_CHANGES);
    });
    walked.ok()?;

    let last_of_each = changes.into_iter().unique_by(|(key, _)| key.clone());
    Some(last_of_each.filter_map(|(key, put)| Some((key, put?))).collect())
}

async fn look_up(client: &MemberClient, key: &[u8], own: Put) -> Result<Lookup, Failure> {
    match read(client, key, 0).await? {
        Some(current) if current == own => return Ok(Lookup::Shared),
        Some(current) if current.revision < own.revision && current.checksum != own.checksum => {
            return Ok(Lookup::Missing);
        }
        Some(_) => return Ok(Lookup::Unknown),
        None => {}
    }

    match read(client, key, own.revision).await {
        Ok(Some(earlier)) if earlier == own => Ok(Lookup::Shared),
        Ok(_) | Err(Failure { obstacle: Some(Obstacle::FutureRevision), .. }) => Ok(Lookup::Missing),
        Err(Failure { obstacle: Some(Obstacle::Compacted), .. }) => Ok(Lookup::Unknown),
        Err(failure) => Err(failure),
    }
}

/// The last put of a key at a revision, or now if that is 0.
async fn read(client: &MemberClient, key: &[u8], revision: i64) -> Result<Option<Put>, Failure> {
    let options = GetOptions::new().with_revision(revision);
    let answer = client.call("read a key", async |mut etcd| etcd.get(key, Some(options.clone())).await).await?;
    let found = answer.kvs().first();
    Ok(found.map(|found| Put { revision: found.mod_revision(), checksum: crc_fast::crc32_iscsi(found.value()) }))
}
