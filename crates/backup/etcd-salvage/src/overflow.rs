//! Finds stale pages within values. An overflow page has neither a header nor a checksum, so only another copy of the
//! value shows that: a put before a gap in the log, or the record in a backup, in a freed leaf, or in the database of
//! another member, whether or not the log continues those.

use crate::base::{Base, Database};
use crate::log::Log;
use crate::record::{Record, hash};
use crate::report::Doubts;
use crate::request::Write;
use crate::zeros::Stored;
use etcd_database::remains;
use etcd_facts::key_names::shown;
use itertools::Itertools;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::os::unix::fs::FileExt;

/// Two pages are different writes if they differ within so many bytes of their start, and in each piece of [`PIECE`] bytes.
const START: usize = 4;
const PIECE: usize = 16;
/// The shortest end of a value that a client is not expected to change from the start of a page on, as it might a counter.
const SHORTEST_END: usize = 64;

/// Where the last value of a key is in the file.
#[derive(Clone, Copy, Debug)]
struct Place {
    revision: i64,
    offset: u64,
    length: usize,
}

/// The keys of a base whose values a copy contradicts, if there are any. After a sign of lost writes, also
/// those that no copy confirms.
pub(crate) fn doubts(
    base: &Base<'_>,
    log: &Log,
    backups: &[&Base<'_>],
    databases: &[&Database],
) -> io::Result<Option<Doubts>> {
    let Some(mut overflows) = Overflows::of(base)? else { return Ok(None) };
    overflows.compare_with_log(log, base.applied())?;
    backups.iter().try_for_each(|backup| overflows.compare_with_backup(backup))?;
    databases.iter().try_for_each(|database| overflows.compare_with_leaves(database))?;

    let note =
        |holder| format!("a page within a value of {base} is that of another write: {holder} has other bytes there");
    let mut notes = overflows.contradicted.values().unique().map(note).collect_vec();
    let mut keys = BTreeSet::from_iter(overflows.contradicted.keys().cloned());
    if let Some((revision, sign)) = lost_writes(base, overflows.database, log)? {
        overflows.places.retain(|_, place| place.revision > revision);
        let unconfirmed = overflows.unconfirmed_keys(base)?;
        notes.extend((!unconfirmed.is_empty()).then(|| format!("{sign}, and no copy confirms some large values")));
        keys.extend(unconfirmed);
    }

    let keys = keys.iter().map(|key| shown(key)).collect_vec();
    Ok((!keys.is_empty()).then(|| Doubts { keys, notes, ..Doubts::default() }))
}

/// The revision after which the disk may have lost writes of a database, and what shows that it loses some.
fn lost_writes(base: &Base<'_>, database: &Database, log: &Log) -> io::Result<Option<(i64, String)>> {
    let name = &database.name;
    if base.has_lost_writes {
        return Ok(Some((0, format!("the meta pages of {name} do not follow each other, so it has lost writes"))));
    }
    let Some(previous) = base.before_lost_end(log) else { return Ok(None) };
    let sign = format!("the log has lost its last writes, so the last transaction of {name} may have lost some too");
    Ok(previous.last_revision()?.map(|revision| (revision, sign)))
}

/// The values of a base that reach into an overflow page, and that no copy has confirmed so far.
struct Overflows<'a> {
    database: &'a Database,
    page_size: usize,
    /// By the hash of the key.
    places: HashMap<u64, Place>,
    /// The keys that a copy contradicts, each with what has that copy.
    contradicted: BTreeMap<Vec<u8>, String>,
}

impl<'a> Overflows<'a> {
    /// `None` for a base that checksums cover.
    fn of(base: &Base<'a>) -> io::Result<Option<Self>> {
        let Some((database, bolt)) = base.source.filter(|_| !base.has_checksums()) else { return Ok(None) };
        let (page_size, mut places) = (bolt.page_size() as usize, HashMap::new());
        base.leaves(&mut |leaf| {
            for record in leaf.iter().filter_map(Record::of) {
                let (revision, offset, length) =
                    (record.name.revision, record.value_offset(), record.fields.value.len());
                match length > head(offset, page_size) {
                    true => places.insert(hash(record.fields.key), Place { revision, offset, length }),
                    false => places.remove(&hash(record.fields.key)),
                };
            }
            Ok(())
        })?;
        Ok(Some(Self { database, page_size, places, contradicted: BTreeMap::new() }))
    }

    fn compare_with_log(&mut self, log: &Log, applied: u64) -> io::Result<()> {
        for index in log.indexes_through(applied) {
            if self.places.is_empty() {
                break;
            }
            for write in log.request(index)?.operations() {
                if let Write::Put(put) = write {
                    self.compare(&put.key, &put.value, None, "the log")?;
                }
            }
        }
        Ok(())
    }

