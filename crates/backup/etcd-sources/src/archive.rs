//! Carries files of a recording from a host to the controller, in one tar archive, packed as they are stored.

use etcd_catalog::recording::TimelineFile;
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_os::files::{parent, unwritten};
use etcd_os::part::{PartialFile, sweep};
use etcd_recording::{DIRECTORY, RecordingFiles};
use std::fs::File;
use std::io;
use std::path::Path;
use tar::{Archive, Builder, Header};

/// Replaces `dest` with an archive of these files.
pub(crate) fn write(store: &mut RecordingFiles, pieces: &[TimelineFile], dest: &Path) -> Result<(), Failure> {
    let directory = parent(dest);
    disk::make_dir(directory, 0o700)?;
    sweep(directory);
    let size = pieces.iter().map(|piece| piece.size).sum();
    let next = ", or set etcd_restore_timeline to a timeline in another place";
    disk::check_room(directory, size, "a copy of the base and the segments", next)?;
    let part = PartialFile::create(directory, DIRECTORY).map_err(|error| unwritten(dest, error))?;
    let mut archive = Builder::new(part.file());
    for piece in pieces {
        let appended = append(&mut archive, &piece.name, store.open(piece)?);
        appended.map_err(|error| Failure::io(format_args!("copy {}/{}", store.address(), piece.name), error))?;
    }
    archive.into_inner().and_then(|_| part.complete(0o600)).map_err(|error| unwritten(dest, error))?;
    part.replace(dest).map_err(|error| unwritten(dest, error))
}

fn append(archive: &mut Builder<&File>, name: &str, mut content: impl io::Read) -> io::Result<()> {
    let mut header = Header::new_gnu();
    header.set_mode(0o600);
    let mut entry = archive.append_writer(&mut header, name)?;
    io::copy(&mut content, &mut entry)?;
    entry.finish()
}

/// A directory beside the archive, with its recording. It creates only regular files, and only there.
pub(crate) fn extract(archive: &Path) -> io::Result<tempfile::TempDir> {
    let place = tempfile::tempdir_in(parent(archive))?;
    let directory = place.path().join(DIRECTORY);
    std::fs::create_dir(&directory)?;
    for entry in Archive::new(File::open(archive)?).entries()? {
        let mut entry = entry?;
        let path = directory.join(entry.path()?.file_name().unwrap_or_default());
        io::copy(&mut entry, &mut File::create(path)?)?;
    }
    Ok(place)
}
