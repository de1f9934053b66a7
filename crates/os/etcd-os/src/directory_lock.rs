//! Orders runs that add snapshots to one directory. Each deletes what has expired, which may be the snapshot that another one has
//! yet to verify and to copy.

use crate::wait::Wait;
use std::fs::{File, TryLockError};
use std::path::Path;
use std::time::{Duration, Instant};

/// While this value exists, other runs wait for the directory. It needs no file, and ends with its process.
#[derive(Debug)]
pub struct DirectoryLock {
    _directory: File,
}

impl DirectoryLock {
    /// Waits for the other runs, but only for half of the time that is left, because one that hangs in a mount must not prevent all
    /// later backups. `None` after that, and on a file system without locks.
    pub async fn wait(dir: &Path, deadline: Instant) -> Option<Self> {
        let directory = File::open(dir).ok()?;
        let patience = deadline.saturating_duration_since(Instant::now()) / 2;

        let is_final = |locked: &Result<(), TryLockError>| !matches!(locked, Err(TryLockError::WouldBlock));
        let locked =
            Wait::timeout(patience).every(Duration::from_millis(20)).until(async || directory.try_lock(), is_final);
        locked.await.ok()?;
        Some(Self { _directory: directory })
    }
}
