//! The rows of a finished draft.

use super::spooled::Spool;
use super::successors::Successors;
use crate::bolt::open;
use crate::contents::{Record, key_value, records};
use crate::damage::Damage;
use std::fs::File;
use std::io;

/// A base with all revisions that were added.
pub struct History {
    pub(super) base: File,
    pub(super) added: Spool,
    /// All recorded TTLs, each with the last revision before it that deletes a key. No lease with keys has ended since that.
    pub(super) grants: Spool,
    pub(super) successors: Successors,
}

/// A record of the bucket `key`.
pub(super) struct Row<'a> {
    pub(super) name: &'a [u8],
    pub(super) value: &'a [u8],
    pub(super) revision: i64,
    pub(super) deletes: bool,
    pub(super) lease: i64,
    /// The revision of the next record of its key.
    pub(super) superseded: Option<i64>,
}

impl Row<'_> {
    /// Whether a read at this revision returns it. The empty record that a restore leaves is live too.
    pub(super) fn is_live_at(&self, revision: i64) -> bool {
        !self.deletes && self.revision <= revision && self.superseded.is_none_or(|next| next > revision)
    }
}

impl History {
    /// Visits all records in order.
    pub(super) fn rows(&mut self, mut visit: impl FnMut(&Row<'_>) -> io::Result<()>) -> Result<(), Damage> {
        let mut cursor = self.successors.cursor();
        let mut visit = |Record { revision, deletes }, name: &[u8], value: &[u8]| {
            let found = key_value(value)?;
            let superseded = cursor.next(found.key)?;
            Ok(visit(&Row { name, value, revision, deletes, lease: found.lease, superseded })?)
        };
        records(&open(&self.base)?, &mut visit)?;
        self.added.read(|name, value| visit(Record::of(name)?, name, value))
    }
}
