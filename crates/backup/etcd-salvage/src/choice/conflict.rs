//! Holds a result against each database and backup that it was not made from. A result is complete only if it has all
//! their writes, or if something explains why it lacks them.

use super::{Choice, Made, unreadable};
use crate::base::{Base, Database, Holder};
use crate::belonging::{self, LoggedPuts};
use crate::check;
use crate::comparison::{Comparison, Records};
use crate::log::Log;
use crate::report::{Doubts, counted};
use crate::unproved;
use etcd_errors::Failure;
use itertools::Itertools;
use std::io;

/// A member's database with writes that the log does not make. The salvage starts again from that database.
#[derive(Debug)]
pub(crate) struct Conflict {
    /// The position of its directory in the request.
    pub(crate) number: usize,
    /// The index after which the log continues it, if the log does.
    pub(crate) continued_after: Option<u64>,
    /// Whether it is proved that the cluster had the state of that database, with the later entries.
    pub(crate) was_served: bool,
    pub(crate) sentence: String,
}

impl<'a> Choice<'a> {
    /// Returns the database that has to replace the result. Other contradictions are noted.
    pub(super) fn hold_against_others(&mut self, made: &mut Made) -> Result<Option<Conflict>, Failure> {
        let is_evidence = |base: &Base<'_>| base.database().is_some() && !base.is_older;
        let others = self.bases.iter().positions(is_evidence).filter(|position| !made.used.contains(position));
        let (mut members, backups): (Vec<_>, Vec<_>) = others.partition(|position| self.bases[*position].is_current());
        // A database that has been kept after a conflict is the only one.
        members.retain(|_| !self.log.is_overruled());

        if !members.is_empty() || !backups.is_empty() {
            let records = self.records(made)?;
            for position in members {
                if let Some(conflict) = self.hold_against_member(made, position, &records).map_err(unreadable)? {
                    return Ok(Some(conflict));
                }
            }
            for position in backups {
                self.hold_against_backup(made, position, &records).map_err(unreadable)?;
            }
        }

        self.hold_against_foreign(made)?;
        if self.log.is_contradicted() && !self.was_served(made).map_err(unreadable)? {
            let note =
                "the member may have gone on with a database that had other writes than its log, and that is lost";
            made.doubt(Doubts::noting(note.to_owned()));
        }
        if let Some(mismatch) = self.mismatch_with_log(made)? {
            // Where one start had a database that did not fit, a later one may have had yet another.
            let seen = self.furthest(made).map(|base| self.has_unseen_writes(base));
            match seen.unwrap_or_else(|| self.writes_after_a_start(made.applied)).map_err(unreadable)? {
                true => made.doubt(Doubts::noting(mismatch)),
                false => self.missing.push(mismatch),
            }
        }
        Ok(None)
    }

    /// Says what shows that the base of the result has not always run with this log.
    fn mismatch_with_log(&self, made: &Made) -> Result<Option<String>, Failure> {
        if let Some(base) = made.used.first().map(|position| &self.bases[*position])
            && belonging::is_older_than_log(base, self.log).map_err(unreadable)?
        {
            return Ok(Some(format!(
                "{base} has keys from before the start of the log, so an earlier log is gone, perhaps with acknowledged writes"
            )));
        }

        let Some(base) = self.furthest(made).filter(|_| !self.log.is_overruled()) else { return Ok(None) };
        let sign = match self.contradiction_with(base).map_err(unreadable)? {
            None => self.transaction_applied_again(made)?,
            contradiction => contradiction,
        };
        Ok(sign.map(|sign| {
            format!("{sign}: etcd may have been started with a database that did not fit the log, and have lost writes")
        }))
    }

    /// How this base contradicts the log, or an earlier backup that has run with it. That has records which may be compacted since.
    fn contradiction_with(&self, base: &Base<'_>) -> io::Result<Option<String>> {
        if let Some(contradiction) = check::contradiction(base, self.log)? {
            return Ok(Some(contradiction));
        }

        let is_earlier = |other: &&Base<'_>| other.applied() < base.applied() && !other.is_taken_before_its_entry;
        for backup in self.bases.iter().filter(is_earlier).filter(|other| is_backup(other)) {
            if backup.fault_of_backup().is_none()
                && LoggedPuts::through(self.log, backup.applied())?.shared_with(backup)?.any
                && let Some(contradiction) = check::contradiction(backup, self.log)?
            {
                return Ok(Some(contradiction));
            }
        }
        Ok(None)
    }

