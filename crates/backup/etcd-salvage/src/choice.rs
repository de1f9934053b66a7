//! Chooses the base that gets furthest, makes the snapshot from it, and says how far that can be trusted.

/// Holds a result against the files that it was not made from.
mod conflict;
/// The results without a sound base.
mod fallback;

pub(crate) use conflict::Conflict;

use crate::base::{Base, Database, Holder};
use crate::belonging::{self, Evidence, LoggedPuts};
use crate::copies::Copies;
use crate::digest::Digest;
use crate::log::Log;
use crate::release::Disputed;
use crate::replay::Replay;
use crate::report::{Doubts, SalvageReport, SalvageVerdict, counted};
use crate::tables::MEMBERS;
use crate::unproved;
use etcd_errors::Failure;
use etcd_facts::key_names::shown;
use itertools::Itertools;
use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::io;

/// How the last snapshot was made.
struct Made {
    base: String,
    applied: u64,
    /// The positions of its base, and of the base that has confirmed it. Empty without a sound base.
    used: Vec<usize>,
    confirmed_by: Option<String>,
    doubts: Option<Doubts>,
}

impl Made {
    fn doubt(&mut self, doubts: Doubts) {
        self.doubts.get_or_insert_default().merge(doubts);
    }
}

/// How an attempt has ended.
pub(crate) enum Outcome {
    /// The snapshot is in the scratch directory.
    Made(Box<SalvageReport>),
    Conflict(Conflict),
}

/// The bases, and what is known about them so far.
pub(crate) struct Choice<'a> {
    log: &'a Log,
    replay: Replay<'a>,
    /// The databases of the members that have not forked.
    databases: Vec<&'a Database>,
    /// The best one first.
    bases: Vec<Base<'a>>,
    /// Backups and databases with other members. The cluster may have been restored from one, and still have its values.
    foreign: Vec<Base<'a>>,
    /// The ID of the member in each directory.
    owners: HashMap<usize, u64>,
    /// For the bases that were checked: the revision, and whether it is sound.
    checked: BTreeMap<usize, (i64, bool)>,
    missing: Vec<String>,
    doubts: Vec<String>,
    damage: Vec<String>,
}

impl<'a> Choice<'a> {
    pub(crate) fn new(
        replay: Replay<'a>,
        evidence: Evidence<'a>,
        owners: HashMap<usize, u64>,
    ) -> Result<Self, Failure> {
        let (log, Evidence { mut bases, strangers, mut databases, missing, doubts, mut damage }) =
            (replay.log, evidence);
        let has_forked = |database: &Database| database.directory().is_some_and(|number| log.has_forked(number));
        bases.retain(|base| !base.database().is_some_and(has_forked));
        databases.retain(|database| !has_forked(database));

        // Without its applied entry in the log, only its members show whether a state belongs to this cluster.
        let mut members = log.member_ids();
        if members.is_empty() {
            let current = bases.iter().filter(|base| base.is_current());
            members.extend(current.flat_map(|base| base.buckets.tables.member_ids(MEMBERS)));
        }
        let is_foreign = |base: &Base<'_>| match base.database().map(|database| database.holder) {
            Some(Holder::Backup) => !members.is_empty() && !base.knows_any(&members),
            Some(Holder::Received(_)) => base.knows_only_others(&members),
            _ => false,
        };
        let mut foreign = bases.extract_if(.., |base| is_foreign(base)).collect_vec();
        damage.extend(foreign.iter().map(|base| format!("{base} has other members, so the log cannot continue it")));
        foreign.extend(strangers);

