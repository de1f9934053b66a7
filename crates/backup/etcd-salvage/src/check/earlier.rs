//! Whether a sound base has the earlier writes of the log, and not only each key's last one.
//!
//! etcd skips the entries up to the index of its database, whatever that database has. The later entries then hide that the two did not
//! fit. What still shows it is a put without its record, a record without its put, or a client that has seen a revision which the key never had.

use super::admission::Admission;
use super::anchors::{self, Anchor};
use super::expected::DEPTH;
use crate::base::Base;
use crate::log::Log;
use crate::record::{Record, hash, hash_put};
use crate::request::{Request, Write};
use etcd_facts::key_names::shown;
use std::collections::{HashMap, HashSet};
use std::io;

/// What an entry says about a key, by [`hash`].
#[derive(Clone, Copy, Debug)]
enum Claim {
    /// It got this value, by [`hash_put`].
    Put { key: u64, put: u64 },
    /// A client has read it with this revision.
    Read { key: u64, revision: i64 },
    /// It may have been put or deleted.
    Changed { key: u64 },
    /// Any key may have been deleted.
    RangeDeleted,
    /// So many entries are lost here, so any key may have been put or deleted.
    Gap { lost: u64 },
}

/// What the entries after one of them show, up to the end of the base.
struct Later {
    /// The revision of the next put whose record is known. Up to there, the log has all writes.
    known_until: i64,
    /// The keys that may have been changed again before the revision of the compaction. `None` for all.
    superseded: Option<HashSet<u64>>,
}

/// A record of a key. A deletion has no put.
#[derive(Clone, Copy, Debug)]
struct Change {
    revision: i64,
    put: Option<u64>,
    /// The revision at which the key was created.
    created: i64,
}

/// The last entries that a base has applied, and its records of their keys.
#[derive(Default)]
struct Earlier {
    /// With their indexes, the latest one first.
    claims: Vec<(u64, Claim)>,
    /// How many entries may have made each put, in any branch.
    requested: HashMap<u64, u32>,
    /// For each key, in order.
    changes: HashMap<u64, Vec<Change>>,
    /// The keys that were put without a value, which keeps the one they have.
    touched: HashSet<u64>,
    /// The keys that they may have deleted. `None` for all.
    deleted: Option<HashSet<u64>>,
    /// How many of them may have put each key, if they are all entries of a cluster that started empty.
    all_puts: Option<HashMap<u64, u64>>,
    /// A key that has had more versions than that.
    older_key: Option<Vec<u8>>,
    /// The revisions with a put that none of these entries has made, in order.
    unlogged: Vec<i64>,
    /// Whether one of these entries has made a put of the base.
    has_logged_put: bool,
    /// Whether its cluster started empty, and the claims go back to that start.
    reads_from_empty: bool,
    compacted: i64,
}

/// Says how the base contradicts an entry that it has applied.
pub(crate) fn contradiction(base: &Base<'_>, log: &Log) -> io::Result<Option<String>> {
    let mut earlier =
        Earlier { compacted: base.buckets.tables.compacted(), deleted: Some(HashSet::new()), ..Earlier::default() };
    earlier.read_claims(base, log)?;
    earlier.read_changes(base)?;
    if let Some(key) = &earlier.older_key {
        return Ok(Some(format!("{} has had more versions in {base} than the whole log has put", shown(key))));
    }
    if let Some(excess) = earlier.excess(base.applied()) {
        return Ok(Some(format!("{base} has {excess}")));
    }

    let Some((index, claim)) = earlier.first_contradicted() else { return Ok(None) };

    let request = log.request(index)?;
    Ok(Some(match claim {
        Claim::Read { revision, .. } => {
            let key = request.txn.as_ref().map(|txn| shown(&txn.compare[0].key)).unwrap_or_default();
            format!(
                "a client has read {key} with revision {revision}, by entry {index}, which that key never had in {base}"
            )
        }
        _ => format!("{base} lacks the put of {} in entry {index}", shown(&request.put.unwrap_or_default().key)),
    }))
}

