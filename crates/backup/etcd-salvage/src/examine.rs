//! Questions about one data directory that need no etcd.

use crate::MemberFiles;
use crate::base::Base;
use crate::belonging::{self, Evidence, LoggedPuts};
use crate::check::Flaws;
use crate::inputs::Inputs;
use crate::log::{Log, MemberLog};
use crate::record::Record;
use crate::report::counted;
use crate::request::Write;
use etcd_errors::Failure;
use etcd_facts::{Listed, hex};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long to wait for an etcd to close the database. One that runs keeps it open.
const PATIENCE: Duration = Duration::from_secs(2);

/// The requests in a member's log that a snapshot does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnappliedWrites {
    /// How many of them ask for a change of keys, leases, users or roles.
    pub count: u64,
    /// Whether the log starts early enough to apply them to the snapshot.
    pub continue_it: bool,
}

impl MemberFiles {
    /// Why etcd must not be started with this data. Each start changes the files, also one that fails, and a start with a
    /// hole in the log erases all entries after it.
    ///
    /// It reads all files, and reports only certain damage. `None` also while an etcd has the database open.
    #[must_use]
    pub fn damage(&self) -> Option<String> {
        let Inputs { databases, mut logs, damage } = Inputs::open(std::slice::from_ref(self), &[], PATIENCE).ok()?;
        let Evidence { bases, damage, .. } = Evidence::read(&databases, damage);
        let Some(current) = bases.iter().find(|base| base.is_current()) else { return damage.into_iter().next() };

        // A start takes a database that the leader has sent, if its own is older.
        let applied = bases.iter().map(Base::applied).max().unwrap_or(0);
        let log = logs.pop()?;
        let obstacle = log.obstacle(applied);
        let flaw = || broken_page(current).or_else(|| misfit(current, &Log::of_one(log)));
        obstacle.or_else(|| Some(format!("in {current}: {}", flaw()?)))
    }

    /// Why the database alone may not be the state with which etcd would start. etcd writes its log first, and the database
    /// up to a tenth of a second later. `None` also if the database cannot be read, which its reader finds.
    ///
    /// # Errors
    ///
    /// If the files cannot be read, or an etcd has the database open.
    pub fn lag(&self) -> Result<Option<String>, Failure> {
        let Inputs { databases, mut logs, damage } = Inputs::open(std::slice::from_ref(self), &[], PATIENCE)?;
        let Evidence { bases, .. } = Evidence::read(&databases, damage);
        let Some((current, log)) = bases.iter().find(|base| base.is_current()).zip(logs.pop()) else { return Ok(None) };

        let applied = current.applied();
        if belonging::is_stranger(current, &log.member_ids(), log.restored_at()) {
            return Ok(Some(format!("{current} and {} belong to different clusters", log.name)));
        }
        if let Some(obstacle) = log.obstacle(applied) {
            return Ok(Some(obstacle));
        }
        let (_, writes) = Log::of_one(log).count_after(applied).map_err(|error| Failure::io("read the log", error))?;
        Ok((writes > 0).then(|| format!("the log has {} that the database lacks", counted(writes, "write", "writes"))))
    }

    /// The member that has written the log, and its last entry.
    #[must_use]
    pub fn end_of_log(&self) -> Option<(Listed, u64)> {
        let log = MemberLog::read(0, self, &BTreeSet::new()).ok()?;
        let id = log.owner?.node_id;
        let owner = Listed { id: hex(id), name: String::new(), peer_urls: log.peer_urls(id).unwrap_or_default() };
        Some((owner, Log::of_one(log).last_entry()))
    }

    /// The key and the value that the log puts last without a lease, if that is after the entry with this index.
    #[must_use]
    pub fn last_put_after(&self, applied: u64) -> Option<(Vec<u8>, Vec<u8>)> {
        let log = Log::of_one(MemberLog::read(0, self, &BTreeSet::new()).ok()?);
        let mut later = log.indexes_through(log.end()).rev().take_while(|index| *index > applied);
        later.find_map(|index| {
            log.request(index).ok()?.operations().into_iter().find_map(|write| match write {
                Write::Put(put) if put.lease == 0 && !put.ignore_value => Some((put.key.clone(), put.value.clone())),
                _ => None,
            })
        })
    }

    /// A log that was moved aside within the data directory, and its last entry. etcd may be running. A copy of the member's own log
    /// does not count.
    #[must_use]
    pub fn displaced_log(&self) -> Option<(PathBuf, u64)> {
        let read = |wal: &Path| {
            let files = Self { wal_dir: Some(wal.to_owned()), ..self.clone() };
            MemberLog::read(0, &files, &BTreeSet::new()).ok().map(Log::of_one)
        };
        self.other_logs().into_iter().find_map(|path| {
            let (own, other) = (read(&self.wal())?, read(&path)?);
            let (last, common) = (other.last_entry(), other.last_entry().min(own.last_entry()));
            let differs = own.entry(common).is_ok_and(|entry| other.entry(common).is_ok_and(|theirs| theirs != entry));
            (last > common || differs).then_some((path, last))
        })
    }

    /// The writes after the entry with this index. etcd may be running. `None` if there is no log.
    #[must_use]
    pub fn later_writes(&self, applied: u64) -> Option<UnappliedWrites> {
        let log = Log::of_one(MemberLog::read(0, self, &BTreeSet::new()).ok().filter(|log| log.owner.is_some())?);
        let (_, count) = log.count_after(applied).ok()?;
        Some(UnappliedWrites { count, continue_it: log.reach(applied) > applied })
    }
}

/// What a database lacks of the entries that it claims to have applied, if it has never run with this log. etcd would skip those entries.
fn misfit(base: &Base<'_>, log: &Log) -> Option<String> {
    let has_run_with_log = LoggedPuts::through(log, base.applied()).ok()?.shared_with(base).ok()?.any;
    if has_run_with_log || base.applied() <= log.restored_at().unwrap_or(0) {
        return None;
    }
    // What a database shows by itself, such as zeros in a value, is not certain.
    let flaw_with = |log: &Log| base.check(log, None).ok()?.1.cause;
    flaw_with(log).filter(|_| flaw_with(&Log::default()).is_none())
}

fn broken_page(base: &Base<'_>) -> Option<String> {
    let mut flaws = Flaws::default();
    // A first start that was interrupted has not created all buckets.
    for (bucket, hole) in base.buckets.holes.iter().filter(|(_, hole)| hole.cause != crate::tables::NO_BUCKET) {
        flaws.in_bucket(bucket, &hole.cause);
    }

    let holes = base.leaves(&mut |leaf| {
        if leaf.iter().any(|element| Record::of(element).is_none()) {
            flaws.add("a record is invalid");
        }
        Ok(())
    });
    holes.ok()?.iter().for_each(|hole| flaws.in_hole(hole));
    flaws.cause
}
