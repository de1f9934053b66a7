//! Free space, and how much of it must be left to etcd, which exits if it cannot create its next WAL file.

use crate::{datadir, settings};
use etcd_facts::{Settings, SnapshotRoom, Space, WalSize};
use etcd_os::process::Process;
use nix::sys::statvfs::statvfs;
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The size of a WAL file. etcd allocates the next one in advance (`wal/file_pipeline.go`).
pub const WAL_FILE: u64 = 64_000_000;
/// What must stay free on the file system of a WAL: its next two files.
pub const WAL_RESERVE: u64 = 2 * WAL_FILE;
/// What must stay free for a database to grow. bbolt extends its file in steps of this size.
const GROWTH: u64 = 16 << 20;
/// What other files leave free on any file system, unless that is more than a twentieth of it.
const SPARE: u64 = 256 << 20;
/// The configuration file of the host's member.
pub const CONFIG_FILE: &str = "/etc/etcd/etcd.conf";

/// The bytes of a file system.
#[derive(Clone, Copy, Debug)]
pub struct FileSystem {
    /// What users other than root can still write.
    pub free: u64,
    size: u64,
    device: u64,
}

impl FileSystem {
    /// The file system of a directory, which may not exist yet. `None` if it does not report its size.
    ///
    /// # Errors
    ///
    /// Fails if the directory cannot be read.
    pub fn of(directory: &Path) -> io::Result<Option<Self>> {
        let there = nearest(directory);
        let (found, device) = (statvfs(there)?, there.metadata()?.dev());
        // Some file systems have no fixed number of inodes, and report none.
        let has_inodes = found.files() == 0 || found.files_available() > 0;
        let free = if has_inodes { found.blocks_available().saturating_mul(found.fragment_size()) } else { 0 };
        let size = found.blocks().saturating_mul(found.fragment_size());
        Ok((size > 0).then_some(Self { free, size, device }))
    }

    /// What files such as snapshots must leave free if no etcd writes to it.
    #[must_use]
    pub fn spare(&self) -> u64 {
        SPARE.min(self.size / 20)
    }

    /// What files such as snapshots must leave free.
    #[must_use]
    pub fn reserve(&self) -> u64 {
        let spare = self.spare();
        if spare < WAL_RESERVE { spare.max(self.reserve_of_etcd()) } else { spare }
    }

    /// What any file must leave free.
    #[must_use]
    pub fn reserve_of_etcd(&self) -> u64 {
        if devices_of_etcd().contains(&self.device) { WAL_RESERVE } else { 0 }
    }
}

/// The directory, or its nearest parent that exists.
#[must_use]
pub fn nearest(directory: &Path) -> &Path {
    directory.ancestors().find(|path| path.exists()).unwrap_or(directory)
}

/// The free space of a member. `None` if its file system does not report it.
#[must_use]
pub fn observe(data_dir: &Path, wal_dir: Option<&Path>) -> Option<Space> {
    let data = FileSystem::of(data_dir).ok()??;
    let wal = wal_dir.and_then(|directory| FileSystem::of(directory).ok()?);
    Some(Space { data: data.free, wal: wal.filter(|wal| wal.device != data.device).map(|wal| wal.free) })
}

/// The size of a member's WAL, if it has more files than etcd always needs, and they take more than its database.
#[must_use]
pub fn large_wal(data_dir: &Path, wal_dir: Option<&Path>) -> Option<WalSize> {
    let size = |path: &Path| path.metadata().map_or(0, |found| found.len());
    let segments = etcd_wal::segments(&datadir::wal(data_dir, wal_dir)).ok()?;
    let wal = WalSize { files: segments.len(), bytes: segments.iter().map(|path| size(path)).sum() };
    (wal.files > 2 && wal.bytes > size(&data_dir.join("member/snap/db"))).then_some(wal)
}

