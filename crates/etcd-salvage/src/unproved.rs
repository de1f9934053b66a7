//! The transactions that have failed in a database, and may have succeeded for their clients.
//!
//! The log has requests, and not their outcomes. etcd also starts with a database that does not fit its log, and then compares with
//! that one. So the same transaction can have another outcome when a salvage applies it again, or etcd itself at a later start.

use crate::base::Base;
use crate::check::{DEPTH, Ranges};
use crate::log::Log;
use crate::record::{Record, hash, hash_put};
use crate::report::{Doubts, counted, shown};
use crate::request::{Operation, Range, Request, Txn, Write};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::io;
use std::ops::Bound;

/// A transaction's write of a key.
#[derive(Clone, Copy, Debug)]
struct Expected {
    /// The value by [`hash_put`]. `None` for a deletion.
    put: Option<u64>,
    lease: i64,
    /// How many starts precede it.
    starts: u32,
}

/// The keys whose last write is a transaction.
#[derive(Debug, Default)]
struct LastTransactions {
    expected: BTreeMap<Vec<u8>, Expected>,
    starts: u32,
    /// The keys that exist whatever the database was, by [`hash`], because a request has put them since the last start.
    created: HashSet<u64>,
    /// The puts that require a revision which was made since their start, each with the number of that start. If a database has one,
    /// it has counted revisions as the database of that time did.
    proofs: HashMap<u64, u32>,
}

/// The doubts about a result whose entries after this one follow a start. No base has seen with which database that was.
pub(crate) fn doubts_after(applied: u64, log: &Log, result: &Base<'_>) -> io::Result<Option<Doubts>> {
    let mut last = LastTransactions::default();
    for index in applied + 1..=log.reach(applied) {
        let request = log.request(index)?;
        if last.starts > 0 || request.announces_start() {
            last.add(&request);
        }
    }

    last.proofs.clear();
    let failed = last.failed_in(result)?;
    Ok((!failed.is_empty()).then(|| Doubts {
        keys: failed.iter().map(|(key, _)| shown(key)).collect(),
        deleted_keys_may_be_back: failed.iter().any(|(_, expected)| expected.put.is_none()),
        notes: vec![format!(
            "the last transaction of {} fails when the log is applied again, and follows a start of etcd that no \
             database or backup has seen: the result is right unless etcd was started with a database that did not \
             fit this log",
            counted(failed.len() as u64, "key", "keys")
        )],
        ..Doubts::default()
    }))
}

/// Names a key whose last transaction has failed in a base, and which etcd may have applied for the second time at a later start.
pub(crate) fn reapplied_in(base: &Base<'_>, log: &Log) -> io::Result<Option<String>> {
    let indexes = Vec::from_iter(log.indexes_through(base.applied()).rev().take(DEPTH));
    let (mut last, mut previous) = (LastTransactions::default(), 0);
    for index in indexes.into_iter().rev() {
        // Lost entries may have written any key.
        if index > previous + 1 {
            last.expected.clear();
            last.created.clear();
        }
        last.add(&log.request(index)?);
        previous = index;
    }

    last.expected.retain(|_, expected| expected.starts < last.starts && previous == base.applied());
    Ok(last.failed_in(base)?.first().map(|(key, _)| {
        format!(
            "the last transaction of {} has failed in {base}, and nothing shows that it did before a later start",
            shown(key)
        )
    }))
}

impl LastTransactions {
    fn add(&mut self, request: &Request) {
        if request.announces_start() {
            self.starts += 1;
            self.created.clear();
        }
        let Some(txn) = &request.txn else {
            return request.operations().into_iter().for_each(|write| self.settle(write));
        };
        if self.must_fail(txn) {
            return;
        }

        let is_proof = txn.compare.iter().any(|compare| {
            compare.requires_revision().is_some_and(|revision| revision > 0)
                && self.created.contains(&hash(&compare.key))
        });
        for write in txn.success.iter().filter_map(Operation::write) {
            self.settle(write);
            let (key, put, lease) = match write {
                Write::Put(put) if put.ignore_value => continue,
                Write::Put(put) => (&put.key, Some(hash_put(&put.key, &put.value)), put.lease),
                Write::Delete(range) => (&range.key, None, 0),
            };
            self.proofs.extend(put.filter(|_| is_proof).map(|put| (put, self.starts)));
            if !txn.compare.is_empty() {
                self.expected.insert(key.clone(), Expected { put, lease, starts: self.starts });
            }
        }
    }

    /// Whether it requires the absence of a key that exists in any case, as when two clients race to create it.
    fn must_fail(&self, txn: &Txn) -> bool {
        let mut absent = txn.compare.iter().filter(|compare| compare.requires_revision() == Some(0));
        absent.any(|compare| self.created.contains(&hash(&compare.key)))
    }

    /// Notes a write, after which earlier transactions of its keys no longer matter.
    fn settle(&mut self, write: Write<'_>) {
        match write {
            Write::Put(put) => {
                self.expected.remove(&put.key);
                self.created.extend((put.lease == 0).then(|| hash(&put.key)));
            }
            Write::Delete(Range { key, end, .. }) if end.is_empty() => {
                self.expected.remove(key);
                self.created.remove(&hash(key));
            }
            Write::Delete(Range { key, end, .. }) => {
                let mut deleted = Ranges::default();
                deleted.add(key, end);
                let from_start = self.expected.range::<[u8], _>((Bound::Included(&key[..]), Bound::Unbounded));
                let keys =
                    Vec::from_iter(from_start.map(|(key, _)| key.clone()).take_while(|key| deleted.contains(key)));
                keys.iter().for_each(|key| _ = self.expected.remove(key));
                self.created.clear();
            }
        }
    }

    /// The keys that a database does not have as their transactions would have left them, unless it has a proof from the same start.
    fn failed_in(&self, base: &Base<'_>) -> io::Result<Vec<(&[u8], Expected)>> {
        if self.expected.is_empty() {
            return Ok(Vec::new());
        }

        let mut found: HashMap<&[u8], Option<u64>> = self.expected.keys().map(|key| (&key[..], None)).collect();
        let mut proved = HashSet::new();
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                let put = record.is_put().then(|| hash_put(record.fields.key, record.fields.value));
                proved.extend(put.and_then(|put| self.proofs.get(&put).copied()));
                found.get_mut(record.fields.key).into_iter().for_each(|found| *found = put);
            }
            Ok(())
        })?;

        let has_failed = |(key, expected): &(&[u8], Expected)| {
            let has_expired = expected.lease != 0 && !base.buckets.tables.has_lease(expected.lease);
            found[key] != expected.put && !has_expired && !proved.contains(&expected.starts)
        };
        Ok(self.expected.iter().map(|(key, expected)| (&key[..], *expected)).filter(has_failed).collect())
    }
}