impl Earlier {
    fn read_claims(&mut self, base: &Base<'_>, log: &Log) -> io::Result<()> {
        let (mut admission, mut following) = (Admission::new(&base.buckets.tables), base.applied());
        self.reads_from_empty = log.starts_empty() && following <= DEPTH as u64;
        self.all_puts = (self.reads_from_empty && log.reach(0) >= following).then(HashMap::new);

        for index in log.indexes_through(base.applied()).rev().take(DEPTH) {
            if index < following {
                self.claims.push((index, Claim::Gap { lost: following - index }));
                self.deleted = None;
            }
            following = index - 1;

            let request = log.request(index)?;
            self.note_deletions(&request);
            let is_admitted = admission.undo(&request);
            self.claims.extend(claim_of(&request).filter(|_| is_admitted).map(|claim| (index, claim)));
            for write in request.operations() {
                let claim = match write {
                    Write::Put(put) => {
                        *self.requested.entry(hash_put(&put.key, &put.value)).or_default() += 1;
                        self.all_puts.iter_mut().for_each(|all| *all.entry(hash(&put.key[..])).or_default() += 1);
                        self.touched.extend(put.ignore_value.then(|| hash(&put.key[..])));
                        Claim::Changed { key: hash(&put.key[..]) }
                    }
                    Write::Delete(range) if range.end.is_empty() => Claim::Changed { key: hash(&range.key[..]) },
                    Write::Delete(_) => Claim::RangeDeleted,
                };
                self.claims.push((index, claim));
            }
        }
        Ok(())
    }

    fn note_deletions(&mut self, request: &Request) {
        for write in request.operations() {
            match (write, &mut self.deleted) {
                (Write::Delete(range), Some(keys)) if range.end.is_empty() => _ = keys.insert(hash(&range.key[..])),
                (Write::Delete(_), deleted) => *deleted = None,
                (Write::Put(_), _) => {}
            }
        }
        if request.lease_revoke.is_some() {
            self.deleted = None;
        }
    }

