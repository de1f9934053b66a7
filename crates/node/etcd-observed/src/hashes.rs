//! Compares the data of the members.

use etcd_client::{HashKvResponse, ResponseHeader};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::view::ClusterView;
use etcd_errors::{Failure, Fault, Obstacle, Setting};
use etcd_facts::{Hashes, hex};
use etcd_os::wait::Wait;
use etcd_snapshots::digest::{SMALL, of_member};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::Instant;

/// How fast a snapshot is received and read, at a low estimate.
const SNAPSHOT_BYTES_PER_SECOND: u64 = 25_000_000;
/// How often a comparison begins again because a compaction has removed its revision.
const ATTEMPTS: usize = 3;

/// The ID of a healthy voter, and a client for it.
type Voter = (String, MemberClient);

/// The hash of all keys of each healthy voter, at the newest revision that all of them have. A member that lost its
/// last revisions has the same hash at that revision, so the newest revision of each member is returned too. While
/// clients write, the newest revisions differ anyway.
pub(crate) async fn hashes(session: &Session, view: &ClusterView, scratch: &[PathBuf]) -> Result<Hashes, Failure> {
    let clients = connect(session, view).await?;
    let is_large = is_large(view);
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
        Err(failure) => !matches!(failure.obstacle, Some(Obstacle::Compacted | Obstacle::FutureRevision)),
    });
    Ok(with_incomplete(found.await?.ok_or_else(compacting)?, &clients).await)
}

/// Compares the voters for a status. It holds up no write, and gives up early where `etcd_info` with `hash` would wait.
///
/// # Errors
///
/// Why the members were not compared.
pub async fn compare(session: &Session, view: &ClusterView, scratch: &[PathBuf]) -> Result<Hashes, Failure> {
    if view.voters().filter(|member| member.health.is_healthy()).count() < 2 {
        return Err(Failure::new(Fault::Unreachable, "fewer than two voters have answered"));
    }
    let bytes: u64 = view.voters().filter_map(|member| Some(member.status.as_ref()?.db_size.unsigned_abs())).sum();
    let seconds = bytes / SNAPSHOT_BYTES_PER_SECOND;
    if Instant::now() + Duration::from_secs(seconds) > session.deadline() {
        let msg = format!("snapshots of all voters take about {seconds} s: raise {}", Setting::Timeout);
        return Err(Failure::new(Fault::Timeout, msg));
    }

    let clients = connect(session, view).await?;
    for _ in 0..ATTEMPTS {
        let mut found = if is_large(view) { None } else { hashes_once(&clients).await.ok().flatten() };
        // Snapshots can also be compared if the members have compacted up to different revisions.
        if found.is_none() {
            found = Box::pin(of_snapshots(&clients, scratch, session.deadline())).await?;
        }
        if let Some(hashes) = found {
            return Ok(with_incomplete(hashes, &clients).await);
        }
    }
    Err(compacting())
}

fn compacting() -> Failure {
    Failure::new(Fault::Timeout, "the members' data cannot be compared while they compact it: try again")
}

/// A client for each healthy voter, with its ID. A learner refuses the requests.
async fn connect(session: &Session, view: &ClusterView) -> Result<Vec<Voter>, Failure> {
    let mut clients = Vec::new();
    for member in view.voters().filter(|member| member.health.is_healthy()) {
        if let Some(url) = member.reached_at().first() {
            clients.push((hex(member.id), session.connect_member(url, member.id).await?));
        }
    }
    Ok(clients)
}

/// Whether a comparison reads snapshots, because the members would take too long for their hashes.
#[must_use]
pub fn is_large(view: &ClusterView) -> bool {
    view.members.iter().filter_map(|member| member.status.as_ref()).any(|status| status.db_size.unsigned_abs() > SMALL)
}

/// Notes the members that have lost their last revisions. After a linearizable read, a sound member has every revision that
/// another one had before.
async fn with_incomplete(mut hashes: Hashes, clients: &[Voter]) -> Hashes {
    let newest = hashes.revisions.values().copied().max().unwrap_or(0);
    for (id, client) in clients.iter().filter(|(id, _)| hashes.revisions[id] < newest) {
        if client.read_linearizable().await.is_ok() && revision(id, client).await.is_ok_and(|own| own < newest) {
            hashes.incomplete.insert(id.clone());
        }
    }
    hashes
}

/// The newest revision of a member.
async fn revision(id: &str, client: &MemberClient) -> Result<i64, Failure> {
    let status = client.status().await?;
    revision_in(status.header(), id, client)
}

/// Fails if another member has answered, as behind a balancer that spreads the requests of one connection.
fn revision_in(header: Option<&ResponseHeader>, id: &str, client: &MemberClient) -> Result<i64, Failure> {
    let own = header.filter(|header| hex(header.member_id()) == id);
    own.map(ResponseHeader::revision).ok_or_else(|| {
        Failure::new(Fault::Unreachable, format!("{} passes each request to another member", client.endpoint()))
    })
}

/// Returns `None` if the members have compacted up to different revisions, because their hashes are then not
/// comparable. If there are no writes, all members are at the same revision, and one call for each is enough.
async fn hashes_once(clients: &[Voter]) -> Result<Option<Hashes>, Failure> {
    let mut found = Vec::new();
    for (id, client) in clients {
        let hash = hash_at(client, 0).await?;
        found.push((revision_in(hash.header(), id, client)?, hash));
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
    Ok((compacted.len() < 2).then_some(Hashes { revision, members, revisions, incomplete: BTreeSet::new() }))
}

/// The hash of all keys at this revision; 0 means the newest one.
pub(crate) async fn hash_at(client: &MemberClient, revision: i64) -> Result<HashKvResponse, Failure> {
    client.call("hash the keys", async |mut etcd| etcd.hash_kv(revision).await).await
}

/// Like [`hashes_once`], from a snapshot of one member after the other. Returns `None` if one has compacted the revision meanwhile.
async fn of_snapshots(clients: &[Voter], scratch: &[PathBuf], deadline: Instant) -> Result<Option<Hashes>, Failure> {
    let mut revisions = BTreeMap::new();
    for (id, client) in clients {
        revisions.insert(id.clone(), revision(id, client).await?);
    }

    let (revision, mut members) = (revisions.values().copied().min().unwrap_or(0), BTreeMap::new());
    for (id, client) in clients {
        let Some(digest) = of_member(client, revision, scratch, deadline).await? else { return Ok(None) };
        members.insert(id.clone(), digest);
    }
    Ok(Some(Hashes { revision, members, revisions, incomplete: BTreeSet::new() }))
}
