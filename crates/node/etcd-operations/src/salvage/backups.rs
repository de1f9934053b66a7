//! The snapshots on a host that a salvage can start from: scheduled backups, and the bases of its recording.

use etcd_catalog::recording::DIRECTORY;
use etcd_catalog::salvage;
use etcd_errors::Failure;
use etcd_facts::clock;
use etcd_local::disk;
use etcd_os::files;
use etcd_salvage::SalvageBackup;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// How much is unpacked before the free space is checked again.
const PORTION: u64 = 64 << 20;

/// The backups of this cluster ID in a directory, in the order in which to try them.
pub(super) fn newest(backup_dir: &Path, cluster_id: Option<u64>) -> Vec<PathBuf> {
    let files_in =
        |dir: &Path| Vec::from_iter(files::entries(dir).map(|entry| entry.path()).filter(|path| path.is_file()));
    salvage::candidates(cluster_id, files_in(backup_dir), files_in(&backup_dir.join(DIRECTORY)), clock::now())
}

pub(super) fn is_packed(backup: &SalvageBackup) -> bool {
    backup.path.extension().is_some_and(|end| end == "zst")
}

/// Writes the plain snapshot to `path`. After a failure, that does not exist.
pub(super) fn unpack(backup: &SalvageBackup, path: PathBuf) -> Result<SalvageBackup, Failure> {
    let outcome = copy_plain(backup, &path);
    if outcome.is_err() {
        let _ = files::remove(&path);
    }
    outcome.map(|()| SalvageBackup { name: backup.name.clone(), path })
}

fn copy_plain(backup: &SalvageBackup, path: &Path) -> Result<(), Failure> {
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

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const OWN: u64 = 0x0123_abcd_0000_0001;

    #[test_case(&["20200101T000000Z-7", "20200102T000000Z-8", "20200103T000000Z-9"], &[2, 1, 0]; "usually")]
    #[test_case(&["20200101T000000Z-8", "20200102T000000Z-9", "20200103T000000Z-3"], &[2, 1, 0]; "after a restore by hand")]
    #[test_case(&["20200101T000000Z-8", "20200102T000000Z-9", "29990101T000000Z-3"], &[1, 0, 2]; "with a clock that was ahead")]
    fn the_backup_that_was_taken_last_is_tried_first(endings: &[&str], expected: &[usize]) {
        let dir = tempfile::tempdir().unwrap();
        let paths = Vec::from_iter(endings.iter().map(|end| dir.path().join(format!("etcd-main-0123abcd-{end}.db"))));
        let foreign = dir.path().join("etcd-main-4567cdef-20200104T000000Z-99.db");
        for path in paths.iter().chain([&foreign]) {
            File::create(path).unwrap();
        }

        let expected = Vec::from_iter(expected.iter().map(|index| paths[*index].clone()));
        assert_eq!(newest(dir.path(), Some(OWN)), expected);
    }
}
