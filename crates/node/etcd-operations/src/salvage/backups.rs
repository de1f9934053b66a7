//! The snapshots on a host that a salvage can start from: scheduled backups, and the bases of its recording.

use etcd_catalog::Lineage;
use etcd_catalog::recording::{DIRECTORY, Piece};
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_os::files;
use etcd_salvage::Backup;
use itertools::Itertools;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// How much is unpacked before the free space is checked again.
const PORTION: u64 = 64 << 20;

/// The plain backups with this cluster ID and its last base, the newest one first. Without an ID, nothing shows which of
/// them belong to the data.
pub(super) fn newest(backup_dir: &Path, cluster_id: Option<u64>) -> Vec<PathBuf> {
    let own = Lineage::of(cluster_id.map(|id| format!("{id:016x}")));
    let backups = with_revisions(backup_dir, |name| {
        let (_, lineage, entry) = Lineage::split(name)?;
        (entry.name.ends_with(".db") && lineage.id() == own.id()).then_some(entry.revision)
    });
    let bases = with_revisions(&backup_dir.join(DIRECTORY), |name| {
        let (_, piece) = Piece::read_any(name)?;
        (piece.is_base() && !piece.is_encrypted() && piece.lineage.id() == own.id()).then_some(piece.last)
    });

    let all = bases.into_iter().max().into_iter().chain(backups);
    all.sorted_by_key(|(revision, _)| *revision).rev().map(|(_, path)| path).collect()
}

fn with_revisions(dir: &Path, revision: impl Fn(&str) -> Option<i64>) -> Vec<(i64, PathBuf)> {
    let paths = files::entries(dir).map(|entry| entry.path()).filter(|path| path.is_file());
    paths.filter_map(|path| Some((revision(path.file_name()?.to_str()?)?, path))).collect()
}

pub(super) fn is_packed(backup: &Backup) -> bool {
    backup.path.extension().is_some_and(|end| end == "zst")
}

/// Writes the plain snapshot to `path`. After a failure, that does not exist.
pub(super) fn unpack(backup: &Backup, path: PathBuf) -> Result<Backup, Failure> {
    let outcome = copy_plain(backup, &path);
    if outcome.is_err() {
        let _ = files::remove(&path);
    }
    outcome.map(|()| Backup { name: backup.name.clone(), path })
}

fn copy_plain(backup: &Backup, path: &Path) -> Result<(), Failure> {
    let failed = |error: io::Error| Failure::io(format_args!("unpack the backup {}", backup.name), error);
    let mut packed = File::open(&backup.path).and_then(zstd::Decoder::new).map_err(failed)?;
    let mut plain = File::create_new(path).map_err(failed)?;
    loop {
        disk::check_room(files::parent(path), PORTION, &format!("the backup {}", backup.name), "")?;
        if io::copy(&mut packed.by_ref().take(PORTION), &mut plain).map_err(failed)? < PORTION {
            return Ok(());
        }
    }
}
