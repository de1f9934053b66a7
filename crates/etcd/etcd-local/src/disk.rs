//! Directories for large files, and their free space.

use crate::space::{FileSystem, nearest};
use etcd_errors::{Failure, Fault, Obstacle};
use etcd_os::files::{parent, sync_dir};
use nix::fcntl::{PosixFadviseAdvice, posix_fadvise};
use std::fs::{DirBuilder, File};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

/// Creates the directory with these permissions, if it is missing, and its parents with mode 0755.
///
/// # Errors
///
/// Kind `io`, with the directory that cannot be created.
pub fn make_dir(dir: &Path, mode: u32) -> Result<(), Failure> {
    let missing: Vec<&Path> = dir.ancestors().take_while(|path| !path.exists()).collect();
    for path in missing.into_iter().rev() {
        let mode = if path == dir { mode } else { 0o755 };
        let made = DirBuilder::new().mode(mode).create(path).and_then(|()| sync_dir(parent(path)));
        match made {
            // Another run has created it.
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            made => {
                made.map_err(|error| Failure::io(format_args!("create the directory {}", path.display()), error))?;
            }
        }
    }
    Ok(())
}

/// Checks that the file system has enough space for `size` bytes, which `what` takes, and the reserve. The directory
/// may be missing.
///
/// # Errors
///
/// Kind `io`, with the required and the free bytes.
pub fn check_room(dir: &Path, size: u64, what: &str, next: &str) -> Result<(), Failure> {
    check_room_with(dir, size, FileSystem::reserve, (what, next))
}

/// Like [`check_room`], with another reserve.
pub fn check_room_with(
    dir: &Path,
    size: u64,
    reserve: fn(&FileSystem) -> u64,
    (what, next): (&str, &str),
) -> Result<(), Failure> {
    let found =
        FileSystem::of(dir).map_err(|error| Failure::io(format_args!("read {}", nearest(dir).display()), error))?;
    let Some(found) = found else { return Ok(()) };
    let (free, spare) = (found.free, reserve(&found));
    if free >= size.saturating_add(spare) {
        return Ok(());
    }
    let shown = dir.display();
    let msg = format!(
        "not enough space in {shown}: {what} takes {size} bytes, {spare} must stay free for etcd, and {free} are free; \
         free some space{next}"
    );
    Err(Failure { obstacle: Some(Obstacle::DiskFull), ..Failure::new(Fault::Io, msg).at(dir) })
}

/// The names of the regular files in the directory.
///
/// # Errors
///
/// Fails if it cannot be listed.
pub fn file_names(dir: &Path) -> io::Result<Vec<String>> {
    let files = std::fs::read_dir(dir)?.flatten().filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file()));
    Ok(files.filter_map(|entry| entry.file_name().into_string().ok()).collect())
}

/// Drops a synced file from the page cache.
pub fn evict(path: &Path) {
    if let Ok(file) = File::open(path) {
        let _ = posix_fadvise(&file, 0, 0, PosixFadviseAdvice::POSIX_FADV_DONTNEED);
    }
}