/// The room for a snapshot in a directory. `None` if its file system does not report it.
#[must_use]
pub fn for_snapshot(dir: &Path, data_dir: &Path) -> Option<SnapshotRoom> {
    let (found, data) = (FileSystem::of(dir).ok()??, FileSystem::of(data_dir).ok().flatten());
    let shares_data_disk = data.is_some_and(|data| data.device == found.device);
    Some(SnapshotRoom { dir: dir.to_owned(), bytes: found.free.saturating_sub(found.reserve()), shares_data_disk })
}

/// How many bytes are missing for a copy of this size, if any.
#[must_use]
pub fn lacking(space: Space, copy: u64) -> Option<u64> {
    let reserve = if space.wal.is_some() { GROWTH } else { WAL_RESERVE };
    copy.saturating_add(reserve).checked_sub(space.data).filter(|bytes| *bytes > 0)
}

/// The size of the copy that a defragmentation writes. It fills pages to nine tenths (`backend/backend.go`).
#[must_use]
pub fn defragmented(in_use: i64) -> u64 {
    let in_use = u64::try_from(in_use).unwrap_or(0);
    in_use.saturating_add(in_use / 9)
}

/// The settings in a member's configuration file, if it can be read.
#[must_use]
pub fn configured(config_file: &Path) -> Option<Settings> {
    settings::of_file(&std::fs::read_to_string(config_file).ok()?).ok()
}

/// The devices with files of the configured member, which may be stopped, or of any running etcd.
fn devices_of_etcd() -> Vec<u64> {
    let settings = configured(Path::new(CONFIG_FILE));
    let directories = settings.into_iter().flat_map(|settings| settings.wal_dir.into_iter().chain([settings.data_dir]));
    let paths = directories.chain(open_files());
    paths.filter_map(|path| path.metadata().ok()).map(|metadata| metadata.dev()).collect()
}

/// The databases and WAL files that etcd processes have open, as paths in `/proc`.
fn open_files() -> impl Iterator<Item = PathBuf> {
    let is_etcd = |process: &Process| process.text("comm").is_some_and(|name| name.starts_with("etcd"));
    let is_data = |file: PathBuf| file.ends_with("member/snap/db") || file.extension().is_some_and(|end| end == "wal");
    let descriptors = Process::all().into_iter().flatten().filter(is_etcd).flat_map(Process::open_files);
    descriptors.filter(move |descriptor| std::fs::read_link(descriptor).is_ok_and(is_data))
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    const MB: u64 = 1_000_000;

    #[test_case(10 * MB, None, Some(183 * MB); "a disk that is nearly full")]
    #[test_case(100 * MB, None, Some(93 * MB); "room for the copy and not for the WAL")]
    #[test_case(193 * MB, None, None; "room for both")]
    #[test_case(100 * MB, Some(0), None; "a WAL on another disk")]
    fn a_copy_leaves_room_for_the_wal(data: u64, wal: Option<u64>, lacks: Option<u64>) {
        assert_eq!(lacking(Space { data, wal }, 65 * MB), lacks);
    }

    #[test_case(2, 1, None; "the files that etcd always has")]
    #[test_case(4, 500, None; "a larger database")]
    #[test_case(4, 1, Some(WalSize { files: 4, bytes: 4 * WAL_FILE }); "many files")]
    fn a_wal_is_large_beside_its_database(files: u64, database: u64, wanted: Option<WalSize>) {
        let data = tempfile::tempdir().unwrap();
        let create = |name: String, bytes| {
            let path = data.path().join("member").join(name);
            std::fs::create_dir_all(path.parent().unwrap()).unwrap();
            std::fs::File::create(path).unwrap().set_len(bytes).unwrap();
        };
        (0..files).for_each(|number| create(format!("wal/{number:016x}-{number:016x}.wal"), WAL_FILE));
        create("snap/db".into(), database * MB);

        assert_eq!(large_wal(data.path(), None), wanted);
    }

    #[test]
    fn directories_need_not_exist() {
        let directory = tempfile::tempdir().unwrap();
        let (data, wal) = (directory.path().join("a/data"), directory.path().join("b/wal"));
        assert_eq!(observe(&data, Some(&wal)).unwrap().wal, None);
        assert_eq!(observe(Path::new("/proc"), None), None);
    }
}
