//! Finds a leaf that has lost its last write, where the log has lost the entries that would show that. bbolt never changes a
//! leaf in place, so the versions between the stale one and the lost one are in pages that it has freed.

use crate::base::{Base, Database};
use crate::check::DEPTH;
use crate::log::Log;
use crate::record::{Record, hash};
use crate::request::Write;
use crate::tables::{LEASES, ROLES, USERS, fits};
use etcd_database::remains::{self, Element, Survey};
use std::collections::{BTreeSet, HashMap, HashSet};
use std::io;
use std::ops::Bound::{Excluded, Included};
use std::ops::RangeInclusive;

/// The bits of a lease's ID that etcd counts up. Those above stand for the member that has granted it.
const COUNTER: i64 = (1 << 48) - 1;

/// The highest revision in any leaf, if the tree lacks changes up to it. `end` goes from its last record to its revision, which
/// is later if a compaction has removed deleted keys. A transaction that was not finished leaves later leaves too, but only
/// with the writes of entries after the applied one.
pub(crate) fn later_revision(
    database: &Database,
    end: RangeInclusive<i64>,
    applied: u64,
    log: &Log,
) -> io::Result<Option<i64>> {
    let Some(pages) = remains::pages(&database.file)? else { return Ok(None) };
    let ((last, revision), mut changes) = (end.into_inner(), HashMap::new());
    remains::scan(&pages, &mut |leaf| {
        for record in leaf.iter().rev().filter_map(Record::of).take_while(|record| record.name.revision > last) {
            let change = (record.name, record.is_put());
            let newest = changes.entry(hash(record.fields.key)).or_insert(change);
            *newest = change.max(*newest);
        }
        Ok(())
    })?;

    let latest = changes.values().map(|(name, _)| name.revision).max().unwrap_or(last);
    let mut keys: HashSet<u64> = changes.into_iter().filter_map(|(key, (_, is_put))| is_put.then_some(key)).collect();
    let (mut explained, mut later) = (revision, log.indexes_after(applied));
    while explained < latest || !keys.is_empty() {
        let Some(index) = later.next() else { return Ok(Some(latest)) };
        let request = log.request(index)?;
        explained += i64::from(request.writes());
        for write in request.operations() {
            if let Write::Put(put) = write {
                keys.remove(&hash(&put.key));
            }
        }
    }
    Ok(None)
}

/// A lease by which a freed leaf seems later than the leases of a base. That is no proof: the newest lease may have been
/// revoked by a lost entry, and clients may choose IDs in any order.
pub(crate) fn later_lease(base: &Base<'_>, log: &Log) -> io::Result<Option<i64>> {
    let is_open =
        base.buckets.paged.contains_key(LEASES) && !base.has_checksums() && log.lacks_entries_of(base.applied());
    let Some(database) = base.database().filter(|_| is_open) else { return Ok(None) };
    let Some(pages) = remains::pages(&database.file)? else { return Ok(None) };

    let own = Leases(base.buckets.tables.get(LEASES).keys().filter_map(|name| id(name)).collect());
    let mut suspects = BTreeSet::new();
    remains::scan(&pages, &mut |leaf| {
        suspects.extend(Leases::of(leaf).iter().flat_map(|freed| freed.changes_since(&own)));
        Ok(())
    })?;

    for index in log.indexes_after(0) {
        if suspects.is_empty() {
            break;
        }
        let (request, is_later) = (log.request(index)?, index > base.applied());
        let granted = request.lease_grant.map(|grant| grant.id).filter(|_| is_later);
        let revoked = request.lease_revoke.map(|revoke| revoke.id).filter(|id| is_later || !own.0.contains(id));
        if let Some(explained) = granted.or(revoked) {
            suspects.remove(&explained);
        }
    }
    Ok(suspects.pop_first())
}

