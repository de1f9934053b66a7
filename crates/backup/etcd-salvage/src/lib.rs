//! Makes an ordinary snapshot from what is left in the data directories of a cluster, and says how far it can be trusted.
//!
//! A *base* is a state at an index of the log: a member's database by either of its meta pages, a backup, or the empty
//! start of the cluster. A salvage checks the bases, and lets a scratch server apply the entries after the one that gets
//! furthest. Without a sound base, it takes what can be read of the damaged ones. It only reads the directories, and needs
//! nothing but etcd's executable.
//!
//! The result is then held against the other databases and backups. It is complete only if it has all their writes, or if
//! a restore explains why not. Where a member's database and the log have different histories, the database is kept.

/// The states from which a salvage can start.
mod base;
/// Whether a database and a log belong together.
mod belonging;
/// The checks of a database.
mod check;
/// Chooses a base, and gives the verdict.
mod choice;
/// Compares the records of a database with those of a result.
mod comparison;
/// The doubts about a base that no other file confirms.
mod copies;
/// Compares two results.
mod digest;
/// Where the files of a member are.
mod directory;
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
/// The requests whose outcome depends on the patch release.
mod release;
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
/// The transactions whose outcome the log does not show.
mod unproved;
/// The snapshot of the member with the newest log.
mod whole_log;
/// Zeroed sectors within values.
mod zeros;

pub use directory::MemberFiles;
pub use examine::UnappliedWrites;
pub use report::{Doubts, Revisions, SalvageReport, SalvageVerdict};

use base::Holder;
use belonging::Evidence;
use choice::{Choice, Conflict, Outcome};
use etcd_errors::{Failure, refused};
use etcd_local::scratch::Scratch;
use etcd_os::files;
use etcd_os::part::{self, PartialFile};
use inputs::Inputs;
use log::Log;
use replay::Replay;
use std::collections::HashMap;
use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long an etcd that fails at each start may have the database open.
const CRASHING: Duration = Duration::from_secs(5);

/// A snapshot of the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SalvageBackup {
    /// The plain file.
    pub path: PathBuf,
    /// Its name in messages.
    pub name: String,
}

impl From<PathBuf> for SalvageBackup {
    fn from(path: PathBuf) -> Self {
        Self { name: path.display().to_string(), path }
    }
}

/// What a snapshot is made from.
#[derive(Clone, Debug)]
pub struct Salvage {
    /// Members of one cluster. A complete result needs the logs of a majority.
    pub directories: Vec<MemberFiles>,
    /// Snapshots of that cluster. Those that are damaged, or do not fit its log, are named and left out.
    pub backups: Vec<SalvageBackup>,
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
    pub fn write(&self, target: &Path) -> Result<SalvageReport, Failure> {
        let target = self.checked_target(target)?;
        let inputs = Inputs::open(&self.directories, &self.backups, CRASHING)?;
        let scratch = Scratch::create(files::parent(&target), "salvage", None)?;
        let (report, result) = (self.make(inputs, scratch.path())?, Replay::result_in(scratch.path()));

        PartialFile::adopt(&result).map_err(|error| files::unwritten(&target, error))?.publish(&target)?;
        scratch.remove()?;
        Ok(report)
    }

    /// Leaves the snapshot in the scratch directory `dir`.
    fn make(&self, Inputs { databases, logs, damage }: Inputs, dir: &Path) -> Result<SalvageReport, Failure> {
        // The scratch server runs in its own directory.
        let etcd = &if self.etcd.is_file() { absolute(&self.etcd)? } else { self.etcd.clone() };
        let owners: HashMap<_, _> = logs.iter().filter_map(|log| Some((log.number, log.owner?.node_id))).collect();
        let mut evidence = Evidence::read(&databases, damage.clone());
        let mut log = evidence.merge(logs).map_err(|error| Failure::io("read the data for the salvage", error))?;

        // After a conflict, only one database is left, so there is no second one.
        loop {
            let choice = Choice::new(Replay { log: &log, etcd, dir }, evidence, owners.clone())?;
            let Conflict { number, continued_after, was_served, sentence } = match choice.make()? {
                Outcome::Made(report) => return Ok(*report),
                Outcome::Conflict(conflict) => conflict,
            };

            let kept = databases.iter().filter(|database| database.holder == Holder::Member(number));
            evidence = Evidence::read(kept, damage.clone());
            let reason =
                if was_served { sentence.as_str() } else { "the log does not show the database's last writes" };
            log = match continued_after {
                Some(index) => log.after(index, reason),
                None => Log::absent(reason),
            };
            evidence.doubts.extend((!was_served).then_some(sentence));
        }
    }

    fn checked_target(&self, target: &Path) -> Result<PathBuf, Failure> {
        let target = absolute(target)?;
        part::check_unused(&target)?;

        let place = etcd_local::space::nearest(&target).canonicalize().unwrap_or_default();
        let originals =
            self.directories.iter().flat_map(|found| [Some(&found.data_dir), found.wal_dir.as_ref()]).flatten();
        match originals.filter_map(|dir| dir.canonicalize().ok()).find(|dir| place.starts_with(dir)) {
            None => Ok(target),
            Some(dir) => Err(refused!(UnusablePath;
                "{} is within {}, which a salvage leaves as it is: name a file elsewhere", target.display(), dir.display())),
        }
    }
}

fn absolute(path: &Path) -> Result<PathBuf, Failure> {
    std::path::absolute(path).map_err(|error| Failure::io(format_args!("find {}", path.display()), error))
}

/// Opens a regular file for reading. A pipe would wait for a writer.
fn open(path: &Path) -> io::Result<File> {
    if path.metadata()?.is_file() { File::open(path) } else { Err(io::Error::other("it is not a regular file")) }
}
