//! Questions about one data directory that need no etcd.

use crate::base::{Base, Holder};
use crate::check::Flaws;
use crate::inputs::Inputs;
use crate::log::{Log, MemberLog};
use crate::record::Record;
use crate::{Directory, read_bases};
use std::time::Duration;

/// How long to wait for an etcd to close the database. One that runs keeps it open.
const PATIENCE: Duration = Duration::from_secs(2);

/// The requests in a member's log that a snapshot does not have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LaterWrites {
    /// How many of them ask for a change of keys, leases, users or roles.
    pub count: u64,
    /// Whether the log starts early enough to apply them to the snapshot.
    pub continue_it: bool,
}

impl Directory {
    /// Why etcd must not be started with this data. Each start changes the files, also one that fails, and a start with a
    /// hole in the log erases all entries after it.
    ///
    /// It reads all files, and reports only certain damage. `None` also while an etcd has the database open.
    #[must_use]
    pub fn damage(&self) -> Option<String> {
        let Inputs { databases, logs, mut damage } = Inputs::open(std::slice::from_ref(self), &[], PATIENCE).ok()?;
        let bases = read_bases(&databases, &mut damage);
        let is_current = |base: &&Base<'_>| base.database().is_some_and(|found| found.holder == Holder::Member(0));
        let Some(current) = bases.iter().find(is_current) else { return damage.into_iter().next() };

        // A start takes a database that the leader has sent, if its own is older.
        let applied = bases.iter().map(Base::applied).max().unwrap_or(0);
        logs.first()?.obstacle(applied).or_else(|| Some(format!("in {current}: {}", broken_page(current)?)))
    }

    /// The writes after the entry with this index. etcd may be running. `None` if there is no log.
    #[must_use]
    pub fn later_writes(&self, applied: u64) -> Option<LaterWrites> {
        let log = Log::of_one(MemberLog::read(0, self).ok().filter(|log| log.owner.is_some())?);
        let (_, count) = log.count_after(applied).ok()?;
        Some(LaterWrites { count, continue_it: log.reach(applied) > applied })
    }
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
