//! The last resort: a state from what can still be read of damaged databases.
//!
//! A record never changes, so one from an old page or from another member fills a hole as well as the lost one would.
//! But its key may have been deleted since, and a compaction may have removed the record of that.

use crate::base::{Base, Database};
use crate::check::{Check, DEPTH, Flaws};
use crate::log::Log;
use crate::newest;
use crate::record::{Name, Record, hash, hash_put};
use crate::report::{Doubts, Revisions};
use crate::request::Write;
use crate::tables::{AUTH, Buckets, LEASES, META, ROLES, Tables, USERS, fits};
use crate::zeros::Stored;
use etcd_database::Loader;
use etcd_database::draft::FALLBACK_TTL;
use etcd_database::remains::{self, Element, Hole};
use etcd_facts::key_names::shown;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::io;
use std::os::unix::fs::FileExt;

/// How many records before a damage are looked for in the log.
const ANCHORS: usize = 100;

/// Where a record is.
#[derive(Clone, Copy, Debug)]
struct Found {
    name: Name,
    offset: u64,
    length: u32,
    /// The position of its file in the list.
    file: u16,
    /// Whether no tree leads to it.
    is_stray: bool,
}

/// A state that was put together.
pub(crate) struct Remains<'a> {
    databases: Vec<&'a Database>,
    pub(crate) tables: Tables,
    /// The last record of each key, in order.
    records: Vec<Found>,
    pub(crate) flaws: Flaws,
    notes: Vec<String>,
    /// The first revision that the log is to make again.
    rewound: Option<i64>,
}

impl<'a> Remains<'a> {
    /// Reads `databases`, of which the first one has `base`. `None` if they have no record.
    pub(crate) fn gather(databases: Vec<&'a Database>, base: Option<&Base<'_>>, log: &Log) -> io::Result<Option<Self>> {
        let base = base.filter(|base| base.buckets.holes_in(META).next().is_none());
        let buckets = match base {
            Some(base) => base.buckets.clone(),
            None => newest::buckets(&databases[0].file)?,
        };
        let (tables, flaws) = (buckets.tables.clone(), Flaws::default());
        let mut remains = Self { databases, tables, records: Vec::new(), flaws, notes: Vec::new(), rewound: None };
        if base.is_none() {
            remains.flaws.buckets.extend([AUTH, LEASES].map(str::to_owned));
        }
        remains.flaws.buckets.extend(buckets.holes.iter().map(|(bucket, _)| bucket.clone()));
        remains.flaws.buckets.extend(buckets.zeroed.iter().cloned());

        let holes = remains.read_tree(base)?;
        remains.add_strays(&buckets, &holes)?;
        if remains.records.is_empty() {
            return Ok(None);
        }

        holes.iter().filter(|_| base.is_some()).for_each(|hole| remains.flaws.in_hole(hole));
        if base.is_none() {
            remains.flaws.in_revisions(1, None, "its root is lost");
        }
        remains.check_history()?;
        remains.rewind(log)?;
        remains.keep_last_records()?;
        remains.secure_access();
        Ok(Some(remains))
    }

    pub(crate) fn size(&self) -> u64 {
        self.records.iter().map(|found| u64::from(found.length) + 34).sum()
    }

    pub(crate) fn copy_records(&self, loader: &mut Loader<'_>) -> io::Result<()> {
        self.each(&self.records, |_, record| loader.put(&record.name.to_bytes(), record.message))
    }

    /// The doubts, with the flaws that the result has when it is checked against the log.
    pub(crate) fn doubts(mut self, of_result: Flaws) -> Doubts {
        self.flaws.merge(of_result);
        if self.flaws.cause.is_none() && self.rewound.is_none() {
            self.notes.push("its leases, users and roles may be those of another moment than its keys".to_owned());
            self.flaws.buckets.insert(AUTH.to_owned());
        }
        let Flaws { mut revisions, keys, buckets, .. } = self.flaws;
        let deleted_keys_may_be_back = !revisions.is_empty() || !keys.is_empty() || buckets.contains(LEASES);
        revisions.extend(self.rewound.map(|first| Revisions { first, last: None }));

        Doubts {
            revisions: Revisions::joined(revisions),
            keys: keys.iter().map(|key| shown(key)).collect(),
            deleted_keys_may_be_back,
            users_may_be_back: [AUTH, ROLES, USERS].iter().any(|bucket| buckets.contains(*bucket)),
            notes: self.notes,
        }
    }

