//! The keys that this collection writes to clusters. A claim is such a key with a lease, so that it expires after its writer has died.

use crate::client::MemberClient;
use etcd_client::{Compare, CompareOp, GetOptions, KeyValue, PutOptions, ResponseHeader, Txn, TxnOp, TxnResponse};
use etcd_errors::{Failure, refused};
use std::collections::BTreeMap;
use std::time::Duration;
use tonic::Code;

/// The prefix of all keys of this collection. They are ignored when the clients of a cluster are determined.
pub const PREFIX: &str = "/quorum.etcd/";

/// The prefix of the keys through which members agree on a backup. While one runs, `claim` names its member.
pub const BACKUPS: &str = "/quorum.etcd/backup/";

/// The prefix of the keys through which the autopilots of a cluster agree on who tells a finding.
pub const AUTOPILOT: &str = "/quorum.etcd/autopilot/";

/// A claim that exists.
#[derive(Clone, Debug)]
pub struct StoredClaim {
    /// The value of its key.
    pub holder: String,
    /// Its lease.
    pub lease: i64,
}

/// The claims with this prefix, by the rest of their keys.
pub async fn list(client: &MemberClient, prefix: &str) -> Result<BTreeMap<String, StoredClaim>, Failure> {
    let options = GetOptions::new().with_prefix();
    let found = client.call("list the claims", async |mut etcd| etcd.get(prefix, Some(options.clone())).await).await?;
    let entry = |key: &KeyValue| {
        let claim = StoredClaim { holder: key.value_str().ok()?.to_owned(), lease: key.lease() };
        Some((key.key_str().ok()?.strip_prefix(prefix)?.to_owned(), claim))
    };
    Ok(found.kvs().iter().filter_map(entry).collect())
}

/// A successful claim.
#[derive(Clone, Copy, Debug)]
pub struct KeyClaim {
    /// The lease of the key. The claim ends with it.
    pub lease: i64,
    /// The revision at which its key was written.
    pub revision: i64,
}

/// A transaction that puts a key if each of the `unchanged` keys still has the given modification revision. 0 means
/// that the key must not exist.
#[must_use]
pub fn put_if(key: &str, value: &str, lease: i64, unchanged: &[(&str, i64)]) -> Txn {
    let compare = |(key, revision): &(&str, i64)| Compare::mod_revision(*key, CompareOp::Equal, *revision);
    let put = TxnOp::put(key, value, Some(PutOptions::new().with_lease(lease)));
    Txn::new().when(unchanged.iter().map(compare).collect::<Vec<_>>()).and_then([put])
}

/// Puts a key with a new lease, under the same condition as [`put_if`]. Returns `None` if the condition is false. Error
/// messages contain `what`, such as `claim the backup`.
///
/// # Errors
///
/// Fails if the member rejects a call, for example without a quorum or without space.
pub async fn claim(
    client: &MemberClient,
    what: &str,
    lasts: Duration,
    (key, value): (&str, String),
    unchanged: &[(&str, i64)],
) -> Result<Option<KeyClaim>, Failure> {
    let ttl = i64::try_from(lasts.as_secs()).unwrap_or(i64::MAX);
    let lease = client.call("create a lease", async |mut etcd| etcd.lease_grant(ttl, None).await).await?.id();
    let put = put_if(key, &value, lease, unchanged);
    match decide(client, what, &put).await {
        Ok(decided) if decided.succeeded() => {
            let revision = decided.header().map_or(0, ResponseHeader::revision);
            Ok(Some(KeyClaim { lease, revision }))
        }
        decided => {
            let _ = give_back(client, lease).await;
            decided.map(|_| None)
        }
    }
}

/// Makes a transaction.
pub(crate) async fn decide(client: &MemberClient, what: &str, txn: &Txn) -> Result<TxnResponse, Failure> {
    client.call(what, async |mut etcd| etcd.txn(txn.clone()).await).await
}

/// Renews the lease for its original duration.
///
/// # Errors
///
/// Fails with kind `conflict` if the lease has expired, and with other kinds if the member rejects the call.
pub async fn keep_alive(client: &MemberClient, lease: i64) -> Result<(), Failure> {
    let what = "keep a lease alive";
    match client.ask(what, async |mut etcd| etcd.lease_keep_alive(lease).await).await? {
        Ok(_) => Ok(()),
        Err(status) if status.code() == Code::NotFound => Err(refused!(RequestRejected; "the claim has expired")),
        Err(status) => Err(client.refused(what, &status)),
    }
}

/// Revokes the lease, which deletes the key. If that fails, the lease expires by itself.
///
/// # Errors
///
/// Fails if the member rejects the call, or the lease has expired already.
pub async fn give_back(client: &MemberClient, lease: i64) -> Result<(), Failure> {
    client.authorize().await?;
    client.call("revoke a lease", async |mut etcd| etcd.lease_revoke(lease).await).await.map(drop)
}