    fn compare_with_backup(&mut self, backup: &Base<'_>) -> io::Result<()> {
        if self.places.is_empty() {
            return Ok(());
        }
        let name = backup.to_string();
        backup.leaves(&mut |leaf| {
            let mut records = leaf.iter().filter_map(Record::of);
            records
                .try_for_each(|copy| self.compare(copy.fields.key, copy.fields.value, Some(copy.name.revision), &name))
        })?;

        if self.contradicted.values().contains(&name) && backup.fault_of_backup().is_some() {
            self.contradicted.retain(|_, holder| *holder != name);
        }
        Ok(())
    }

    /// A record never changes, but bbolt copies it with each change of its leaf. Those copies have no checksums either, so
    /// they clear no value that another copy has contradicted.
    fn compare_with_leaves(&mut self, database: &Database) -> io::Result<()> {
        let Some(pages) = remains::pages(&database.file)?.filter(|_| !self.places.is_empty()) else { return Ok(()) };
        let is_own = database.path == self.database.path;
        let holder = format!("another leaf of {}", database.name);
        remains::scan(&pages, &mut |leaf| {
            for (element, stored) in Stored::all_of(leaf) {
                let Some(copy) = Record::of(element) else { continue };
                let key = copy.fields.key;
                let is_other = |place: &Place| !is_own || place.offset != copy.value_offset();
                let is_wanted =
                    self.places.get(&hash(key)).is_some_and(is_other) && !self.contradicted.contains_key(key);
                if is_wanted && !stored.has_zeroed_sector() {
                    self.compare(key, copy.fields.value, Some(copy.name.revision), &holder)?;
                }
            }
            Ok(())
        })
    }

    fn unconfirmed_keys(&self, base: &Base<'_>) -> io::Result<BTreeSet<Vec<u8>>> {
        let mut keys = BTreeSet::new();
        base.leaves(&mut |leaf| {
            let all = leaf.iter().filter_map(Record::of).map(|record| record.fields.key);
            keys.extend(all.filter(|key| self.places.contains_key(&hash(key))).map(<[u8]>::to_vec));
            Ok(())
        })?;
        Ok(keys)
    }

    /// The log does not say which revision a put has made.
    fn compare(&mut self, key: &[u8], copy: &[u8], revision: Option<i64>, holder: &str) -> io::Result<()> {
        let fits = |place: &&Place| place.length == copy.len() && revision.is_none_or(|found| found == place.revision);
        let Some(place) = self.places.get(&hash(key)).filter(fits) else { return Ok(()) };
        let mut value = vec![0; place.length];
        self.database.file.read_exact_at(&mut value, place.offset)?;

        if value == copy {
            self.places.remove(&hash(key));
            self.contradicted.remove(key);
        } else if differs_by_pages(&value, copy, place.offset, self.page_size, revision.is_some()) {
            self.contradicted.entry(key.to_vec()).or_insert_with(|| holder.to_owned());
        }
        Ok(())
    }
}

/// How many bytes from an offset on are before the next page.
fn head(offset: u64, page_size: usize) -> usize {
    page_size - (offset % page_size as u64) as usize
}

/// Whether each overflow page of a value is either that of the copy, or another one from its first byte to its last.
/// A client does not know where pages start, so its changes hardly ever do.
fn differs_by_pages(value: &[u8], copy: &[u8], offset: u64, page_size: usize, is_same_write: bool) -> bool {
    let head = head(offset, page_size);
    let is_replaced = |page: &[u8], other: &[u8]| {
        let starts_otherwise = page.iter().take(START).ne(other.iter().take(START));
        let mut pieces = page.chunks_exact(PIECE).zip(other.chunks_exact(PIECE));
        (is_same_write || page.len() >= SHORTEST_END) && starts_otherwise && pieces.all(|(one, other)| one != other)
    };
    let mut pages = value[head..].chunks(page_size).zip(copy[head..].chunks(page_size));
    value[..head] == copy[..head] && pages.all(|(page, other)| page == other || is_replaced(page, other))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::ops::Range;
    use test_case::test_case;

    /// The value has 96 bytes in its first page. Its others start at 4192 and 8288.
    #[test_case(9000, 96..4192, false, true; "a whole page")]
    #[test_case(9000, 96..8288, false, true; "two pages")]
    #[test_case(9000, 8288..9000, false, true; "the last page")]
    #[test_case(8300, 8288..8300, true, true; "a short end of the same write")]
    #[test_case(8300, 8288..8300, false, false; "a short end of another write")]
    #[test_case(9000, 100..4192, true, false; "not from the start of a page")]
    #[test_case(9000, 96..4000, true, false; "not to its end")]
    #[test_case(9000, 96..4200, true, false; "more than a page")]
    #[test_case(9000, 0..9000, true, false; "all of it")]
    fn a_stale_page_is_told_from_the_change_of_a_client(
        length: usize,
        changed: Range<usize>,
        is_same_write: bool,
        is_stale: bool,
    ) {
        let (mut value, copy) = (vec![b'v'; length], vec![b'v'; length]);
        value[changed].fill(b'o');
        assert_eq!(differs_by_pages(&value, &copy, 3 * 4096 - 96, 4096, is_same_write), is_stale);
    }
}