        bases.iter_mut().try_for_each(|base| date(base, log)).map_err(unreadable)?;
        bases.extend(log.starts_empty().then(Base::default));
        // An older meta page with a later entry leads to a transaction that was not finished, and perhaps not all written.
        bases.sort_by_key(|base| {
            (
                is_detached(base, log),
                base.is_taken_before_its_entry,
                Reverse(log.reach(base.applied())),
                base.has_checksums(),
                base.is_older,
                Reverse(base.applied()),
            )
        });
        damage.extend(log.damage());
        Ok(Self { log, replay, databases, bases, foreign, owners, checked: BTreeMap::new(), missing, doubts, damage })
    }

    pub(crate) fn make(mut self) -> Result<Outcome, Failure> {
        let mut made = match self.best()? {
            Some(best) => self.make_and_confirm(best)?,
            None => self.make_without_base()?,
        };
        if let Some(&position) = made.used.first() {
            if let Some(conflict) = self.hold_against_others(&mut made)? {
                return Ok(Outcome::Conflict(conflict));
            }
            self.doubt_continuation(position, &mut made)?;
        }
        for note in std::mem::take(&mut self.doubts) {
            made.doubt(Doubts::noting(note));
        }

        let contents = etcd_database::read_file(&self.replay.result(), etcd_database::read_contents)?;
        let last = self.log.reach(made.applied);
        let mut missing = self.log.missing_after(last).map_err(unreadable)?;
        if last > self.log.end() && !self.log.is_overruled() {
            missing.push(format!("the log lacks entry {last}, which {} has applied, and any later ones", made.base));
        }
        missing.extend(self.later_revision(contents.revision)?);
        let missing = missing.into_iter().chain(self.missing).unique().collect_vec();

        let verdict = match &made.doubts {
            Some(_) => SalvageVerdict::Partial,
            None if missing.is_empty() && last == self.log.end() => SalvageVerdict::Complete,
            None => SalvageVerdict::Consistent,
        };
        let Made { base, applied, confirmed_by, doubts, .. } = made;
        let (revision, total_keys, replayed) = (contents.revision, contents.total_keys, last - applied);
        let damage = self.damage;
        let report =
            SalvageReport { verdict, revision, total_keys, base, replayed, confirmed_by, missing, doubts, damage };
        Ok(Outcome::Made(report.into()))
    }

    /// Adds the doubts that the log, applied to this base, gives what the members had.
    fn doubt_continuation(&self, position: usize, made: &mut Made) -> Result<(), Failure> {
        let base = &self.bases[position];
        if base.is_taken_before_its_entry {
            made.doubt(Doubts::noting(format!(
                "by the clocks, {base} was taken before the log had its entry {}, so it may be from another history with \
                 the same members",
                base.applied()
            )));
        }
        if let Some(doubts) = Disputed::after(base, self.log).map_err(unreadable)?.doubts() {
            made.doubt(doubts);
        }

        let seen = self.furthest(made).map_or(made.applied, Base::applied);
        if let Some(doubts) = self.read_result(|result| unproved::doubts_after(seen, self.log, result))? {
            made.doubt(doubts);
        }
        Ok(())
    }

    /// Of the bases that give the result, the one that has applied the most.
    fn furthest(&self, made: &Made) -> Option<&Base<'a>> {
        made.used.iter().map(|position| &self.bases[*position]).max_by_key(|base| base.applied())
    }

    /// The first sound base. A backup after the end of a damaged log is better, if it has a later revision.
    fn best(&mut self) -> Result<Option<usize>, Failure> {
        let Some(best) = self.first_sound(|base| !base.precedes_restore)? else { return Ok(None) };
        let (log, last) = (self.log, self.log.reach(self.bases[best].applied()));
        if log.is_closed() && last >= log.end() {
            return Ok(Some(best));
        }
        let later =
            self.first_sound(|base| is_detached(base, log) && !base.precedes_restore && base.applied() > last)?;
        Ok(later.filter(|later| self.checked[later].0 >= self.checked[&best].0).or(Some(best)))
    }

    fn first_sound(&mut self, is_wanted: impl Fn(&Base<'_>) -> bool) -> Result<Option<usize>, Failure> {
        for position in self.bases.iter().positions(is_wanted).collect_vec() {
            if self.check(position)?.1 {
                return Ok(Some(position));
            }
        }
        Ok(None)
    }

    fn check(&mut self, position: usize) -> Result<(i64, bool), Failure> {
        if let Some(checked) = self.checked.get(&position) {
            return Ok(*checked);
        }
        let base = &self.bases[position];
        let owner = base.database().and_then(Database::directory).and_then(|number| self.owners.get(&number));
        let (revision, flaws) = base.check(self.log, owner.copied()).map_err(unreadable)?;

        tracing::debug!("check {base}: revision {revision}, {}", flaws.cause.as_deref().unwrap_or("sound"));
        self.damage.extend(flaws.cause.as_ref().map(|cause| format!("{base} cannot be used: {cause}")));
        self.checked.insert(position, (revision, flaws.cause.is_none()));
        Ok((revision, flaws.cause.is_none()))
    }

    /// No check finds every wrong page. So other files that get as far are used too, until two results agree.
    fn make_and_confirm(&mut self, best: usize) -> Result<Made, Failure> {
        let mut results: Vec<(usize, Digest)> = Vec::new();
        let mut current = best;
        self.replay_base(best)?;

        while !self.bases[current].has_checksums() {
            let used = results.iter().map(|(position, _)| *position).chain([current]).collect_vec();
            let Some(next) = self.witness(best, &used)? else { break };

            if results.is_empty() {
                results.push((current, self.read_result(Digest::of)?));
            }
            current = next;
            self.replay_base(current)?;
            let digest = self.read_result(Digest::of)?;
            if let Some((agreeing, _)) = results.iter().find(|(_, other)| *other == digest) {
                let confirmed_by = Some(self.bases[*agreeing].to_string());
                return Ok(Made { confirmed_by, used: vec![current, *agreeing], ..self.made(current) });
            }
            results.push((current, digest));
        }

        let [(first, other), .., (_, own)] = results.as_slice() else { return self.make_alone(current) };
        Ok(Made { doubts: Some(self.disagreement(own, other, &self.bases[*first])?), ..self.made(current) })
    }

    /// A sound base in a file that is not used yet, and that has to give the same result as the best one.
    fn witness(&mut self, best: usize, used: &[usize]) -> Result<Option<usize>, Failure> {
        let (log, applied) = (self.log, self.bases[best].applied());
        let used = used.iter().filter_map(|position| self.bases[*position].database()).collect_vec();
        let is_witness = |base: &Base<'_>| {
            let is_other = base.database().is_none_or(|database| used.iter().all(|used| used.path != database.path));
            let is_continued = !is_detached(base, log) && !base.is_taken_before_its_entry;
            is_other && is_continued && log.reach(base.applied()) == log.reach(applied)
        };

        for position in self.bases.iter().positions(is_witness).collect_vec() {
            if self.check(position)?.1 {
                // The best base has the outcome of such an entry, and another release would only spoil it.
                let disputed = Disputed::after(&self.bases[position], log).map_err(unreadable)?;
                if disputed.indexes.first().is_none_or(|first| *first > applied) {
                    return Ok(Some(position));
                }
            }
        }
        Ok(None)
    }

    /// For a result that no other file confirms. If the last transaction has lost a write, the one before it may be whole.
    fn make_alone(&mut self, position: usize) -> Result<Made, Failure> {
        let Some(doubts) = self.doubts(position)? else { return Ok(self.made(position)) };

        let (log, last) = (self.log, self.log.reach(self.bases[position].applied()));
        let older = self.first_sound(|base| base.is_older && log.reach(base.applied()) == last)?;
        // With another auth revision, it could have the same stale users, and no backup would show that.
        match older.filter(|older| *older != position && !doubts.users_may_be_back) {
            Some(older) if self.doubts(older)?.is_none() => {
                self.damage.extend(doubts.notes);
                self.replay_base(older)?;
                Ok(self.made(older))
            }
            _ => Ok(Made { doubts: Some(doubts), ..self.made(position) }),
        }
    }

    /// What the copies of some of its parts say against a base.
    fn doubts(&self, position: usize) -> Result<Option<Doubts>, Failure> {
        let [backups, foreign] =
            [&self.bases, &self.foreign].map(|all| all.iter().filter(|other| other.has_checksums()).collect_vec());
        let copies = Copies { log: self.log, backups, foreign, databases: &self.databases };
        copies.doubts(&self.bases[position]).map_err(unreadable)
    }

    fn made(&self, position: usize) -> Made {
        let base = &self.bases[position];
        Made { base: base.to_string(), applied: base.applied(), used: vec![position], confirmed_by: None, doubts: None }
    }

    fn disagreement(&self, own: &Digest, other: &Digest, other_base: &Base<'_>) -> Result<Doubts, Failure> {
        let (keys, only_there) = self.read_result(|result| own.differences(result, other))?;
        let only_there = counted(only_there as u64, "key", "keys");
        Ok(Doubts {
            revisions: Vec::new(),
            deleted_keys_may_be_back: !keys.is_empty(),
            keys: keys.iter().map(|key| shown(key)).collect(),
            users_may_be_back: own.access != other.access,
            notes: vec![format!(
                "{other_base} passes all checks too, but gives another state, with {only_there} that this one lacks"
            )],
        })
    }

    fn replay_base(&self, position: usize) -> Result<(), Failure> {
        let base = &self.bases[position];
        tracing::debug!("apply the log after entry {} to {base}", base.applied());
        self.replay.run(&base.buckets.tables, base.size(), |loader| base.copy_records(loader))
    }

    /// Names a database or a backup that has a later revision than the result.
    fn later_revision(&mut self, revision: i64) -> Result<Option<String>, Failure> {
        let log = self.log;
        self.first_sound(|base| is_detached(base, log) && base.applied() > log.end())?;

        // A backup that does not fit the log belongs to another history.
        let counts = |position: &usize, is_sound: bool| is_sound || !self.bases[*position].has_checksums();
        let checked = self.checked.iter().filter(|(position, (_, is_sound))| counts(position, *is_sound));
        let latest = checked.map(|(position, (found, _))| (*found, *position)).max();
        let latest = latest.filter(|(found, _)| *found > revision);
        Ok(latest.map(|(found, position)| format!("{} has revisions up to {found}", self.bases[position])))
    }

    fn read_result<T>(&self, read: impl FnOnce(&Base<'_>) -> io::Result<T>) -> Result<T, Failure> {
        let path = self.replay.result();
        let file = File::open(&path).map_err(unreadable)?;
        let database = Database { name: path.display().to_string(), path, file, holder: Holder::Member(usize::MAX) };
        let bases = Base::all_of(&database).map_err(|cause| unreadable(io::Error::other(cause)))?;
        read(&bases[0]).map_err(unreadable)
    }
}

