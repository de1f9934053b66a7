//! The file systems of a member's directories, and how fast they are.
//!
//! etcd confirms a write only after its log is synced, so the time that this takes decides how fast a cluster is.

use etcd_facts::{Disk, Fact};
use etcd_os::{mounts, temporary};
use itertools::Itertools;
use nix::fcntl::posix_fallocate;
use nix::sys::statvfs::statvfs;
use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The number of writes, and the time after which no further one begins.
const WRITES: usize = 200;
const TIME: Duration = Duration::from_millis(500);
/// A usual entry of etcd's log. `fio` is used with the same size to test disks for etcd.
const ENTRY: [u8; 2300] = [0x65; 2300];

/// Measures each file system once.
pub(crate) fn measure(paths: &[PathBuf]) -> Vec<Fact<Disk>> {
    paths
        .iter()
        .map(|path| (path, path.ancestors().find(|path| path.is_dir()).unwrap_or(Path::new("/"))))
        .unique_by(|(_, there)| there.metadata().map(|metadata| metadata.dev()).ok())
        .map(|(path, there)| of(path, there).map_err(|error| format!("{}: {error}", path.display())).into())
        .collect()
}

/// Measures the file system of a directory. `there` is the part of its path that exists.
fn of(path: &Path, there: &Path) -> io::Result<Disk> {
    if let Some(missing) = mounts::unmounted(path) {
        // This would be another disk.
        return Err(io::Error::other(format!("{0} should be mounted and is not (mount {0})", missing.display())));
    }
    let room = statvfs(there)?;
    let database = path.join("member/snap/db").metadata().map_or(0, |metadata| metadata.len());
    let taken = time_writes(there)?;
    let percentile = |percent: usize| taken.get(taken.len().saturating_sub(1) * percent / 100).copied().unwrap_or(0);
    Ok(Disk {
        path: path.to_path_buf(),
        kind: mounts::kind(there)?,
        free: room.blocks_available().saturating_mul(room.fragment_size()).saturating_add(database),
        p50: percentile(50),
        p99: percentile(99),
    })
}

/// The times that synced writes take, in microseconds, shortest first.
fn time_writes(directory: &Path) -> io::Result<Vec<u64>> {
    let (name, end) = ("etcd-preflight", ".tmp");
    temporary::sweep(directory, Some(name), end);
    let mut file = temporary::create(directory, name, end)?;
    // The files of etcd's log have their full size from the start, too. Not all file systems can do this.
    let _ = posix_fallocate(file.as_file(), 0, i64::try_from(ENTRY.len() * WRITES).unwrap_or_default());
    file.as_file().sync_all()?;
    let begun = Instant::now();
    let mut taken = Vec::new();
    while taken.len() < WRITES && begun.elapsed() < TIME {
        let before = Instant::now();
        file.write_all(&ENTRY)?;
        file.as_file().sync_data()?;
        taken.push(u64::try_from(before.elapsed().as_micros()).unwrap_or(u64::MAX));
    }
    taken.sort_unstable();
    Ok(taken)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_file_system_is_measured_once_and_left_as_it_was() {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path().join("data/etcd");
        let disks = measure(&[data.clone(), data.join("member/wal"), "/proc/x".into()]);
        let [Fact::Known(disk), Fact::Unknown(reason)] = &disks[..] else { panic!("{disks:?}") };
        assert!(disk.path == data && disk.free > 0 && disk.p50 <= disk.p99 && !disk.kind.is_empty(), "{disk:?}");
        assert!(reason.starts_with("/proc/x: "), "{reason}");
        assert_eq!(std::fs::read_dir(directory.path()).unwrap().count(), 0);
    }
}
