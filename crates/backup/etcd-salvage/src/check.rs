//! Checks a database before it is trusted. Its pages have no checksums, so the checks are those of its tree, of its
//! history, and against the log.

/// Whether etcd has carried out a request.
mod admission;
/// The revisions between two puts of the log.
mod anchors;
/// The writes before each key's last one.
mod earlier;
/// What the log says that a database contains.
mod expected;
/// The roles and permissions that the log has left.
mod grants;
/// Whether records are a possible history.
mod history;
/// The leases, users and roles that the log has left.
mod names;
/// Sets of key ranges.
mod ranges;

pub(crate) use admission::ROOT;
pub(crate) use earlier::contradiction;
pub(crate) use expected::DEPTH;
pub(crate) use ranges::Ranges;

use crate::log::Log;
use crate::record::{Name, Record, hash, hash_put};
use crate::report::Revisions;
use crate::tables::Tables;
use crate::zeros::{Stored, ZeroedEnds};
use etcd_database::remains::{Element, Hole};
use etcd_facts::key_names::shown;
use expected::{Expected, Key};
use history::History;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fmt::Display;
use std::io;

/// How many keys in doubt are kept.
const MAX_KEYS: usize = 10_000;

/// What is wrong with a database.
#[derive(Clone, Debug, Default)]
pub(crate) struct Flaws {
    /// The first one that was found. The others often follow from it.
    pub(crate) cause: Option<String>,
    /// Where records are missing.
    pub(crate) revisions: Vec<Revisions>,
    pub(crate) keys: BTreeSet<Vec<u8>>,
    /// The names of other buckets that are damaged.
    pub(crate) buckets: BTreeSet<String>,
}

impl Flaws {
    pub(crate) fn add(&mut self, cause: impl Display) {
        self.cause.get_or_insert_with(|| cause.to_string());
    }

    pub(crate) fn in_key(&mut self, key: &[u8], what: impl Display) {
        if self.cause.is_none() {
            self.add(format_args!("the key {} {what}", shown(key)));
        }
        if self.keys.len() < MAX_KEYS {
            self.keys.insert(key.to_vec());
        }
    }

    pub(crate) fn in_revisions(&mut self, first: i64, last: Option<i64>, cause: impl Display) {
        self.add(cause);
        self.revisions.push(Revisions { first, last });
    }

    pub(crate) fn in_bucket(&mut self, bucket: &str, cause: impl Display) {
        match bucket {
            "" => self.add(format_args!("in the list of buckets, {cause}")),
            _ => self.add(format_args!("in the bucket {bucket}, {cause}")),
        }
        self.buckets.insert(bucket.to_owned());
    }

    pub(crate) fn merge(&mut self, other: Self) {
        self.cause = self.cause.take().or(other.cause);
        self.revisions.extend(other.revisions);
        self.keys.extend(other.keys);
        self.buckets.extend(other.buckets);
    }

    /// A hole in the bucket of the keys.
    pub(crate) fn in_hole(&mut self, hole: &Hole) {
        let name = |bound: &Option<Vec<u8>>| Name::parse(bound.as_deref()?);
        let first = name(&hole.from).map_or(1, |from| from.revision);
        let last = name(&hole.before).map(|next| next.revision - i64::from(next.position == 0));
        self.in_revisions(first, last, format_args!("in the bucket key, {}", hole.cause));
    }
}

/// A check that takes the records of a database in order.
pub(crate) struct Check<'a> {
    tables: &'a Tables,
    /// Whether zeros in a value are known to be the client's.
    has_checksums: bool,
    history: History,
    expected: Expected,
    flaws: Flaws,
    /// The revision and the [`hash_put`] of each key that exists, of those that the log has put.
    logged: HashMap<u64, (i64, u64)>,
    /// Keys whose last record so far is wrong. A later record replaces it.
    suspects: BTreeMap<Vec<u8>, &'static str>,
    zeroed_ends: ZeroedEnds,
    /// The last put that the log does not have up to the applied index.
    unlogged: Option<(i64, Vec<u8>)>,
    /// Whether the last put is in the log only after the applied index.
    is_ahead: bool,
}

impl<'a> Check<'a> {
    /// Without a log, only the history is checked.
    pub(crate) fn new(tables: &'a Tables, log: Option<&Log>, has_checksums: bool) -> io::Result<Self> {
        let mut flaws = Flaws::default();
        let logged_term = log.and_then(|log| log.term(tables.applied()));
        // Some releases save the term later than the index.
        if let Some((saved, logged)) = tables.term().zip(logged_term).filter(|(saved, logged)| saved > logged) {
            flaws.add(format_args!(
                "it has applied entry {} with term {saved}, which has term {logged} in the log",
                tables.applied()
            ));
        }

        let expected = log.map(|log| Expected::read(log, tables, !has_checksums)).transpose()?.unwrap_or_default();
        let (logged, suspects, zeroed_ends) = Default::default();
        Ok(Self {
            tables,
            has_checksums,
            history: History::new(tables),
            expected,
            flaws,
            logged,
            suspects,
            zeroed_ends,
            unlogged: None,
            is_ahead: false,
        })
    }

