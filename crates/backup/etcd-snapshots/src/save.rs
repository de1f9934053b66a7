//! Saves the database of a member to a file.

use crate::chosen::Chosen;
use crate::continuity;
use crate::file_name::FileContent;
use crate::params::{Save, Wanted};
use etcd_catalog::Retention;
use etcd_catalog::series::{Series, SeriesEntry};
use etcd_cluster::connection::Session;
use etcd_cluster::snapshot::{Sink, Streamed, TransferLimits, stream};
use etcd_database::{Damage, DatabaseContents, SEAL_LENGTH, read_contents};
use etcd_errors::{Failure, Fault, refused};
use etcd_facts::{Context, Diff, Outcome, clock, hex};
use etcd_local::disk;
use etcd_os::directory_lock::DirectoryLock;
use etcd_os::files::{is_missing, parent, sync_dir};
use etcd_os::part::{PartialFile, sweep};
use itertools::Itertools;
use jiff::Timestamp;
use serde::Serialize;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

/// The longest accepted pause while a member sends a snapshot.
pub(crate) const SILENCE: Duration = Duration::from_secs(30);

/// What [`save`] has done.
#[derive(Debug, Serialize)]
pub struct SaveReport {
    /// The snapshots that have expired.
    pub deleted: Vec<PathBuf>,
    /// The new snapshot.
    pub snapshot: SavedSnapshot,
}

/// A snapshot that was saved or, in check mode, would be.
#[derive(Debug, Serialize)]
pub struct SavedSnapshot {
    /// The file.
    pub path: PathBuf,
    size: u64,
    revision: i64,
    cluster_id: String,
    member: String,
    member_id: String,
    version: String,
    /// When it was taken.
    pub taken_at: String,
    /// None in check mode.
    #[serde(flatten)]
    pub written: Option<WrittenSnapshot>,
}

/// What only the file itself shows.
#[derive(Debug, Serialize)]
pub struct WrittenSnapshot {
    /// In hexadecimal.
    pub sha256: String,
    total_keys: u64,
    cluster_version: Option<String>,
    duration_seconds: f64,
    /// Until this is dropped, no other run in the directory lets the snapshot expire.
    #[serde(skip)]
    _lock: Option<DirectoryLock>,
}

/// Saves a snapshot and deletes the expired ones or, in check mode, predicts that.
pub async fn save(params: &Save, context: &Context) -> Result<Outcome<SaveReport>, Failure> {
    let wanted = params.wanted()?;
    match params.path {
        Some(_) => {
            FileContent::Snapshot.check_name(&wanted.path).and_then(|()| crate::target::check_file(&wanted.path))?;
        }
        None => crate::target::check_dir(&wanted.path)?,
    }
    let session = Session::new(&params.connection)?;
    let source = Chosen::find(params, &session).await?;
    let target = Target::of(params, &wanted.path, &source);
    let lock = if context.check_mode { None } else { target.prepare(&session).await? };
    let before = target.names()?;
    let (begin, taken) = (Instant::now(), clock::now());
    let mut outcome = Outcome::of(true, ());
    let (name, size, revision, written) = if context.check_mode {
        let size = source.database + SEAL_LENGTH as u64;
        check_room(&target.dir, size)?;
        let name = target.series.as_ref().map(|series| series.name(taken, source.revision));
        (name.unwrap_or_else(|| target.stem.clone()), size, source.revision, None)
    } else {
        let patience = TransferLimits { deadline: session.deadline(), silence: SILENCE };
        let (part, Streamed { size, sha256, .. }, contents) = fetch(&source, &target, wanted.mode, patience).await?;
        let DatabaseContents { revision, total_keys, cluster_version, .. } = contents;
        let name = place(part, &target, taken, revision)?;
        let duration_seconds = (begin.elapsed().as_secs_f64() * 1000.0).round() / 1000.0;
        outcome.warnings = source.doubts();
        (
            name,
            size,
            revision,
            Some(WrittenSnapshot { sha256, total_keys, cluster_version, duration_seconds, _lock: lock }),
        )
    };
    let expired = target.expired(params, &wanted, &name, &mut outcome.warnings)?;
    let deleted = if context.check_mode { expired } else { delete(&target.dir, expired, &mut outcome.warnings) };
    outcome.diff.push(diff(&target, &before, &name, &deleted));

    let deleted = deleted.iter().map(|name| target.dir.join(name)).collect();
    let snapshot = SavedSnapshot {
        path: target.dir.join(name),
        size,
        revision,
        cluster_id: hex(source.cluster_id),
        member: source.member.name,
        member_id: hex(source.member.id),
        version: source.version,
        taken_at: taken.to_string(),
        written,
    };
    Ok(outcome.map(|()| SaveReport { deleted, snapshot }))
}

