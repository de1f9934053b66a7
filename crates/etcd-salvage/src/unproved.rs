//! The transactions that fail when the log is applied again, and may have succeeded for their clients.
//!
//! The log has requests, and not their outcomes. etcd also starts with a database that does not fit its log, and then compares with
//! that database. So after each start that no base has seen, only a transaction that succeeds again shows what its client was told.

use crate::base::Base;
use crate::check::Ranges;
use crate::log::Log;
use crate::record::{Record, hash, hash_put};
use crate::report::{Doubts, counted, shown};
use crate::request::{Operation, Range, Request, Txn, Write};
use std::collections::{BTreeMap, HashSet};
use std::io;
use std::ops::Bound;

/// What a key has if a transaction has succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Expected {
    /// A value by [`hash_put`], which goes with its lease.
    Value {
        put: u64,
        lease: i64,
    },
    Deleted,
}

/// The keys whose last write is a transaction after such a start.
#[derive(Debug, Default)]
pub(crate) struct LastTransactions {
    expected: BTreeMap<Vec<u8>, Expected>,
    /// The keys that exist whatever the database was, by [`hash`], because a request has put them since the last start.
    created: HashSet<u64>,
}

impl LastTransactions {
    /// Reads the entries after the last one that a base has applied.
    pub(crate) fn after(applied: u64, log: &Log) -> io::Result<Self> {
        let (mut last, mut has_started) = (Self::default(), false);
        for index in applied + 1..=log.reach(applied) {
            let request = log.request(index)?;
            if request.announces_start() {
                has_started = true;
                last.created.clear();
            } else if has_started {
                last.add(&request);
            }
        }
        Ok(last)
    }

    fn add(&mut self, request: &Request) {
        let Some(txn) = &request.txn else {
            return request.operations().into_iter().for_each(|write| self.settle(write));
        };
        if self.must_fail(txn) {
            return;
        }

        for write in txn.success.iter().filter_map(Operation::write) {
            self.settle(write);
            let expectation = match write {
                _ if txn.compare.is_empty() => None,
                Write::Put(put) if put.ignore_value => None,
                Write::Put(put) => {
                    Some((&put.key, Expected::Value { put: hash_put(&put.key, &put.value), lease: put.lease }))
                }
                Write::Delete(range) => Some((&range.key, Expected::Deleted)),
            };
            self.expected.extend(expectation.map(|(key, expected)| (key.clone(), expected)));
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

    pub(crate) fn is_empty(&self) -> bool {
        self.expected.is_empty()
    }

    /// The doubts about the keys that a result does not have as their transactions would have left them.
    pub(crate) fn doubts(&self, result: &Base<'_>) -> io::Result<Option<Doubts>> {
        let mut found: BTreeMap<&[u8], Option<u64>> = self.expected.keys().map(|key| (&key[..], None)).collect();
        result.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                if let Some(found) = found.get_mut(record.fields.key) {
                    *found = record.is_put().then(|| hash_put(record.fields.key, record.fields.value));
                }
            }
            Ok(())
        })?;

        let has_failed = |(key, expected): &(&Vec<u8>, &Expected)| match **expected {
            Expected::Value { lease, .. } if lease != 0 && !result.buckets.tables.has_lease(lease) => false,
            Expected::Value { put, .. } => found[&key[..]] != Some(put),
            Expected::Deleted => found[&key[..]].is_some(),
        };
        let failed = Vec::from_iter(self.expected.iter().filter(has_failed));
        Ok((!failed.is_empty()).then(|| Doubts {
            keys: failed.iter().map(|(key, _)| shown(key)).collect(),
            deleted_keys_may_be_back: failed.iter().any(|(_, expected)| **expected == Expected::Deleted),
            notes: vec![format!(
                "the last transaction of {} fails when the log is applied again, and follows a start of etcd that no \
                 database or backup has seen: the result is right unless etcd was started with a database that did not \
                 fit this log",
                counted(failed.len() as u64, "key", "keys")
            )],
            ..Doubts::default()
        }))
    }
}
