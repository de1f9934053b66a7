//! Temporary files and directories next to their targets, named `.NAME.quorum-XXXXXX` with a suffix, until they are complete.
//!
//! They are removed when they are dropped, and when a signal ends the process ([`crate::signals`]), but not after SIGKILL. So
//! each one is locked while it is open, and the kernel releases the lock when the process ends. The next run removes all that
//! are not locked.

use crate::signals::RemovalOnSignal;
use itertools::Itertools;
use std::fs::{DirBuilder, File, OpenOptions, TryLockError};
use std::io;
use std::os::fd::{AsFd, BorrowedFd};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use tempfile::{Builder, NamedTempFile, TempPath};

const MARK: &str = ".quorum-";
/// The suffix of a directory or a large file that is not complete yet.
pub(crate) const PART_SUFFIX: &str = ".part";

/// A temporary file. It is removed when dropped.
pub type Temporary = NamedTempFile<LockedFile>;

/// The open file of a [`Temporary`].
#[derive(Debug, derive_more::Deref)]
pub struct LockedFile {
    #[deref]
    file: File,
    _removal: RemovalOnSignal,
}

impl AsFd for LockedFile {
    fn as_fd(&self) -> BorrowedFd<'_> {
        self.file.as_fd()
    }
}

impl io::Write for LockedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

/// Creates an empty temporary file for the target `name`. Only its owner can read and write it.
///
/// # Errors
///
/// Fails if the file cannot be created.
pub fn create(dir: &Path, name: &str, end: &str) -> io::Result<Temporary> {
    // With tempfile's default, errors would contain the temporary name.
    let open = |path: &Path| OpenOptions::new().read(true).write(true).create_new(true).mode(0o600).open(path);
    create_locked(dir, name, end, open)
}

/// Takes over a file that was written in a temporary directory.
pub(crate) fn adopt(path: &Path) -> io::Result<Temporary> {
    let open = LockedFile { _removal: RemovalOnSignal::of(path), file: File::open(path)? };
    Ok(NamedTempFile::from_parts(open, TempPath::try_from_path(path)?))
}

fn create_locked(dir: &Path, name: &str, end: &str, make: fn(&Path) -> io::Result<File>) -> io::Result<Temporary> {
    let prefix = format!(".{name}{MARK}");
    let open = |path: &Path| Ok(LockedFile { _removal: RemovalOnSignal::of(path), file: make(path)? });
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

/// A temporary directory that only its owner can enter. It is removed with its content when dropped.
#[derive(Debug)]
pub struct TemporaryDirectory(Temporary);

impl TemporaryDirectory {
    /// Creates an empty one, after it has removed those with this name that killed runs have left.
    pub fn create(parent: &Path, name: &str) -> io::Result<Self> {
        sweep(parent, Some(name), PART_SUFFIX);
        create_locked(parent, name, PART_SUFFIX, make_directory).map(Self)
    }

    /// Its absolute path.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.0.path()
    }
}

impl Drop for TemporaryDirectory {
    fn drop(&mut self) {
        // The next run removes what is left over.
        let _ = std::fs::remove_dir_all(self.path());
    }
}

fn make_directory(path: &Path) -> io::Result<File> {
    DirBuilder::new().mode(0o700).create(path)?;
    match File::open(path) {
        // Another run has removed it before it was locked. This kind makes tempfile try another name.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Err(io::ErrorKind::AlreadyExists.into()),
        opened => opened,
    }
}

/// The files that killed runs left in the directory, for one target or for all.
#[must_use]
pub fn left(dir: &Path, name: Option<&str>, end: &str) -> Vec<PathBuf> {
    named(dir, name, end).filter(|path| lock_if_unused(path).is_some()).sorted().collect()
}

/// Removes the files that killed runs left in the directory, for one target or for all.
pub fn sweep(dir: &Path, name: Option<&str>, end: &str) {
    for path in named(dir, name, end) {
        // The lock lasts until the file is gone, so that a run which has only just created it notices.
        let Some(_lock) = lock_if_unused(&path) else { continue };
        // Another run may have removed the file. A file that cannot be removed does no harm.
        let _ = if path.is_dir() { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) };
    }
}

/// The temporary files in the directory, whether they are in use or not. None if it cannot be listed.
fn named(dir: &Path, name: Option<&str>, end: &str) -> impl Iterator<Item = PathBuf> {
    let is_meant = move |found: &str| target(found, end).is_some_and(|target| name.is_none_or(|name| name == target));
    let meant = crate::files::entries(dir).filter(move |entry| entry.file_name().to_str().is_some_and(is_meant));
    meant.map(|entry| entry.path())
}

/// Opens neither links nor pipes, which other users can put into /var/tmp.
fn lock_if_unused(path: &Path) -> Option<File> {
    let kind = path.symlink_metadata().ok()?.file_type();
    let mut options = OpenOptions::new();
    options.read(kind.is_dir()).write(kind.is_file()).custom_flags(nix::libc::O_NOFOLLOW | nix::libc::O_NONBLOCK);
    options.open(path).ok().filter(|file| file.try_lock().is_ok())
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

    #[test]
    fn a_directory_goes_with_its_owner_or_with_the_next_run() {
        let parent = tempfile::tempdir().unwrap();
        let killed = parent.path().join(".export.quorum-k3Fx9a.part");
        std::fs::create_dir_all(killed.join("data")).unwrap();

        let first = TemporaryDirectory::create(parent.path(), "export").unwrap();
        std::fs::write(first.path().join("keys"), "secret").unwrap();
        let second = TemporaryDirectory::create(parent.path(), "export").unwrap();
        assert!(!killed.exists() && first.path().join("keys").exists());
        assert_eq!(second.path().metadata().unwrap().mode() & 0o777, 0o700);

        drop((first, second));
        assert_eq!(std::fs::read_dir(parent.path()).unwrap().count(), 0);
    }
}
