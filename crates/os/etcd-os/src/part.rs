//! A large file under a temporary name, which gets its final name once it is complete and synced.

use crate::files::{existing, parent, sync_dir, unwritten};
use crate::paced::{Paced, PacedTemporary};
use crate::temporary::{self, PART_SUFFIX, Temporary};
use etcd_errors::{Failure, refused};
use std::fs::{File, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use tempfile::PersistError;

/// A file that is not complete yet. It is deleted when dropped.
#[derive(Debug)]
pub struct PartialFile(Temporary);

impl PartialFile {
    /// Creates an empty file in the directory, to which only its owner has access.
    ///
    /// # Errors
    ///
    /// Returns the error of creating the file.
    pub fn create(dir: &Path, name: &str) -> io::Result<Self> {
        temporary::create(dir, name, PART_SUFFIX).map(Self)
    }

    /// Takes over a complete file in a temporary directory, which must be on the file system of its target.
    pub fn adopt(path: &Path) -> io::Result<Self> {
        temporary::adopt(path).map(Self)
    }

    /// The open file.
    #[must_use]
    pub fn file(&self) -> &File {
        self.0.as_file()
    }

    /// Appends to it without holding up the syncs of other programs on the same disk. For a file that will be synced anyway.
    #[must_use]
    pub fn writer(&self) -> impl io::Write + '_ {
        Paced(self.file())
    }

    /// Sets its mode, and syncs it.
    ///
    /// # Errors
    ///
    /// Returns the error of either operation.
    pub fn complete(&self, mode: u32) -> io::Result<()> {
        self.file().set_permissions(Permissions::from_mode(mode))?;
        self.file().sync_all()
    }

    /// Its temporary path.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    /// Deletes its name, for a file that is only read from now on.
    pub fn unlist(self) -> io::Result<PacedTemporary> {
        PacedTemporary::open(self.path())
    }

    /// Renames it to `target`, and replaces an existing file.
    ///
    /// # Errors
    ///
    /// Returns the error of the rename, after which an existing file is unchanged.
    pub fn replace(self, target: &Path) -> io::Result<()> {
        self.0.persist(target)?;
        sync_dir(parent(target))
    }

    /// Renames it to `target`, unless that exists: then it returns the file in the inner result.
    pub fn place(self, target: &Path) -> io::Result<Result<(), Self>> {
        match self.0.persist_noclobber(target) {
            Ok(_) => {}
            Err(PersistError { error, file }) if error.kind() == io::ErrorKind::AlreadyExists => {
                return Ok(Err(Self(file)));
            }
            // Some file systems support neither this kind of rename nor links.
            Err(PersistError { file, .. }) if existing(target.symlink_metadata())?.is_none() => {
                drop(file.persist(target)?);
            }
            Err(PersistError { error, .. }) => return Err(error),
        }
        sync_dir(parent(target)).map(Ok)
    }

    /// Syncs it, and gives it the name of a new file that only its owner can read. Refuses if a file has appeared there meanwhile.
    pub fn publish(self, target: &Path) -> Result<(), Failure> {
        let placed = self.complete(0o600).and_then(|()| self.place(target));
        placed.map_err(|error| unwritten(target, error))?.map_err(|_| exists_already(target))
    }
}

/// Refuses a name that [`PartialFile::publish`] would refuse, before the work begins.
pub fn check_unused(target: &Path) -> Result<(), Failure> {
    if target.symlink_metadata().is_ok() { Err(exists_already(target)) } else { Ok(()) }
}

fn exists_already(target: &Path) -> Failure {
    refused!(UnusablePath; "{} exists already: name another file", target.display())
}

/// Deletes the files of interrupted runs in the directory.
pub fn sweep(dir: &Path) {
    temporary::sweep(dir, None, PART_SUFFIX);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::names;
    use std::io::Write;
    use std::os::unix::fs::MetadataExt;

    #[test]
    fn an_existing_file_is_replaced_only_on_request() {
        let dir = tempfile::tempdir().unwrap();
        let target = dir.path().join("a.db");
        drop(PartialFile::create(dir.path(), "a.db").unwrap());
        assert!(names(dir.path()).is_empty());
        let part = PartialFile::create(dir.path(), "a.db").unwrap();
        part.file().write_all(b"one").unwrap();
        part.complete(0o640).unwrap();
        part.place(&target).unwrap().unwrap();
        assert_eq!(std::fs::metadata(&target).unwrap().mode() & 0o7777, 0o640);
        let part = PartialFile::create(dir.path(), "a.db").unwrap();
        let part = part.place(&target).unwrap().expect_err("the file exists");
        assert_eq!(std::fs::read(&target).unwrap(), b"one");
        part.replace(&target).unwrap();
        assert_eq!(std::fs::read(&target).unwrap(), b"");
        assert_eq!(names(dir.path()), ["a.db"]);
    }
}
