//! Writes keys only if they are still as they were read, in requests that the members accept.
//!
//! Members do not report `max-txn-ops` and `max-request-bytes`, so a rejected transaction is halved. None is nested, because older releases
//! check neither their quota nor their alarm for those.

use crate::claim::PREFIX;
use crate::client::MemberClient;
use crate::keyspace::keys::{KeyDifference, named};
use crate::keyspace::live::{LiveKeyspace, MAX_TXN_OPERATIONS, is_too_large};
use crate::keyspace::room::{self, QuotaRemedy};
use crate::view::ClusterView;
use etcd_client::{
    Client, Compare, CompareOp, GetOptions, KeyValue, PutOptions, ResponseHeader, Txn, TxnOp, TxnOpResponse,
    TxnResponse,
};
use etcd_errors::{Advice, Failure, Findings, Setting, listed, refusal, refused};
use etcd_facts::key_names::shown;
use std::collections::{BTreeMap, BTreeSet};

/// etcd's default allows 1.5 MiB in a request.
const MAX_TXN_BYTES: usize = 512 << 10;
/// What etcd adds to each put when it checks the quota.
const PUT_COST: usize = 256;
/// No member that works rejects a smaller request.
const ALWAYS_ACCEPTED_BYTES: usize = 1024;
const WRITE: &str = "write the keys";

/// The keys that were not written, each with the reason.
pub type UnwrittenKeys<'a> = BTreeMap<&'a [u8], Unwritten>;

/// What has become of a request that a member has answered.
type Answer<T = ()> = Result<T, Unwritten>;

/// Why a key was not written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unwritten {
    /// Another client has written it since it was read.
    Conflicting,
    /// No member accepts a request of its size.
    TooLarge,
}

/// What has become of a transaction.
enum Attempt {
    Written,
    /// Other clients have written these of its keys, at least one.
    Conflicts(BTreeSet<Vec<u8>>),
    /// It is not known which of its keys are the cause.
    Rejected(Unwritten),
}

/// Changes for which a cluster has room.
pub struct KeyWriter<'a> {
    live: &'a LiveKeyspace,
    all: &'a [&'a KeyDifference<'a>],
    /// None if nothing is put, or the user may not list the members.
    view: Option<ClusterView>,
    /// The smallest quota of the members, in bytes.
    quota: u64,
}

impl<'a> KeyWriter<'a> {
    /// Refuses changes that may take a database to its quota. Deletions alone always pass, because they are how room is made.
    /// `configured` is the quota of members that report none, and `revision` the source of the keys in the cluster's own history.
    pub async fn check(
        live: &'a LiveKeyspace,
        all: &'a [&'a KeyDifference<'a>],
        configured: u64,
        revision: Option<i64>,
        remedy: QuotaRemedy,
    ) -> Result<Self, Failure> {
        if all.iter().all(|change| change.then.is_none()) {
            return Ok(Self { live, all, view: None, quota: u64::MAX });
        }
        let (growth, limits) = (room::growth(all), live.limits(configured).await?);
        let mut quota = None;
        if let Some((view, quotas)) = &limits {
            let problems = room::refusal(view, quotas, growth, revision, remedy).into_iter().collect();
            Findings { problems, ..Findings::default() }.report()?;
            quota = quotas.sizes(view).map(|(_, _, quota)| quota).min();
        }
        let quota = match quota {
            Some(quota) => quota,
            None => live.own_quota().await,
        };
        let writer = Self { live, all, view: limits.map(|(view, _)| view), quota };
        writer.check_room(growth).await?;
        Ok(writer)
    }

