//! Finds files of a member that do not belong to etcd's user, which may be unable to read or replace them.

use crate::unit_file::USER;
use etcd_facts::Owners;
use etcd_os::files;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The maximum number of files to inspect. A member has a few dozen.
const MOST: usize = 10_000;
/// The maximum number of paths to return.
const NAMED: usize = 3;

/// Inspects these directories: `member` in the data directory, and a separate WAL directory. Without a user `etcd`,
/// there are no wrong owners.
///
/// # Errors
///
/// Fails if a file or directory cannot be read.
pub(super) fn observe(trees: impl Iterator<Item = PathBuf>) -> io::Result<Owners> {
    let Ok((uid, _)) = files::resolve_owner(USER, USER) else { return Ok(Owners::default()) };
    of_others(trees, uid)
}

/// The files in these directories that do not belong to this user.
///
/// # Errors
///
/// Fails if a file or directory cannot be read.
pub fn of_others(trees: impl Iterator<Item = PathBuf>, uid: u32) -> io::Result<Owners> {
    let mut owners = Owners::default();
    // The root of a tree may be a symbolic link, which is followed.
    let mut open: Vec<PathBuf> = trees.map(|tree| tree.canonicalize().unwrap_or(tree)).collect();
    for _ in 0..MOST {
        let Some(path) = open.pop() else { break };
        let Some(metadata) = there(&path, std::fs::symlink_metadata(&path))? else { continue };
        if metadata.uid() != uid {
            owners.count += 1;
            if owners.sample.len() < NAMED {
                owners.sample.push(path.clone());
            }
        }
        if metadata.is_dir()
            && let Some(entries) = there(&path, std::fs::read_dir(&path))?
        {
            // `lost+found` belongs to root.
            let own = entries.flatten().filter(|entry| entry.file_name() != "lost+found");
            open.extend(own.map(|entry| entry.path()));
        }
    }
    Ok(owners)
}

/// `None` if the file no longer exists.
fn there<T>(path: &Path, result: io::Result<T>) -> io::Result<Option<T>> {
    files::existing(result).map_err(|error| io::Error::new(error.kind(), format!("{}: {error}", path.display())))
}
