//! What the entries up to a database's applied index say that it contains.
//!
//! A page that has lost its last write looks like any other, and so does an older root page whose children were
//! overwritten with newer ones. Only the log shows that such a database lags behind its applied index, or is ahead of it.

use super::admission::Admission;
use super::names::Names;
use super::ranges::Ranges;
use crate::log::Log;
use crate::record::{hash, hash_put};
use crate::request::{Operation, Put, Request, Txn, Write};
use crate::tables::Tables;
use std::collections::{HashMap, HashSet};
use std::io;

/// How many writes before and after the applied index are read. This bounds the memory.
pub(crate) const DEPTH: usize = 100_000;

/// What the last request for a key has left.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Key {
    /// This key and value, by [`hash_put`].
    Value(u64),
    Exists,
    Unknown,
}

/// The last request that may have put a key with a value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Logged {
    /// Whether a key that still has this value got it from the log, and not before the log's start.
    pub(super) is_origin: bool,
    /// How many later requests have certainly made a revision.
    pub(super) later_revisions: i64,
}

/// The expectations.
#[derive(Debug, Default)]
pub(super) struct Expected {
    /// The keys that a request may have put since they were last deleted for certain.
    pub(super) keys: HashMap<Vec<u8>, Key>,
    /// By [`hash_put`].
    pub(super) puts: HashMap<u64, Logged>,
    /// The puts of the entries after the applied index.
    pub(super) later_puts: HashSet<u64>,
    /// The keys that were put without a value, which keeps the one they have.
    pub(super) touched: HashSet<u64>,
    /// A key with a revision that cannot be its last one, because a transaction would have changed it then.
    pub(super) superseded: HashSet<(u64, i64)>,
    pub(super) names: Names,
    deleted: Ranges,
    perhaps_deleted: Ranges,
    /// Whether a lease was revoked later, which deletes keys.
    is_before_revoke: bool,
    revisions: i64,
}

impl Expected {
    pub(super) fn read(log: &Log, tables: &Tables, crosses_gaps: bool) -> io::Result<Self> {
        let (mut expected, applied) = (Self::default(), tables.applied());
        for index in (applied..log.reach(applied)).map(|before| before + 1) {
            let request = log.request(index)?;
            expected.note_later(&request);
            expected.names.note_later(&request, tables);
            if expected.later_puts.len() >= DEPTH {
                break;
            }
        }

        // One lost entry can change any number of keys, but only one lease, user or role.
        let (mut admission, mut writes) = (Admission::new(tables), 0);
        let (gap, mut following) = (log.gap_before(applied), applied);
        for index in log.indexes_through(applied).rev().take_while(|index| crosses_gaps || *index > gap) {
            let request = log.request(index)?;
            expected.names.note_lost(following - index);
            following = index - 1;

            let is_admitted = admission.undo(&request);
            expected.names.note(&request, is_admitted, tables);
            if index > gap {
                expected.note(&request, is_admitted);
            }
            writes += request.operations().len();
            if writes >= DEPTH {
                break;
            }
        }
        Ok(expected)
    }

    /// Whether the key was deleted for certain, and not put since.
    pub(super) fn is_deleted(&self, key: &[u8]) -> bool {
        self.deleted.contains(key) && !self.keys.contains_key(key)
    }

    fn note_later(&mut self, request: &Request) {
        for write in request.operations() {
            if let Write::Put(put) = write {
                self.later_puts.insert(hash_put(&put.key, &put.value));
            }
        }
    }

    /// Takes the requests backwards, so the first one that is about something decides.
    fn note(&mut self, request: &Request, is_admitted: bool) {
        self.is_before_revoke |= request.lease_revoke.is_some();

        let writes = request.operations();
        let is_unconditional = request.txn.as_ref().is_none_or(|txn| txn.compare.is_empty() && txn.failure.is_empty());
        let is_certain = is_admitted && is_unconditional;
        let guard = request.txn.as_ref().filter(|_| is_admitted).and_then(guard);
        if let Some((key, revision @ 1..)) = guard {
            self.superseded.insert((hash(key), revision));
        }

        for write in writes.iter().rev() {
            match write {
                Write::Put(put) => self.note_put(put, is_certain, guard.filter(|(key, _)| *key == put.key)),
                Write::Delete(range) if is_certain => self.deleted.add(&range.key, &range.end),
                Write::Delete(range) => self.perhaps_deleted.add(&range.key, &range.end),
            }
        }
        self.revisions += i64::from(is_certain && writes.iter().any(|write| matches!(write, Write::Put(_))));
    }

    fn note_put(&mut self, put: &Put, is_certain: bool, guard: Option<(&[u8], i64)>) {
        let (value, required) = (hash_put(&put.key, &put.value), guard.map(|(_, revision)| revision));
        if put.ignore_value {
            self.touched.insert(hash(&put.key));
        }
        let is_origin = is_certain || required.is_some_and(|revision| revision > 0);
        self.puts.entry(value).or_insert(Logged { is_origin, later_revisions: self.revisions });

        if self.keys.contains_key(&put.key) || self.deleted.contains(&put.key) {
            return;
        }
        // After a transaction that creates a key if it does not exist, it exists either way, but with any lease.
        let may_expire = self.is_before_revoke && (put.lease != 0 || !is_certain);
        let left = match required {
            _ if may_expire || self.perhaps_deleted.contains(&put.key) => Key::Unknown,
            _ if is_certain => Key::Value(value),
            Some(0) => Key::Exists,
            _ => Key::Unknown,
        };
        self.keys.insert(put.key.clone(), left);
    }
}

/// The key and its required revision, of a transaction that changes that key if it has this revision, and nothing otherwise.
fn guard(txn: &Txn) -> Option<(&[u8], i64)> {
    let [compare] = txn.compare.as_slice() else { return None };
    let changes_it = txn.success.iter().filter_map(Operation::write).any(|write| match write {
        Write::Put(put) => put.key == compare.key,
        Write::Delete(range) => range.key == compare.key && range.end.is_empty(),
    });
    let only_reads_otherwise = txn.failure.iter().all(|operation| operation.write().is_none());
    compare.requires_revision().filter(|_| changes_it && only_reads_otherwise).map(|revision| (&*compare.key, revision))
}
