//! The target directories of a restored member, and how the new data gets there.

use super::stage::{Stage, finalize, former_owner, sweep};
use super::tool::Tool;
use super::wanted::Wanted;
use etcd_database::read_revision;
use etcd_errors::Failure;
use etcd_local::datadir::{self, DataDir};
use etcd_local::disk;
use etcd_local::space::{self, FileSystem};
use etcd_local::storage::{ObservedData, ObservedDirectory};
use etcd_os::files::{parent, repair, sync_dir};
use std::fs::File;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The size of the first two log files; etcd creates the second one in advance.
const LOG: u64 = 2 * 64_000_000;
/// Space for other files and the growth of the database.
const MORE: u64 = 32 << 20;

/// The target directories.
pub(crate) struct Target<'a> {
    data: &'a ObservedDirectory,
    log: Log<'a>,
}

/// The place of the write-ahead log.
enum Log<'a> {
    /// In the `member` directory.
    Inside,
    /// In the data directory, at this relative path.
    Below(&'a Path),
    /// In another directory.
    Apart(&'a ObservedDirectory),
}

/// The new data, still in its temporary directories.
pub(crate) struct Made {
    data: Stage,
    log: Option<Stage>,
    owner: Option<(u32, u32)>,
    pub(crate) revision: i64,
}

/// The permissions of the existing directory, or those that etcd requires.
fn mode(place: &ObservedDirectory) -> u32 {
    place.path.metadata().map_or(0o700, |metadata| metadata.mode() & 0o7777)
}

impl<'a> Target<'a> {
    pub(crate) fn of(seen: &'a ObservedData) -> Self {
        let log = seen.wal.as_ref().map_or(Log::Inside, |wal| match wal.path.strip_prefix(&seen.data.path) {
            Ok(below) if !wal.fixed => Log::Below(below),
            _ => Log::Apart(wal),
        });
        Self { data: &seen.data, log }
    }

    /// The directory and name for the temporary directory of a separate log.
    fn home_of_log(&self) -> Option<(PathBuf, String)> {
        if let Log::Apart(wal) = self.log { Some(wal.home("wal")) } else { None }
    }

    /// Deletes the temporary directories of interrupted runs.
    pub(crate) fn sweep(&self) {
        for (home, name) in [Some(self.data.home("member")), self.home_of_log()].into_iter().flatten() {
            sweep(&home, &name);
        }
    }

    /// Checks the free space for a database of this size and its log, and for the snapshot file if that is yet to be
    /// copied. A bumped copy is beside the database until the restore ends.
    pub(crate) fn check_room(
        &self,
        data_dir: &Path,
        database: u64,
        bumps_copy: bool,
        file: Option<&Path>,
    ) -> Result<(), Failure> {
        let (data, _) = self.data.home("member");
        let log = self.home_of_log().map_or_else(|| data.clone(), |(log, _)| log);
        let (what, file) = match file {
            Some(file) => ("the member's data plus a copy of the snapshot", Some((parent(file).to_owned(), database))),
            None => ("the member's data", None),
        };
        let bumped = if bumps_copy { database } else { 0 };
        let all: Vec<(PathBuf, u64)> = [(data, database + bumped + MORE), (log, LOG)].into_iter().chain(file).collect();
        // The member that is replaced stops, and the log of the new one is counted above. A drill runs beside it.
        let configured = space::configured(Path::new(space::CONFIG_FILE));
        let replaces = configured.is_some_and(|settings| settings.data_dir == data_dir);
        let reserve = if replaces { FileSystem::spare } else { FileSystem::reserve };
        let device = |dir: &Path| space::nearest(dir).metadata().map(|metadata| metadata.dev()).ok();
        for (dir, _) in &all {
            let same_device = all.iter().filter(|(other, _)| device(other) == device(dir));
            let size = same_device.map(|(_, size)| size).sum();
            disk::check_room_with(dir, size, reserve, (what, ", or restore elsewhere; nothing was changed"))?;
        }
        Ok(())
    }

    /// Restores to temporary directories next to the target.
    pub(crate) fn make(&self, wanted: &Wanted, tool: &Tool, path: &Path, sealed: bool) -> Result<Made, Failure> {
        let data_dir = wanted.data_dir.display();
        let failed = |error: io::Error| {
            Failure::io(format_args!("restore next to {data_dir}"), format_args!("{error}; nothing was changed"))
        };
        let begin = |(home, name): (PathBuf, String)| {
            disk::make_dir(&home, 0o755)?;
            let stage = Stage::create(&home, &name).map_err(failed)?;
            sweep(&home, &name);
            Ok::<Stage, Failure>(stage)
        };
        let home = self.data.home("member");
        let owner = wanted.owner.or_else(|| self.data.path.metadata().ok().map(|found| (found.uid(), found.gid())));
        let owner = owner.or_else(|| former_owner(&home.0, &home.1));
        let data = begin(home)?;
        let log = self.home_of_log().map(begin).transpose()?;
        let new = data.new_dir();
        let wal = match self.log {
            Log::Below(below) => Some(new.join(below)),
            _ => log.as_ref().map(Stage::new_dir),
        };
        let bumped = tool.needs_bumped_copy(wanted).then(|| data.bumped_copy(path, wanted.bump));
        let bumped = bumped.transpose().map_err(failed)?;
        let lock = data.tool_lock().map_err(failed)?;
        tool.restore(wanted, path, bumped.as_deref(), sealed, (&new, wal.as_deref()), lock)?;
        let tool = tool.path.display();
        match datadir::observe(&new, wal.as_deref()) {
            DataDir::Member(identity) if wanted.is(&identity) => {}
            found => {
                let wanted = wanted.identity();
                let what = format!(
                    "{tool} created {found} from initial_cluster, not {wanted}: write the URLs in etcd's format"
                );
                return Err(failed(io::Error::other(what)));
            }
        }
        let revision = File::open(new.join("member/snap/db")).map_err(failed)?;
        let revision = read_revision(&revision).map_err(|damage| {
            failed(io::Error::other(format!("the database that {tool} created is damaged: {damage}")))
        })?;
        finalize(&new, owner, mode(self.data)).map_err(failed)?;
        etcd_os::attributes::carry_over(&self.data.path, &new).map_err(failed)?;
        if let (Log::Apart(place), Some(wal)) = (&self.log, &wal) {
            finalize(wal, owner, mode(place)).map_err(failed)?;
            if place.path.exists() {
                repair(&place.path, wanted.owner, None).map_err(failed)?;
            }
        }
        Ok(Made { data, log, owner: wanted.owner, revision })
    }
}

impl Made {
    /// Moves the new data to its target, where the old data was already renamed.
    pub(crate) fn put(&self, target: &Target<'_>) -> io::Result<()> {
        let (new, path) = (self.data.new_dir(), &target.data.path);
        if path.exists() {
            repair(path, self.owner, None)?;
            std::fs::rename(new.join("member"), path.join("member"))?;
            sync_dir(path)?;
            if let Log::Below(below) = target.log {
                let first = below.iter().next().unwrap_or_default();
                put_log(&new.join(first), &path.join(first))?;
            }
        } else {
            std::fs::rename(&new, path)?;
            sync_dir(parent(path))?;
        }
        match (&target.log, &self.log) {
            (Log::Apart(wal), Some(log)) => put_log(&log.new_dir(), &wal.path),
            _ => Ok(()),
        }
    }
}

/// Renames a directory, or its entries if the target exists. Replaces no files.
fn put_log(from: &Path, to: &Path) -> io::Result<()> {
    if !to.exists() {
        std::fs::rename(from, to)?;
        return sync_dir(parent(to));
    }
    for entry in std::fs::read_dir(from)? {
        let name = entry?.file_name();
        put_log(&from.join(&name), &to.join(&name))?;
    }
    Ok(())
}
