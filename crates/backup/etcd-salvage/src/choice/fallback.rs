//! The partial results, for which no sound base is left: from the backup that a restore has started from, or from the
//! remains of damaged databases.

use super::{Choice, Made, unreadable};
use crate::base::{Base, Holder};
use crate::belonging::LoggedPuts;
use crate::remains::Remains;
use crate::report::Doubts;
use crate::tables::{MEMBERS, REMOVED};
use etcd_errors::{Failure, refused};
use itertools::Itertools;
use std::io;

impl<'a> Choice<'a> {
    /// A backup has no holes, so it is preferred if the damaged databases agree with its result.
    pub(super) fn make_without_base(&self) -> Result<Made, Failure> {
        let remains = self.gather_remains().map_err(unreadable)?;
        if let Some((backup, restored_at)) = self.restored_backup().map_err(unreadable)? {
            let made = self.make_from_restored(backup, restored_at)?;
            if remains.is_none() || self.members_agree_with(&made)? {
                return Ok(made);
            }
        }

        let Some((first, remains)) = remains else {
            return Err(refused!(NoData;
                "no key can be read, and the log does not go back to the start of the cluster or to a backup: {}; add \
                 the data directories of the other members, or a backup", self.damage.iter().chain(&self.missing).join("; ")));
        };
        self.replay.run(&remains.tables, remains.size(), |loader| remains.copy_records(loader))?;
        let (_, flaws) = self.read_result(|result| result.check(self.log, None))?;
        let (base, applied) = (format!("what is left of {first}"), remains.tables.applied());
        Ok(Made { base, applied, used: Vec::new(), confirmed_by: None, doubts: Some(remains.doubts(flaws)) })
    }

    /// The newest database leads, and the others fill its holes. Returns its name too.
    fn gather_remains(&self) -> io::Result<Option<(String, Remains<'a>)>> {
        let of_members = self.bases.iter().filter(|base| !base.has_checksums());
        let base = of_members.max_by_key(|base| (base.applied(), !base.is_older));
        let mut databases = self.databases.clone();
        databases.sort_by_key(|database| base.and_then(Base::database).is_none_or(|first| first.path != database.path));

        let Some(first) = databases.first().map(|database| database.name.clone()) else { return Ok(None) };
        Ok(Remains::gather(databases, base, self.log)?.map(|remains| (first, remains)))
    }

    /// The latest copy from before the restore with which the log starts, and the index that this restore has set.
    fn restored_backup(&self) -> io::Result<Option<(&Base<'a>, u64)>> {
        let Some(restored_at) = self.log.restored_at() else { return Ok(None) };
        let puts = LoggedPuts::through(self.log, self.log.end())?;

        let mut candidates = Vec::new();
        for base in self.bases.iter().chain(&self.foreign) {
            let is_backup = base.database().is_some_and(|database| database.holder == Holder::Backup);
            let is_earlier = base.precedes_restore || base.is_taken_before_its_entry;
            let is_candidate = !base.is_older && (is_earlier || is_backup && !puts.shared_with(base)?.last);
            if is_candidate && base.fault_of_backup().is_none() {
                candidates.push((base.last_revision()?, base));
            }
        }
        Ok(candidates.into_iter().max_by_key(|(revision, _)| *revision).map(|(_, base)| (base, restored_at)))
    }

    /// Does to a backup what a restore does, and applies the whole log.
    fn make_from_restored(&self, backup: &Base<'_>, restored_at: u64) -> Result<Made, Failure> {
        let mut tables = backup.buckets.tables.clone();
        tables.set_applied(restored_at, Some(1));
        tables.get_mut(MEMBERS).clear();
        tables.get_mut(REMOVED).clear();
        for index in self.log.indexes_through(restored_at) {
            let entry = self.log.entry(index).map_err(unreadable)?;
            entry.conf_change().iter().for_each(|change| tables.change_members(change));
        }
        self.replay.run(&tables, backup.size(), |loader| backup.copy_records(loader))?;

        let note = format!(
            "the log starts with a restore, and does not say of which snapshot: the result is right only if that was \
             {backup}, and if the restore did not bump the revision; otherwise, salvage with the snapshot that was restored"
        );
        let doubts = Doubts { deleted_keys_may_be_back: true, users_may_be_back: true, ..Doubts::noting(note) };
        Ok(Made {
            base: backup.to_string(),
            applied: restored_at,
            used: Vec::new(),
            confirmed_by: None,
            doubts: Some(doubts),
        })
    }

    /// Whether the members' databases have records of the result, and no others.
    fn members_agree_with(&self, made: &Made) -> Result<bool, Failure> {
        let (records, mut equal) = (self.records(made)?, 0);
        for base in self.bases.iter().filter(|base| base.is_current()) {
            let comparison = records.compare(base).map_err(unreadable)?;
            if self.contradicts(made, base, &comparison) {
                return Ok(false);
            }
            equal += comparison.equal;
        }
        Ok(equal > 0)
    }
}
