//! Makes an ordinary snapshot from what is left in the data directories of a cluster, and says how far it can be trusted.
//!
//! A *base* is a state at an index of the log: a member's database by either of its meta pages, a backup, or the empty
//! start of the cluster. A salvage checks the bases, and lets a scratch server apply the entries after the one that gets
//! furthest. Without a sound base, it takes what can be read of the damaged ones. It only reads the directories, and needs
//! nothing but etcd's executable.

/// The states from which a salvage can start.
mod base;
/// The checks of a database.
mod check;
/// Chooses a base, and gives the verdict.
mod choice;
/// The doubts about a base that no other file confirms.
mod copies;
/// Compares two results.
mod digest;
/// Questions about one data directory.
mod examine;
/// Stale leaves that only freed pages show.
mod freed;
/// Opens and locks the files.
mod inputs;
/// The log of the cluster.
mod log;
/// The newest root page of a file.
mod newest;
/// Stale pages within values.
mod overflow;
/// The records of keys.
mod record;
/// A state from damaged databases.
mod remains;
/// The scratch server.
mod replay;
/// The result.
mod report;
/// The requests in the log.
mod request;
/// The small buckets of a database.
mod tables;
/// Zeroed sectors within values.
mod zeros;

pub use examine::LaterWrites;
pub use report::{Doubts, Report, Revisions, Verdict};

use ansible_protocol::Failure;
use base::{Base, Database, Holder};
use choice::Choice;
use etcd_advice::refused;
use etcd_host::files;
use etcd_host::scratch::Scratch;
use inputs::Inputs;
use log::{Applied, Log};
use replay::Replay;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long an etcd that fails at each start may have the database open.
const CRASHING: Duration = Duration::from_secs(5);

/// The files of a member that does not run, or a copy of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directory {
    /// The directory that contains `member`.
    pub data_dir: PathBuf,
    /// The directory of the log, if it is not `member/wal`.
    pub wal_dir: Option<PathBuf>,
    /// The host that it belongs to or was copied from. Messages then name that, and paths within the directory.
    pub host: Option<String>,
}

impl Directory {
    /// The name of one of its files in messages.
    fn name_of(&self, path: &Path) -> String {
        match &self.host {
            Some(host) => format!("{} of {host}", path.strip_prefix(&self.data_dir).unwrap_or(path).display()),
            None => path.display().to_string(),
        }
    }
}

/// A snapshot of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Backup {
    /// The plain file.
    pub path: PathBuf,
    /// Its name in messages.
    pub name: String,
}

impl From<PathBuf> for Backup {
    fn from(path: PathBuf) -> Self {
        Self { name: path.display().to_string(), path }
    }
}

/// What a snapshot is made from.
#[derive(Clone, Debug)]
pub struct Salvage {
    /// Members of one cluster. A complete result needs the logs of a majority.
    pub directories: Vec<Directory>,
    /// Snapshots of that cluster. Those that are damaged, or do not fit its log, are named and left out.
    pub backups: Vec<Backup>,
    /// The executable that the members ran, or a newer one.
    pub etcd: PathBuf,
}

impl Salvage {
    /// Writes the snapshot to a file that does not exist yet. Its directory needs room for the database and three times the log.
    ///
    /// If the process is killed, there is either no such file or a whole one, and the next salvage removes the rest.
    ///
    /// # Errors
    ///
    /// Kind `conflict` if no key can be read, a member runs, or the directories belong to several clusters. Kind `io`
    /// without enough space, or if etcd cannot apply the log.
    pub fn write(&self, target: &Path) -> Result<Report, Failure> {
        let target = self.checked_target(target)?;
        let Inputs { databases, logs, mut damage } = Inputs::open(&self.directories, &self.backups, CRASHING)?;
        let bases = read_bases(&databases, &mut damage);
        let owners = logs.iter().filter_map(|log| Some((log.number, log.owner?.node_id))).collect();
        let log = Log::new(logs, &applied(&bases));

        // The scratch server runs in its own directory.
        let etcd = if self.etcd.is_file() { absolute(&self.etcd)? } else { self.etcd.clone() };
        let scratch = Scratch::create(files::parent(&target), "salvage", None)?;
        let replay = Replay { log: &log, etcd: &etcd, dir: scratch.path() };
        let result = replay.result();
        let report = Choice::new(replay, &databases, bases, owners, damage).make()?;

        place(&result, &target).map_err(|error| files::unwritten(&target, error))?;
        scratch.remove()?;
        Ok(report)
    }

    fn checked_target(&self, target: &Path) -> Result<PathBuf, Failure> {
        let target = absolute(target)?;
        if target.symlink_metadata().is_ok() {
            return Err(
                refused!(UnusablePath; "{} exists already: name another file for the snapshot", target.display()),
            );
        }

        let place = etcd_host::space::nearest(&target).canonicalize().unwrap_or_default();
        let originals =
            self.directories.iter().flat_map(|found| [Some(&found.data_dir), found.wal_dir.as_ref()]).flatten();
        match originals.filter_map(|dir| dir.canonicalize().ok()).find(|dir| place.starts_with(dir)) {
            None => Ok(target),
            Some(dir) => Err(refused!(UnusablePath;
                "{} is within {}, which a salvage leaves as it is: name a file elsewhere", target.display(), dir.display())),
        }
    }
}

fn read_bases<'a>(databases: &'a [Database], damage: &mut Vec<String>) -> Vec<Base<'a>> {
    let mut bases = Vec::new();
    for database in databases {
        match Base::all_of(database) {
            Ok(found) => bases.extend(found),
            Err(cause) => damage.push(format!("{} cannot be used: {cause}", database.name)),
        }
    }
    bases
}

/// What each member's own database has applied, whether or not its keys can be read.
fn applied(bases: &[Base<'_>]) -> Vec<Applied> {
    let mut applied: Vec<Applied> = Vec::new();
    for base in bases {
        let Some(Holder::Member(number)) = base.database().map(|database| database.holder) else { continue };
        let (index, members) = (base.applied(), base.buckets.tables.member_ids(tables::MEMBERS));
        if applied.iter().all(|known| known.number != number || known.index < index) {
            applied.retain(|known| known.number != number);
            applied.push(Applied { number, index, members });
        }
    }
    applied
}

fn place(result: &Path, target: &Path) -> io::Result<()> {
    let file = File::open(result)?;
    file.set_permissions(Permissions::from_mode(0o600))?;
    file.sync_all()?;
    fs::rename(result, target)?;
    files::sync_dir(files::parent(target))
}

fn absolute(path: &Path) -> Result<PathBuf, Failure> {
    std::path::absolute(path).map_err(|error| Failure::io(format_args!("find {}", path.display()), error))
}

/// Opens a regular file for reading. A pipe would wait for a writer.
fn open(path: &Path) -> io::Result<File> {
    if path.metadata()?.is_file() { File::open(path) } else { Err(io::Error::other("it is not a regular file")) }
}
