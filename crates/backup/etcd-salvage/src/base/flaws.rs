//! Finds the flaws of a base.

use super::{Base, Database, Holder};
use crate::check::{Check, Flaws};
use crate::freed;
use crate::log::Log;
use crate::request::Alarm;
use std::io;

impl Base<'_> {
    /// What its SHA-256 or its tree shows to be wrong, if it is a backup.
    pub(crate) fn fault_of_backup(&self) -> Option<String> {
        let backup = self.database().filter(|database| database.holder == Holder::Backup)?;
        let failure = etcd_database::verify_with(&backup.path, "it", false, |_| Ok(())).err()?;
        Some(failure.cause.unwrap_or(failure.msg))
    }

    /// Reads all of it, and returns its revision and its flaws. `member` is the ID of the member that has it.
    pub(crate) fn check(&self, log: &Log, member: Option<u64>) -> io::Result<(i64, Flaws)> {
        let (tables, mut flaws) = (&self.buckets.tables, Flaws::default());
        let Some(database) = self.database() else { return Ok((1, flaws)) };
        if let Some(fault) = self.fault_of_backup() {
            flaws.add(fault);
            return Ok((0, flaws));
        }

        for (bucket, hole) in &self.buckets.holes {
            flaws.in_bucket(bucket, &hole.cause);
        }
        for bucket in self.buckets.zeroed.iter().filter(|_| !self.has_checksums()) {
            flaws.in_bucket(bucket, "an entry ends in a sector of zeros");
        }
        if tables
            .alarms()
            .any(|alarm| alarm.kind == Alarm::CORRUPT && [member, Some(0)].contains(&Some(alarm.member_id)))
        {
            flaws.add("it has the alarm CORRUPT: the cluster has found that its data differs");
        }

        let mut check = Check::new(tables, Some(log), self.has_checksums())?;
        let holes = self.leaves(&mut |leaf| {
            check.add_leaf(leaf);
            Ok(())
        })?;
        holes.iter().for_each(|hole| flaws.in_hole(hole));

        let (revision, found) = check.finish();
        flaws.merge(found);
        if flaws.cause.is_none() && !self.has_checksums() && log.lacks_entries_of(self.applied()) {
            self.check_without_log(database, revision, log, &mut flaws)?;
        }
        Ok((revision, flaws))
    }

    /// A page that has lost its last write puts the keys at another moment than the leases and users. Without the entries
    /// that have made its last revisions, only the pages that bbolt has freed show that.
    fn check_without_log(&self, database: &Database, revision: i64, log: &Log, flaws: &mut Flaws) -> io::Result<()> {
        let lacks_last = log.term(self.applied()).is_none();
        if self.is_older && lacks_last {
            flaws.add("the log lacks the entries that would confirm it");
            return Ok(());
        }

        let last = self.last_revision()?.unwrap_or(1);
        if let Some(latest) = freed::later_revision(database, last..=revision, self.applied(), log)? {
            flaws.add(format_args!("it ends at revision {last}, although one of its pages has {latest}"));
        }

        // Free pages may be from before a restore, which counts the entries from 0 again.
        let applied = Base::all_of(database).unwrap_or_default().iter().map(Base::applied).max();
        if let Some(applied) = applied.filter(|applied| lacks_last && *applied > self.applied()) {
            flaws.add(format_args!(
                "it has applied entry {}, although its older meta page has {applied}",
                self.applied()
            ));
        }
        Ok(())
    }
}