    fn read_changes(&mut self, base: &Base<'_>) -> io::Result<()> {
        for (_, claim) in &self.claims {
            if let Claim::Put { key, .. } | Claim::Read { key, .. } = claim {
                self.changes.entry(*key).or_default();
            }
        }
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                let (key, revision) = (hash(record.fields.key), record.name.revision);
                let put = record.is_put().then(|| hash_put(record.fields.key, record.fields.value));
                if let Some(changes) = self.changes.get_mut(&key) {
                    changes.push(Change { revision, put, created: record.fields.create_revision });
                }
                if self.all_puts.as_ref().is_some_and(|all| record.fields.version > all.get(&key).copied().unwrap_or(0))
                {
                    self.older_key.get_or_insert_with(|| record.fields.key.to_vec());
                }
                let is_logged = put.is_some_and(|put| self.requested.contains_key(&put)) || self.touched.contains(&key);
                self.has_logged_put |= is_logged;
                if put.is_some() && !is_logged && self.unlogged.last() != Some(&revision) {
                    self.unlogged.push(revision);
                }
            }
            Ok(())
        })
        .map(drop)
    }

    /// What the base has that neither the log nor its gaps explain.
    fn excess(&self, applied: u64) -> Option<String> {
        let newest = self.newest_revisions();
        if let Some(revision) = self.unlogged.last().filter(|last| **last >= self.latest_start(&newest)) {
            return Some(anchors::used_by_log(*revision));
        }

        let has_gap = self.claims.iter().any(|(_, claim)| matches!(claim, Claim::Gap { .. }));
        let is_unrelated = has_gap && !self.unlogged.is_empty() && !self.has_logged_put;
        anchors::excess(&self.anchors(applied, &newest), &self.unlogged)
            .or_else(|| is_unrelated.then(|| "no put that shows that it has run with this log, which has a gap".into()))
    }

    /// The entries whose revisions are known, the latest one first.
    fn anchors(&self, applied: u64, newest: &HashMap<u64, i64>) -> Vec<Anchor> {
        let mut anchors = vec![Anchor { index: applied + 1, revision: None, lost_after: 0 }];
        let mut lost_after = 0;
        for (index, claim) in self.claims.iter().copied() {
            match claim {
                Claim::Gap { lost } => lost_after += lost,
                // A value that was put several times, or kept by a later put, does not show which record is this one's.
                Claim::Put { key, put } if self.requested[&put] == 1 && !self.touched.contains(&key) => {
                    anchors.extend(newest.get(&put).map(|found| Anchor { index, revision: Some(*found), lost_after }));
                }
                _ => {}
            }
        }
        anchors.extend(self.reads_from_empty.then_some(Anchor { index: 0, revision: Some(1), lost_after }));
        anchors
    }

    /// The revision of the last record of each put.
    fn newest_revisions(&self) -> HashMap<u64, i64> {
        self.changes.values().flatten().filter_map(|change| Some((change.put?, change.revision))).collect()
    }

    /// The revision of the first record of each put.
    fn oldest_revisions(&self) -> HashMap<u64, i64> {
        let oldest_last = self.changes.values().flat_map(|changes| changes.iter().rev());
        oldest_last.filter_map(|change| Some((change.put?, change.revision))).collect()
    }

    /// The highest revision that the first put after the last gap can have made. Each put makes one, and the log has all later writes.
    fn latest_start(&self, newest: &HashMap<u64, i64>) -> i64 {
        let claims = self.claims.iter().map(|(_, claim)| claim).take_while(|claim| !matches!(claim, Claim::Gap { .. }));
        claims.fold(i64::MAX, |next, claim| match claim {
            Claim::Put { put, .. } => newest.get(put).map_or(next - 1, |revision| (next - 1).min(*revision)),
            _ => next,
        })
    }

    fn first_contradicted(&self) -> Option<(u64, Claim)> {
        let revisions = self.oldest_revisions();
        // A compaction removes the records of a key from its oldest on. So one that the log has not made must not be left before a later one.
        let oldest_unlogged = |changes: &Vec<Change>| {
            let is_unlogged = |change: &&Change| change.put.is_some_and(|put| !self.requested.contains_key(&put));
            changes.iter().find(is_unlogged).map_or(i64::MAX, |change| change.revision)
        };
        let unlogged: HashMap<u64, i64> = self.changes.iter().map(|(key, all)| (*key, oldest_unlogged(all))).collect();

        let mut later = Later { known_until: i64::MAX, superseded: Some(HashSet::new()) };
        self.claims.iter().copied().find(|(_, claim)| match *claim {
            Claim::Put { key, put } if !revisions.contains_key(&put) => {
                let is_superseded = later.superseded.as_ref().is_none_or(|keys| keys.contains(&key));
                self.compacted <= 0 || !is_superseded || unlogged[&key] < later.known_until
            }
            Claim::Read { key, revision } => self.never_had(key, revision),
            _ => {
                self.pass(*claim, &revisions, &mut later);
                false
            }
        })
    }

    /// Moves to the time before a claim that the base does not contradict.
    fn pass(&self, claim: Claim, revisions: &HashMap<u64, i64>, later: &mut Later) {
        match claim {
            // A value that was put several times does not show which record is this one's.
            Claim::Put { put, .. } if self.requested[&put] == 1 => {
                later.known_until = revisions[&put];
                if later.known_until >= self.compacted {
                    later.superseded = Some(HashSet::new());
                }
            }
            Claim::Changed { key } => later.superseded.iter_mut().for_each(|keys| _ = keys.insert(key)),
            Claim::RangeDeleted => later.superseded = None,
            Claim::Gap { .. } => *later = Later { known_until: 0, superseded: None },
            Claim::Put { .. } | Claim::Read { .. } => {}
        }
    }

    fn never_had(&self, key: u64, revision: i64) -> bool {
        let changes = &self.changes[&key];
        let found = changes.binary_search_by_key(&revision, |change| change.revision);
        let was_kept = self.deleted.as_ref().is_some_and(|keys| !keys.contains(&key));
        let has_whole_log = self.all_puts.is_some();
        let precedes_key = was_kept && changes.first().map_or(has_whole_log, |oldest| revision < oldest.created);
        found.is_err_and(|older| older > 0 || revision > self.compacted || precedes_key)
    }
}

fn claim_of(request: &Request) -> Option<Claim> {
    if let Some(put) = &request.put {
        return Some(Claim::Put { key: hash(&put.key[..]), put: hash_put(&put.key, &put.value) });
    }
    let compare = request.txn.as_ref()?.compare.first()?;
    let revision = compare.requires_revision().filter(|revision| *revision > 0)?;
    Some(Claim::Read { key: hash(&compare.key[..]), revision })
}
