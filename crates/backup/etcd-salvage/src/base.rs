//! The states from which a salvage can start.

/// Finds the flaws of a base.
mod flaws;

use crate::log::Log;
use crate::record::Name;
use crate::tables::{Buckets, MEMBERS, REMOVED};
use etcd_database::Loader;
use etcd_database::bolt::Bolt;
use etcd_database::remains::{Hole, LeafVisitor, Survey};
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
    /// Whether it is a copy from before the restore with which the log starts, with an index that the log lacks.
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
    pub(crate) fn leaves(&self, visit: &mut LeafVisitor<'_>) -> io::Result<Vec<Hole>> {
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
