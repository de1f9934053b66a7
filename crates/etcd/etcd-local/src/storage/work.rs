//! Working directories of restores, which are next to their targets: `.NAME.quorum-restore-PID-COUNT`. The process that
//! creates data there holds a lock on the directory until it has moved the data to its target.

use super::observe::{ObservedData, ObservedDirectory};
use etcd_errors::{Failure, refused};
use etcd_os::files::{entries, parent};
use etcd_os::process;
use std::collections::BTreeSet;
use std::fs::{File, TryLockError};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The marker after the name of the target.
pub const RESTORE_MARK: &str = ".quorum-restore-";

impl ObservedDirectory {
    /// The directory for the working directories, which is on the same file system as the target, and the name to use
    /// there: that of the target, or `inside` if the target itself cannot be moved.
    #[must_use]
    pub fn home(&self, inside: &str) -> (PathBuf, String) {
        let name = self.path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if self.fixed { (self.path.clone(), inside.to_owned()) } else { (parent(&self.path).to_owned(), name) }
    }
}

/// The working directories of current and former restores for this name.
#[must_use]
pub fn restores_beside(home: &Path, name: &str) -> Vec<PathBuf> {
    let start = format!(".{name}{RESTORE_MARK}");
    // If the directory cannot be listed, no restore can run there.
    let paths = entries(home).filter(|entry| entry.file_name().to_str().is_some_and(|name| name.starts_with(&start)));
    paths.map(|entry| entry.path()).collect()
}

/// Checks that no restore into these directories is running. Such a restore, for example of an interrupted run, is
/// going to replace the current data.
///
/// # Errors
///
/// Fails with kind `conflict` if one is running. The message names the processes if they are known.
pub fn refuse_restore_at_work(seen: &ObservedData) -> Result<(), Failure> {
    let homes = [Some(seen.data.home("member")), seen.wal.as_ref().map(|wal| wal.home("wal"))];
    let places = homes.into_iter().flatten().flat_map(|(home, name)| restores_beside(&home, &name));
    // Without support for file locks, no restore is detected.
    let is_locked = |dir: &File| matches!(dir.try_lock(), Err(TryLockError::WouldBlock));
    let mut at_work =
        places.filter_map(|path| Some((File::open(&path).ok().filter(is_locked)?.metadata().ok()?, path)));
    let Some((metadata, path)) = at_work.next() else { return Ok(()) };
    let who = process::with_open(&BTreeSet::from_iter([(metadata.dev(), metadata.ino())]));
    let who = if who.is_empty() { "a process that is not visible from here".to_owned() } else { who.join(", ") };
    Err(refused!(RestoreRunning;
        "{} was not changed: a restore into it is still running in {}, perhaps of an interrupted run: {who}; wait \
         until that has ended, or stop it, then run the same command again",
        seen.data.path.display(), path.display()))
}
