//! A directory of this host, which usually is a mounted one of another host.

use crate::content::ObjectContent;
use crate::kind::StoreKind;
use crate::pack::{BUFFER, Digest, digest};
use crate::store::{Store, StorePage, WriteTimes};
use etcd_errors::{Failure, Fault};
use etcd_local::disk;
use etcd_local::space::nearest;
use etcd_os::files::{existing, sync_dir};
use etcd_os::mounts::is_mount_point;
use etcd_os::part::{PartialFile, sweep};
use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};
use std::fs::{self, DirEntry, File, Metadata};
use std::io::{self, BufReader, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

pub(super) const KIND: StoreKind = StoreKind {
    start: "/",
    notation: "absolute directories, {path, anywhere: true}",
    options: &[],
    main_options: &[],
    sends_secret: false,
    user_login: || None,
    address: |place| Ok(Some(place.address.clone())),
    fingerprint: |_| serde_json::Value::Null,
    open: |place, below, _| Ok(Box::new(DirectoryStore::new(place.address.as_ref(), below, !place.anywhere))),
};

/// A directory whose regular files are the objects.
#[derive(Debug)]
pub struct DirectoryStore {
    place: PathBuf,
    path: PathBuf,
    is_mount: bool,
}

impl DirectoryStore {
    /// `place`, or a subdirectory of it. If it `is_mount`, nothing is written while nothing is mounted on `place`.
    #[must_use]
    pub fn new(place: &Path, below: Option<&str>, is_mount: bool) -> Self {
        Self {
            place: place.to_owned(),
            path: below.map_or_else(|| place.to_owned(), |name| place.join(name)),
            is_mount,
        }
    }

    fn check_mounted(&self) -> Result<(), Failure> {
        if !self.is_mount || is_mount_point(&self.place).map_err(|error| self.failure("copy to", error))? {
            return Ok(());
        }
        let name = self.place.display();
        let msg = format!(
            "nothing is mounted on {name}: mount it, or use {{path: {name}, anywhere: true}} if copies belong on \
             this disk"
        );
        Err(Failure::new(Fault::Io, msg))
    }

    fn write_verified(&self, name: &str, content: ObjectContent<'_>) -> io::Result<Digest> {
        let part = PartialFile::create(&self.path, "copy")?;
        let written = match content {
            // It is hashed once, when it is read back.
            ObjectContent::File(file, digest) => {
                io::copy(&mut BufReader::with_capacity(BUFFER, file), &mut part.writer()).map(|_| digest)?
            }
            ObjectContent::Stream(_, write) => write(&mut part.writer())?,
        };
        part.complete(0o600)?;

        disk::evict(part.path());
        let found = digest(part.path())?;
        if found != written {
            return Err(io::Error::other(format!(
                "the copy differs, its SHA-256 is {}; check that disk",
                found.sha256
            )));
        }
        part.replace(&self.path.join(name)).map(|()| found)
    }

    fn files(&self) -> Result<Vec<(String, Metadata)>, Failure> {
        // A listing that breaks off is no listing: the newest copy may be in its rest.
        let entries = existing(fs::read_dir(&self.path)).and_then(|entries| entries.into_iter().flatten().collect());
        let entries: Vec<DirEntry> = entries.map_err(|error| self.failure("list", error))?;
        Ok(entries.iter().filter_map(object).collect())
    }

    fn failure(&self, what: &str, error: io::Error) -> Failure {
        Failure::io(format_args!("{what} {}", self.path.display()), error)
    }
}

impl Store for DirectoryStore {
    fn page(&self, start: &str, after: &str) -> Result<StorePage, Failure> {
        let sizes = self.files()?.into_iter().map(|(name, file)| (name, file.len()));
        Ok(StorePage::of_all(sizes, start, after))
    }

    fn write_times(&self) -> Result<WriteTimes, Failure> {
        Ok(self.files()?.into_iter().map(|(name, file)| (name, file.mtime())).collect())
    }

    fn read(&self, name: &str, _version: Option<&str>) -> Result<Box<dyn Read + '_>, Failure> {
        let path = self.path.join(name);
        Ok(Box::new(File::open(&path).map_err(|error| Failure::io(format_args!("read {}", path.display()), error))?))
    }

    fn write(&self, name: &str, content: ObjectContent<'_>) -> Result<Digest, Failure> {
        self.check_mounted()?;
        disk::make_dir(&self.place, 0o700)?;
        disk::make_dir(&self.path, 0o700)?;
        disk::check_room(&self.path, content.size(), name, "")?;

        self.write_verified(name, content).map_err(|error| self.failure("copy to", error))
    }

    /// Also deletes what killed writers have left.
    fn delete(&self, names: &[String]) -> Result<(), Failure> {
        sweep(&self.path);
        // One file that cannot be deleted must not keep all later ones for ever.
        let results =
            Vec::from_iter(names.iter().map(|name| existing(fs::remove_file(self.path.join(name))).map(drop)));
        let deleted: io::Result<()> = results.into_iter().collect();
        deleted
            .and_then(|()| existing(sync_dir(&self.path)))
            .map(drop)
            .map_err(|error| self.failure("delete old copies in", error))
    }

    fn check_writable(&self) -> Result<(), Failure> {
        self.check_mounted()?;
        let existing = nearest(&self.path);
        let usable = if existing.is_dir() { access(existing, AccessFlags::W_OK) } else { Err(Errno::ENOTDIR) };
        usable.map_err(|errno| self.failure("copy to", errno.into()))
    }

    fn directory(&self) -> Option<&Path> {
        Some(&self.path)
    }
}

fn object(entry: &DirEntry) -> Option<(String, Metadata)> {
    Some((entry.file_name().into_string().ok()?, entry.metadata().ok().filter(Metadata::is_file)?))
}