    /// A second member's database rules that out, and so does a backup for the starts after it.
    fn transaction_applied_again(&self, made: &Made) -> Result<Option<String>, Failure> {
        let (members, backups): (Vec<_>, Vec<_>) =
            made.used.iter().map(|position| &self.bases[*position]).partition(|base| base.is_current());
        if self.log.restored_at().is_none() || members.len() > 1 {
            return Ok(None);
        }

        let last_start = backups.into_iter().map(Base::applied).min().unwrap_or(u64::MAX);
        self.read_result(|result| unproved::applied_again(last_start, self.log, result))
    }

    /// The records of the result.
    pub(super) fn records(&self, made: &Made) -> Result<Records<'a>, Failure> {
        let revisions = made.used.iter().filter_map(|position| Some(self.checked.get(position)?.0));
        let logged_after = if belonging::has_all_writes(self.log) { 0 } else { revisions.min().unwrap_or(i64::MAX) };
        self.read_result(|result| Records::of(result, self.log, logged_after))
    }

    /// Whether a member's database has writes that the result should have, and lacks.
    pub(super) fn contradicts(&self, made: &Made, base: &Base<'_>, comparison: &Comparison) -> bool {
        let covers_it = self.log.reach(made.applied) >= base.applied();
        comparison.is_other_history() || (covers_it && comparison.later_revision.is_some())
    }

    fn hold_against_member(
        &mut self,
        made: &mut Made,
        position: usize,
        records: &Records<'_>,
    ) -> io::Result<Option<Conflict>> {
        let (log, base) = (self.log, &self.bases[position]);
        let comparison = records.compare(base)?;
        if !self.contradicts(made, base, &comparison) && !is_unexplained(base, log, &comparison)? {
            return Ok(None);
        }

        let sentence = format!("{base} has writes that the result lacks, and is not used");
        if self.rests_on_member(made) {
            self.missing.push(sentence);
            return Ok(None);
        }

        let shared = LoggedPuts::through(log, base.applied())?.shared_with(base)?;
        if !shared.any && self.rests_on_backup_of_log(made)? {
            made.doubt(Doubts::noting(format!(
                "{sentence}: it has none of the writes of the log, unlike {}",
                made.base
            )));
            return Ok(None);
        }

        let has_passed = self.checked.get(&position).is_some_and(|(_, is_sound)| *is_sound);
        let continued_after = (shared.last || has_passed).then(|| base.applied());
        let sentence = if continued_after.is_some() {
            format!(
                "{base} has other writes than the log up to entry {}, as after a start with a log that was deleted or \
                 cut, or with another database: the result is made from the database, and lacks the writes that only the \
                 log or a former one had; to make it from the log, salvage a copy of the directory without that database",
                base.applied()
            )
        } else {
            let writes = counted(log.count_after(0)?.1, "write", "writes");
            format!(
                "{base} and the log have different histories, and the result is made from the database; to make it from \
                 the log, which has {writes}, salvage a copy of the directory without that database"
            )
        };
        // A backup with a later entry shows that the member has gone on, perhaps with another database.
        let is_latest = self.bases.iter().all(|other| other.applied() <= base.applied());
        let was_served = is_latest && shared.last && comparison.different > 0;
        let number = base.database().and_then(Database::directory);
        Ok(number.map(|number| Conflict { number, continued_after, was_served, sentence }))
    }

    /// A backup from before the start of the log may have writes that a restore has taken back on purpose.
    fn hold_against_backup(&mut self, made: &mut Made, position: usize, records: &Records<'_>) -> io::Result<()> {
        let (log, base) = (self.log, &self.bases[position]);
        if base.is_taken_before_its_entry {
            let applied = base.applied();
            self.damage.push(format!("{base} cannot be used: it was taken before the log had its entry {applied}"));
        }
        if !log.starts_empty() && belonging::is_taken_before(base, log, log.indexes_after(0))? {
            return Ok(());
        }

        let comparison = records.compare(base)?;
        let is_other_history = comparison.is_other_history() || base.is_taken_before_its_entry;
        let is_later = comparison.later_revision.is_some() || base.applied() > log.end();
        if !(is_other_history || is_later) || base.fault_of_backup().is_some() {
            return Ok(());
        }

        if is_other_history {
            let sentence = format!(
                "{base} has the same members, but writes that the result lacks: the cluster may have lost its data or \
                 its log, and started again; if that backup is known to be obsolete, salvage without it"
            );
            match self.was_served(made)? {
                true => self.missing.push(sentence),
                false => made.doubt(Doubts::noting(sentence)),
            }
        } else if let Some(revision) = comparison.later_revision {
            self.missing.push(format!("{base} has revisions up to {revision}"));
        } else {
            self.missing.push(format!("{base} has applied entry {}, which the log lacks", base.applied()));
        }
        Ok(())
    }

    /// etcd also runs a log with the database of another cluster. A file with other members then ends with a write of this log.
    fn hold_against_foreign(&mut self, made: &mut Made) -> Result<(), Failure> {
        for base in self.foreign.iter().filter(|base| !base.is_older) {
            let shared = LoggedPuts::through(self.log, base.applied()).and_then(|puts| puts.shared_with(base));
            if !shared.map_err(unreadable)?.last
                || !self.records(made)?.compare(base).map_err(unreadable)?.is_other_history()
            {
                continue;
            }

            let sentence =
                format!("{base} has other members, but has run with this log, and has writes that the result lacks");
            match self.was_served(made).map_err(unreadable)? {
                true => self.missing.push(sentence),
                false => made.doubt(Doubts::noting(sentence)),
            }
        }
        Ok(())
    }

    /// Whether clients have seen the state of the result: a member's database gives it, and has got all later writes.
    fn was_served(&self, made: &Made) -> io::Result<bool> {
        let members = made.used.iter().map(|position| &self.bases[*position]).filter(|base| base.is_current());
        let Some(furthest) = members.max_by_key(|base| base.applied()) else { return Ok(false) };
        Ok(!self.has_unseen_writes(furthest)?)
    }

    /// Whether etcd may have applied the writes after a base to another database: they follow a start, or the base does not end with a put
    /// of this log.
    fn has_unseen_writes(&self, base: &Base<'_>) -> io::Result<bool> {
        let (log, applied) = (self.log, base.applied());
        let has_later_writes = log.count_after(applied)?.1 > log.count_after(log.reach(applied))?.1;
        let is_unrelated = has_later_writes
            && base.last_revision()?.is_some()
            && !LoggedPuts::through(log, applied)?.shared_with(base)?.last;
        Ok(is_unrelated || self.writes_after_a_start(applied)?)
    }

    /// Whether etcd was started after this entry, and has then taken writes.
    fn writes_after_a_start(&self, applied: u64) -> io::Result<bool> {
        let requests = (applied + 1..=self.log.reach(applied)).map(|index| self.log.request(index));
        requests.process_results(|all| all.skip_while(|request| !request.announces_start()).any(|later| later.writes()))
    }

    /// Whether a member's database gives the result.
    fn rests_on_member(&self, made: &Made) -> bool {
        made.used.iter().any(|position| self.bases[*position].is_current())
    }

    /// Whether a backup that has writes of this log gives the result.
    fn rests_on_backup_of_log(&self, made: &Made) -> io::Result<bool> {
        let Some(backup) = made.used.iter().map(|position| &self.bases[*position]).find(|base| is_backup(base)) else {
            return Ok(false);
        };
        Ok(LoggedPuts::through(self.log, backup.applied())?.shared_with(backup)?.any)
    }
}

fn is_backup(base: &Base<'_>) -> bool {
    base.database().is_some_and(|found| found.holder == Holder::Backup)
}

/// Whether neither the result nor the log has the last put of a whole database, although it claims to have applied puts of the log.
fn is_unexplained(base: &Base<'_>, log: &Log, comparison: &Comparison) -> io::Result<bool> {
    if !comparison.ends_unknown || !base.leaves(&mut |_| Ok(()))?.is_empty() {
        return Ok(false);
    }
    let puts = LoggedPuts::through(log, base.applied())?;
    Ok(!puts.is_empty() && !puts.shared_with(base)?.last)
}
