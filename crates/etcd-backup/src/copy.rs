//! Copies to a directory, which usually is a mounted one of another host.

use crate::taken::Taken;
use crate::{expiry, stored};
use ansible_protocol::{Failure, Fault};
use etcd_host::process::file_id;
use etcd_host::space::nearest;
use etcd_snapshots::disk;
use etcd_snapshots::part::{Part, sweep};
use etcd_snapshots::stores::{self, check_mounted};
use etcd_variables::Place;
use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

/// The size of one read.
const BUFFER: usize = 256 << 10;

/// Copies the snapshot, verifies the copy, then renames it to its final name. Old copies are deleted like old snapshots. Returns the
/// copy's path.
///
/// # Errors
///
/// Kind `io`, with the directory and the cause.
pub(crate) fn copy(
    taken: &Taken<'_>,
    dir: &Path,
    anywhere: bool,
    warnings: &mut Vec<String>,
) -> Result<String, Failure> {
    let name = dir.display();
    if anywhere {
        disk::make_dir(dir, 0o700)?;
    } else {
        check_mounted(dir)?;
    }
    sweep(dir);
    let check_room =
        || disk::check_room(dir, taken.size, "the copy", ", or copy elsewhere; the snapshot itself is kept");
    if check_room().is_err() {
        expiry::make_room(dir, taken.retention, |name| taken.predecessor(name), warnings);
        check_room()?;
    }
    let failed = |error: io::Error| Failure::io(format_args!("copy to {name}"), error);
    let part = Part::create(dir, taken.name).map_err(failed)?;
    transfer(taken.path, part.writer()).and_then(|()| part.complete(0o600)).map_err(failed)?;
    stored::evict(part.path());
    let found = stores::digest(part.path()).map_err(failed)?;
    if found.sha256 != taken.sha256 {
        let msg = format!("the copy in {name} differs: its SHA-256 is {}; check that disk", found.sha256);
        return Err(Failure::new(Fault::Io, msg));
    }
    let path = dir.join(taken.name);
    part.replace(&path).map_err(failed)?;
    expiry::rotate(dir, taken, warnings);
    Ok(path.display().to_string())
}

/// Fails unless a copy could be written to the directory, which is created if it may be `anywhere`.
pub(crate) fn check(dir: &Path, anywhere: bool) -> Result<(), Failure> {
    if !anywhere {
        check_mounted(dir)?;
    }
    let existing = nearest(dir);
    let usable = if existing.is_dir() { access(existing, AccessFlags::W_OK) } else { Err(Errno::ENOTDIR) };
    usable.map_err(|error| Failure::io(format_args!("copy to {}", dir.display()), io::Error::from(error)))
}

fn transfer(from: &Path, mut to: impl Write) -> io::Result<()> {
    let mut from = File::open(from)?;
    let mut buffer = vec![0; BUFFER];
    loop {
        let count = from.read(&mut buffer)?;
        if count == 0 {
            return Ok(());
        }
        to.write_all(&buffer[..count])?;
    }
}

/// What is wrong with a destination that is the directory of the member's own snapshots, under any name.
pub(crate) fn is_no_copy(place: &Place, own: &Path) -> Option<String> {
    let Place::Directory { path, .. } = place else { return None };
    (path == own || file_id(path).is_some_and(|found| Some(found) == file_id(own))).then(|| {
        format!("{place} in etcd_backup_copy_to is etcd_backup_dir, which has the snapshots themselves: name another directory")
    })
}
