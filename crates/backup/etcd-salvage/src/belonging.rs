//! Whether a database and a log belong together. An index alone proves nothing: each cluster counts its entries from 1,
//! and does so again after a restore, or after a start without its log. The same token then gives the same IDs too.

use crate::base::{Base, Database, Holder};
use crate::log::{Applied, Log, MemberLog};
use crate::record::{Record, hash, hash_put};
use crate::request::{Request, Write};
use crate::tables::MEMBERS;
use etcd_facts::clock;
use itertools::Itertools;
use std::collections::{BTreeSet, HashSet};
use std::io;
use std::time::UNIX_EPOCH;

/// The files of one cluster.
pub(crate) struct Evidence<'a> {
    pub(crate) bases: Vec<Base<'a>>,
    /// The members' databases that belong to another cluster than the log.
    pub(crate) strangers: Vec<Base<'a>>,
    /// The members' databases, also those that give no base.
    pub(crate) databases: Vec<&'a Database>,
    /// A sentence for each file that is not used, and that may have acknowledged writes.
    pub(crate) missing: Vec<String>,
    /// A sentence for each reason why the result may be a state that the cluster never had.
    pub(crate) doubts: Vec<String>,
    pub(crate) damage: Vec<String>,
}

impl<'a> Evidence<'a> {
    pub(crate) fn read(databases: impl IntoIterator<Item = &'a Database>, mut damage: Vec<String>) -> Self {
        let mut databases = Vec::from_iter(databases);
        let mut bases = Vec::new();
        for database in &databases {
            match Base::all_of(database) {
                Ok(found) => bases.extend(found),
                Err(cause) => damage.push(format!("{} cannot be used: {cause}", database.name)),
            }
        }
        databases.retain(|database| database.directory().is_some());
        Self { bases, strangers: Vec::new(), databases, missing: Vec::new(), doubts: Vec::new(), damage }
    }

    /// Merges the logs. Where a member's database knows none of their members, one of the two is from another cluster.
    /// The database stays, unless another database or a backup knows them.
    pub(crate) fn merge(&mut self, logs: Vec<MemberLog>) -> io::Result<Log> {
        let members: BTreeSet<u64> = logs.iter().flat_map(MemberLog::member_ids).collect();
        let restored_at = logs.iter().find_map(MemberLog::restored_at);
        let strangers = self.bases.iter().filter(|base| is_stranger(base, &members, restored_at)).collect_vec();
        let has_keys = strangers
            .iter()
            .map(|base| base.last_revision())
            .process_results(|mut all| all.any(|last| last.is_some()))?;
        let vouching = self.bases.iter().filter(|base| base.knows_any(&members)).collect_vec();

        if has_keys && vouching.is_empty() {
            let (database, log) = (strangers[0], logs.iter().map(|log| &log.name).join(", "));
            self.doubts.push(format!(
                "{database} and the log in {log} belong to different clusters, and the result is made from the database; \
                 to make it from the log, salvage a copy of the directory without that database"
            ));
            return Ok(Log::absent("no log of the database's cluster was given, so there may be later writes"));
        }

        let is_explained = vouching.iter().any(|base| base.is_current());
        let sentences =
            strangers.iter().map(|base| format!("{base} belongs to another cluster than the log, and is not used"));
        if is_explained { &mut self.damage } else { &mut self.missing }.extend(sentences);

        let paths = strangers.iter().filter_map(|base| base.database()).map(|found| &found.path).collect_vec();
        let is_theirs = |base: &mut Base<'_>| base.database().is_some_and(|database| paths.contains(&&database.path));
        self.strangers = self.bases.extract_if(.., is_theirs).collect();
        self.databases.retain(|database| !paths.contains(&&database.path));
        Ok(Log::new(logs, &self.applied()))
    }

    /// What each member's own database has applied, whether or not its keys can be read.
    fn applied(&self) -> Vec<Applied> {
        let mut applied: Vec<Applied> = Vec::new();
        for base in &self.bases {
            let Some(Holder::Member(number)) = base.database().map(|database| database.holder) else { continue };
            let (index, members) = (base.applied(), base.buckets.tables.member_ids(MEMBERS));
            if applied.iter().all(|known| known.number != number || known.index < index) {
                applied.retain(|known| known.number != number);
                applied.push(Applied { number, index, term: base.buckets.tables.term(), members });
            }
        }
        applied
    }
}

/// Whether a member's database has members, and none of those of the logs.
pub(crate) fn is_stranger(base: &Base<'_>, members: &BTreeSet<u64>, restored_at: Option<u64>) -> bool {
    // The restore of etcd 3.4, which saves no term, leaves the former members in the database.
    let has_former_members = base.buckets.tables.term().is_none() && restored_at == Some(base.applied());
    base.is_current() && base.knows_only_others(members) && !has_former_members
}

