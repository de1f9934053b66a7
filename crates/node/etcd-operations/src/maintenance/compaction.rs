//! Finds the newest revision at which a compaction loses no key.
//!
//! A transaction can delete a key and put it again. A compaction at exactly that revision drops the new value, but leaves it in the
//! index: the next read ends etcd, which then restarts without the key (etcd#22376). All other revisions are safe, also later ones.

use etcd_client::{Client, Error, Event, EventType, GetOptions, WatchOptions};
use etcd_cluster::client::MemberClient;
use etcd_errors::{Failure, refused};
use std::collections::BTreeSet;

/// How many of the newest revisions are read, in turn, until one is safe. Nearly always, the newest one is.
const DEPTHS: [i64; 3] = [1, 16, 1000];

/// Where to compact, and not after `limit`. `None` if no revision since the last compaction is safe, or there is none. A warning says why history is left.
pub(super) async fn target(
    client: &MemberClient,
    limit: i64,
    warnings: &mut Vec<String>,
) -> Result<Option<i64>, Failure> {
    let newest = revision_of_read(client, 0).await?.unwrap_or(0).min(limit);
    // The first revision has no changes, and a watch would wait for them for ever. So has one that a restore has marked as compacted.
    if newest < 2 || revision_of_read(client, newest - 1).await?.is_none() {
        return Ok(None);
    }
    let mut revision = None;
    for depth in DEPTHS {
        let oldest = (newest - depth + 1).max(2);
        let (first, hazards) = hazards(client, oldest, newest).await?;
        revision = (first..=newest).rev().find(|revision| !hazards.contains(revision));
        if revision.is_some() || first > oldest || first == 2 {
            break;
        }
    }
    if revision == Some(newest) {
        return Ok(revision);
    }

    // A watch may begin at the revision of the last compaction.
    if let Some(found) = revision
        && revision_of_read(client, found - 1).await?.is_none()
    {
        revision = None;
    }
    let instead =
        revision.map_or("nothing can be compacted".into(), |at| format!("the compaction ends at revision {at}"));
    warnings.push(format!(
        "{instead}, because revision {newest} deletes a key and puts it again, and etcd loses that key in a compaction at such a \
         revision: to compact the rest, delete or put any key, and run it again"
    ));
    Ok(revision)
}

/// Reads one key at a revision; 0 stands for the newest. Returns the newest revision, or `None` if that one has been compacted.
async fn revision_of_read(client: &MemberClient, at: i64) -> Result<Option<i64>, Failure> {
    let what = "read the newest revision";
    let options = GetOptions::new().with_revision(at).with_count_only();
    match client.ask(what, async |mut etcd: Client| etcd.get("health", Some(options.clone())).await).await? {
        Ok(answer) => Ok(answer.header().map(etcd_client::ResponseHeader::revision)),
        Err(status) if etcd_cluster::is_compacted(&status) => Ok(None),
        Err(status) => Err(client.refused(what, &status)),
    }
}

/// The revisions up to `newest` that are not safe, and the first one that was read: `oldest`, or the one after the last compaction.
async fn hazards(client: &MemberClient, mut oldest: i64, newest: i64) -> Result<(i64, BTreeSet<i64>), Failure> {
    while oldest <= newest {
        match client.call("read the newest changes", |etcd| watch(etcd, oldest, newest)).await? {
            Watched::Read(hazards) => return Ok((oldest, hazards)),
            Watched::Compacted(revision) => oldest = revision + 1,
            Watched::Ended(reason) => {
                return Err(refused!(RequestRejected;
                    "cannot compact, because {} does not show its newest changes, at which a compaction may lose \
                     keys: {reason}", client.endpoint()));
            }
        }
    }
    Ok((oldest, BTreeSet::new()))
}

/// How a watch has ended.
enum Watched {
    Read(BTreeSet<i64>),
    Compacted(i64),
    Ended(String),
}

/// Without fragments, a response has all events of each of its revisions.
async fn watch(etcd: Client, oldest: i64, newest: i64) -> Result<Watched, Error> {
    let options = WatchOptions::new().with_all_keys().with_start_revision(oldest);
    let mut stream = etcd.watch_client().max_decoding_message_size(usize::MAX).watch("", Some(options)).await?;
    let mut hazards = BTreeSet::new();
    while let Some(response) = stream.message().await? {
        if response.compact_revision() > 0 {
            return Ok(Watched::Compacted(response.compact_revision()));
        }
        if response.canceled() {
            return Ok(Watched::Ended(response.cancel_reason().to_owned()));
        }
        hazards.extend(recreating(response.events()));
        if response.events().iter().filter_map(Event::kv).any(|change| change.mod_revision() >= newest) {
            return Ok(Watched::Read(hazards));
        }
    }
    Ok(Watched::Ended("it has closed the watch".to_owned()))
}

/// The revisions that put a key after they have deleted it.
fn recreating(events: &[Event]) -> Vec<i64> {
    let (mut deleted, mut revisions) = (BTreeSet::new(), Vec::new());
    for (kind, change) in events.iter().filter_map(|event| Some((event.event_type(), event.kv()?))) {
        let key = (change.mod_revision(), change.key());
        match kind {
            EventType::Delete => deleted.extend([key]),
            EventType::Put => revisions.extend(deleted.get(&key).map(|(revision, _)| revision)),
        }
    }
    revisions
}
