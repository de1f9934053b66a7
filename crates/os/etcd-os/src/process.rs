//! Reads processes in `/proc`. Only root sees the files of those of other users.
//!
//! `/proc` is read without the crate `procfs`, here and elsewhere, because that drops empty arguments. A member that runs with
//! `--initial-cluster ""` would be taken over with other settings than it has.

use std::collections::BTreeSet;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The device and the inode of a file. Symbolic links are followed.
#[must_use]
pub fn file_id(path: &Path) -> Option<(u64, u64)> {
    path.metadata().ok().map(|metadata| (metadata.dev(), metadata.ino()))
}

/// The processes that have one of the files open, as `etcd (process 42)`.
pub fn with_open(files: &BTreeSet<(u64, u64)>) -> Vec<String> {
    if files.is_empty() {
        return Vec::new();
    }
    labels(|process| process.open_files().filter_map(|path| file_id(&path)).any(|file| files.contains(&file)))
}

/// The processes that execute one of the files.
#[must_use]
pub fn executing(files: &BTreeSet<(u64, u64)>) -> Vec<String> {
    labels(|process| file_id(&process.path("exe")).is_some_and(|file| files.contains(&file)))
}

fn labels(is_selected: impl Fn(&Process) -> bool) -> Vec<String> {
    Process::all().into_iter().flatten().filter(is_selected).filter_map(Process::label).collect()
}

/// The services in the text of `/proc/PID/cgroup`: the line and the name of each.
pub fn services(cgroups: &str) -> impl Iterator<Item = (&str, &str)> {
    let groups = cgroups.lines().filter(|line| line.starts_with("0::") || line.contains(":name=systemd:"));
    groups.filter(|line| line.ends_with(".service")).filter_map(|line| Some((line, line.rsplit('/').next()?)))
}

/// A value in the text of `/proc/PID/status`, such as that of `PPid`.
#[must_use]
pub fn status_field<'a>(status: &'a str, name: &str) -> Option<&'a str> {
    status.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':')).map(str::trim)
}

/// A process, which may exit at any time.
#[derive(Clone, Copy)]
pub struct Process {
    /// Its ID.
    pub pid: u32,
}

impl Process {
    /// All processes of this machine.
    pub fn all() -> io::Result<impl Iterator<Item = Self>> {
        let entries = std::fs::read_dir("/proc")?.flatten();
        Ok(entries.filter_map(|entry| Some(Self { pid: entry.file_name().to_str()?.parse().ok()? })))
    }

    /// The path of one of its files in `/proc`.
    pub fn path(self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/{name}", self.pid))
    }

    /// The content of one of its files in `/proc`.
    pub fn text(self, name: &str) -> Option<String> {
        Some(String::from_utf8_lossy(&std::fs::read(self.path(name)).ok()?).into_owned())
    }

    /// An empty argument is kept, because it is the value of a flag.
    pub fn command(self) -> Vec<String> {
        self.text("cmdline").unwrap_or_default().split_terminator('\0').map(ToOwned::to_owned).collect()
    }

    /// The variables with which it was started.
    pub fn environment<T: FromIterator<(String, String)>>(self) -> Option<T> {
        let text = self.text("environ")?;
        let pairs = text.split('\0').filter_map(|pair| pair.split_once('='));
        Some(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
    }

    /// The links to its open files.
    pub fn open_files(self) -> impl Iterator<Item = PathBuf> {
        crate::files::entries(self.path("fd")).map(|entry| entry.path())
    }

    fn label(self) -> Option<String> {
        let name = self.text("comm")?.trim().to_owned();
        // Modules run from a file that is named after its digest. The kernel keeps the first 15 characters.
        let is_module = name.len() == 15 && name.bytes().all(|byte| byte.is_ascii_hexdigit());
        let module = self.command().into_iter().nth(1).filter(|word| is_module && !word.is_empty());
        Some(format!("{} (process {})", module.unwrap_or(name), self.pid))
    }
}

/// The values of a Go flag: with one or two hyphens, and the value after an equals sign or as the next argument.
#[must_use]
pub fn flag_values(arguments: &[String], name: &str) -> Vec<String> {
    let value = |(at, argument): (usize, &String)| {
        let flag = argument.strip_prefix("--").or_else(|| argument.strip_prefix('-'))?;
        match flag.strip_prefix(name)? {
            "" => arguments.get(at + 1).cloned(),
            rest => rest.strip_prefix('=').map(ToOwned::to_owned),
        }
    };
    arguments.iter().enumerate().filter_map(value).collect()
}
