//! How many bytes the scheduled snapshots may take on a disk that they share with etcd or with the system.

use crate::config::Config;
use crate::expiry::{self, Notes};
use crate::keys;
use etcd_catalog::Retention;
use etcd_catalog::series::Series;
use etcd_cluster::{block_on, quota, view};
use etcd_errors::{Failure, Fault, Setting};
use etcd_facts::clock;
use etcd_local::space::{self, FileSystem, WAL_RESERVE};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

/// Snapshots take at most this fraction of the available space: a half.
const SHARE: u64 = 2;
/// The fraction on a disk that is too small for etcd's quota even without snapshots: a tenth.
const SHARE_OF_SMALL_DISK: u64 = 10;

/// The limits of one backup.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DiskBudget {
    /// The size of the database, and so of the next snapshot.
    database: u64,
    /// etcd's quota, if etcd writes to this disk.
    quota: Option<u64>,
}

impl DiskBudget {
    /// `None` if the snapshots have a disk of their own, or if the user of the command line has chosen the place.
    pub(crate) fn observe(config: &Config) -> Result<Option<Self>, Failure> {
        let is_scheduled = config.path.is_some();
        let has_etcd = is_scheduled && file_system(&config.dir).is_some_and(|disk| disk.reserve_of_etcd() > 0);
        if !(has_etcd || is_scheduled && device(&config.dir) == device(Path::new("/"))) {
            return Ok(None);
        }

        block_on(async {
            let client = keys::connect(config, keys::LOOK).await?;
            let database = u64::try_from(view::status(&client).await?.1.db_size).unwrap_or(0);
            // With `listen-client-http-urls`, the client port has no metrics.
            let quota = client.quota().await.unwrap_or(quota::DEFAULT);
            Ok(Some(Self { database, quota: has_etcd.then_some(quota) }))
        })
    }

    /// Deletes the oldest snapshots that the next one leaves no room for.
    ///
    /// # Errors
    ///
    /// If that one alone would take room that etcd needs.
    pub(crate) fn admit_next(self, dir: &Path, series: &Series, notes: &mut Notes) -> Result<(), Failure> {
        let Some(stock) = Stock::read(dir, series) else { return Ok(()) };
        stock.shrink_to(self.limit(stock.available).saturating_sub(self.database), notes);

        let reserve = self.reserve(stock.available);
        if self.database.saturating_add(reserve) > stock.available {
            let msg = format!(
                "not enough space in {}: the snapshot takes {} bytes, {reserve} must stay free for etcd to grow and to defragment, and \
                 {} are available; free some space, or move {} to another disk; nothing was saved",
                dir.display(),
                self.database,
                stock.available,
                Setting::BackupDir
            );
            return Err(Failure::new(Fault::Io, msg));
        }
        Ok(())
    }

    /// Deletes the oldest snapshots that exceed the limit.
    pub(crate) fn enforce(self, dir: &Path, series: &Series, notes: &mut Notes) {
        if let Some(stock) = Stock::read(dir, series) {
            stock.shrink_to(self.limit(stock.available), notes);
        }
    }

    /// What etcd needs to grow to its quota, and to defragment then. `None` if `available` bytes could not provide that anyway.
    fn reserve_for_quota(self, available: u64) -> Option<u64> {
        let Some(quota) = self.quota else { return Some(0) };
        let largest = quota.max(self.database);
        Some((largest - self.database).saturating_add(to_defragment(largest))).filter(|needed| *needed <= available)
    }

    /// What even the only snapshot has to leave free.
    fn reserve(self, available: u64) -> u64 {
        self.reserve_for_quota(available).unwrap_or_else(|| to_defragment(self.database))
    }

    /// The bytes for all snapshots together.
    fn limit(self, available: u64) -> u64 {
        let share = if self.reserve_for_quota(available).is_some() { SHARE } else { SHARE_OF_SMALL_DISK };
        (available / share).min(available.saturating_sub(self.reserve(available)))
    }
}

