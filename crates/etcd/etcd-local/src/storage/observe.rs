//! Observes the current data on the disk.

use crate::datadir::{self, DataDir};
use etcd_errors::{Failure, refused};
use etcd_os::files::parent;
use etcd_os::mounts::is_mount_point;
use std::collections::BTreeSet;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path, PathBuf};

/// A data or WAL directory.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedDirectory {
    /// The path without symbolic links.
    pub path: PathBuf,
    /// Whether it exists.
    pub exists: bool,
    /// Whether the directory itself cannot be moved: it is a mount point, the target of a symbolic link, or a WAL
    /// directory in the data directory on another file system; or its label or ACL would be lost.
    pub fixed: bool,
    /// The names of its entries.
    pub names: BTreeSet<String>,
    /// The names of the entries in its parent directory.
    pub beside: BTreeSet<String>,
}

/// The observed directories.
#[derive(Clone, Debug)]
pub struct ObservedData {
    /// The data directory.
    pub data: ObservedDirectory,
    /// The WAL directory, if it is outside of the `member` directory.
    pub wal: Option<ObservedDirectory>,
    /// The member that the data belongs to.
    pub identity: DataDir,
}

impl ObservedData {
    /// Observes the directories.
    ///
    /// # Errors
    ///
    /// Fails for paths that cannot contain a member's data, and if the data includes symbolic links or mount points.
    pub fn observe(data_dir: &Path, wal_dir: Option<&Path>) -> Result<Self, Failure> {
        let data = ObservedDirectory::observe("data_dir", data_dir)?;
        let member = data.path.join("member");
        let wal = wal_dir.map(|path| ObservedDirectory::observe("wal_dir", path)).transpose()?;
        let mut wal = wal.filter(|wal| !wal.path.starts_with(&member));
        // A WAL directory in the data directory, but on another file system, does not move with it. The same applies to
        // a WAL directory that does not exist yet, for example on a new disk.
        if let Some(wal) = wal.as_mut().filter(|wal| wal.path.starts_with(&data.path)) {
            let device = |path: &Path| path.ancestors().find_map(|path| path.metadata().ok()).map(|found| found.dev());
            wal.fixed |= device(&wal.path) != device(&data.path);
        }
        if let Some(wal) = wal.as_ref().filter(|wal| data.path.starts_with(&wal.path)) {
            let msg = format!("data_dir {} must not lie in wal_dir {}", data.path.display(), wal.path.display());
            return Err(Failure::invalid_option(msg));
        }
        if data.names.contains("member") {
            refuse_ways_out(&member)?;
        }
        let log = wal.as_ref().map(|wal| wal.path.as_path());
        let identity = match (datadir::observe(&data.path, log), log) {
            (DataDir::Absent, Some(log)) if !data.names.contains("member") => datadir::observe_log(log),
            (identity, _) => identity,
        };
        Ok(Self { data, wal, identity })
    }
}

impl ObservedDirectory {
    fn observe(option: &str, given: &Path) -> Result<Self, Failure> {
        let given: PathBuf = given.components().collect();
        let parts = given.components().any(|part| part == Component::ParentDir);
        if !given.is_absolute() || parts || given.parent().is_none() {
            let msg = format!("{option} must be an absolute path without .. and not /, got {}", given.display());
            return Err(Failure::invalid_option(msg));
        }
        let failed = |error: io::Error| Failure::io(format_args!("inspect {option} {}", given.display()), error);
        let found = match std::fs::symlink_metadata(&given) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                let beside = names(parent(&given)).unwrap_or_default();
                return Ok(Self { path: given, beside, ..Self::default() });
            }
            found => found.map_err(failed)?,
        };
        let refused = |what: &str| {
            Err(refused!(UnusablePath;
                "{option} {} {what}: nothing was changed; use the path of the directory itself", given.display()))
        };
        // The link's owner could point it at any directory.
        if found.is_symlink() && found.uid() != 0 && found.uid() != nix::unistd::geteuid().as_raw() {
            return refused("is a symbolic link that does not belong to root");
        }
        let path = match given.canonicalize() {
            Err(error) if found.is_symlink() && error.kind() == io::ErrorKind::NotFound => {
                return refused("is a symbolic link that leads nowhere");
            }
            path => path.map_err(failed)?,
        };
        if !path.is_dir() {
            return refused("is not a directory");
        }
        if path.parent().is_none() {
            return refused("is a symbolic link to /");
        }
        let names = names(&path).map_err(failed)?;
        let beside = self::names(parent(&path)).map_err(failed)?;
        let fixed =
            found.is_symlink() || etcd_os::attributes::has_own(&path) || is_mount_point(&path).map_err(failed)?;
        Ok(Self { path, exists: true, fixed, names, beside })
    }
}

fn names(directory: &Path) -> io::Result<BTreeSet<String>> {
    std::fs::read_dir(directory)?.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
}

/// Data is only deleted or moved if it is a single tree on one file system.
fn refuse_ways_out(directory: &Path) -> Result<(), Failure> {
    let failed = |error: io::Error| Failure::io(format_args!("inspect {}", directory.display()), error);
    let refused = |what: &str| {
        Err(refused!(UnusablePath; "{} {what}: nothing was changed; correct that first", directory.display()))
    };
    if directory.is_symlink() {
        return refused("is a symbolic link");
    }
    if !directory.is_dir() {
        return refused("is not a directory");
    }
    if is_mount_point(directory).map_err(failed)? {
        return refused("is a mount point inside the data directory");
    }
    for entry in std::fs::read_dir(directory).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        if entry.file_type().map_err(failed)?.is_dir() {
            refuse_ways_out(&entry.path())?;
        }
    }
    Ok(())
}
