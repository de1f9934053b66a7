//! Applies entries of the log to a database. They are requests, not changes, so etcd itself does that.
//!
//! Its scratch server gets a log in which they are committed, and whose voters do not exist. So it never has a leader:
//! it serves no client, and no lease expires. It knows no member to call, and listens only on sockets in its directory.

use crate::log::Log;
use crate::request::{Alarm, Header, Request};
use crate::tables::{ALARMS, Buckets, CLUSTER, KEYS, MEMBERS, REMOVED, Tables};
use etcd_config::version::Version;
use etcd_database::Loader;
use etcd_database::bolt::Bolt;
use etcd_database::remains::Survey;
use etcd_errors::{Failure, Fault};
use etcd_local::beside::ScratchServer;
use etcd_local::disk;
use etcd_local::space::WAL_RESERVE;
use etcd_os::files;
use etcd_os::wait::Wait;
use etcd_wal::{ConfState, HardState, RaftEntry, SnapshotPosition, WalMetadata, WalRecord, WalWriter};
use prost::Message;
use serde_json::json;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The member ID of the scratch server. Its last entry raises an alarm for that ID, which shows in the database when
/// all entries are applied and saved.
const SCRATCH_ID: u64 = 1;
const VOTERS: [u64; 2] = [2, 3];
const CONFIG: &str = "etcd.json";
/// The time for a start, and for each megabyte and each thousand entries. It only ends a server that hangs.
const PATIENCE: Duration = Duration::from_secs(120);
const PATIENCE_EACH: Duration = Duration::from_secs(2);

/// Makes snapshots in a scratch directory, one at a time.
pub(crate) struct Replay<'a> {
    pub(crate) log: &'a Log,
    pub(crate) etcd: &'a Path,
    pub(crate) dir: &'a Path,
}

