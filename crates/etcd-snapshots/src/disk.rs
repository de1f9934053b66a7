//! Paths, directories and free space on the host.

use crate::database::{Damage, is_other_file};
use ansible_protocol::{Failure, Fault};
use etcd_advice::refused;
use etcd_host::files::{is_missing, parent, sync_dir};
use etcd_host::space::{FileSystem, nearest};
use std::fs::{DirBuilder, File};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

/// Refuses to replace anything but a snapshot.
///
/// # Errors
///
/// Kind `conflict`, with what is there.
pub fn check_file(path: &Path) -> Result<(), Failure> {
    let name = path.display();
    let metadata = match std::fs::symlink_metadata(path) {
        Err(error) if is_missing(&error) => return check_dir(parent(path)),
        metadata => metadata.map_err(|error| Failure::io(format_args!("read {name}"), error))?,
    };
    let refuse = |what: &str| Err(refused!(UnusablePath; "cannot save to {name}: it {what}; nothing was saved"));
    if metadata.is_dir() {
        return refuse("is a directory: use it as dir, or a file in it as path");
    }
    if metadata.is_symlink() {
        return refuse("is a symbolic link: use the path of its target");
    }
    if !metadata.is_file() || is_other_file(path).map_err(|error| Failure::io(format_args!("read {name}"), error))? {
        return refuse("exists and is not a snapshot: use another path, or remove it");
    }
    Ok(())
}

/// Refuses a path that is not a directory, or cannot become one.
pub(crate) fn check_dir(dir: &Path) -> Result<(), Failure> {
    let missing = |path: &&Path| std::fs::metadata(path).is_err_and(|error| is_missing(&error));
    let Some(there) = dir.ancestors().find(|path| !missing(path)) else { return Ok(()) };
    match std::fs::metadata(there) {
        Ok(metadata) if metadata.is_dir() => Ok(()),
        Ok(_) => Err(refused!(UnusablePath;
                "cannot save into {}: {} is not a directory; nothing was saved", dir.display(), there.display())),
        Err(error) => Err(Failure::io(format_args!("read {}", there.display()), error)),
    }
}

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

/// The same with another reserve.
pub(crate) fn check_room_with(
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
    let dir = dir.display();
    let msg = format!(
        "not enough space in {dir}: {what} takes {size} bytes, {spare} must stay free for etcd, and {free} are free; \
         free some space{next}"
    );
    Err(Failure::new(Fault::Io, msg))
}

/// Opens a snapshot or a database, and reads it with `reader`.
///
/// # Errors
///
/// Kind `io`, with the file, also if it is damaged.
pub fn read<T>(path: &Path, reader: impl FnOnce(&File) -> Result<T, Damage>) -> Result<T, Failure> {
    let read = File::open(path).map_err(Damage::from).and_then(|file| reader(&file));
    read.map_err(|damage| Failure::io(format_args!("read {}", path.display()), damage))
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