    /// Writes them. A key that cannot be written does not stop the others.
    pub async fn write(&self) -> Result<UnwrittenKeys<'a>, Failure> {
        let all = self.all;
        let (mut left, mut written) = (UnwrittenKeys::default(), 0);
        let mut pending = Vec::from_iter(batches(all).into_iter().rev().map(<[_]>::to_vec));
        while let Some(mut batch) = pending.pop() {
            match Box::pin(self.attempt(&batch)).await.map_err(|failure| interrupted(failure, written, all.len()))? {
                Attempt::Written => written += batch.len(),
                Attempt::Conflicts(keys) => {
                    let conflicting = batch.extract_if(.., |change| keys.contains(change.key));
                    left.extend(conflicting.map(|change| (change.key, Unwritten::Conflicting)));
                    pending.extend((!batch.is_empty()).then_some(batch));
                }
                Attempt::Rejected(_) if batch.len() > 1 => pending.extend([batch.split_off(batch.len() / 2), batch]),
                Attempt::Rejected(reason) => left.extend(batch.iter().map(|change| (change.key, reason))),
            }
        }
        Ok(left)
    }

    /// Finds the keys that are too large, and writes none.
    pub async fn predict(&self) -> Result<UnwrittenKeys<'a>, Failure> {
        let mut large: Vec<&KeyDifference<'a>> =
            self.all.iter().copied().filter(|change| change.size() > ALWAYS_ACCEPTED_BYTES).collect();
        large.sort_by_key(|change| request_size(change));
        let voters = if large.is_empty() { Vec::new() } else { self.live.voters(self.view.as_ref()).await };
        // The largest is tried first, because it nearly always fits.
        let (mut fitting, mut end, mut next) = (0, large.len(), large.len().saturating_sub(1));
        while fitting < end {
            if is_accepted(&voters, request_size(large[next])).await? {
                fitting = next + 1;
            } else {
                end = next;
            }
            next = fitting.midpoint(end);
        }
        Ok(large[fitting..].iter().map(|change| (change.key, Unwritten::TooLarge)).collect())
    }

    async fn attempt(&self, batch: &[&KeyDifference<'_>]) -> Result<Attempt, Failure> {
        let client = self.live.client();
        self.check_room(batch.iter().map(|change| (PUT_COST + change.size()) as u64).sum()).await?;
        let unchanged =
            batch.iter().map(|change| Compare::mod_revision(change.key, CompareOp::Equal, change.read_at()));
        let writes = batch.iter().map(|change| match change.then {
            Some(then) => TxnOp::put(change.key, then.value.clone(), None),
            None => TxnOp::delete(change.key, None),
        });
        // A single key may need all the room of a request.
        let reads = batch.iter().filter(|_| batch.len() > 1);
        let reads = reads.map(|change| TxnOp::get(change.key, Some(GetOptions::new().with_keys_only())));
        let txn =
            Txn::new().when(Vec::from_iter(unchanged)).and_then(Vec::from_iter(writes)).or_else(Vec::from_iter(reads));

        match (client.ask(WRITE, async |mut etcd| etcd.txn(txn.clone()).await).await?, batch) {
            (Ok(answer), _) if answer.succeeded() => Ok(Attempt::Written),
            (Ok(answer), _) => Ok(conflicts(batch, &answer)),
            (Err(status), [change]) if is_too_large(status.message()) => Ok(Box::pin(self.without_condition(change))
                .await?
                .map_or_else(Attempt::Rejected, |()| Attempt::Written)),
            (Err(status), _) if is_too_large(status.message()) => Ok(Attempt::Rejected(Unwritten::TooLarge)),
            (Err(status), _) => {
                let keys = named(batch.iter().map(|change| change.key)).unwrap_or_default();
                Err(client.refused(&format!("write {keys}"), &status))
            }
        }
    }

    /// Other clients may have taken the room since it was checked. This is etcd's own test, but it raises no alarm.
    async fn check_room(&self, cost: u64) -> Result<(), Failure> {
        let size = if self.quota == u64::MAX { 0 } else { self.live.database_size().await? };
        if size + cost < self.quota {
            return Ok(());
        }
        Err(refused!(NoRoomForKeys;
            "the database has {size} bytes, and {cost} more would exceed its quota of {}: \
             make room, or raise {}", self.quota, Setting::Quota))
    }

    /// Writes a key that leaves no room for a condition in its request. The condition is checked before the write, and afterwards in the
    /// history. If another client has written the key in between, it gets that state again.
    async fn without_condition(&self, change: &KeyDifference<'_>) -> Result<Answer, Failure> {
        let (client, voters) = (self.live.client(), self.live.voters(self.view.as_ref()).await);
        if mod_revision(read(&client, change.key, 0).await?.as_ref()) != change.read_at() {
            return Ok(Err(Unwritten::Conflicting));
        }
        let value = change.then.map(|then| (then.value.as_slice(), 0));
        let revision = match set(&voters, change.key, value).await? {
            Ok(revision) => revision,
            Err(reason) => return Ok(Err(reason)),
        };
        let replaced = read(&client, change.key, revision - 1).await?;
        if mod_revision(replaced.as_ref()) == change.read_at() {
            return Ok(Ok(()));
        }
        if mod_revision(read(&client, change.key, 0).await?.as_ref()) == value.map_or(0, |_| revision) {
            // The key is reported as a conflict whether or not a member accepts this.
            let _ = set(&voters, change.key, replaced.as_ref().map(|other| (other.value(), other.lease()))).await?;
        }
        Ok(Err(Unwritten::Conflicting))
    }
}