impl Replay<'_> {
    /// The snapshot that was made last.
    pub(crate) fn result(&self) -> PathBuf {
        Self::result_in(self.dir)
    }

    /// The path of the snapshot in a scratch directory.
    pub(crate) fn result_in(dir: &Path) -> PathBuf {
        dir.join("data/member/snap/db")
    }

    /// Makes the snapshot of a database after all entries that follow its applied index. `keys` writes its records, of
    /// about `size` bytes.
    pub(crate) fn run(
        &self,
        tables: &Tables,
        size: u64,
        keys: impl FnOnce(&mut Loader<'_>) -> io::Result<()>,
    ) -> Result<(), Failure> {
        let failed = |error: io::Error| {
            Failure::io(format_args!("write a database in {}", self.dir.display()), error).at(self.dir)
        };
        let (applied, last) = (tables.applied(), self.log.reach(tables.applied()));
        files::existing(fs::remove_dir_all(self.dir.join("data"))).map_err(failed)?;

        // The entries are in the scratch server's log, and then in its database, which half fills its pages.
        let entries = self.log.bytes(applied, last);
        let room = size + size / 8 + if last > applied { 3 * entries + WAL_RESERVE } else { 0 };
        disk::check_room(self.dir, room, "the salvage", ", or write the snapshot to another file system")?;

        let file = self.create_database().map_err(failed)?;
        let keys = |loader: &mut Loader<'_>| keys(loader).and_then(|()| loader.end_bucket(KEYS.as_bytes()));
        if last == applied {
            return seal(Loader::new(&file), tables.clone(), keys).map_err(failed);
        }

        let cluster = self.write_log(tables, last).map_err(failed)?;
        self.check_version(tables.cluster_version().max(cluster.cluster_version()))?;
        write_isolated(&file, tables.clone(), keys).map_err(failed)?;

        let steps = u32::try_from((size + entries) / 1_000_000 + (last - applied) / 1000).unwrap_or(u32::MAX);
        self.apply(&file, PATIENCE + PATIENCE_EACH.saturating_mul(steps))?;
        self.finish(&file, &cluster, last).map_err(failed)
    }

    fn create_database(&self) -> io::Result<File> {
        for dir in ["data/member/snap", "data/member/wal"] {
            fs::create_dir_all(self.dir.join(dir))?;
        }
        File::options().read(true).write(true).create_new(true).open(self.result())
    }

    /// Writes the scratch server's log, without the entries about the cluster. Returns the tables after those.
    fn write_log(&self, tables: &Tables, last: u64) -> io::Result<Tables> {
        let (applied, member) = (tables.applied(), self.dir.join("data/member"));
        let mut term = self.log.term(applied + 1).unwrap_or(1);
        let snapshot = SnapshotPosition {
            index: applied,
            term,
            conf_state: Some(ConfState { voters: VOTERS.to_vec(), learners: Vec::new() }),
        };
        let mut writer =
            WalWriter::create(&member.join("wal"), WalMetadata { node_id: SCRATCH_ID, cluster_id: SCRATCH_ID })?;
        if applied > 0 {
            etcd_wal::snap::write(&member.join("snap"), &snapshot)?;
            writer.append(&WalRecord::Snapshot(snapshot))?;
        }

        let mut cluster = tables.clone();
        for index in applied + 1..=last {
            let mut entry = self.log.entry(index)?;
            let request = Request::of(&entry);
            entry.conf_change().iter().for_each(|change| cluster.change_members(change));
            request.cluster_version().into_iter().for_each(|version| cluster.set_cluster_version(version));

            if entry.kind != RaftEntry::NORMAL || request.concerns_cluster() {
                (entry.kind, entry.data) = (RaftEntry::NORMAL, Vec::new());
            }
            term = entry.term;
            writer.append(&WalRecord::Entry(entry))?;
        }

        let alarm = Some(Alarm { action: Alarm::ACTIVATE, member_id: SCRATCH_ID, kind: Alarm::NOSPACE });
        let request = Request { header: Some(Header { id: 1, ..Header::default() }), alarm, ..Request::default() };
        writer.append(&WalRecord::Entry(RaftEntry {
            kind: RaftEntry::NORMAL,
            term,
            index: last + 1,
            data: request.encode_to_vec(),
        }))?;
        writer.append(&WalRecord::State(HardState { term, commit: last + 1 }))?;
        writer.finish()?;
        Ok(cluster)
    }

    /// An older etcd would ignore the parts of requests that it does not know.
    fn check_version(&self, needed: Option<Version>) -> Result<(), Failure> {
        let etcd = self.etcd.display();
        let Some(version) = etcd_local::executable::etcd_version(self.etcd) else {
            let msg = format!("{etcd} cannot be run, or is not etcd: name the executable that the member ran");
            return Err(Failure::new(Fault::Io, msg));
        };
        match needed.map(Version::series).filter(|needed| *needed > version.series()) {
            None => Ok(()),
            Some((major, minor)) => Err(Failure::invalid_option(format!(
                "the data belongs to etcd {major}.{minor}, and {etcd} is {version}: name the executable that the member ran"
            ))),
        }
    }

    /// Runs the scratch server until it has saved all entries. It reacts to no signal before it has a leader, so it is killed.
    fn apply(&self, database: &File, patience: Duration) -> Result<(), Failure> {
        // etcd ignores keys of other releases in a file. Its sockets are in the directory in which it runs.
        let config = json!({
            "name": "salvage",
            "data-dir": "/proc/self/cwd",
            "listen-client-urls": "unix://clients:0",
            "advertise-client-urls": "unix://clients:0",
            "listen-peer-urls": "unix://peers:0",
            "initial-advertise-peer-urls": "unix://peers:0",
            "initial-cluster": "salvage=unix://peers:0",
            "quota-backend-bytes": -1,
            "snapshot-count": 1_u64 << 40,
            "unsafe-no-fsync": true,
            "logger": "zap",
            "log-level": "error",
        });
        let (data_dir, path) = (self.dir.join("data"), self.dir.join("data").join(CONFIG));
        fs::write(&path, config.to_string()).map_err(|error| files::unwritten(&path, error))?;

        let mut server = ScratchServer::start(self.etcd, ["--config-file", CONFIG], &data_dir, None)?;
        let observe = || (server.ended(), has_applied_all(database));
        let wait = Wait::timeout(patience).every(Duration::from_millis(20));
        let outcome = match wait.block_until(observe, |(status, is_done)| *is_done || status.is_some()) {
            (_, true) => return Ok(()),
            (Some(status), _) => format!("has ended ({status})"),
            (None, _) => format!("has not finished in {} seconds", patience.as_secs()),
        };

        let said = server.complaint().unwrap_or_else(|| "it gives no reason".to_owned());
        Err(Failure::new(Fault::Io, format!("{} was to apply the log, and {outcome}: {said}", self.etcd.display())))
    }

    /// Gives the scratch server's database its cluster back, and seals it.
    fn finish(&self, file: &File, cluster: &Tables, last: u64) -> io::Result<()> {
        let damaged = || io::Error::other("etcd has left a damaged database: check the disk");
        let bolt = Bolt::open(file).map_err(io::Error::other)?.ok_or_else(damaged)?;
        let Buckets { mut tables, keys, holes, .. } = Buckets::read(&mut Survey::new(&bolt))?;
        let keys = keys.filter(|_| holes.is_empty()).ok_or_else(damaged)?;

        for bucket in [CLUSTER, MEMBERS, REMOVED] {
            tables.get_mut(bucket).clone_from(cluster.get(bucket));
        }
        cluster.cluster_version().into_iter().for_each(|version| tables.set_cluster_version(version));
        tables.set_applied(last, self.log.term(last));
        seal(Loader::continuing(&bolt), tables, |loader| {
            loader.keep_bucket(keys);
            Ok(())
        })
    }
}

fn write_isolated(
    file: &File,
    mut tables: Tables,
    keys: impl FnOnce(&mut Loader<'_>) -> io::Result<()>,
) -> io::Result<()> {
    let mut loader = Loader::new(file)?;
    tables.isolate();
    tables.write(&mut loader, keys)?;
    loader.finish().map(drop)
}

/// Writes a snapshot. It has no alarms, because they belong to members that a restore replaces.
fn seal(
    loader: io::Result<Loader<'_>>,
    mut tables: Tables,
    keys: impl FnOnce(&mut Loader<'_>) -> io::Result<()>,
) -> io::Result<()> {
    let mut loader = loader?;
    tables.get_mut(ALARMS).clear();
    tables.write(&mut loader, keys)?;
    loader.seal()
}

/// Whether the database has the last alarm. While etcd writes, it may not be readable.
fn has_applied_all(database: &File) -> bool {
    let Ok(Some(bolt)) = Bolt::open(database) else { return false };
    let mut survey = Survey::new(&bolt);
    let alarms =
        survey.buckets().map(|(buckets, _)| buckets.into_iter().filter(|found| found.name == ALARMS.as_bytes()));
    let found = alarms.and_then(|alarms| Buckets::of(&mut survey, alarms.collect()));
    let is_there = found.is_ok_and(|found| found.tables.alarms().any(|alarm| alarm.member_id == SCRATCH_ID));

    // The pages may have been reused meanwhile, by a transaction that is not committed yet.
    is_there && matches!(Bolt::open(database), Ok(Some(now)) if now.transaction() == bolt.transaction())
}