/// Whether lost entries have changed the users or roles of a base, and bbolt still has another version of one of their
/// leaves. Nothing says which version is the later one.
pub(crate) fn has_other_access(base: &Base<'_>, log: &Log) -> io::Result<bool> {
    let paged = Vec::from_iter([ROLES, USERS].iter().filter_map(|name| base.buckets.paged.get(*name)));
    let is_open = !paged.is_empty() && !base.has_checksums() && log.has_lost_end(base.applied());
    let Some((database, bolt)) = base.source.filter(|_| is_open) else { return Ok(false) };
    if logged_auth_revision(log, base.applied())? == Some(base.buckets.tables.auth_revision()) {
        return Ok(false);
    }

    let mut own = HashSet::new();
    for bucket in &paged {
        Survey::new(&bolt).leaves(bucket, &mut |leaf| {
            own.extend(leaf.first().map(|first| first.offset));
            Ok(())
        })?;
    }

    let Some(pages) = remains::pages(&database.file)? else { return Ok(false) };
    let mut has_other = false;
    remains::scan(&pages, &mut |leaf| {
        let is_of = |name: &&str| leaf.iter().all(|element| fits(name, element.name, element.value));
        has_other |= leaf.first().is_some_and(|first| !own.contains(&first.offset)) && [ROLES, USERS].iter().any(is_of);
        Ok(())
    })?;
    Ok(has_other)
}

/// The auth revision with which the last user before this index has made a request.
fn logged_auth_revision(log: &Log, applied: u64) -> io::Result<Option<u64>> {
    for index in log.indexes_through(applied).rev().take(DEPTH) {
        if let Some(revision @ 1..) = log.request(index)?.header.map(|header| header.auth_revision) {
            return Ok(Some(revision));
        }
    }
    Ok(None)
}

/// The IDs in a leaf, or in the whole bucket.
struct Leases(BTreeSet<i64>);

impl Leases {
    fn of(leaf: &[Element<'_>]) -> Option<Self> {
        let lease = |element: &Element<'_>| id(element.name).filter(|_| fits(LEASES, element.name, element.value));
        leaf.iter().map(lease).collect::<Option<_>>().map(Self)
    }

    /// Whether it lacks a lease, although it has a later one of the same member.
    fn has_revoked(&self, id: i64) -> bool {
        !self.0.contains(&id) && self.0.range((Excluded(id), Included(id | COUNTER))).next().is_some()
    }

    /// Whether a lease is later than all that it has of the same member, and it has some.
    fn is_before(&self, id: i64) -> bool {
        self.0.range(id & !COUNTER..=id | COUNTER).next_back().is_some_and(|last| *last < id)
    }

    /// The leases that were granted or revoked between the bucket and this leaf, unless the leaf is the earlier one.
    fn changes_since(&self, bucket: &Self) -> Vec<i64> {
        let Some((first, last)) = self.0.first().zip(self.0.last()) else { return Vec::new() };
        if self.0.iter().any(|id| bucket.has_revoked(*id)) {
            return Vec::new();
        }
        let granted = self.0.iter().filter(|id| bucket.is_before(**id));
        let revoked = bucket.0.range(first..=last).filter(|id| self.has_revoked(**id));
        granted.chain(revoked).copied().collect()
    }
}

fn id(name: &[u8]) -> Option<i64> {
    name.try_into().ok().map(i64::from_be_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const OTHER: i64 = COUNTER + 1;

    #[test_case(&[2, 4, 6], &[]; "the same")]
    #[test_case(&[2, 4], &[]; "before a grant")]
    #[test_case(&[2, 3, 4, 6], &[]; "before a revocation")]
    #[test_case(&[4, 6], &[]; "one leaf of several")]
    #[test_case(&[2, 4, 6, 7], &[7]; "after a grant")]
    #[test_case(&[2, 6], &[4]; "after a revocation")]
    #[test_case(&[2, 3, 4, 6, 7], &[]; "before the newest and another were revoked")]
    #[test_case(&[2, 4, OTHER + 9], &[]; "with a lease of another member")]
    fn the_order_of_ids_shows_a_later_leaf(leaf: &[i64], changes: &[i64]) {
        let bucket = Leases(BTreeSet::from([2, 4, 6]));
        assert_eq!(Leases(leaf.iter().copied().collect()).changes_since(&bucket), changes);
    }
}