/// Whether it is a copy that the log neither has nor continues. It may be from before a restore that kept the IDs.
fn is_detached(base: &Base<'_>, log: &Log) -> bool {
    let is_copy = match base.database().map(|database| database.holder) {
        Some(Holder::Backup) => true,
        Some(Holder::Received(_)) => base.applied() > log.end(),
        _ => false,
    };
    is_copy && log.term(base.applied()).is_none() && log.reach(base.applied()) == base.applied()
}

/// Notes whether a base is older than its index claims.
fn date(base: &mut Base<'_>, log: &Log) -> io::Result<()> {
    if base.database().is_none_or(|database| database.holder != Holder::Backup) {
        base.precedes_restore = belonging::was_put_back(base, log)?;
        return Ok(());
    }

    if !is_detached(base, log) {
        base.is_taken_before_its_entry =
            belonging::is_taken_before(base, log, log.indexes_through(base.applied()).rev())?;
    } else if log.restored_at().is_some() {
        let puts = LoggedPuts::through(log, base.applied())?;
        let lacks_writes = !puts.is_empty() && !puts.shared_with(base)?.any;
        base.precedes_restore = lacks_writes || belonging::is_taken_before(base, log, log.indexes_after(0))?;
    }
    Ok(())
}

fn unreadable(error: io::Error) -> Failure {
    Failure::io("read the data for the salvage", error)
}
