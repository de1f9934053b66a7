//! Finds the clients of a cluster by what is live: leases, watchers and writes; and by the keys of well-known clients.

/// The keys of well-known clients.
mod keys;

use etcd_client::{Client, GetOptions, GetResponse, KeyValue, ResponseHeader};
use etcd_cluster::claim::PREFIX;
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_cluster::view::ClusterView;
use etcd_errors::Failure;
use etcd_facts::{ClusterClients, LiveLease, LiveLeases};
use keys::Page;
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::{Instant, sleep_until};

/// The maximum number of leases to describe.
const SAMPLE: usize = 5;
/// How long to look for writes.
const WINDOW: Duration = Duration::from_secs(1);
/// The number of writes up to which each one is inspected. Claims and their records cause far fewer.
const FEW_WRITES: u64 = 100;
/// As a revision, it selects the newest one.
const NEWEST: i64 = 0;

/// Finds the clients of the cluster. `None` if it has no leader.
pub(crate) async fn usage(session: &Session, view: &ClusterView) -> Result<Option<ClusterClients>, Failure> {
    let Some(url) = view.leader_url() else { return Ok(None) };
    let client = session.connect(url).await?;
    let earlier_leases = client.leases().await?;
    let before = own_keys(&client, NEWEST).await?;
    let until = Instant::now() + WINDOW;
    let watchers = watchers(session, view).await;
    // Without the metric, the first page has the number.
    let indexed = client.indexed_keys().await.ok();
    let found = keys::find(indexed, async |from, to| page(&client, from, to).await).await?;
    sleep_until(until).await;
    let after = own_keys(&client, NEWEST).await?;
    Ok(Some(ClusterClients {
        leases: leases(&client, earlier_leases, after.kvs()).await?,
        watchers,
        writes: writes(&client, &before, revision(&after)).await,
        clients: found.clients.iter().map(ToString::to_string).collect(),
        known: found.clients.into_iter().collect(),
        keys: found.total.saturating_sub(before.kvs().len() as u64),
        complete: found.complete,
        revision: revision(&after),
    }))
}

async fn own_keys(client: &MemberClient, at: i64) -> Result<GetResponse, Failure> {
    let options = GetOptions::new().with_prefix().with_revision(at);
    let below = async |mut etcd: Client| etcd.get(PREFIX, Some(options.clone())).await;
    client.call("look through this collection's own keys", below).await
}

fn revision(answer: &GetResponse) -> i64 {
    answer.header().map_or(0, ResponseHeader::revision)
}

fn modifications(answer: &GetResponse) -> Vec<i64> {
    answer.kvs().iter().map(KeyValue::mod_revision).collect()
}

/// The revisions up to `last` that have changed none of this collection's own keys. Each is read, because a claim that has ended
/// leaves no key, and a watch would count as a client in the inspections of other hosts.
async fn writes(client: &MemberClient, before: &GetResponse, last: i64) -> u64 {
    let mut writes = last.abs_diff(revision(before));
    if writes > FEW_WRITES {
        return writes;
    }
    let mut previous = modifications(before);
    for at in revision(before) + 1..=last {
        // After a compaction, the rest count as those of clients.
        let Ok(own) = own_keys(client, at).await else { break };
        let current = modifications(&own);
        writes -= u64::from(current != previous);
        previous = current;
    }
    writes
}

/// The leases of other clients. Those of this collection's `own` keys are ignored. A claim has its lease before its key, so only
/// leases count that existed `earlier` too.
async fn leases(client: &MemberClient, earlier: Vec<i64>, own: &[KeyValue]) -> Result<LiveLeases, Failure> {
    let earlier = BTreeSet::from_iter(earlier);
    let mut leases = client.leases().await?;
    leases.retain(|id| earlier.contains(id) && own.iter().all(|key| key.lease() != *id));
    let mut sample = Vec::new();
    for id in leases.iter().copied().take(SAMPLE) {
        let ask = async |mut etcd: Client| etcd.lease_time_to_live(id, None).await;
        let left = client.call("ask how long a lease lasts", ask).await?;
        sample.push(LiveLease { id: format!("{id:016x}"), ttl: left.ttl() });
    }
    Ok(LiveLeases { count: leases.len(), sample })
}

/// The watchers on all members whose metrics can be read. Each member knows only its own.
async fn watchers(session: &Session, view: &ClusterView) -> u64 {
    let mut count = 0;
    let serving = view.members.iter().filter(|member| member.health.is_healthy());
    for url in serving.filter_map(|member| member.reached_at().first()) {
        if let Ok(client) = session.connect(url).await {
            count += client.with_deadline(session.soon()).watchers().await.unwrap_or(0);
        }
    }
    count
}

async fn page(client: &MemberClient, from: Vec<u8>, to: Vec<u8>) -> Result<Page, Failure> {
    let look = async |etcd: Client| {
        let options = GetOptions::new().with_range(to.as_slice()).with_limit(keys::PAGE).with_keys_only();
        etcd.kv_client().max_decoding_message_size(usize::MAX).get(from.as_slice(), Some(options)).await
    };
    let answer = client.call("look through the keys", look).await?;
    Ok(Page {
        keys: answer.kvs().iter().map(|found| found.key().to_vec()).collect(),
        count: answer.count().unsigned_abs(),
        more: answer.more(),
    })
}
