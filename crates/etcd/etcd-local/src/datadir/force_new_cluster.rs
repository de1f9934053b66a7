//! The marker for data on which force-new-cluster was started, and which is not known to have served since.
//!
//! It is a file in the `member` directory, so it moves with the data. etcd ignores it, because it reads only
//! `member/snap` and `member/wal` there.

use etcd_os::files::{existing, is_missing, remove, sync_dir};
use std::fs::OpenOptions;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

fn mark(data_dir: &Path) -> PathBuf {
    data_dir.join("member/alone")
}

/// Whether force-new-cluster may have been interrupted on this data. A marker that cannot be read counts as present.
#[must_use]
pub fn is_marked_force_new_cluster(data_dir: &Path) -> bool {
    let found = std::fs::symlink_metadata(mark(data_dir));
    !found.is_err_and(|error| is_missing(&error))
}

/// Creates the marker durably.
///
/// # Errors
///
/// Fails if it cannot be written, for example because there is no data.
pub fn mark_force_new_cluster(data_dir: &Path) -> io::Result<()> {
    let path = mark(data_dir);
    // etcd's user can write to the directory, so a symbolic link is not followed. It counts as a marker too.
    match OpenOptions::new().write(true).create_new(true).open(&path) {
        Ok(file) => file.sync_all()?,
        Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
        Err(error) => return Err(error),
    }
    sync_dir(&data_dir.join("member"))
}

/// Removes the marker, if there is one.
///
/// # Errors
///
/// Fails if it cannot be removed.
pub fn unmark_force_new_cluster(data_dir: &Path) -> io::Result<()> {
    existing(remove(&mark(data_dir))).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_is_there_until_it_is_taken_away() {
        let data = tempfile::tempdir().unwrap();
        assert!(mark_force_new_cluster(data.path()).is_err());
        std::fs::create_dir(data.path().join("member")).unwrap();
        for _ in 0..2 {
            assert!(!is_marked_force_new_cluster(data.path()));
            mark_force_new_cluster(data.path()).unwrap();
            mark_force_new_cluster(data.path()).unwrap();
            assert!(is_marked_force_new_cluster(data.path()));
            unmark_force_new_cluster(data.path()).unwrap();
            unmark_force_new_cluster(data.path()).unwrap();
        }
        // Any file type counts as a marker.
        std::os::unix::fs::symlink("/nonexistent", data.path().join("member/alone")).unwrap();
        assert!(is_marked_force_new_cluster(data.path()));
        mark_force_new_cluster(data.path()).unwrap();
        assert!(!Path::new("/nonexistent").exists());
    }
}
