//! Checks whether files outlast a power cut: a file must be on disk before it gets its name, and the directory after that. Records the
//! system calls of a process in their order.

use crate::stepping::{Call, held, release, trace};
use anyhow::{Context as _, Result, ensure};
use nix::libc;
use nix::sys::ptrace;
use nix::unistd::Pid;
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{self, File};
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The file descriptor of the working directory.
const HERE: u64 = libc::AT_FDCWD.cast_unsigned() as u64;

/// An action of the process. Paths are absolute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// It started to write to the file; once for consecutive calls.
    Write(PathBuf),
    /// The kernel has written the file, or the names in the directory, to disk.
    Sync(PathBuf),
    /// It started to link or rename the first path to the second.
    Name {
        /// The old path.
        from: PathBuf,
        /// The new path.
        to: PathBuf,
    },
    /// It started to remove the file or directory.
    Remove(PathBuf),
}

/// Runs the command without input and output, and returns the actions of its process. Other processes that it starts are not recorded.
///
/// # Errors
///
/// When it cannot be traced, or fails.
pub fn watch(command: &Command) -> Result<Vec<Event>> {
    let (mut events, mut syncing) = (Vec::new(), BTreeMap::new());
    let code = trace(&mut held(command)?, release, |thread| {
        match ptrace::syscall_info(thread)?.op {
            libc::PTRACE_SYSCALL_INFO_ENTRY => match event(thread)? {
                Some(Event::Sync(path)) => drop(syncing.insert(thread, path)),
                event => events.extend(event.filter(|event| events.last() != Some(event))),
            },
            // Only completed calls count.
            _ => events.extend(syncing.remove(&thread).map(Event::Sync)),
        }
        Ok(())
    })?;
    ensure!(code == Some(0), "it ended with {code:?}");
    Ok(events)
}

/// The action of the call that the thread starts.
fn event(thread: Pid) -> Result<Option<Event>> {
    let Some(Call { number, arguments }) = Call::of(thread) else { return Ok(None) };
    let path = |directory: u64, address: usize| path_at(thread, directory, arguments[address]);
    let name =
        |(directory, from), (other, to)| Ok(Some(Event::Name { from: path(directory, from)?, to: path(other, to)? }));
    match number {
        libc::SYS_write | libc::SYS_writev | libc::SYS_pwrite64 | libc::SYS_pwritev | libc::SYS_sendfile => {
            Ok(file(thread, arguments[0]).map(Event::Write))
        }
        libc::SYS_copy_file_range => Ok(file(thread, arguments[2]).map(Event::Write)),
        libc::SYS_fsync | libc::SYS_fdatasync => Ok(file(thread, arguments[0]).map(Event::Sync)),
        libc::SYS_renameat | libc::SYS_renameat2 | libc::SYS_linkat => name((arguments[0], 1), (arguments[2], 3)),
        libc::SYS_unlinkat => Ok(Some(Event::Remove(path(arguments[0], 1)?))),
        #[cfg(target_arch = "x86_64")]
        libc::SYS_rename | libc::SYS_link => name((HERE, 0), (HERE, 1)),
        #[cfg(target_arch = "x86_64")]
        libc::SYS_unlink | libc::SYS_rmdir => Ok(Some(Event::Remove(path(HERE, 0)?))),
        _ => Ok(None),
    }
}

/// The path of an open file descriptor; none if it has no name.
fn file(thread: Pid, number: u64) -> Option<PathBuf> {
    let path = fs::read_link(format!("/proc/{thread}/fd/{number}")).ok()?;
    path.is_absolute().then_some(path)
}

/// A path in the process's memory, relative to an open file descriptor if it is not absolute.
fn path_at(thread: Pid, directory: u64, address: u64) -> Result<PathBuf> {
    let mut bytes = [0; 4096];
    // Fewer bytes if the mapped memory ends.
    let read = File::open(format!("/proc/{thread}/mem"))?.read_at(&mut bytes, address)?;
    let end = bytes[..read].iter().position(|byte| *byte == 0).context("the end of a path")?;
    let path = Path::new(OsStr::from_bytes(&bytes[..end]));
    if path.is_absolute() {
        return Ok(path.to_owned());
    }
    // The kernel only uses 32 bits.
    let here = directory & HERE == HERE;
    let directory = if here { fs::read_link(format!("/proc/{thread}/cwd")).ok() } else { file(thread, directory) };
    Ok(directory.context("what a path is relative to")?.join(path))
}

/// All new names in order, each with the old one.
pub fn names(events: &[Event]) -> impl Iterator<Item = (&Path, &Path)> {
    events.iter().filter_map(|event| match event {
        Event::Name { from, to } => Some((from.as_path(), to.as_path())),
        _ => None,
    })
}

/// What a power cut could lose: files that were renamed before they were on disk, and names that were not on disk before the next rename or
/// removal, or the end of the process.
#[must_use]
pub fn unsafe_names(events: &[Event]) -> Vec<String> {
    let mut found = Vec::new();
    for (at, event) in events.iter().enumerate() {
        let Event::Name { from, to } = event else { continue };
        let (before, after) = (&events[..at], &events[at + 1..]);
        let (name, directory) = (to.display(), to.parent().unwrap_or(to).to_owned());
        for (at, event) in before.iter().enumerate() {
            if let Event::Write(path) = event
                && path.starts_with(from)
                && !before[at..].contains(&Event::Sync(path.clone()))
            {
                found.push(format!("{} was not on disk when it got the name {name}", path.display()));
            }
        }
        let mut until_next = after.iter().take_while(|event| match event {
            Event::Name { .. } => false,
            Event::Remove(path) => path == from,
            _ => true,
        });
        if !until_next.any(|event| *event == Event::Sync(directory.clone())) {
            found.push(format!("{} was not on disk after it got the name {name}", directory.display()));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_must_be_on_disk_before_they_are_renamed() {
        let (write, sync) = (|| Event::Write("/d/new/a".into()), || Event::Sync("/d/new/a".into()));
        let name = || Event::Name { from: "/d/new".into(), to: "/d/old".into() };
        let directory = || Event::Sync("/d".into());
        assert_eq!(unsafe_names(&[write(), sync(), name(), directory()]), [""; 0]);
        let late = ["/d/new/a was not on disk when it got the name /d/old"];
        assert_eq!(unsafe_names(&[write(), name(), sync(), directory()]), late);
        assert_eq!(unsafe_names(&[sync(), write(), name(), directory()]), late);
        let unnamed = ["/d was not on disk after it got the name /d/old"];
        assert_eq!(unsafe_names(&[write(), sync(), directory(), name()]), unnamed);
        let remove = |path: &str| Event::Remove(path.into());
        assert_eq!(unsafe_names(&[name(), remove("/d/older"), directory()]), unnamed);
        assert_eq!(unsafe_names(&[name(), remove("/d/new"), directory(), remove("/d/older")]), [""; 0]);
        assert_eq!(unsafe_names(&[Event::Write("/d/newer".into()), name(), directory()]), [""; 0]);
    }
}
