//! Tells a change from another one with the same revisions, as a restore or a recreated cluster brings them about.
//!
//! A fingerprint covers the selected keys before and after the change. It is a part of commands, so a value adds only 16 bits to it.

use crate::changes::VersionWalk;
use crate::listing::{KeyListing, checksum};
use crate::selector::Selector;
use etcd_database::StoredKeys;
use etcd_errors::Failure;
use etcd_facts::changes::{Basis, Changes};
use std::collections::HashMap;
use std::num::Wrapping;

/// The digest of a set of keys. It is a sum, so their order does not matter.
type Digest = Wrapping<u32>;

fn of_key(key: &[u8], mod_revision: i64, checksum: u16) -> Digest {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(key);
    hasher.update(&mod_revision.to_le_bytes());
    hasher.update(&checksum.to_le_bytes());
    // A CRC is linear, so without this, two keys that swap their values could have the same sum.
    let mixed = hasher.finalize().wrapping_mul(0x9E37_79B1);
    Wrapping(mixed ^ (mixed >> 15))
}

fn written([before, after]: [Digest; 2]) -> String {
    format!("{:08x}", before.0.rotate_left(16) ^ after.0)
}

/// The fingerprint of the change from one listing to another.
#[must_use]
pub fn of_listings(listings: [&KeyListing; 2]) -> String {
    written(
        listings.map(|listing| {
            listing.keys.iter().map(|(key, entry)| of_key(key, entry.mod_revision, entry.checksum)).sum()
        }),
    )
}

/// The fingerprint of the change from one set of keys to another, as far as they are selected.
pub(crate) fn of_keys(states: [&StoredKeys; 2], selector: &Selector<'_>) -> String {
    written(states.map(|keys| {
        let selected = keys.iter().filter(|(key, _)| selector.has(key));
        selected.map(|(key, stored)| of_key(key, stored.mod_revision, checksum(&stored.value))).sum()
    }))
}

/// The undo of one row of a history.
struct Row<'a> {
    selector: Selector<'a>,
    /// The revision before it, and its last one.
    revisions: [i64; 2],
    /// The digests of its keys at those revisions.
    digests: [Digest; 2],
}

/// Gives each row that was read from these versions its fingerprint, in one pass.
///
/// # Errors
///
/// If they cannot be read.
pub(crate) fn add_to_rows(changes: &mut Changes, walk: &VersionWalk<'_>) -> Result<(), Failure> {
    let events = changes.events.iter_mut().filter_map(|event| {
        Some((event.scope.as_ref()?.selection(event.revision), [event.revision - 1, event.revision], &mut event.basis))
    });
    let deletions = changes.deletions.iter_mut();
    let deletions = deletions.map(|row| (row.scope.selection(row.last), [row.before, row.last], &mut row.basis));
    let (undos, bases): (Vec<_>, Vec<_>) =
        events.chain(deletions).map(|(selection, revisions, basis)| ((selection, revisions), basis)).unzip();
    let rows = undos.iter().map(|(selection, revisions)| {
        Ok(Row { selector: Selector::new(selection)?, revisions: *revisions, digests: Default::default() })
    });
    let mut rows = rows.collect::<Result<Vec<_>, Failure>>()?;

    if rows.is_empty() {
        return Ok(());
    }

    let mut present: HashMap<Vec<u8>, Digest> = HashMap::new();
    walk(&mut |revision, key, put| {
        let mut selecting = rows.iter_mut().filter(|row| row.selector.has(key)).peekable();
        if selecting.peek().is_none() {
            return;
        }
        let new = put.map_or(Wrapping(0), |put| of_key(key, revision, checksum(put.value)));
        let old = present.insert(key.to_vec(), new).unwrap_or_default();
        let states = selecting.flat_map(|row| row.revisions.iter().zip(&mut row.digests));
        states.filter(|(last, _)| revision <= **last).for_each(|(_, digest)| *digest += new - old);
    })?;

    for (basis, row) in bases.into_iter().zip(rows) {
        *basis = Basis::Fingerprint(written(row.digests));
    }
    Ok(())
}
