//! The path that a snapshot is written to.

use etcd_database::is_other_file;
use etcd_errors::{Failure, refused};
use etcd_os::files::{is_missing, parent, unwritten};
use etcd_os::part::PartialFile;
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

/// Gives a complete snapshot its name. It replaces only a snapshot, also if another file has appeared there since [`check_file`].
pub fn replace(part: PartialFile, path: &Path) -> Result<(), Failure> {
    let Err(part) = part.place(path).map_err(|error| unwritten(path, error))? else { return Ok(()) };
    check_file(path)?;
    part.replace(path).map_err(|error| unwritten(path, error))
}

/// Refuses a path that is not a directory, or cannot become one.
pub fn check_dir(dir: &Path) -> Result<(), Failure> {
    let missing = |path: &&Path| std::fs::metadata(path).is_err_and(|error| is_missing(&error));
    let Some(there) = dir.ancestors().find(|path| !missing(path)) else { return Ok(()) };
    match std::fs::metadata(there) {
        Ok(metadata) if metadata.is_dir() => Ok(()),
        Ok(_) => Err(refused!(UnusablePath;
                "cannot save into {}: {} is not a directory; nothing was saved", dir.display(), there.display())),
        Err(error) => Err(Failure::io(format_args!("read {}", there.display()), error)),
    }
}