/// The target of a snapshot.
struct Target {
    dir: PathBuf,
    /// The file name, or its first part.
    stem: String,
    /// None if the option `path` sets the file name.
    series: Option<Series>,
}

impl Target {
    fn of(params: &Save, path: &Path, source: &Chosen) -> Self {
        if params.path.is_some() {
            let stem = path.file_name().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default();
            return Self { dir: parent(path).to_owned(), stem, series: None };
        }
        let (prefix, cluster) = (&params.prefix, params.cluster_name.clone().unwrap_or_else(|| hex(source.cluster_id)));
        Self { dir: path.to_owned(), stem: format!("{prefix}-{cluster}"), series: Some(Series::new(prefix, &cluster)) }
    }

    /// Creates the directory, removes what killed runs have left there, and for a series waits for the other runs.
    async fn prepare(&self, session: &Session) -> Result<Option<DirectoryLock>, Failure> {
        disk::make_dir(&self.dir, 0o700)?;
        sweep(&self.dir);
        Ok(if self.series.is_some() { DirectoryLock::wait(&self.dir, session.deadline().into()).await } else { None })
    }

    /// The names of existing snapshots that this run may change, newest first.
    fn names(&self) -> Result<Vec<String>, Failure> {
        match &self.series {
            Some(_) => Ok(self.entries()?.into_iter().map(|entry| entry.name).collect()),
            None => Ok(self.dir.join(&self.stem).exists().then(|| self.stem.clone()).into_iter().collect()),
        }
    }

    /// The snapshots of the series, newest first. Empty if the directory is missing.
    fn entries(&self) -> Result<Vec<SeriesEntry>, Failure> {
        let Some(series) = &self.series else { return Ok(Vec::new()) };
        Ok(self.file_names()?.iter().filter_map(|name| series.entry(name)).sorted_by(|a, b| b.cmp(a)).collect())
    }

    fn file_names(&self) -> Result<Vec<String>, Failure> {
        match disk::file_names(&self.dir) {
            Err(error) if is_missing(&error) => Ok(Vec::new()),
            names => names.map_err(|error| Failure::io(format_args!("list {}", self.dir.display()), error)),
        }
    }

    /// The snapshots that have expired once the new file exists.
    fn expired(
        &self,
        params: &Save,
        wanted: &Wanted,
        name: &str,
        warnings: &mut Vec<String>,
    ) -> Result<Vec<String>, Failure> {
        let Some(series) = self.series.as_ref().filter(|_| wanted.retention != Retention::default()) else {
            return Ok(Vec::new());
        };
        continuity::mark_new_history(&self.dir, series, name)?;

        let names = self.file_names()?;
        let entries = series.with_markers(names.iter().map(String::as_str).chain([name]).unique(), Series::entry);
        warnings.extend(continuity::warning(&entries, name));
        Ok(match params.cluster_name {
            None => wanted.retention.expired(&entries, name, clock::now()),
            Some(_) => wanted.retention.expired_by_time(&entries, name, clock::now()),
        })
    }

    fn failure(&self, what: &str, error: &io::Error) -> Failure {
        let next = match error.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => "; free space there, or save elsewhere",
            io::ErrorKind::ReadOnlyFilesystem => "; remount that file system read-write, or save elsewhere",
            io::ErrorKind::PermissionDenied => "; run as root (become: true)",
            _ => "",
        };
        let dir = self.dir.display();
        Failure::io(format_args!("{what} in {dir}"), format_args!("{error}{next}; nothing was saved")).at(&self.dir)
    }
}

