//! The work of the module `etcd_salvage`: brings the data of stopped members to one host, and salvages it there.

/// The archive of a member's data.
mod archive;
/// The backups on a host.
mod backups;

use etcd_catalog::series::Series;
use etcd_errors::{Failure, Fault};
use etcd_facts::{Context, Listed, Outcome, Salvaged, clock};
use etcd_local::datadir;
use etcd_local::scratch::Scratch;
use etcd_os::files::{self, unwritten};
use etcd_salvage::{MemberFiles, Salvage, SalvageBackup, SalvageReport, SalvageVerdict};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// How many of this host's own backups are tried. Each other host sends one.
const OWN_BACKUPS: usize = 3;

/// The options.
#[derive(Debug, Deserialize)]
pub struct SalvageParams {
    state: State,
    data_dir: PathBuf,
    wal_dir: Option<PathBuf>,
    host: Option<String>,
    backup_dir: Option<PathBuf>,
    dest: PathBuf,
    archives: BTreeMap<String, PathBuf>,
    backups: BTreeMap<String, PathBuf>,
    binary: String,
}

/// The option `state`.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Exported,
    Salvaged,
}

/// What a step of a salvage has written.
#[derive(Serialize)]
#[serde(untagged)]
pub enum SalvageOutput {
    /// Nothing, in check mode.
    Predicted,
    /// The archive of a member's data.
    Archive {
        /// Its size in bytes.
        size: u64,
        /// Its SHA-256 in hexadecimal.
        sha256: String,
    },
    /// The salvaged snapshot.
    Snapshot {
        /// What a restore needs to know of it.
        etcd: Salvaged,
        /// How it was made, and what it lacks.
        salvage: Box<SalvageReport>,
    },
}

/// Does what the parameters ask for. Check mode reads nothing.
pub fn run(params: SalvageParams, context: &Context) -> Result<Outcome<SalvageOutput>, Failure> {
    let own =
        MemberFiles { data_dir: params.data_dir.clone(), wal_dir: params.wal_dir.clone(), host: params.host.clone() };
    match params.state {
        _ if context.check_mode => Ok(Outcome::of(true, SalvageOutput::Predicted)),
        State::Exported => export(&params, &own),
        State::Salvaged => salvage(&params, own),
    }
}

fn export(params: &SalvageParams, own: &MemberFiles) -> Result<Outcome<SalvageOutput>, Failure> {
    let dest = &params.dest;
    archive::write(own, params.newest_backups(cluster_id(own)).first(), dest)?;
    let found =
        etcd_stores::digest(dest).map_err(|error| Failure::io(format_args!("read {}", dest.display()), error))?;
    Ok(Outcome::of(true, SalvageOutput::Archive { size: found.size, sha256: found.sha256 }))
}

fn salvage(params: &SalvageParams, own: MemberFiles) -> Result<Outcome<SalvageOutput>, Failure> {
    let etcd = etcd_host::supervisor::of_data(&params.data_dir).etcd(&params.binary)?.ok_or_else(|| {
        let msg = format!(
            "this host has no {} to apply the log with: install the release that its member had",
            params.binary
        );
        Failure::new(Fault::Io, msg)
    })?;
    let scratch = Scratch::create(&params.dest, "gathering", None)?;
    let named = params.backups.iter().map(|(name, path)| SalvageBackup { name: name.clone(), path: path.clone() });
    let mut salvage = Salvage { directories: vec![own], backups: named.collect(), etcd };

    for (number, (host, path)) in params.archives.iter().enumerate() {
        let (directory, backup) = archive::extract(path, host, &scratch.path().join(number.to_string()))?;
        salvage.directories.push(directory);
        salvage.backups.extend(backup);
    }
    let id = salvage.directories.iter().find_map(cluster_id);
    salvage.backups.extend(params.newest_backups(id).into_iter().take(OWN_BACKUPS).map(SalvageBackup::from));

    let unnamed = scratch.path().join("snapshot.db");
    let report = write_best(salvage, &unnamed)?;
    let path = keep(&unnamed, &params.dest, id, report.revision)?;
    scratch.remove()?;

    let lines = report.to_string().lines().map(str::to_owned).collect();
    let members = etcd_database::read_file(&path, etcd_database::read_members)?.iter().map(Listed::from).collect();
    let (revision, is_complete) = (report.revision, report.verdict == SalvageVerdict::Complete);
    let salvaged = Salvaged { path, revision, members, is_complete, lines };
    Ok(Outcome::of(true, SalvageOutput::Snapshot { etcd: salvaged, salvage: Box::new(report) }))
}

/// Packed backups take time and room, so they are used only if the result is not complete without them.
fn write_best(mut salvage: Salvage, target: &Path) -> Result<SalvageReport, Failure> {
    let packed = salvage.backups.extract_if(.., |backup| backups::is_packed(backup)).collect_vec();
    let first = salvage.write(target);
    if packed.is_empty() || first.as_ref().is_ok_and(|report| report.verdict == SalvageVerdict::Complete) {
        return first;
    }

    files::existing(files::remove(target)).map_err(|error| unwritten(target, error))?;
    let unpack = |(number, backup)| backups::unpack(backup, target.with_file_name(format!("unpacked-{number}.db")));
    let (plain, failures): (Vec<_>, Vec<_>) = packed.iter().enumerate().map(unpack).partition_result();
    salvage.backups.extend(plain);

    let mut report = salvage.write(target)?;
    report.damage.extend(failures.into_iter().map(|failure| failure.msg));
    Ok(report)
}

/// Gives the result the name of a snapshot of its cluster, from which a restore takes its history. It replaces earlier
/// results for that cluster ID.
fn keep(unnamed: &Path, dir: &Path, cluster_id: Option<u64>, revision: i64) -> Result<PathBuf, Failure> {
    let series =
        Series::new(Salvaged::PREFIX, &cluster_id.map_or_else(|| "unknown".to_owned(), |id| format!("{id:016x}")));
    let earlier = files::entries(dir).filter(|entry| series.entry(&entry.file_name().to_string_lossy()).is_some());
    let earlier = earlier.map(|entry| entry.path()).collect_vec();

    let path = dir.join(series.name(clock::now(), revision));
    std::fs::rename(unnamed, &path).and_then(|()| files::sync_dir(dir)).map_err(|error| unwritten(&path, error))?;
    for earlier in earlier.iter().filter(|earlier| **earlier != path && cluster_id.is_some()) {
        files::remove(earlier).map_err(|error| Failure::io(format_args!("remove {}", earlier.display()), error))?;
    }
    Ok(path)
}

fn cluster_id(directory: &MemberFiles) -> Option<u64> {
    Some(datadir::observe(&directory.data_dir, directory.wal_dir.as_deref()).identity()?.cluster_id)
}

impl SalvageParams {
    fn newest_backups(&self, cluster_id: Option<u64>) -> Vec<PathBuf> {
        self.backup_dir.iter().flat_map(|dir| backups::newest(dir, cluster_id)).collect()
    }
}