fn to_defragment(database: u64) -> u64 {
    space::defragmented(database.cast_signed()).saturating_add(WAL_RESERVE)
}

fn file_system(dir: &Path) -> Option<FileSystem> {
    FileSystem::of(dir).ok().flatten()
}

fn device(dir: &Path) -> Option<u64> {
    space::nearest(dir).metadata().ok().map(|metadata| metadata.dev())
}

/// The snapshots in a directory that retention may delete, and the newest one.
struct Stock<'a> {
    dir: &'a Path,
    series: &'a Series,
    /// Newest first.
    sizes: Vec<u64>,
    /// The free bytes if none of them existed.
    available: u64,
}

impl<'a> Stock<'a> {
    fn read(dir: &'a Path, series: &'a Series) -> Option<Self> {
        let names = etcd_local::disk::file_names(dir).unwrap_or_default();
        let entries = series.with_markers(names.iter().map(String::as_str), Series::entry);
        let newest = Series::last_taken(&entries, clock::now());
        let older = newest.map(|newest| newest_only(1).expired(&entries, &newest.name, clock::now()));

        let names = newest.map(|newest| &newest.name).into_iter().chain(older.iter().flatten());
        let sizes = Vec::from_iter(names.map(|name| dir.join(name).metadata().map_or(0, |file| file.len())));
        Some(Self { dir, series, available: file_system(dir)?.free + sizes.iter().sum::<u64>(), sizes })
    }

    fn shrink_to(&self, limit: u64, notes: &mut Notes) {
        let count = fitting(&self.sizes, limit);
        if count < self.sizes.len()
            && expiry::make_room(self.dir, newest_only(count), self.series, Series::entry, notes)
        {
            notes.warnings.push(format!(
                "older snapshots in {} were deleted early, to leave room for etcd and the system: to keep more, move {} to a disk of its own",
                self.dir.display(),
                Setting::BackupDir
            ));
        }
    }
}

fn newest_only(count: usize) -> Retention {
    Retention { keep: Some(u32::try_from(count).unwrap_or(u32::MAX)), ..Retention::default() }
}

/// How many of these sizes, from the first on, fit the limit. The first one always stays.
fn fitting(sizes: &[u64], limit: u64) -> usize {
    let totals = sizes.iter().scan(0, |total, size| {
        *total += size;
        Some(*total)
    });
    totals.take_while(|total| *total <= limit).count().max(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use test_case::test_case;

    const MB: u64 = 1_000_000;

    #[test_case(100_000, Some(9000), 50_000; "a large disk")]
    #[test_case(20_000, Some(9000), 1772; "little more than etcd needs")]
    #[test_case(10_000, Some(9000), 1000; "too small for the quota")]
    #[test_case(1200, Some(9000), 72; "hardly room for a defragmentation")]
    #[test_case(10_000, Some(0), 5000; "no quota")]
    #[test_case(10_000, None, 5000; "etcd on another disk")]
    fn the_limit_beside_a_database_of_900_megabytes(available: u64, quota: Option<u64>, limit: u64) {
        let budget = DiskBudget { database: 900 * MB, quota: quota.map(|quota| quota * MB) };
        assert_eq!(budget.limit(available * MB), limit * MB);
    }

    proptest! {
        #[test]
        fn a_disk_that_has_room_for_the_quota_keeps_it(database in 0..8000_u64, growth in 0..8000_u64, extra in 0..50_000_u64) {
            let quota = database + growth;
            let available = (growth + quota * 10 / 9 + 129 + extra) * MB;
            let limit = DiskBudget { database: database * MB, quota: Some(quota * MB) }.limit(available);
            prop_assert!(available - limit >= (growth + quota) * MB + WAL_RESERVE);
        }
    }

    #[test]
    fn the_newest_snapshots_stay_and_at_least_one() {
        assert_eq!([0, 7, 8, 99].map(|limit| fitting(&[5, 3, 1], limit)), [1, 1, 2, 3]);
    }
}
