//! The temporary directory of a restore, `.NAME.quorum-restore-PID-COUNT` next to its target, to which other users have
//! no access. Its subdirectory `new` becomes the data directory.
//!
//! The module locks the directory, and the tool locks a file in it, because the tool may still run after the module was
//! killed. A directory without locks is from an interrupted run, and the next run deletes it.

use etcd_local::storage::{RESTORE_MARK, restores_beside};
use etcd_os::files::open_unfollowed;
use std::fs::{DirBuilder, File, OpenOptions, Permissions, TryLockError};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};
use std::process::Stdio;

/// The file that the tool locks.
const TOOL: &str = "tool";

/// The directory. It is deleted when dropped.
#[derive(Debug)]
pub(crate) struct Stage {
    path: PathBuf,
    lock: File,
}

impl Stage {
    /// Creates an empty directory.
    pub(crate) fn create(home: &Path, name: &str) -> io::Result<Self> {
        for count in 0_u32.. {
            let path = home.join(format!(".{name}{RESTORE_MARK}{}-{count}", std::process::id()));
            match DirBuilder::new().mode(0o700).create(&path) {
                // From an earlier process with the same ID.
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => continue,
                made => made?,
            }
            let stage = Self { lock: File::open(&path)?, path };
            match stage.lock.try_lock() {
                // Another run has just locked it to delete it.
                Err(TryLockError::WouldBlock) => {}
                Ok(()) if !stage.path.exists() => {}
                // Without support for locks, directories of interrupted runs are never deleted.
                Ok(()) | Err(TryLockError::Error(_)) => return Ok(stage),
            }
        }
        Err(io::ErrorKind::AlreadyExists.into())
    }

    /// The subdirectory that becomes the data directory.
    pub(crate) fn new_dir(&self) -> PathBuf {
        self.path.join("new")
    }

    /// Writes a copy of the snapshot with a higher revision, and returns its path.
    pub(crate) fn bumped_copy(&self, snapshot: &Path, bump: u64) -> io::Result<PathBuf> {
        let path = self.path.join("bumped.db");
        let copy = OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(&path)?;
        etcd_database::write_bumped(&File::open(snapshot)?, bump, &copy).map_err(io::Error::other)?;
        Ok(path)
    }

    /// A locked file for the tool, which shows that the tool still uses the directory.
    pub(crate) fn tool_lock(&self) -> io::Result<Stdio> {
        let file = OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(self.path.join(TOOL))?;
        match file.try_lock() {
            // Without support for locks, directories of interrupted runs are never deleted.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(file.into()),
            Err(TryLockError::WouldBlock) => Err(io::ErrorKind::WouldBlock.into()),
        }
    }
}

impl Drop for Stage {
    fn drop(&mut self) {
        // If this fails, the next run deletes it.
        let _ = std::fs::remove_dir_all(&self.path);
    }
}

/// Deletes the directories of interrupted runs.
pub(crate) fn sweep(home: &Path, name: &str) {
    for path in restores_beside(home, name) {
        let is_free = |file: &File| file.try_lock().is_ok();
        let tool = File::open(path.join(TOOL));
        if File::open(&path).is_ok_and(|dir| is_free(&dir)) && tool.map_or(true, |tool| is_free(&tool)) {
            let _ = std::fs::remove_dir_all(path);
        }
    }
}

/// The owner of the data that an interrupted run has renamed.
pub(crate) fn former_owner(home: &Path, name: &str) -> Option<(u32, u32)> {
    let mut new = restores_beside(home, name).into_iter().filter_map(|path| path.join("new").symlink_metadata().ok());
    new.next().map(|new| (new.uid(), new.gid()))
}

/// Sets the owner and the permissions that etcd requires on all files, and syncs them, the directory itself last.
pub(crate) fn finalize(path: &Path, owner: Option<(u32, u32)>, mode: u32) -> io::Result<()> {
    let file = open_unfollowed(path)?;
    let is_dir = file.metadata()?.is_dir();
    if is_dir {
        for entry in std::fs::read_dir(path)? {
            finalize(&entry?.path(), owner, 0o700)?;
        }
    }
    if let Some((user, group)) = owner {
        fchown(&file, Some(user), Some(group))?;
    }
    file.set_permissions(Permissions::from_mode(if is_dir { mode } else { 0o600 }))?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(dir: &Path) -> Vec<String> {
        let entries = std::fs::read_dir(dir).unwrap();
        let mut names: Vec<String> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
        names.sort();
        names
    }

    #[test]
    fn only_unused_directories_are_deleted() {
        let home = tempfile::tempdir().unwrap();
        let stage = Stage::create(home.path(), "etcd").unwrap();
        for name in [".etcd.quorum-restore-1-0", ".etcd-2.quorum-restore-1-0", "etcd"] {
            std::fs::create_dir_all(home.path().join(name).join("new/member")).unwrap();
        }
        assert!(former_owner(home.path(), "etcd").is_some());
        sweep(home.path(), "etcd");
        assert_eq!(former_owner(home.path(), "etcd"), None);
        let own = stage.path.file_name().unwrap().to_str().unwrap().to_owned();
        let mut wanted = vec![".etcd-2.quorum-restore-1-0".to_owned(), own, "etcd".to_owned()];
        wanted.sort();
        assert_eq!(names(home.path()), wanted);
        drop(stage);
        assert_eq!(names(home.path()), [".etcd-2.quorum-restore-1-0", "etcd"]);
    }

    #[test]
    fn permissions_are_set_without_following_links() {
        let dir = tempfile::tempdir().unwrap();
        let new = dir.path().join("new");
        std::fs::create_dir_all(new.join("member/snap")).unwrap();
        std::fs::write(new.join("member/snap/db"), "x").unwrap();
        finalize(&new, None, 0o750).unwrap();
        let mode = |path: &str| new.join(path).metadata().unwrap().mode() & 0o7777;
        assert_eq!((mode(""), mode("member"), mode("member/snap/db")), (0o750, 0o700, 0o600));
        std::os::unix::fs::symlink(dir.path(), new.join("link")).unwrap();
        assert!(finalize(&new, None, 0o700).is_err());
    }
}
