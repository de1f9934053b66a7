//! Temporary files next to their targets, named `.NAME.quorum-XXXXXX` with a suffix, until they are complete.
//!
//! The tempfile crate names them, renames them to their targets, and removes them when they are dropped, but not if the
//! process is killed. So each file is locked while it is open, and the kernel releases the lock when the process ends.
//! The next run removes all files that are not locked.

use itertools::Itertools;
use std::fs::{OpenOptions, TryLockError};
use std::io;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use tempfile::{Builder, NamedTempFile};

const MARK: &str = ".quorum-";

/// Creates an empty temporary file for the target `name`. Only its owner can read and write it.
///
/// # Errors
///
/// Fails if the file cannot be created.
pub fn create(dir: &Path, name: &str, end: &str) -> io::Result<NamedTempFile> {
    let prefix = format!(".{name}{MARK}");
    // With tempfile's default, errors would contain the temporary name.
    let open = |path: &Path| OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(path);
    loop {
        let file = Builder::new().prefix(&prefix).suffix(end).make_in(dir, open)?;
        match file.as_file().try_lock() {
            // Another run removed or locked the file before it was locked here.
            Err(TryLockError::WouldBlock) => {}
            Ok(()) if file.as_file().metadata()?.nlink() == 0 => {}
            // Without support for file locks, old files cannot be recognized, and are kept.
            Ok(()) | Err(TryLockError::Error(_)) => return Ok(file),
        }
    }
}

/// The files that killed runs left in the directory, for one target or for all.
#[must_use]
pub fn left(dir: &Path, name: Option<&str>, end: &str) -> Vec<PathBuf> {
    let is_meant = |found: &str| target(found, end).is_some_and(|target| name.is_none_or(|name| name == target));
    let is_free = |path: &PathBuf| OpenOptions::new().write(true).open(path).is_ok_and(|file| file.try_lock().is_ok());
    // If the directory cannot be listed, there is nothing to remove.
    let meant = crate::files::entries(dir).filter(|entry| entry.file_name().to_str().is_some_and(is_meant));
    meant.map(|entry| entry.path()).filter(is_free).sorted().collect()
}

/// Removes the files that killed runs left in the directory, for one target or for all.
pub fn sweep(dir: &Path, name: Option<&str>, end: &str) {
    for path in left(dir, name, end) {
        // Another run may have removed the file. A file that cannot be removed does no harm.
        let _ = std::fs::remove_file(path);
    }
}

/// The name of the target, if this is the name of a temporary file.
fn target<'a>(found: &'a str, end: &str) -> Option<&'a str> {
    let (target, own) = found.strip_suffix(end)?.strip_prefix('.')?.rsplit_once(MARK)?;
    let is_own = !own.is_empty() && own.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
    is_own.then_some(target)
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    #[test_case(".etcd-main.quorum-k3Fx9a.part", Some("etcd-main"))]
    #[test_case(".a.b.quorum-12-3.part", Some("a.b"))]
    #[test_case("etcd-main.quorum-k3Fx9a.part", None; "not hidden")]
    #[test_case(".etcd-main.quorum-.part", None; "nothing of its own")]
    #[test_case(".etcd-main.part", None)]
    #[test_case(".etcd-main.quorum-k3Fx9a.db", None; "another end")]
    fn knows_its_names(name: &str, wanted: Option<&str>) {
        assert_eq!(target(name, ".part"), wanted);
    }

    #[test]
    fn only_unlocked_files_are_removed() {
        let dir = tempfile::tempdir().unwrap();
        let used = create(dir.path(), "a", ".part").unwrap();
        let made = |name: &str| {
            let path = dir.path().join(name);
            std::fs::write(&path, "left").unwrap();
            path
        };
        let (own, other) = (made(".a.quorum-1-0.part"), made(".b.quorum-1-0.part"));
        made(".a.part");
        assert_eq!(left(dir.path(), Some("a"), ".part"), [own.as_path()]);
        assert_eq!(left(dir.path(), None, ".part"), [own, other]);
        sweep(dir.path(), None, ".part");
        assert!(used.path().exists() && std::fs::read_dir(dir.path()).unwrap().count() == 2);
    }
}
