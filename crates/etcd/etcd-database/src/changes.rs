//! Reads the changes that a database has not compacted yet.

use crate::bolt::open;
use crate::census::StoredLease;
use crate::contents::{Compaction, Record, records};
use crate::damage::Damage;
use crate::tree::visit_bucket;
use std::fs::File;
use std::io;

/// Visits each change from a revision on with its revision, whether it deletes, and its `mvccpb.KeyValue`. Visits none if a compaction
/// may have removed some.
pub fn since(file: &File, first: i64, mut visit: impl FnMut(i64, bool, &[u8]) -> io::Result<()>) -> Result<(), Damage> {
    let bolt = open(file)?;
    if Compaction::read(&bolt)?.revision() >= first {
        return Ok(());
    }
    records(&bolt, &mut |Record { revision, deletes }, _, message| {
        // An empty record marks the first revision after a restore.
        if revision < first || message.is_empty() { Ok(()) } else { Ok(visit(revision, deletes, message)?) }
    })
}

/// Visits the changes of one revision like [`since`], as far as compactions have left them.
pub fn left_of(file: &File, one: i64, mut visit: impl FnMut(bool, &[u8]) -> io::Result<()>) -> Result<(), Damage> {
    records(&open(file)?, &mut |Record { revision, deletes }, _, message| {
        if revision != one || message.is_empty() { Ok(()) } else { Ok(visit(deletes, message)?) }
    })
}

/// Visits the ID and the granted TTL of each lease.
pub fn leases(file: &File, mut visit: impl FnMut(i64, i64) -> io::Result<()>) -> Result<(), Damage> {
    let mut visit = |lease: StoredLease| Ok(visit(lease.id, lease.ttl)?);
    visit_bucket(&open(file)?, b"lease", &mut |_, message| visit(StoredLease::read(message)?)).map(drop)
}
