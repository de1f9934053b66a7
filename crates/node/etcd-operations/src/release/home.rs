//! The directory of all releases, and temporary directories in it.
//!
//! One run at a time changes it. Whatever a killed run has left there is removed by the next one that changes anything.

use etcd_host::release::create;
use etcd_os::files::{END, entries, sync_dir};
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use tempfile::{Builder, TempDir};

/// The start of the names of temporary directories.
const START: &str = ".new.quorum-";

/// The directory, locked. What this run has created of it is removed again, unless it holds anything.
#[derive(Debug)]
pub(crate) struct ReleaseDirectory {
    path: PathBuf,
    /// The directory and its parents that were missing, parents first.
    created: Vec<PathBuf>,
    _lock: File,
}

impl ReleaseDirectory {
    /// Creates the directory if it is missing, and waits until no other run changes it.
    pub(crate) fn claim(path: &Path) -> io::Result<Self> {
        let mut created = create(path)?;
        let lock = File::open(path)?;
        // Without support for locks, another run may still use what looks left over.
        let alone = lock.lock().is_ok();
        // The other run may have removed the directory again.
        created.extend(create(path)?);
        if alone {
            sweep(path);
        }
        Ok(Self { path: path.to_owned(), created, _lock: lock })
    }

    /// A temporary directory. It is removed when dropped.
    pub(crate) fn stage(&self) -> io::Result<TempDir> {
        Builder::new().prefix(START).suffix(END).tempdir_in(&self.path)
    }
}

impl Drop for ReleaseDirectory {
    fn drop(&mut self) {
        // If this fails, a power cut may bring a temporary directory back, which the next run removes.
        let _ = sync_dir(&self.path);
        for path in self.created.iter().rev() {
            // This fails if there is a release.
            let _ = std::fs::remove_dir(path);
        }
    }
}

fn sweep(directory: &Path) {
    for entry in entries(directory) {
        if entry.file_name().to_str().is_some_and(|name| name.starts_with(START)) {
            // What cannot be removed does no harm.
            let _ = std::fs::remove_dir_all(entry.path());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_host::release::MODE;
    use std::os::unix::fs::PermissionsExt;

    #[test]
    fn a_new_directory_stays_only_with_a_release() {
        let scratch = tempfile::tempdir().unwrap();
        let path = scratch.path().join("opt/etcd");
        drop(ReleaseDirectory::claim(&path).unwrap());
        assert!(!path.exists() && !scratch.path().join("opt").exists());
        let home = ReleaseDirectory::claim(&path).unwrap();
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, MODE);
        std::fs::create_dir(path.join("3.6.14")).unwrap();
        drop(home);
        assert!(path.exists());
    }

    #[test]
    fn remains_of_killed_runs_are_removed() {
        let scratch = tempfile::tempdir().unwrap();
        let left = scratch.path().join(format!("{START}abcdef{END}"));
        std::fs::create_dir_all(left.join("new")).unwrap();
        std::fs::create_dir(scratch.path().join("3.6.14")).unwrap();
        let home = ReleaseDirectory::claim(scratch.path()).unwrap();
        assert!(!left.exists() && scratch.path().join("3.6.14").exists());
        let stage = home.stage().unwrap();
        assert!(stage.path().exists());
    }
}