    pub(crate) fn add_leaf(&mut self, leaf: &[Element<'_>]) {
        for (element, stored) in Stored::all_of(leaf) {
            match Record::of(element) {
                Some(record) => self.add(&record, &stored),
                None => {
                    let revision = Name::parse(element.name).map_or(self.history.revision(), |name| name.revision);
                    self.flaws.in_revisions(
                        revision,
                        Some(revision),
                        format_args!("a record of revision {revision} is invalid"),
                    );
                }
            }
        }
    }

    pub(crate) fn add(&mut self, record: &Record<'_>, stored: &Stored<'_>) {
        self.history.add(record, &mut self.flaws);
        let (key, revision) = (record.fields.key, record.name.revision);
        self.suspects.remove(key);
        self.zeroed_ends.forget(key);
        if !record.is_put() {
            self.logged.remove(&hash(key));
            return;
        }

        let put = hash_put(key, record.fields.value);
        let is_logged = self.expected.puts.contains_key(&put);
        if self.expected.keys.contains_key(key) {
            self.logged.insert(hash(key), (revision, put));
        }
        if !is_logged && !self.expected.touched.contains(&hash(key)) {
            self.unlogged = Some((revision, key.to_vec()));
        }
        self.is_ahead = !is_logged && self.expected.later_puts.contains(&put);

        self.zeroed_ends.add(key, stored);
        if is_logged || self.has_checksums {
            self.zeroed_ends.forget(key);
        } else if stored.has_zeroed_sector() {
            self.suspects.insert(key.to_vec(), "has a whole sector of zeros in its value");
        }
        if let Some(fault) = self.fault_if_last(record) {
            self.suspects.insert(key.to_vec(), fault);
        }
    }

    /// Returns the revision of the database, and its flaws.
    pub(crate) fn finish(mut self) -> (i64, Flaws) {
        let revision = self.history.revision();
        for (key, fault) in &self.suspects {
            self.flaws.in_key(key, fault);
        }
        for key in self.zeroed_ends.keys() {
            self.flaws.in_key(key, "has a value that ends in a sector of zeros");
        }
        for (bucket, difference) in &self.expected.names.wrong {
            self.flaws.in_bucket(bucket, difference);
        }
        self.check_logged_keys(revision);
        (revision, self.flaws)
    }

    /// What is wrong with a put if its key has no later record.
    fn fault_if_last(&self, record: &Record<'_>) -> Option<&'static str> {
        let (key, lease) = (record.fields.key, record.fields.lease);
        if lease != 0 && !self.tables.has_lease(lease) {
            Some("has a lease that does not exist")
        } else if self.expected.is_deleted(key) {
            Some("exists, although the log has deleted it")
        } else if self.expected.superseded.contains(&(hash(key), record.name.revision)) {
            Some("lacks a change that the log has")
        } else {
            None
        }
    }

    fn check_logged_keys(&mut self, revision: i64) {
        // The first revision that is known to come from the log. All later ones do too.
        let mut first_logged = i64::MAX;
        let mut needed = 0;
        for (key, left) in &self.expected.keys {
            let found = self.logged.get(&hash(key));
            match (left, found) {
                (Key::Exists | Key::Value(_), None) => {
                    self.flaws.in_key(key, "is missing, although the log has put it");
                }
                (Key::Value(value), Some((_, put))) if value != put => {
                    self.flaws.in_key(key, "has another value than the log has put");
                }
                _ => {}
            }

            let Some((changed, put)) = found else { continue };
            if let Some(logged) = self.expected.puts.get(put).filter(|logged| logged.is_origin) {
                first_logged = first_logged.min(*changed);
                needed = needed.max(changed + logged.later_revisions);
            }
        }

        if needed > revision {
            let cause = format_args!("it ends at revision {revision}, although it has applied writes up to {needed}");
            self.flaws.in_revisions(revision + 1, None, cause);
        }
        if let Some((changed, key)) =
            self.unlogged.as_ref().filter(|(changed, _)| self.is_ahead || *changed > first_logged)
        {
            self.flaws.in_key(key, format_args!("has a value at revision {changed} that no applied entry has put"));
        }
    }
}