/// The failure for keys that no member accepts. `others` says what has become of the rest.
#[must_use]
pub fn too_large(keys: &[&KeyDifference<'_>], others: &str) -> Option<Failure> {
    // With room for the condition, which has the key again, and for the name of the user.
    let enough = (keys.iter().map(|one| one.size() + one.key.len()).max()? + 1024).next_multiple_of(1024);
    let names: Vec<String> = keys.iter().map(|one| shown(one.key)).collect();
    let names = listed(&names.iter().map(String::as_str).collect::<Vec<_>>());
    let advice = Advice::RaiseRequestLimit(enough);
    let refused = refusal!(KeyTooLarge, "";
        "no member accepts a request as large as {names}; {others}: {advice}, and run this again");
    Some(refused.suggesting(advice.command()).into())
}

/// Tells from the reads of a transaction that has failed which of its keys have changed.
fn conflicts(batch: &[&KeyDifference<'_>], answer: &TxnResponse) -> Attempt {
    let changed = batch.iter().zip(answer.op_responses()).filter(|(change, response)| {
        matches!(response, TxnOpResponse::Get(read) if mod_revision(read.kvs().first()) != change.read_at())
    });
    let keys = BTreeSet::from_iter(changed.map(|(change, _)| change.key.to_vec()));
    if keys.is_empty() { Attempt::Rejected(Unwritten::Conflicting) } else { Attempt::Conflicts(keys) }
}

fn batches<'a, 'b>(mut rest: &'a [&'a KeyDifference<'b>]) -> Vec<&'a [&'a KeyDifference<'b>]> {
    let mut batches = Vec::new();
    while !rest.is_empty() {
        let totals = rest.iter().take(MAX_TXN_OPERATIONS).scan(0, |bytes, change| {
            // The condition and the read have the key too.
            *bytes += 2 * change.key.len() + change.size();
            Some(*bytes)
        });
        let (batch, later) = rest.split_at(totals.take_while(|bytes| *bytes <= MAX_TXN_BYTES).count().max(1));
        batches.push(batch);
        rest = later;
    }
    batches
}

fn interrupted(failure: Failure, written: usize, all: usize) -> Failure {
    if written == 0 && !failure.is_passing() {
        return failure;
    }
    let msg =
        format!("{failure}; {written} of {all} keys were written before, and the same command goes on with the rest");
    Failure { msg, ..failure }.with("changed", written > 0)
}

fn mod_revision(found: Option<&KeyValue>) -> i64 {
    found.map_or(0, KeyValue::mod_revision)
}

/// A key at a revision; 0 stands for the current one.
async fn read(client: &MemberClient, key: &[u8], revision: i64) -> Result<Option<KeyValue>, Failure> {
    let get = async |etcd: Client| {
        let options = GetOptions::new().with_revision(revision);
        etcd.kv_client().max_decoding_message_size(usize::MAX).get(key, Some(options)).await
    };
    Ok(client.call("read a key", get).await?.take_kvs().pop())
}

/// Puts a value with its lease, or deletes the key, through the first member that accepts it. The ID of a request begins with that of its
/// member, and counts towards its size. So the largest value that one member has accepted can be too large for another.
/// Returns the revision of the write. Nothing to delete is a conflict.
async fn set(voters: &[MemberClient], key: &[u8], value: Option<(&[u8], i64)>) -> Result<Answer<i64>, Failure> {
    let request = async |mut etcd: Client| match value {
        Some((value, lease)) => {
            let answer = etcd.put(key, value, Some(PutOptions::new().with_lease(lease))).await?;
            Ok(answer.header().map(ResponseHeader::revision))
        }
        None => {
            let answer = etcd.delete(key, None).await?;
            Ok(answer.header().map(ResponseHeader::revision).filter(|_| answer.deleted() > 0))
        }
    };
    for client in voters {
        client.authorize().await?;
        match client.ask(WRITE, request).await? {
            Ok(revision) => return Ok(revision.ok_or(Unwritten::Conflicting)),
            Err(status) if is_too_large(status.message()) => {}
            Err(status) => return Err(client.refused(WRITE, &status)),
        }
    }
    Ok(Err(Unwritten::TooLarge))
}

/// Whether a member accepts a put of this size. It is asked to keep the lease of a key that does not exist, which it rejects after it has
/// checked the size.
async fn is_accepted(voters: &[MemberClient], size: usize) -> Result<bool, Failure> {
    let key = format!("{PREFIX}absent");
    // The option takes two bytes.
    let field = size - field_size(key.len()) - 2;
    let value = vec![0; field - (field_size(field) - field)];
    let put = async |mut etcd: Client| {
        etcd.put(key.clone(), value.clone(), Some(PutOptions::new().with_ignore_lease())).await
    };
    for client in voters {
        if !client.ask("try the size of a key", put).await?.is_err_and(|status| is_too_large(status.message())) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The size of the protobuf message that writes only this key.
fn request_size(change: &KeyDifference<'_>) -> usize {
    field_size(change.key.len()) + change.then.map_or(0, |then| field_size(then.value.len()))
}

/// A field has a tag, its length in groups of seven bits, and its bytes.
fn field_size(length: usize) -> usize {
    2 + length.checked_ilog(128).unwrap_or(0) as usize + length
}
