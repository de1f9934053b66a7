//! Doubts about a base that passes all checks, and that no other file confirms as a whole. Copies of its parts may contradict
//! it, or be missing where a lost write is likely.

use crate::base::{Base, Database};
use crate::log::Log;
use crate::report::Doubts;
use crate::tables::{LEASES, ROLES, USERS};
use crate::{freed, overflow};
use std::io;

/// The files that may have parts of a base.
pub(crate) struct Copies<'a> {
    pub(crate) log: &'a Log,
    /// The backups of this cluster.
    pub(crate) backups: Vec<&'a Base<'a>>,
    /// The backups with other members.
    pub(crate) foreign: Vec<&'a Base<'a>>,
    pub(crate) databases: &'a [&'a Database],
}

impl Copies<'_> {
    pub(crate) fn doubts(&self, base: &Base<'_>) -> io::Result<Option<Doubts>> {
        if base.has_checksums() {
            return Ok(None);
        }
        let backups = [self.backups.as_slice(), &self.foreign].concat();
        let mut doubts = overflow::doubts(base, self.log, &backups, self.databases)?;

        if let Some(note) = self.doubt_of_access(base)? {
            let doubts = doubts.get_or_insert_default();
            doubts.users_may_be_back = true;
            doubts.notes.push(note);
        }
        if let Some(note) = self.doubt_of_leases(base)? {
            doubts.get_or_insert_default().notes.push(note);
        }
        Ok(doubts)
    }

    /// Each change of a user or role makes a revision of the authentication, so a backup with the same one decides.
    fn doubt_of_access(&self, base: &Base<'_>) -> io::Result<Option<String>> {
        let tables = &base.buckets.tables;
        let decides = |backup: &&&Base<'_>| {
            let is_same = backup.buckets.tables.auth_revision() == tables.auth_revision();
            is_same && backup.database().is_some() && backup.fault_of_backup().is_none()
        };
        if let Some(backup) = self.backups.iter().find(decides) {
            let note = format!("{backup} has other users or roles than {base}, with the same auth revision");
            return Ok((backup.buckets.tables.hash_access() != tables.hash_access()).then_some(note));
        }

        if let Some(note) = [ROLES, USERS].iter().find_map(|bucket| self.written_last(base, bucket)) {
            return Ok(Some(note));
        }
        let note = format!("{base} has two versions of its users or roles, and the log does not show which is later");
        Ok(freed::has_other_access(base, self.log)?.then_some(note))
    }

    fn doubt_of_leases(&self, base: &Base<'_>) -> io::Result<Option<String>> {
        let by_leaf = freed::later_lease(base, self.log)?.map(|id| {
            format!("the leases of {base} may be older than its keys: a freed leaf has a change of lease {id:x}")
        });
        Ok(by_leaf.or_else(|| self.written_last(base, LEASES)))
    }

    /// A note if the last transaction has written pages of a bucket, and the log has lost its end. An earlier version of such
    /// a page looks like a change that was taken back.
    fn written_last(&self, base: &Base<'_>, bucket: &str) -> Option<String> {
        let own = base.buckets.paged.get(bucket)?;
        let is_written = base.before_lost_end(self.log)?.buckets.paged.get(bucket) != Some(own);
        is_written
            .then(|| format!("the log has lost its last writes, which would confirm the bucket {bucket} of {base}"))
    }
}
