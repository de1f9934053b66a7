//! Compares the data of the members.

use ansible_protocol::{Failure, Fault};
use etcd_client::{HashKvResponse, ResponseHeader};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::hex;
use etcd_cluster::view::ClusterView;
use etcd_facts::Hashes;
use etcd_snapshots::digest::{SMALL, of_member};
use etcd_wait::Wait;
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::Instant;

/// The hash of all keys of each healthy voter, at the newest revision that all of them have. A member that lost its
/// last revisions has the same hash at that revision, so the newest revision of each member is returned too. While
/// clients write, the newest revisions differ anyway.
pub(super) async fn hashes(session: &Session, view: &ClusterView, scratch: &[PathBuf]) -> Result<Hashes, Failure> {
    let mut clients = Vec::new();
    // A learner refuses the requests.
    for member in view.voters().filter(|member| member.health.is_healthy()) {
        if let Some(url) = member.reached_at().first() {
            clients.push((hex(member.id), session.connect(url).await?));
        }
    }

    let is_large = view
        .members
        .iter()
        .filter_map(|member| member.status.as_ref())
        .any(|status| status.db_size.unsigned_abs() > SMALL);
    let ask = async || {
        if is_large && !scratch.is_empty() {
            Box::pin(of_snapshots(&clients, scratch, session.deadline())).await
        } else {
            hashes_once(&clients).await
        }
    };

    let found = Wait::deadline(session.deadline()).every(Duration::from_millis(500)).until(ask, |found| match found {
        Ok(found) => found.is_some(),
        // A compaction may have removed the common revision. After a restore, etcd up to 3.5 also reports the first
        // revision as compacted.
        Err(failure) => !failure.msg.contains("compacted") && !failure.msg.contains("future revision"),
    });
    let msg = "the members' data cannot be compared while they compact it: try again";
    found.await?.ok_or_else(|| Failure::new(Fault::Timeout, msg))
}

/// Returns `None` if the members have compacted up to different revisions, because their hashes are then not
/// comparable. If there are no writes, all members are at the same revision, and one call for each is enough.
async fn hashes_once(clients: &[(String, MemberClient)]) -> Result<Option<Hashes>, Failure> {
    let mut found = Vec::new();
    for (_, client) in clients {
        let hash = hash_at(client, 0).await?;
        found.push((hash.header().map_or(0, ResponseHeader::revision), hash));
    }
    let revision = found.iter().map(|(revision, _)| *revision).min().unwrap_or(0);
    let (mut members, mut revisions) = (BTreeMap::new(), BTreeMap::new());
    let mut compacted = BTreeSet::new();
    for ((id, client), (at, hash)) in clients.iter().zip(found) {
        revisions.insert(id.clone(), at);
        let hash = if at == revision { hash } else { hash_at(client, revision).await? };
        compacted.insert(hash.compact_version());
        members.insert(id.clone(), hash.hash());
    }
    Ok((compacted.len() < 2).then_some(Hashes { revision, members, revisions }))
}

/// The hash of all keys at this revision; 0 means the newest one.
pub(super) async fn hash_at(client: &MemberClient, revision: i64) -> Result<HashKvResponse, Failure> {
    client.call("hash the keys", async |mut etcd| etcd.hash_kv(revision).await).await
}

/// Like [`hashes_once`], from a snapshot of one member after the other. Returns `None` if one has compacted the revision meanwhile.
async fn of_snapshots(
    clients: &[(String, MemberClient)],
    scratch: &[PathBuf],
    deadline: Instant,
) -> Result<Option<Hashes>, Failure> {
    let mut revisions = BTreeMap::new();
    for (id, client) in clients {
        let status = client.call("read the status", async |mut etcd| etcd.status().await).await?;
        revisions.insert(id.clone(), status.header().map_or(0, ResponseHeader::revision));
    }

    let (revision, mut members) = (revisions.values().copied().min().unwrap_or(0), BTreeMap::new());
    for (id, client) in clients {
        let Some(digest) = of_member(client, revision, scratch, deadline).await? else { return Ok(None) };
        members.insert(id.clone(), digest);
    }
    Ok(Some(Hashes { revision, members, revisions }))
}
