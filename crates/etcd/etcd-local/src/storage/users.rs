//! Finds processes that use the data.

use super::observe::ObservedData;
use super::work::refuse_restore_at_work;
use etcd_errors::{Failure, refused};
use etcd_os::files::{entries, is_missing, open_unfollowed};
use etcd_os::process;
use nix::errno::Errno;
use nix::fcntl::{Flock, FlockArg};
use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// Ensures that no process uses the data or is about to replace it, and that no etcd starts while this value exists. It
/// holds the lock on the database, which etcd takes too.
pub struct DataLock {
    _database: Option<Flock<File>>,
}

impl DataLock {
    /// Checks for running processes, and takes the lock.
    ///
    /// # Errors
    ///
    /// Fails with kind `conflict` if the data is in use. The message names the processes if they are known.
    pub fn take(seen: &ObservedData) -> Result<Self, Failure> {
        refuse_restore_at_work(seen)?;
        let data_dir = seen.data.path.display();
        let member = seen.data.path.join("member");
        let wal = seen.wal.as_ref().map(|wal| wal.path.clone());
        let files = BTreeSet::from_iter([Some(member.clone()), wal].into_iter().flatten().flat_map(files));
        let users = process::with_open(&files);
        let refused = |who: &str| {
            Err(refused!(StillRunning;
                "{data_dir} was not changed: {who}; stop that first, then run the same command again"))
        };
        if !users.is_empty() {
            return refused(&format!("it is in use by {}", users.join(", ")));
        }
        match lock(&member.join("snap/db")) {
            Ok(database) => Ok(Self { _database: database }),
            // The process is not visible here, for example because it runs in another container.
            Err(error) if error.raw_os_error() == Some(Errno::EWOULDBLOCK as i32) => {
                refused("a process that is not visible from here has locked its database")
            }
            Err(error) => Err(Failure::io(format_args!("lock the database in {data_dir}"), error)),
        }
    }
}

/// Locks a file. `None` if it does not exist.
fn lock(path: &Path) -> io::Result<Option<Flock<File>>> {
    let file = match open_unfollowed(path) {
        Err(error) if is_missing(&error) => return Ok(None),
        file => file?,
    };
    Flock::lock(file, FlockArg::LockExclusiveNonblock).map(Some).map_err(|(_, errno)| errno.into())
}

/// The device and inode of all readable files below the directory.
fn files(directory: PathBuf) -> Vec<(u64, u64)> {
    let mut found = Vec::new();
    for entry in entries(directory) {
        match entry.metadata() {
            Ok(metadata) if metadata.is_dir() => found.extend(files(entry.path())),
            Ok(metadata) => found.push((metadata.dev(), metadata.ino())),
            Err(_) => {}
        }
    }
    found
}
