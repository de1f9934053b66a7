//! The transactions that fail when the log is applied again, and may have succeeded for their clients.
//!
//! The log has requests, and not their outcomes. etcd also starts with a database that does not fit its log, and then compares with
//! that one. So the same transaction can have another outcome when a salvage applies it again.

use crate::base::Base;
use crate::check::{self, Ranges};
use crate::log::Log;
use crate::record::{Record, hash_put};
use crate::report::{Doubts, counted};
use crate::request::{Operation, Range, Request, Txn, Write};
use etcd_facts::key_names::shown;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::ops::Bound;

/// A transaction's write of a key.
#[derive(Clone, Copy, Debug)]
struct Expected {
    /// The value by [`hash_put`]. `None` for a deletion.
    put: Option<u64>,
    lease: i64,
    /// Whether it requires that the key does not exist.
    creates: bool,
    moment: Moment,
}

/// A place among the entries after the base.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Moment {
    /// How many starts of etcd precede it.
    starts: u32,
    entries: u64,
}

impl Expected {
    /// Whether the transaction has met the database of the result. For a creation, the proof has to come first: on a database that
    /// lacks the key and its revision, the creation succeeds, and all later revisions fit again.
    fn is_proved(&self, proofs: &BTreeSet<Moment>) -> bool {
        let starts = self.moment.starts;
        let nearest = if self.creates { proofs.range(..self.moment).next_back() } else { proofs.last() };
        starts == 0 || nearest.is_some_and(|proof| proof.starts >= starts)
    }

    /// Whether a swap at this moment has shown how revisions were counted, before the next start could bring another database.
    fn is_proved_since_restore(&self, swap: Moment) -> bool {
        if self.creates { swap < self.moment } else { swap.starts <= self.moment.starts }
    }
}

/// A key, and the write that it lacks.
type Failed<'a> = (&'a [u8], Expected);

/// The keys whose last write is a transaction.
#[derive(Debug, Default)]
struct LastTransactions {
    expected: BTreeMap<Vec<u8>, Expected>,
    now: Moment,
    /// The keys that exist whatever the database was, because a request has put them since the last start. Each has its lease, or 0.
    created: BTreeMap<Vec<u8>, i64>,
    /// The puts that require a revision which was made since their start, each with its moment. If a database has one,
    /// it has counted revisions as the database of that time did.
    proofs: HashMap<u64, Moment>,
}

/// The doubts about the entries after this one. No base has seen with which database etcd has applied them, if they follow a
/// start, or if the result contradicts the log.
pub(crate) fn doubts_after(applied: u64, log: &Log, result: &Base<'_>) -> io::Result<Option<Doubts>> {
    let mut last = LastTransactions::default();
    for index in applied + 1..=log.reach(applied) {
        last.add(&log.request(index)?);
    }

    let (mut failed, proofs) = last.failed_in(result)?;
    let contradiction = if failed.is_empty() { None } else { check::contradiction(result, log)? };
    let cause = if contradiction.is_some() {
        "the log names puts or revisions that the result never had"
    } else {
        failed.retain(|(_, expected)| !expected.is_proved(&proofs));
        "follows a start of etcd that no database or backup has seen"
    };

    Ok((!failed.is_empty()).then(|| Doubts {
        keys: failed.iter().map(|(key, _)| shown(key)).collect(),
        deleted_keys_may_be_back: failed.iter().any(|(_, expected)| expected.put.is_none()),
        notes: vec![format!(
            "the last transaction of {} fails when the log is applied again, and {cause}: the result is right \
             unless etcd was started with a database that did not fit this log",
            counted(failed.len() as u64, "key", "keys")
        )],
        ..Doubts::default()
    }))
}

/// Names a transaction that has failed in the result, although it may have succeeded for its client. A log that starts with a restore
/// does not say with which database. If a start had another one, etcd has applied the whole log to that. Only the starts up to
/// `last_start` count. The result must have no [`check::contradiction`].
pub(crate) fn applied_again(last_start: u64, log: &Log, result: &Base<'_>) -> io::Result<Option<String>> {
    let (mut last, mut starts) = (LastTransactions::default(), 0);
    for index in log.indexes_after(0) {
        last.add(&log.request(index)?);
        if index <= last_start {
            starts = last.now.starts;
        }
    }
    last.expected.retain(|_, expected| expected.moment.starts < starts);
    // A compaction may have removed the record of a swap. It is enough that the result does not contradict its revision.
    if let Some(swap) = last.proofs.values().min().copied() {
        last.expected.retain(|_, expected| !expected.is_proved_since_restore(swap));
    }

    let (failed, _) = last.failed_in(result)?;
    Ok(failed.first().map(|(key, _)| {
        format!(
            "the last transaction of {} has failed, and nothing shows that it did so before etcd was started again",
            shown(key)
        )
    }))
}