    /// Takes the records to which the tree leads, and returns its holes.
    fn read_tree(&mut self, base: Option<&Base<'_>>) -> io::Result<Vec<Hole>> {
        // The records of a small database are within its root page, and their offsets are not those in the file.
        let is_inline = |base: &&Base<'_>| base.buckets.keys.as_ref().is_none_or(remains::Bucket::is_inline);
        let Some(base) = base.filter(|base| !is_inline(base)) else { return Ok(vec![crate::tables::whole("")]) };
        base.leaves(&mut |leaf| {
            self.records.extend(leaf.iter().filter_map(|element| found(element, 0, false)));
            Ok(())
        })
    }

    /// Adds what other leaves have of the holes, and of the history after the last compaction.
    fn add_strays(&mut self, buckets: &Buckets, holes: &[Hole]) -> io::Result<()> {
        let history = self.tables.compacted() + 1..=self.records.last().map_or(0, |last| last.name.revision);
        let mut strays = Vec::new();
        for (file, database) in (0..).zip(&self.databases) {
            let Some(pages) = remains::pages(&database.file)? else { continue };
            remains::scan(&pages, &mut |leaf| {
                for element in leaf {
                    let Some(stray) = found(element, file, true) else { continue };
                    let hole =
                        holes.partition_point(|hole| hole.before.as_deref().is_some_and(|end| end <= element.name));
                    let is_in_hole = holes.get(hole).is_some_and(|hole| hole.contains(element.name));
                    let is_new = self.records.binary_search_by_key(&stray.name, |found| found.name).is_err();
                    if is_new && (is_in_hole || history.contains(&stray.name.revision)) {
                        strays.push(stray);
                    }
                }
                fill_tables(&mut self.tables, buckets, leaf);
                Ok(())
            })?;
        }

        self.records.extend(strays);
        self.records.sort_by_key(|found| found.name);
        self.records.dedup_by_key(|found| found.name);
        Ok(())
    }

    fn check_history(&mut self) -> io::Result<()> {
        let mut check = Check::new(&self.tables, None, false)?;
        self.each(&self.records, |_, record| {
            check.add(record, &Stored { bytes: record.message, offset: record.offset, ends_leaf: true });
            Ok(())
        })?;
        self.flaws.merge(check.finish().1);
        Ok(())
    }

    /// Goes back to an entry that has made one of the last records before the damage, so that the log makes the later
    /// ones again. That is not possible across a compaction, or a change that decides which requests are refused.
    fn rewind(&mut self, log: &Log) -> io::Result<()> {
        let (applied, compacted) = (self.tables.applied(), self.tables.compacted());
        let (puts, revoked) = unique_puts(log, applied)?;
        let lost = self.flaws.revisions.iter().map(|lost| lost.first).filter(|first| *first > compacted.max(1));

        for damage in lost.collect::<BTreeSet<_>>().into_iter().take(ANCHORS).chain([i64::MAX]) {
            let sound = &self.records[..self.records.partition_point(|found| found.name.revision < damage)];
            let mut anchor = None;
            self.each(&sound[sound.len().saturating_sub(ANCHORS)..], |_, record| {
                let index = puts.get(&hash_put(record.fields.key, record.fields.value)).copied().flatten();
                let is_usable = record.is_put() && record.name.revision >= compacted;
                anchor = index.filter(|_| is_usable).map(|index| (record.name.revision, index)).or(anchor);
                Ok(())
            })?;
            let Some((revision, index)) = anchor else { continue };

            self.records.retain(|found| found.name.revision <= revision);
            self.flaws.revisions.retain(|lost| lost.first <= revision);
            self.tables.set_applied(index, log.term(index));
            for (_, id) in revoked.iter().filter(|(at, _)| *at > index) {
                self.tables.grant(*id, FALLBACK_TTL);
            }
            if index > applied {
                self.flaws.buckets.extend([AUTH, LEASES].map(str::to_owned));
            }
            self.rewound = Some(revision + 1);
            self.notes.push(format!("the revisions after {revision} were made again from the log"));
            break;
        }
        Ok(())
    }

