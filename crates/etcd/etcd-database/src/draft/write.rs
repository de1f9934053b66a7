//! Writes the snapshot of one revision of a history, as if etcd had compacted and defragmented it at that revision.
//!
//! It has a single record for each key. So no compaction, including that of `--mark-compacted`, can meet a revision that
//! deletes and puts the same key, at which etcd would lose that key.

use super::CheckedDraft;
use super::history::History;
use super::leases::Leases;
use super::spooled::{name_of, tombstone};
use crate::bolt::open;
use crate::contents::{DatabaseContents, FINISHED, SCHEDULED, alarm_of, records};
use crate::crc::Crc;
use crate::damage::Damage;
use crate::load::Loader;
use crate::tree::{Bucket, Walk};
use crate::verify::{VerifiedFile, verify_with};
use etcd_errors::{Failure, Fault};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::mem::take;
use std::path::Path;

/// What was written.
#[derive(Debug, Default)]
pub struct WrittenDraft {
    /// The number of keys whose records count in a confirmed hash.
    pub proved_keys: u64,
    /// The leases that got [`super::FALLBACK_TTL`].
    pub unknown_leases: Vec<i64>,
    /// The alarms of the base, which the snapshot does not have.
    pub dropped_alarms: BTreeSet<String>,
    revision: i64,
    total_keys: u64,
    /// The checksum of all records.
    sum: u32,
}

impl WrittenDraft {
    /// Reads the file back, and compares it with the records that were checked.
    ///
    /// # Errors
    ///
    /// Fails if it cannot be read, or differs.
    pub fn verify(&self, path: &Path) -> Result<VerifiedFile, Failure> {
        let mut sum = Crc::default();
        let found = verify_with(path, "the rebuilt snapshot", false, |bolt| {
            records(bolt, &mut |_, name, value| {
                sum.add(name, value);
                Ok(())
            })?;
            DatabaseContents::read(bolt, true)
        })?;
        let DatabaseContents { revision, total_keys, .. } = found.contents;
        if (revision, total_keys, sum.sum()) != (self.revision, self.total_keys, self.sum) {
            let msg = format!("{} does not contain what was written to it: check the disk", path.display());
            return Err(Failure::new(Fault::Io, msg));
        }
        Ok(found)
    }
}

impl History {
    /// Writes the sealed snapshot of the checked revision to an empty file. Members, users and roles are the base's.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be read or written.
    pub fn write(&mut self, checked: &CheckedDraft, file: &File) -> Result<WrittenDraft, Damage> {
        self.write_as(checked, checked.revision, file)
    }

    /// Writes the snapshot with a revision that may be higher, as after etcdutl's `--bump-revision` and `--mark-compacted`.
    pub fn write_as(&mut self, checked: &CheckedDraft, revision: i64, file: &File) -> Result<WrittenDraft, Damage> {
        let base = self.base.try_clone()?;
        let bolt = open(&base)?;
        let (mut walk, mut loader, mut leases) = (Walk::new(&bolt), Loader::new(file)?, Leases::default());
        let mut written = WrittenDraft { revision, ..WrittenDraft::default() };
        let buckets = walk.buckets()?;
        if !buckets.iter().any(|bucket| bucket.name == b"lease") {
            return Err(Damage::structure("it has no bucket of leases"));
        }
        // They are sorted, so keys come before leases.
        for bucket in &buckets {
            match bucket.name.as_slice() {
                b"alarm" => walk.entries(bucket, &mut |alarm, _| {
                    written.dropped_alarms.extend(alarm_of(alarm));
                    Ok(())
                })?,
                b"key" => leases = self.write_keys(checked, &mut loader, &mut written)?,
                b"lease" => {
                    walk.entries(bucket, &mut |_, message| leases.learn(message, true))?;
                    written.unknown_leases =
                        take(&mut leases).write(&mut self.grants, checked.revision, &mut loader)?;
                }
                b"meta" => write_meta(&mut walk, bucket, &[FINISHED, SCHEDULED], revision, &mut loader)?,
                _ => walk.entries(bucket, &mut |key, value| Ok(loader.put(key, value)?))?,
            }
            loader.end_bucket(&bucket.name)?;
        }
        loader.seal()?;
        Ok(written)
    }

    fn write_keys(
        &mut self,
        checked: &CheckedDraft,
        loader: &mut Loader<'_>,
        written: &mut WrittenDraft,
    ) -> Result<Leases, Damage> {
        let (revision, mut leases, mut sum) = (checked.revision, Leases::default(), Crc::default());
        let (mut last, mut deletion) = (1, None);
        self.rows(|row| {
            if row.is_live_at(revision) {
                let is_key = !row.value.is_empty();
                written.total_keys += u64::from(is_key);
                written.proved_keys += u64::from(is_key && checked.confirmed().any(|hash| hash.covers(row)));
                leases.require(row.lease);
                last = row.revision;
                sum.add(row.name, row.value);
                loader.put(row.name, row.value)?;
            } else if row.deletes && row.revision == revision && revision == written.revision && deletion.is_none() {
                deletion = Some((row.name.to_vec(), row.value.to_vec()));
            }
            Ok(())
        })?;
        // `--bump-revision` counts from the last record, so the revision needs one even if it only deletes.
        if last < written.revision {
            let (name, value) = deletion.unwrap_or_else(|| stand_in(written.revision));
            sum.add(&name, &value);
            loader.put(&name, &value)?;
        }
        written.sum = sum.sum();
        Ok(leases)
    }
}

/// The deletion of a key that never exists, for a bumped revision, or a base whose last record an old release has compacted away.
fn stand_in(revision: i64) -> (Vec<u8>, Vec<u8>) {
    ([&name_of(revision, 0)[..], b"t"].concat(), tombstone(b"/quorum.etcd/rebuilt"))
}

/// Copies the bucket `meta`, with this revision as the value of some `keys`.
pub(crate) fn write_meta(
    walk: &mut Walk<'_>,
    meta: &Bucket,
    keys: &[&[u8]],
    revision: i64,
    loader: &mut Loader<'_>,
) -> Result<(), Damage> {
    let mut entries = BTreeMap::new();
    walk.entries(meta, &mut |key, value| {
        entries.insert(key.to_vec(), value.to_vec());
        Ok(())
    })?;
    entries.extend(keys.iter().map(|key| (key.to_vec(), name_of(revision, 0))));
    Ok(entries.iter().try_for_each(|(key, value)| loader.put(key, value))?)
}
