//! The keys through which the members agree on a backup.

use crate::config::Config;
use etcd_client::{Client, GetOptions};
use etcd_cluster::block_on;
use etcd_cluster::claim::{self, BACKUPS};
use etcd_cluster::client::MemberClient;
use etcd_cluster::connection::Session;
use etcd_errors::Failure;
use etcd_facts::clock;
use jiff::Timestamp;
use serde_json::{Value, json};
use std::time::Duration;
use tokio::time::Instant;

/// The time limit of one request to the cluster.
pub(crate) const LOOK: Duration = Duration::from_secs(15);

/// The keys' values, each with its revision.
#[derive(Default)]
pub(crate) struct Keys {
    pub(crate) claim: Option<(i64, Value)>,
    pub(crate) last: Option<(i64, Value)>,
    pub(crate) failed: Option<Value>,
}

/// A claim of this member.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Claim {
    held: claim::KeyClaim,
    /// The revision of the previous backup's record; 0 without one.
    last: i64,
}

/// The result of writing a record.
pub(crate) enum Recorded {
    /// It was written.
    Yes,
    /// The claim had expired, and another member has written this record.
    Superseded(Value),
}

pub(crate) fn text<'a>(value: &'a Value, name: &str) -> &'a str {
    value[name].as_str().unwrap_or_default()
}

/// A time in a record, in seconds since 1970.
pub(crate) fn time(record: &Value, name: &str) -> Option<i64> {
    clock::read(text(record, name)).map(Timestamp::as_second)
}

fn key(name: &str) -> String {
    format!("{BACKUPS}{name}")
}

fn revision(entry: Option<&(i64, Value)>) -> i64 {
    entry.map_or(0, |(revision, _)| *revision)
}

/// Reads them all.
pub(crate) async fn read(client: &MemberClient) -> Result<Keys, Failure> {
    let below = async |mut etcd: Client| etcd.get(BACKUPS, Some(GetOptions::new().with_prefix())).await;
    let mut keys = Keys::default();
    for found in client.call("read the keys of backups", below).await?.kvs() {
        // A value that is not JSON only shows that the key exists.
        let value: Value = serde_json::from_slice(found.value()).unwrap_or_default();
        match found.key().strip_prefix(BACKUPS.as_bytes()) {
            Some(b"claim") => keys.claim = Some((found.mod_revision(), value)),
            Some(b"last") => keys.last = Some((found.mod_revision(), value)),
            Some(b"failed") => keys.failed = Some(value),
            _ => {}
        }
    }
    Ok(keys)
}

/// Claims the backup, and replaces an existing claim, unless another member has claimed or finished it since the keys were read.
pub(crate) async fn claim(config: &Config, client: &MemberClient, seen: &Keys) -> Result<Option<Claim>, Failure> {
    let value = json!({ "member": config.member, "claimed_at": clock::now().to_string() });
    let (key, last_key) = (key("claim"), key("last"));
    let last = revision(seen.last.as_ref());
    let unchanged = [(key.as_str(), revision(seen.claim.as_ref())), (last_key.as_str(), last)];
    let claimed = claim::claim(client, "claim the backup", config.grace, (&key, value.to_string()), &unchanged).await?;
    Ok(claimed.map(|held| Claim { held, last }))
}

/// Renews the claim.
///
/// # Errors
///
/// When no member accepts the renewal; kind `conflict` when the claim has expired.
pub(crate) fn keep_alive(config: &Config, claim: Claim) -> Result<(), Failure> {
    block_on(async {
        // A slower renewal would be too late.
        let client = connect(config, LOOK.min(config.grace)).await?;
        claim::keep_alive(&client, claim.held.lease).await
    })
}

pub(crate) async fn connect(config: &Config, patience: Duration) -> Result<MemberClient, Failure> {
    Session::new(&config.connection()?)?.with_deadline(Instant::now() + patience).connect_any().await
}

/// Writes the record with that name, then releases the claim, so that others see the record first. An expired claim, such as one of a
/// suspended host, does not overwrite newer records.
///
/// # Errors
///
/// When no member accepts it.
pub(crate) fn record(config: &Config, claim: Claim, name: &str, record: &Value) -> Result<Recorded, Failure> {
    block_on(async {
        let client = connect(config, LOOK).await?;
        let recorded = put(&client, claim, name, record).await;
        // The next member need not wait, even if there is no record.
        let _ = claim::give_back(&client, claim.held.lease).await;
        recorded
    })
}

async fn put(client: &MemberClient, claim: Claim, name: &str, record: &Value) -> Result<Recorded, Failure> {
    // Its claim still exists, or no other member has claimed or finished the backup since.
    for claimed in [claim.held.revision, 0] {
        let unchanged = [(&*key("claim"), claimed), (&*key("last"), claim.last)];
        let put = claim::put_if(&key(name), &record.to_string(), 0, &unchanged);
        if client.call("record the backup", async |mut etcd| etcd.txn(put.clone()).await).await?.succeeded() {
            return Ok(Recorded::Yes);
        }
    }
    let last = read(client).await?.last;
    Ok(Recorded::Superseded(last.map(|(_, last)| last).unwrap_or_default()))
}
