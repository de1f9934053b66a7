//! Directories with copies, on this host and on others.

use super::ssh;
use ansible_protocol::{Failure, Fault};
use etcd_host::files::existing;
use etcd_host::mounts::is_mount_point;
use etcd_host::programs::quoted;
use std::path::Path;
use std::process::Stdio;
use std::time::Instant;

/// The names and sizes of files, each with whether it is behind a delete marker.
pub(super) type Listing = Result<Vec<(String, u64, bool)>, Failure>;

/// Lists a directory, which may be missing.
///
/// # Errors
///
/// Kind `io`, with the directory.
pub fn in_directory(path: &Path) -> Listing {
    let entries = existing(std::fs::read_dir(path))
        .map_err(|error| Failure::io(format_args!("list {}", path.display()), error))?;
    let file = |entry: std::fs::DirEntry| {
        Some((
            entry.file_name().into_string().ok()?,
            entry.metadata().ok().filter(std::fs::Metadata::is_file)?.len(),
            false,
        ))
    };
    Ok(entries.into_iter().flatten().flatten().filter_map(file).collect())
}

/// The same on another host.
///
/// # Errors
///
/// Kind `io`, with the directory.
pub fn over_ssh(host: &str, path: &Path, until: Instant) -> Listing {
    let script = format!("d={}; [ ! -e \"$d\" ] || LC_ALL=C ls -ln \"$d/\"", quoted(&path.to_string_lossy()));
    let listed = ssh::call(until, host, &script, Stdio::null())
        .map_err(|error| Failure::io(format_args!("list {host}:{}", path.display()), error))?;
    let file = |line: &str| {
        Some((line.split_whitespace().next_back()?.to_owned(), line.split_whitespace().nth(4)?.parse().ok()?, false))
    };
    Ok(listed.lines().filter_map(file).collect())
}

/// Fails unless something is mounted on the directory.
///
/// # Errors
///
/// Kind `io`, with the directory.
pub fn check_mounted(dir: &Path) -> Result<(), Failure> {
    let name = dir.display();
    let mounted = is_mount_point(dir).map_err(|error| Failure::io(format_args!("copy to {name}"), error))?;
    if !mounted {
        let msg = format!(
            "nothing is mounted on {name}: mount it, or use {{path: {name}, anywhere: true}} if copies belong on \
                 this disk"
        );
        return Err(Failure::new(Fault::Io, msg));
    }
    Ok(())
}
