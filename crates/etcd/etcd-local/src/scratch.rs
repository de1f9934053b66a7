//! The directory of a scratch server, `.quorum-WORK`. A directory of snapshots has one for each kind of work, such as a
//! drill, which locks it. Files found in it while it was unlocked belong to a killed process.

use crate::disk;
use etcd_errors::{Failure, refused};
use etcd_os::signals::RemovalOnSignal;
use nix::fcntl::OFlag;
use std::fs::{DirBuilder, File, OpenOptions, Permissions, TryLockError};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

/// The directory, empty when created, and removed when dropped or by a signal.
#[derive(Debug)]
pub struct Scratch {
    path: PathBuf,
    work: &'static str,
    /// Dropped before the lock, after which the directory may belong to another process.
    _removal: RemovalOnSignal,
    /// Locked while open.
    lock: File,
    /// The user and group that own it, unless it belongs to this process.
    pub owner: Option<(u32, u32)>,
}

impl Scratch {
    /// Creates it in the directory of snapshots. Only its owner, or root, can read it.
    ///
    /// # Errors
    ///
    /// Kind `conflict` while another process uses it, `io` when it cannot be created or emptied.
    pub fn create(dir: &Path, work: &'static str, owner: Option<(u32, u32)>) -> Result<Self, Failure> {
        disk::make_dir(dir, 0o700)?;
        let path = dir.join(format!(".quorum-{work}"));
        let failed = |error: io::Error| Failure::io(format_args!("prepare {} for the {work}", path.display()), error);
        loop {
            match DirBuilder::new().mode(0o700).create(&path) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
                made => made.map_err(failed)?,
            }
            let flags = OFlag::O_NOFOLLOW | OFlag::O_DIRECTORY;
            let lock = match OpenOptions::new().read(true).custom_flags(flags.bits()).open(&path) {
                // Another process has just removed it.
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                lock => lock.map_err(failed)?,
            };
            match lock.try_lock() {
                Err(TryLockError::WouldBlock) => {
                    return Err(refused!(OtherRun;
                        "another {work} is running in {}: wait until it has ended", path.display()));
                }
                Err(TryLockError::Error(error)) => return Err(failed(error)),
                Ok(()) => {}
            }
            let locked = lock.metadata().map_err(failed)?;
            if path.symlink_metadata().is_ok_and(|there| there.ino() == locked.ino()) {
                let scratch = Self { path: path.clone(), work, _removal: RemovalOnSignal::of(&path), lock, owner };
                scratch.prepare().map_err(failed)?;
                return Ok(scratch);
            }
        }
    }

    fn prepare(&self) -> io::Result<()> {
        for entry in std::fs::read_dir(&self.path)? {
            let entry = entry?;
            if entry.file_type()?.is_dir() {
                std::fs::remove_dir_all(entry.path())?;
            } else {
                std::fs::remove_file(entry.path())?;
            }
        }
        self.lock.set_permissions(Permissions::from_mode(0o700))?;
        self.owner.map_or(Ok(()), |(user, group)| fchown(&self.lock, Some(user), Some(group)))
    }

    /// Its path.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Removes it with its content.
    ///
    /// # Errors
    ///
    /// Kind `io`. What is left over contains all data of the cluster.
    pub fn remove(self) -> Result<(), Failure> {
        std::fs::remove_dir_all(&self.path).map_err(|error| {
            Failure::io(format_args!("clean up {} after the {}", self.path.display(), self.work), error)
        })
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // The next run removes what is left over.
        let _ = std::fs::remove_dir_all(&self.path);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_errors::ErrorKind;

    #[test]
    fn there_is_only_one_and_it_is_emptied_first() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join(".quorum-drill");
        std::fs::create_dir_all(path.join("data/member")).unwrap();
        std::fs::write(path.join("log"), "left").unwrap();
        std::fs::set_permissions(&path, Permissions::from_mode(0o755)).unwrap();
        let scratch = Scratch::create(dir.path(), "drill", None).unwrap();
        assert_eq!(std::fs::read_dir(&path).unwrap().count(), 0);
        assert_eq!(path.metadata().unwrap().mode() & 0o7777, 0o700);
        let failure = Scratch::create(dir.path(), "drill", None).unwrap_err();
        assert_eq!(failure.kind, ErrorKind::Conflict);
        scratch.remove().unwrap();
        assert!(!path.exists());
        drop(Scratch::create(dir.path(), "drill", None).unwrap());
        assert!(!path.exists());
        std::os::unix::fs::symlink("/etc", &path).unwrap();
        assert!(Scratch::create(dir.path(), "drill", None).is_err(), "a link was followed");
    }
}