/// Whether a backup was taken before the server had started that proposed the first of these entries with an ID. It
/// then has applied none of them, whatever its index says. Clocks can be wrong, so this never proves that it has.
pub(crate) fn is_taken_before(base: &Base<'_>, log: &Log, indexes: impl Iterator<Item = u64>) -> io::Result<bool> {
    let Some(taken_by) = base.database().filter(|found| found.holder == Holder::Backup).and_then(taken_by) else {
        return Ok(false);
    };
    let requests = indexes.map(|index| log.request(index));
    let request = requests.process_results(|mut all| all.find(Request::has_id))?;
    Ok(request.is_some_and(|request| request.is_proposed_after(taken_by)))
}

/// Whether a member's database is a whole copy from before the restore with which an undamaged log starts: it is ahead of that log,
/// and has none of its puts.
pub(crate) fn was_put_back(base: &Base<'_>, log: &Log) -> io::Result<bool> {
    if log.restored_at().is_none() || base.applied() <= log.last_entry() || log.damage().next().is_some() {
        return Ok(false);
    }

    let puts = LoggedPuts::through(log, log.end())?;
    let is_whole = base.buckets.holes.is_empty() && base.leaves(&mut |_| Ok(()))?.is_empty();
    Ok(is_whole && !puts.is_empty() && !puts.shared_with(base)?.any)
}

/// The latest time at which a backup can have been taken, in milliseconds. A copy keeps only the time in its name.
fn taken_by(backup: &Database) -> Option<u64> {
    let modified = backup.file.metadata().and_then(|metadata| metadata.modified()).ok();
    let modified = modified.and_then(|time| u64::try_from(time.duration_since(UNIX_EPOCH).ok()?.as_millis()).ok());

    let named = backup.name.rsplit('/').next()?.split(['-', '.']).find_map(clock::read_compact);
    let named = named.and_then(|time| u64::try_from(time.as_millisecond() + 1000).ok());
    modified.into_iter().chain(named).min()
}

/// The puts that entries of the log ask for.
#[derive(Default)]
pub(crate) struct LoggedPuts {
    /// By [`hash_put`].
    puts: HashSet<u64>,
    /// The keys that were put without a value, which keeps the one they have, by [`hash`].
    touched: HashSet<u64>,
}

impl LoggedPuts {
    /// Reads the entries up to this index.
    pub(crate) fn through(log: &Log, last: u64) -> io::Result<Self> {
        let mut logged = Self::default();
        for index in log.indexes_through(last) {
            for write in log.request(index)?.operations() {
                if let Write::Put(put) = write {
                    logged.puts.insert(hash_put(&put.key, &put.value));
                    logged.touched.extend(put.ignore_value.then(|| hash(&put.key[..])));
                }
            }
        }
        Ok(logged)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.puts.is_empty()
    }

    fn has(&self, put: &Record<'_>) -> bool {
        self.puts.contains(&hash_put(put.fields.key, put.fields.value))
    }

    pub(crate) fn may_have_made(&self, put: &Record<'_>) -> bool {
        self.has(put) || self.touched.contains(&hash(put.fields.key))
    }

    /// Which of the puts of a base are among them.
    pub(crate) fn shared_with(&self, base: &Base<'_>) -> io::Result<Shared> {
        let mut shared = Shared { any: false, last: false };
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of).filter(Record::is_put) {
                shared.last = self.has(&record);
                shared.any |= shared.last;
            }
            Ok(())
        })?;
        Ok(shared)
    }
}

/// Which puts of a database the log has.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shared {
    /// At least one, so the database has run with this log at some time.
    pub(crate) any: bool,
    /// The last one, so the database has run with this log until its end.
    pub(crate) last: bool,
}

/// Whether the log goes back to a start without data, and has no gap.
pub(crate) fn has_all_writes(log: &Log) -> bool {
    log.starts_empty() && log.reach(0) >= log.end()
}

/// Whether a base has a key from before a log that starts without data. etcd starts a new log on an old database if the
/// former log is gone.
pub(crate) fn is_older_than_log(base: &Base<'_>, log: &Log) -> io::Result<bool> {
    if !has_all_writes(log) {
        return Ok(false);
    }

    let mut first_key = None;
    base.leaves(&mut |leaf| {
        if first_key.is_none() {
            first_key = leaf.iter().filter_map(Record::of).find(Record::is_put).map(|put| put.fields.key.to_vec());
        }
        Ok(())
    })?;
    let Some(key) = first_key else { return Ok(false) };

    let puts_it =
        |request: Request| request.operations().iter().any(|write| matches!(write, Write::Put(put) if put.key == key));
    log.indexes_after(0).map(|index| log.request(index)).process_results(|mut all| !all.any(puts_it))
}