/// Returns a snapshot that is complete and synced, but still has its temporary name.
async fn fetch(
    source: &Chosen,
    target: &Target,
    mode: u32,
    patience: TransferLimits,
) -> Result<(PartialFile, Streamed, DatabaseContents), Failure> {
    let part =
        PartialFile::create(&target.dir, &target.stem).map_err(|error| target.failure("create a file", &error))?;
    let mut sink = ToDisk { part: &part, target };
    let streamed = stream(&source.client, patience, &mut sink).await?;
    // Reads the file from memory while it is synced.
    let (written, contents) = thread::scope(|scope| {
        let written = scope.spawn(|| part.complete(mode));
        let contents = read_contents(part.file());
        (written.join(), contents)
    });
    let written = written.map_err(|_| Failure::new(Fault::Internal, "writing the snapshot failed"))?;
    written.map_err(|error| target.failure("write the snapshot", &error))?;
    let contents = contents.map_err(|damage| damaged(source, target, damage))?;
    if contents.revision < source.revision {
        return Err(refused!(MemberNotReady;
            "the snapshot of {} has revision {}, but the member was already at {}: save from another member",
            source.member.label(), contents.revision, source.revision));
    }
    Ok((part, streamed, contents))
}

/// Gives the file its final name.
fn place(mut part: PartialFile, target: &Target, taken: Timestamp, revision: i64) -> Result<String, Failure> {
    let failed = |error: io::Error| target.failure("rename the snapshot", &error);
    let Some(series) = &target.series else {
        crate::target::replace(part, &target.dir.join(&target.stem))?;
        return Ok(target.stem.clone());
    };
    // A concurrent run may use the same name first.
    for _ in 0..10 {
        let time = Series::free_time(&target.entries()?, taken);
        let name = series.name(time, revision);
        match part.place(&target.dir.join(&name)).map_err(failed)? {
            Ok(()) => return Ok(name),
            Err(again) => part = again,
        }
    }
    let dir = target.dir.display();
    Err(refused!(OtherRun; "too many other runs save into {dir} at the same time; nothing was saved; run it again"))
}

/// The SHA-256 matches, so the member's own database is damaged.
fn damaged(source: &Chosen, target: &Target, damage: Damage) -> Failure {
    match damage {
        Damage::Io(error) => target.failure("read the snapshot", &error),
        Damage::Structure(what) => {
            let member = source.member.label();
            refused!(InvalidSnapshot;
                "the database of {member} is damaged: {what}; nothing was saved; take the snapshot from another \
                 member (from: follower), and replace {member}")
        }
    }
}

fn check_room(dir: &Path, size: u64) -> Result<(), Failure> {
    disk::check_room(dir, size, "the snapshot", ", or save elsewhere; nothing was saved")
}

struct ToDisk<'a> {
    part: &'a PartialFile,
    target: &'a Target,
}

impl Sink for ToDisk<'_> {
    fn expect(&mut self, size: u64) -> Result<(), Failure> {
        check_room(&self.target.dir, size)
    }

    fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.part.writer().write_all(bytes).map_err(|error| self.target.failure("write the snapshot", &error))
    }
}

/// The names in the directory, before and after.
fn diff(target: &Target, before: &[String], name: &str, deleted: &[String]) -> Diff {
    let list = |names: Vec<&str>| names.iter().map(|name| format!("{name}\n")).collect::<String>();
    let old = || before.iter().map(String::as_str);
    let kept = old().filter(|old| *old != name && !deleted.iter().any(|deleted| deleted == old));
    let after = list(std::iter::once(name).chain(kept).collect());
    Diff::of(target.dir.to_string_lossy(), list(old().collect()), after)
}

/// Deletes expired snapshots. Returns their names. No backup depends on that, so errors are only warnings.
pub fn delete(dir: &Path, expired: Vec<String>, warnings: &mut Vec<String>) -> Vec<String> {
    let mut deleted = Vec::new();
    for name in expired {
        let path = dir.join(&name);
        match std::fs::remove_file(&path) {
            Ok(()) => deleted.push(name),
            // Another run has deleted it.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => warnings.push(format!("cannot delete the old snapshot {}: {error}", path.display())),
        }
    }
    if let Err(error) = sync_dir(dir) {
        warnings.push(format!("cannot sync {}: {error}", dir.display()));
    }
    deleted
}