    /// Compacts the records. A key whose lease is gone was deleted with it, unless the leases are damaged.
    fn keep_last_records(&mut self) -> io::Result<()> {
        let mut last = HashMap::new();
        self.each(&self.records, |found, record| {
            match record.is_put() {
                true => last.insert(hash(record.fields.key), found.name),
                false => last.remove(&hash(record.fields.key)),
            };
            Ok(())
        })?;

        let (mut kept, mut leases, mut strays) = (Vec::new(), HashSet::new(), BTreeSet::new());
        let trusts_leases = !self.flaws.buckets.contains(LEASES);
        self.each(&self.records, |found, record| {
            let lease = Some(record.fields.lease).filter(|id| *id != 0 && !self.tables.has_lease(*id));
            if last.get(&hash(record.fields.key)) == Some(&found.name) && !(trusts_leases && lease.is_some()) {
                kept.push(found);
                leases.extend(lease);
                strays.extend(found.is_stray.then(|| record.fields.key.to_vec()));
            }
            Ok(())
        })?;

        // A restore counts its revisions from the last record, also if that is a deletion.
        let end = self.records.last().copied();
        kept.extend(end.filter(|end| end.name.deletes));
        self.tables.set_compacted(end.map_or(1, |end| end.name.revision).max(self.tables.compacted()));
        self.records = kept;

        strays.iter().for_each(|key| self.flaws.in_key(key, "comes from an old page"));
        if !leases.is_empty() {
            self.notes.push(format!(
                "lost leases end {FALLBACK_TTL} seconds after a restore, unless their clients renew them"
            ));
        }
        leases.into_iter().for_each(|id| self.tables.grant(id, FALLBACK_TTL));
        Ok(())
    }

    /// Leaves a way to log in, and lets nobody in who could not before, as far as that is known.
    fn secure_access(&mut self) {
        if self.tables.add_root() {
            self.notes.push("root was lost, and is back with a password that nobody knows: reset it".to_owned());
        }
        if self.tables.get(AUTH).is_empty() && self.flaws.buckets.contains(AUTH) {
            self.notes.push("it is not known whether authentication was on, and the snapshot has it off".to_owned());
        }
    }

    fn each(&self, records: &[Found], mut visit: impl FnMut(Found, &Record<'_>) -> io::Result<()>) -> io::Result<()> {
        let mut message = Vec::new();
        for found in records {
            message.resize(found.length as usize, 0);
            self.databases[usize::from(found.file)].file.read_exact_at(&mut message, found.offset)?;
            let record = Record::new(found.name, &message, found.offset);
            visit(*found, &record.ok_or_else(|| io::Error::other("a database has changed while it was read"))?)?;
        }
        Ok(())
    }
}

fn found(element: &Element<'_>, file: u16, is_stray: bool) -> Option<Found> {
    let Record { name, offset, message, .. } = Record::of(element)?;
    Some(Found { name, offset, length: message.len() as u32, file, is_stray })
}

/// Takes the entries of a leaf that belong into a hole of the leases, users or roles.
fn fill_tables(tables: &mut Tables, buckets: &Buckets, leaf: &[Element<'_>]) {
    for bucket in [LEASES, ROLES, USERS] {
        // A role without permissions looks like a user without a password and options, which etcd does not write.
        let has_options = |element: &Element<'_>| {
            fits(USERS, element.name, element.value) && !fits(ROLES, element.name, element.value)
        };
        let belongs = |element: &Element<'_>| match bucket {
            USERS => has_options(element),
            _ => fits(bucket, element.name, element.value),
        };
        if buckets.holes_in(bucket).next().is_none() || !leaf.iter().all(belongs) {
            continue;
        }
        for element in leaf.iter().filter(|element| buckets.holes_in(bucket).any(|hole| hole.contains(element.name))) {
            tables.get_mut(bucket).entry(element.name.to_vec()).or_insert_with(|| element.value.to_vec());
        }
    }
}

/// For each put near the applied index, the only entry that can have made it, or `None` if there are several.
type Puts = HashMap<u64, Option<u64>>;

/// The puts to which a state can go back or forward, and the index and lease of each revocation that it has applied.
fn unique_puts(log: &Log, applied: u64) -> io::Result<(Puts, Vec<(u64, i64)>)> {
    let (mut puts, mut revoked, mut can_repeat) = (Puts::new(), Vec::new(), true);
    let last = log.reach(applied).min(applied.saturating_add(DEPTH as u64));
    for index in (log.gap_before(applied)..last).rev().map(|before| before + 1).take(2 * DEPTH) {
        let request = log.request(index)?;
        if index <= applied {
            can_repeat &= !request.changes_access() && !request.changes_alarm();
            revoked.extend(request.lease_revoke.as_ref().map(|revoke| (index, revoke.id)));
        }
        for write in request.operations() {
            if let Write::Put(put) = write {
                let only = can_repeat.then_some(index);
                puts.entry(hash_put(&put.key, &put.value)).and_modify(|seen| *seen = None).or_insert(only);
            }
        }
    }
    Ok((puts, revoked))
}