impl LastTransactions {
    fn add(&mut self, request: &Request) {
        self.now.entries += 1;
        if request.announces_start() {
            self.now.starts += 1;
            self.created.clear();
        }
        if request.lease_revoke.is_some() {
            self.created.retain(|_, lease| *lease == 0);
        }
        let Some(txn) = &request.txn else {
            return request.operations().into_iter().for_each(|write| self.settle(write));
        };
        if self.must_fail(txn) {
            return;
        }

        let is_proof = txn.compare.iter().any(|compare| {
            compare.requires_revision().is_some_and(|revision| revision > 0) && self.created.contains_key(&compare.key)
        });
        let creates = txn.compare.iter().any(|compare| compare.requires_revision() == Some(0));
        for write in txn.success.iter().filter_map(Operation::write) {
            self.settle(write);
            let (key, put, lease) = match write {
                Write::Put(put) if put.ignore_value => continue,
                Write::Put(put) => (&put.key, Some(hash_put(&put.key, &put.value)), put.lease),
                Write::Delete(range) => (&range.key, None, 0),
            };
            self.proofs.extend(put.filter(|_| is_proof).map(|put| (put, self.now)));
            if !txn.compare.is_empty() {
                self.expected.insert(key.clone(), Expected { put, lease, creates, moment: self.now });
            }
        }
    }

    /// Whether it requires the absence of a key that exists in any case, as when two clients race to create it.
    fn must_fail(&self, txn: &Txn) -> bool {
        let mut absent = txn.compare.iter().filter(|compare| compare.requires_revision() == Some(0));
        absent.any(|compare| self.created.contains_key(&compare.key))
    }

    /// Notes a write, after which earlier transactions of its keys no longer matter.
    fn settle(&mut self, write: Write<'_>) {
        match write {
            Write::Put(put) => {
                self.expected.remove(&put.key);
                self.created.insert(put.key.clone(), put.lease);
            }
            Write::Delete(Range { key, end, .. }) if end.is_empty() => {
                self.expected.remove(key);
                self.created.remove(key);
            }
            Write::Delete(Range { key, end, .. }) => {
                let mut deleted = Ranges::default();
                deleted.add(key, end);
                let from_start = (Bound::Included(&key[..]), Bound::Unbounded);
                let within = |keys: &mut dyn Iterator<Item = &Vec<u8>>| {
                    Vec::from_iter(keys.take_while(|key| deleted.contains(key)).cloned())
                };

                let settled = within(&mut self.expected.range::<[u8], _>(from_start).map(|(key, _)| key));
                for key in settled
                    .into_iter()
                    .chain(within(&mut self.created.range::<[u8], _>(from_start).map(|(key, _)| key)))
                {
                    self.expected.remove(&key);
                    self.created.remove(&key);
                }
            }
        }
    }

    /// The keys that a database does not have as their transactions would have left them, and the moments of the proofs that it has.
    fn failed_in(&self, base: &Base<'_>) -> io::Result<(Vec<Failed<'_>>, BTreeSet<Moment>)> {
        if self.expected.is_empty() {
            return Ok(Default::default());
        }

        let mut found: HashMap<&[u8], Option<u64>> = self.expected.keys().map(|key| (&key[..], None)).collect();
        let mut proved = BTreeSet::new();
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                let put = record.is_put().then(|| hash_put(record.fields.key, record.fields.value));
                proved.extend(put.and_then(|put| self.proofs.get(&put)));
                found.get_mut(record.fields.key).into_iter().for_each(|found| *found = put);
            }
            Ok(())
        })?;

        let has_failed = |(key, expected): &Failed<'_>| {
            let has_expired = expected.lease != 0 && !base.buckets.tables.has_lease(expected.lease);
            found[key] != expected.put && !has_expired
        };
        let failed = self.expected.iter().map(|(key, expected)| (&key[..], *expected)).filter(has_failed);
        Ok((failed.collect(), proved))
    }
}
