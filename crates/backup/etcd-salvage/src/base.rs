//! The states from which a salvage can start.

use crate::check::{Check, Flaws};
use crate::freed;
use crate::log::Log;
use crate::record::Name;
use crate::request::Alarm;
use crate::tables::{Buckets, MEMBERS, REMOVED};
use etcd_database::Loader;
use etcd_database::bolt::Bolt;
use etcd_database::remains::{Hole, Survey, Visit};
use std::collections::BTreeSet;
use std::fmt::{self, Display, Formatter};
use std::fs::File;
use std::io;
use std::path::PathBuf;

/// What kind of file a database is in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Holder {
    /// `member/snap/db` in the directory with this position in the request.
    Member(usize),
    /// A `.snap.db` there: a database that the member has received from its leader, and not used yet.
    Received(usize),
    Backup,
}

/// A file that should have a database.
#[derive(Debug)]
pub(crate) struct Database {
    pub(crate) path: PathBuf,
    /// For messages.
    pub(crate) name: String,
    pub(crate) file: File,
    pub(crate) holder: Holder,
}

impl Database {
    /// The position of its directory in the request.
    pub(crate) fn directory(&self) -> Option<usize> {
        match self.holder {
            Holder::Member(number) | Holder::Received(number) => Some(number),
            Holder::Backup => None,
        }
    }
}

/// A state at an index of the log.
#[derive(Debug, Default)]
pub(crate) struct Base<'a> {
    /// `None` for the empty state before the first entry.
    pub(crate) source: Option<(&'a Database, Bolt<'a>)>,
    /// Whether it is the transaction before the last one. The next one may have overwritten some of its pages.
    pub(crate) is_older: bool,
    /// Whether transactions are missing between the meta pages of its file, which bbolt writes in turns.
    pub(crate) has_lost_writes: bool,
    /// Whether it is a backup that is older, by the clocks, than the entry that the log has at its applied index.
    pub(crate) is_taken_before_its_entry: bool,
    /// Whether it is a backup from before the restore with which the log starts, with an index that the log lacks.
    pub(crate) precedes_restore: bool,
    pub(crate) buckets: Buckets,
}

impl<'a> Base<'a> {
    /// The state of each meta page of a database, or why there is none.
    pub(crate) fn all_of(database: &'a Database) -> Result<Vec<Self>, String> {
        let metas = Bolt::open_both(&database.file).map_err(|damage| damage.to_string())?;
        if metas.is_empty() {
            return Err("it does not start with a bbolt database".to_owned());
        }

        let has_lost_writes = matches!(metas[..], [newer, older] if newer.transaction() - older.transaction() > 1);
        let count = if database.holder == Holder::Backup { 1 } else { 2 };
        let bases = metas.into_iter().take(count).enumerate().map(|(age, bolt)| {
            let buckets = Buckets::read(&mut Survey::new(&bolt)).map_err(|error| error.to_string())?;
            Ok(Self { source: Some((database, bolt)), is_older: age > 0, has_lost_writes, buckets, ..Self::default() })
        });
        let mut bases = bases.collect::<Result<Vec<Self>, String>>()?;

        // A restore counts the entries from 0 again, with one for each member. The state before it belongs to another log.
        let is_restored = bases[0].applied() <= bases[0].buckets.tables.get(MEMBERS).len() as u64;
        if is_restored && bases[0].buckets.holes.is_empty() && bases[0].applied() > 0 {
            bases.truncate(1);
        }
        Ok(bases)
    }

    pub(crate) fn database(&self) -> Option<&'a Database> {
        self.source.map(|(database, _)| database)
    }

    pub(crate) fn applied(&self) -> u64 {
        self.buckets.tables.applied()
    }

    /// Whether it is the last transaction of a member's own database, with which etcd would start.
    pub(crate) fn is_current(&self) -> bool {
        !self.is_older && self.database().is_some_and(|database| matches!(database.holder, Holder::Member(_)))
    }

    /// Whether checksums cover all of it.
    pub(crate) fn has_checksums(&self) -> bool {
        self.database().is_none_or(|database| database.holder == Holder::Backup)
    }

    /// The size of its pages, without those that the file lacks.
    pub(crate) fn size(&self) -> u64 {
        self.source.map_or(0, |(_, bolt)| bolt.existing_size())
    }

    /// Whether it has, or has had, one of these members.
    pub(crate) fn knows_any(&self, members: &BTreeSet<u64>) -> bool {
        [MEMBERS, REMOVED].iter().any(|bucket| !self.buckets.tables.member_ids(bucket).is_disjoint(members))
    }

    /// Whether both it and this set have members, and none in common.
    pub(crate) fn knows_only_others(&self, members: &BTreeSet<u64>) -> bool {
        !members.is_empty() && !self.buckets.tables.get(MEMBERS).is_empty() && !self.knows_any(members)
    }

    /// Visits the leaves with its records, and returns the holes between them.
    pub(crate) fn leaves(&self, visit: &mut Visit<'_>) -> io::Result<Vec<Hole>> {
        match (&self.source, &self.buckets.keys) {
            (Some((_, bolt)), Some(keys)) => Survey::new(bolt).leaves(keys, visit),
            _ => Ok(Vec::new()),
        }
    }

    /// The revision of the last record that can be read.
    pub(crate) fn last_revision(&self) -> io::Result<Option<i64>> {
        let mut revision = None;
        self.leaves(&mut |leaf| {
            revision = revision.max(leaf.last().and_then(|last| Name::parse(last.name)).map(|name| name.revision));
            Ok(())
        })?;
        Ok(revision)
    }

    /// The transaction before its last one, if the log has lost its end. What has caused that may have lost pages of the
    /// last one too, and no entry confirms them.
    pub(crate) fn before_lost_end(&self, log: &Log) -> Option<Self> {
        let database = self.database().filter(|_| !self.is_older && log.has_lost_end(self.applied()))?;
        Self::all_of(database).ok()?.into_iter().find(|base| base.is_older)
    }

    pub(crate) fn copy_records(&self, loader: &mut Loader<'_>) -> io::Result<()> {
        let holes =
            self.leaves(&mut |leaf| leaf.iter().try_for_each(|record| loader.put(record.name, record.value)))?;
        holes.first().map_or(Ok(()), |hole| Err(io::Error::other(format!("{self} has changed: {}", hole.cause))))
    }

    /// What its SHA-256 or its tree shows to be wrong, if it is a backup.
    pub(crate) fn fault_of_backup(&self) -> Option<String> {
        let backup = self.database().filter(|database| database.holder == Holder::Backup)?;
        let failure = etcd_database::verify_with(&backup.path, "it", false, |_| Ok(())).err()?;
        failure.msg.split("; ").next().map(str::to_owned)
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

impl Display for Base<'_> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let Some(Database { name, holder, .. }) = self.database() else {
            return write!(formatter, "the empty start of the cluster");
        };
        match holder {
            Holder::Backup => write!(formatter, "the backup {name}"),
            _ if self.is_older => write!(formatter, "the older meta page of {name}"),
            _ => formatter.write_str(name),
        }
    }
}
