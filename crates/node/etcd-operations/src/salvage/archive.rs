//! Carries the data of a member and its newest backup to another host, as a compressed tar archive.

use etcd_errors::Failure;
use etcd_local::{datadir, disk};
use etcd_os::files::{self, parent, unwritten};
use etcd_os::part::{PartialFile, sweep};
use etcd_salvage::{MemberFiles, SalvageBackup};
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use tar::{Archive, Builder, Header};

/// The directories in an archive.
const SNAP: &str = "member/snap";
const WAL: &str = "member/wal";
const BACKUP: &str = "backup";

/// Replaces `dest` with an archive.
pub(super) fn write(member: &MemberFiles, backup: Option<&PathBuf>, dest: &Path) -> Result<(), Failure> {
    let listed =
        |dir: PathBuf| files::entries(dir).map(|entry| entry.path()).filter(|path| path.is_file() && is_needed(path));
    let snap = listed(member.data_dir.join(SNAP)).map(|path| (SNAP, path));
    let wal = listed(datadir::wal(&member.data_dir, member.wal_dir.as_deref())).map(|path| (WAL, path));
    let all: Vec<(&str, PathBuf)> = snap.chain(wal).chain(backup.map(|path| (BACKUP, path.clone()))).collect();

    let directory = parent(dest);
    disk::make_dir(directory, 0o700)?;
    sweep(directory);
    let size = all.iter().filter_map(|(_, path)| path.metadata().ok()).map(|metadata| metadata.len()).sum();
    disk::check_room(directory, size, "a copy of the member's data", "")?;

    let part = PartialFile::create(directory, "salvage").map_err(|error| unwritten(dest, error))?;
    let mut archive = Builder::new(zstd::Encoder::new(part.file(), 1).map_err(|error| unwritten(dest, error))?);
    for (dir, path) in &all {
        append(&mut archive, dir, path).map_err(|error| Failure::io(format_args!("copy {}", path.display()), error))?;
    }
    let finished = archive.into_inner().and_then(zstd::Encoder::finish).and_then(|_| part.complete(0o600));
    finished.and_then(|()| part.replace(dest)).map_err(|error| unwritten(dest, error))
}

fn is_needed(path: &Path) -> bool {
    path.ends_with("db")
        || path.extension().is_some_and(|end| ["broken", "db", "snap", "wal"].iter().any(|needed| end == *needed))
}

fn append(archive: &mut Builder<impl io::Write>, dir: &str, path: &Path) -> io::Result<()> {
    let (file, mut header) = (File::open(path)?, Header::new_gnu());
    let size = file.metadata()?.len();
    header.set_mode(0o600);
    header.set_size(size);
    archive.append_data(&mut header, Path::new(dir).join(path.file_name().unwrap_or_default()), file.take(size))
}

/// Creates `dir` with the data of `host`. It creates only regular files, and only there.
pub(super) fn extract(archive: &Path, host: &str, dir: &Path) -> Result<(MemberFiles, Option<SalvageBackup>), Failure> {
    let failed = |error: io::Error| Failure::io(format_args!("unpack the data of {host} to {}", dir.display()), error);
    [SNAP, WAL, BACKUP].iter().try_for_each(|within| fs::create_dir_all(dir.join(within))).map_err(failed)?;

    let mut backup = None;
    let mut entries = Archive::new(File::open(archive).and_then(zstd::Decoder::new).map_err(failed)?);
    for entry in entries.entries().map_err(failed)? {
        let mut entry = entry.map_err(failed)?;
        let stored = entry.path().map_err(failed)?.into_owned();
        let within = [SNAP, WAL, BACKUP].into_iter().find(|within| parent(&stored) == Path::new(within));
        let Some((within, name)) = within.zip(stored.file_name()) else { continue };

        let path = dir.join(within).join(name);
        disk::check_room(dir, entry.size(), &format!("the data of {host}"), "")?;
        File::create_new(&path).and_then(|mut file| io::copy(&mut entry, &mut file)).map_err(failed)?;
        if within == BACKUP {
            backup = Some(SalvageBackup { name: format!("{} of {host}", name.display()), path });
        }
    }
    Ok((MemberFiles { data_dir: dir.to_owned(), wal_dir: None, host: Some(host.to_owned()) }, backup))
}
