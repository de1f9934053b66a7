//! Applies the steps of a plan.
//!
//! All new files are written and synced under temporary names before the first one is renamed, so a full disk leaves
//! all files unchanged.

use crate::params::Attributes;
use crate::steps::Step;
use etcd_errors::Failure;
use etcd_host::mark::keep;
use etcd_os::files::{self, Staged, parent};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{DirBuilder, File, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

/// The permissions of missing parent directories.
const ABOVE: u32 = 0o755;

/// The copies of previous files, by the path of the file.
pub(crate) type Backups = BTreeMap<PathBuf, PathBuf>;

/// Applies the steps.
///
/// # Errors
///
/// Returns a failure with the step that failed, and those that were completed before it.
pub(crate) fn apply(steps: &[Step]) -> Result<Backups, Failure> {
    let mut work = Work::default();
    for step in steps {
        work.begin(step).map_err(|error| work.failure(step, &error))?;
    }
    for step in steps {
        work.finish(step).map_err(|error| work.failure(step, &error))?;
    }
    for directory in work.touched {
        files::sync_dir(&directory).map_err(|error| Failure::io(format!("sync {}", directory.display()), error))?;
    }
    Ok(work.backups)
}

#[derive(Default)]
struct Work {
    staged: BTreeMap<PathBuf, Staged>,
    done: Vec<String>,
    backups: Backups,
    touched: BTreeSet<PathBuf>,
}

impl Work {
    /// Creates directories, and writes new files under temporary names.
    fn begin(&mut self, step: &Step) -> io::Result<()> {
        match step {
            // Another run may have removed it.
            Step::RemoveLeftover(path) => files::existing(std::fs::remove_file(path)).map(drop),
            Step::CreateDirectory(path, attributes) => {
                create_directory(path, *attributes)?;
                self.note("created", path);
                Ok(())
            }
            Step::WriteFile { path, content, attributes, .. } => {
                let staged = content.stage(path, (attributes.uid, attributes.gid), attributes.mode)?;
                self.staged.insert(path.clone(), staged);
                Ok(())
            }
            Step::SetAttributes(..) | Step::RemoveFile { .. } | Step::RemoveDirectory(_) => Ok(()),
        }
    }

    /// Renames the new files, sets attributes, and removes files.
    fn finish(&mut self, step: &Step) -> io::Result<()> {
        if let Step::WriteFile { path, keep_previous: true, .. } | Step::RemoveFile { path, keep_previous: true } = step
        {
            self.backups.insert(path.clone(), keep(path)?);
        }
        match step {
            Step::RemoveLeftover(_) | Step::CreateDirectory(..) => {}
            Step::SetAttributes(path, attributes) => {
                let file = if path.is_dir() { File::open(path)? } else { files::open_unfollowed(path)? };
                set_attributes(&file, *attributes)?;
                self.done.push(format!("set owner and mode of {}", path.display()));
            }
            Step::WriteFile { path, .. } => {
                if let Some(staged) = self.staged.remove(path) {
                    staged.replace()?;
                }
                self.note("wrote", path);
            }
            Step::RemoveFile { path, .. } => {
                std::fs::remove_file(path)?;
                self.note("removed", path);
            }
            Step::RemoveDirectory(path) => {
                std::fs::remove_dir(path)?;
                self.touched.remove(path);
                self.note("removed", path);
            }
        }
        Ok(())
    }

    /// Notes a completed change of an entry, whose directory is synced at the end.
    fn note(&mut self, verb: &str, path: &Path) {
        self.touched.insert(parent(path).to_owned());
        self.done.push(format!("{verb} {}", path.display()));
    }

    fn failure(&self, step: &Step, error: &io::Error) -> Failure {
        let what = match step {
            Step::RemoveLeftover(_) | Step::RemoveFile { .. } | Step::RemoveDirectory(_) => "remove",
            Step::CreateDirectory(..) => "create the directory",
            Step::SetAttributes(..) => "set owner and mode of",
            Step::WriteFile { .. } => "write",
        };
        let done = match self.done.join(", ") {
            done if done.is_empty() => "nothing was changed".to_owned(),
            done => format!("completed before that: {done}; no file is incomplete"),
        };
        let next = match error.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => {
                "; free space on that file system and run again"
            }
            io::ErrorKind::ReadOnlyFilesystem => "; remount that file system read-write and run again",
            io::ErrorKind::PermissionDenied => "; run as root (become: true)",
            _ => "",
        };
        let path = step.path().display();
        Failure::io(format_args!("{what} {path}"), format_args!("{error}; {done}{next}"))
            .with("changed", !self.done.is_empty())
    }
}

/// Creates a directory that no other user can enter before it has its owner and mode.
fn create_directory(path: &Path, attributes: Option<Attributes>) -> io::Result<()> {
    match DirBuilder::new().mode(if attributes.is_some() { 0o700 } else { ABOVE }).create(path) {
        // The files of another job have needed it since the comparison.
        Err(_) if path.symlink_metadata().is_ok_and(|found| found.is_dir() && found.uid() == 0) => {}
        created => created?,
    }
    let directory = File::open(path)?;
    match attributes {
        Some(attributes) => set_attributes(&directory, attributes),
        None => directory.set_permissions(Permissions::from_mode(ABOVE)),
    }
}

/// Sets owner and mode, without ever allowing more access than the old and the new ones.
fn set_attributes(file: &File, wanted: Attributes) -> io::Result<()> {
    let present = file.metadata()?.permissions().mode();
    file.set_permissions(Permissions::from_mode(present & wanted.mode & 0o777))?;
    fchown(file, Some(wanted.uid), Some(wanted.gid))?;
    file.set_permissions(Permissions::from_mode(wanted.mode))?;
    file.sync_all()
}
