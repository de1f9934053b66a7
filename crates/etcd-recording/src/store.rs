//! The files of a recording in one place: a directory, another host, or a bucket.

use crate::{UNFINISHED, Unfinished};
use ansible_protocol::Failure;
use etcd_history::recording::{Piece, Timeline};
use etcd_host::files::existing;
use etcd_host::programs::quoted;
use etcd_snapshots::disk;
use etcd_snapshots::part::Part;
use etcd_snapshots::stores::{Client, Credentials, check_mounted, in_directory, over_ssh, pack_stream, ssh};
use etcd_variables::{Bucket, Packing, Place};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read, Seek};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

/// The subdirectory of a place that has its recording.
pub const DIRECTORY: &str = "recording";
/// How many files one call deletes.
const BATCH: usize = 200;

/// The recording of one cluster name in one place.
pub struct Store {
    cluster: String,
    address: String,
    access: Access,
    /// The time limit of each call.
    pub timeout: Duration,
    /// Where files wait on their way to or from another host.
    pub scratch: PathBuf,
    /// The names of files that count as missing.
    pub(crate) ignored: BTreeSet<String>,
    /// The unfinished segments as they were listed, by the names that they would have got then.
    unfinished: BTreeMap<String, Unfinished>,
    /// The size and the first version of deleted and overwritten objects. Nothing of ours changes what a name stands for.
    originals: BTreeMap<String, (u64, String)>,
    /// Those that were read.
    recovered: BTreeSet<String>,
    /// The other names of the last listing.
    others: Vec<String>,
}

/// A part of a listing, in the order of the names.
#[derive(Debug)]
pub struct Page {
    /// Its files.
    pub pieces: Vec<Piece>,
    /// The name that the next page follows. `None` after the last one.
    pub next: Option<String>,
}

enum Access {
    Directory { path: PathBuf, mount: Option<PathBuf> },
    Host { host: String, path: PathBuf },
    Bucket(Box<Client>),
}

impl Store {
    /// That in a destination of copies. Connects to nothing yet.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option` for a bucket without keys.
    pub fn new(cluster: &str, place: &Place, credentials: &[Credentials], timeout: Duration) -> Result<Self, Failure> {
        let access = match place {
            Place::Directory { path, anywhere } => {
                Access::Directory { path: path.join(DIRECTORY), mount: (!anywhere).then(|| path.clone()) }
            }
            Place::Host { host, path } => Access::Host { host: host.clone(), path: path.join(DIRECTORY) },
            Place::Bucket(bucket) => {
                let prefix = format!("{}/{DIRECTORY}", bucket.prefix).trim_start_matches('/').to_owned();
                let bucket = Bucket { prefix, ..*bucket.clone() };
                Access::Bucket(Box::new(Client::new(&bucket, credentials, Instant::now() + timeout)?))
            }
        };
        Ok(Self::with(cluster, &place.to_string(), access, timeout))
    }

    /// That in a directory of snapshots.
    #[must_use]
    pub fn local(cluster: &str, dir: &Path) -> Self {
        let access = Access::Directory { path: dir.join(DIRECTORY), mount: None };
        Self::with(cluster, &dir.to_string_lossy(), access, Duration::ZERO)
    }

    fn with(cluster: &str, place: &str, access: Access, timeout: Duration) -> Self {
        let (address, scratch) = (format!("{}/{DIRECTORY}", place.trim_end_matches('/')), std::env::temp_dir());
        Self {
            cluster: cluster.to_owned(),
            address,
            access,
            timeout,
            scratch,
            unfinished: BTreeMap::new(),
            originals: BTreeMap::new(),
            recovered: BTreeSet::new(),
            others: Vec::new(),
            ignored: BTreeSet::new(),
        }
    }

    /// The same with this name of its place in messages.
    #[must_use]
    pub fn known_as(self, place: &str) -> Self {
        Self { scratch: self.scratch, ..Self::with(&self.cluster, place, self.access, self.timeout) }
    }

    /// Its path or address.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.address
    }

    /// All that can be read: also the segment that a recorder is writing, and deleted objects of which a version remains.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the place.
    pub fn list(&mut self) -> Result<Vec<Piece>, Failure> {
        let (mut pieces, mut empty): (Vec<_>, Vec<_>) = self.listed()?.into_iter().partition(|piece| piece.size > 0);
        // An empty file counts as missing, unless nothing else would show that its revisions have existed.
        empty.retain(|one| !pieces.iter().any(|other| other.timeline == one.timeline && other.last >= one.last));
        pieces.append(&mut empty);
        Ok(pieces)
    }

    /// The files whose names begin with `start` and follow `after`, without deleted and empty ones. A directory has one page.
    ///
    /// # Errors
    ///
    /// Like [`Self::list`].
    pub fn page(&mut self, start: &str, after: &str) -> Result<Page, Failure> {
        self.begin();
        let (mut pieces, next) = if let Access::Bucket(client) = &self.access {
            let (objects, has_more) = client.page(start, after)?;
            let pieces = objects.iter().filter_map(|(name, size)| Piece::read(&self.cluster, name, *size));
            (pieces.collect(), objects.into_keys().next_back().filter(|_| has_more))
        } else {
            (self.listed()?, None)
        };

        pieces.retain(|piece| piece.size > 0 && piece.name.starts_with(start) && piece.name.as_str() > after);
        pieces.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(Page { pieces, next })
    }

    /// What [`Self::list`] finds, by timeline.
    ///
    /// # Errors
    ///
    /// Like [`Self::list`].
    pub fn timelines(&mut self) -> Result<Vec<Timeline>, Failure> {
        self.list().map(Timeline::group)
    }

    /// The bases in the last listing that have another cluster name, each with that name.
    pub(crate) fn other_bases(&self) -> impl Iterator<Item = (&str, Piece)> {
        self.others.iter().filter_map(|name| Piece::read_any(name)).filter(|(_, piece)| piece.is_base())
    }

    /// Whether the last failure was that the keys lack a permission.
    pub(crate) fn was_denied(&self) -> bool {
        matches!(&self.access, Access::Bucket(client) if client.was_denied())
    }

    fn listed(&mut self) -> Result<Vec<Piece>, Failure> {
        let (until, mut pieces) = (self.begin(), Vec::new());
        let files = match &self.access {
            Access::Directory { path, .. } => {
                let path = path.clone();
                // These come first: one that is finished meanwhile is then among the others.
                pieces = self
                    .list_unfinished(&path)
                    .map_err(|error| Failure::io(format_args!("list {}", self.address), error))?;
                in_directory(&path)?
            }
            Access::Host { host, path } => over_ssh(host, path, until)?,
            Access::Bucket(client) => {
                let mut sizes = client.current()?;
                self.originals = client.originals()?;
                sizes.extend(self.originals.iter().map(|(name, (size, _))| (name.clone(), *size)));
                sizes.into_iter().map(|(name, size)| (name, size, false)).collect()
            }
        };
        self.others.clear();
        for (name, size, _) in files {
            match Piece::read(&self.cluster, &name, size) {
                Some(_) if self.ignored.contains(&name) => {}
                Some(piece) => pieces.push(piece),
                None => self.others.push(name),
            }
        }
        Ok(pieces)
    }

    fn list_unfinished(&mut self, dir: &Path) -> io::Result<Vec<Piece>> {
        self.unfinished.clear();
        let mut pieces = Vec::new();
        for name in existing(disk::file_names(dir))?.unwrap_or_default() {
            let Some(start) = name.strip_suffix(UNFINISHED).and_then(|name| Piece::read(&self.cluster, name, 0)) else {
                continue;
            };
            let Some(file) = existing(File::open(dir.join(name)))? else { continue };
            let Some(found) = Unfinished::read(file)? else { continue };
            let piece = found.end.piece(start).named(&self.cluster, "");
            self.unfinished.insert(piece.name.clone(), found);
            pieces.push(piece);
        }
        Ok(pieces)
    }

    /// Whether a recorder was still writing the segment when it was listed.
    #[must_use]
    pub fn is_unfinished(&self, piece: &Piece) -> bool {
        self.unfinished.contains_key(&piece.name)
    }

    /// The bytes of a listed file, packed as its name says. An unfinished segment gets an end.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the file.
    pub fn open(&mut self, piece: &Piece) -> Result<Box<dyn Read + '_>, Failure> {
        let (until, name) = (self.begin(), &piece.name);
        let failed = |error| Failure::io(format_args!("read {}/{name}", self.address), error);
        if let Some(found) = self.unfinished.get(name) {
            return Ok(Box::new(found.finished().map_err(failed)?));
        }
        Ok(match &self.access {
            Access::Directory { path, .. } => Box::new(File::open(path.join(name)).map_err(failed)?),
            Access::Host { host, path } => {
                disk::check_room(&self.scratch, piece.size, name, "")?;
                let file = tempfile::tempfile_in(&self.scratch).map_err(failed)?;
                let script = format!("cat {}", quoted(&path.join(name).to_string_lossy()));
                ssh::call_into(until, host, &script, Stdio::null(), file.try_clone().map_err(failed)?.into())
                    .map_err(|failure| failed(io::Error::other(failure.msg)))?;
                Box::new(rewound(file).map_err(failed)?)
            }
            Access::Bucket(client) => {
                let original = self.originals.get(name).and_then(|(_, version)| client.open(name, Some(version)).ok());
                // A recorder has deleted those without revisions itself.
                if original.is_some() && (piece.is_base() || piece.after < piece.last) {
                    self.recovered.insert(name.clone());
                }
                Box::new(original.map_or_else(|| client.open(name, None), Ok)?)
            }
        })
    }

    /// A warning if files were read from earlier versions.
    #[must_use]
    pub fn recovered(&self) -> Option<String> {
        let (first, count) = (self.recovered.first()?, self.recovered.len());
        Some(format!(
            "of the files in {} that were deleted or overwritten, such as {first}, the first version was read: {count} in all",
            self.address
        ))
    }

    /// Packs what `open` reads, which has at most `piece.size` bytes, and stores it under its name once it is complete.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the place; also if a disk has no room.
    pub fn put<R: Read>(
        &mut self,
        piece: Piece,
        packing: &Packing,
        open: impl FnOnce() -> io::Result<R> + Send,
    ) -> Result<Piece, Failure> {
        let (until, piece) = (self.begin(), piece.named(&self.cluster, &packing.suffix()));
        let failed = |error| Failure::io(format_args!("write {}/{}", self.address, piece.name), error);
        let packed = match &self.access {
            Access::Directory { path, mount } => {
                mount.iter().try_for_each(|mount| check_mounted(mount))?;
                path.parent().into_iter().chain([path.as_path()]).try_for_each(|dir| disk::make_dir(dir, 0o700))?;
                disk::check_room(path, piece.size, &piece.name, "")?;
                let part = Part::create(path, DIRECTORY).map_err(failed)?;
                let packed =
                    open().and_then(|input| pack_stream(input, packing, &mut part.writer())).map_err(failed)?;
                part.complete(0o600).and_then(|()| part.replace(&path.join(&piece.name))).map_err(failed)?;
                packed
            }
            Access::Host { host, path } => {
                disk::check_room(&self.scratch, piece.size, &piece.name, "")?;
                let mut file = tempfile::tempfile_in(&self.scratch).map_err(failed)?;
                let packed = open().and_then(|input| pack_stream(input, packing, &mut file)).map_err(failed)?;
                let (dir, receive) =
                    (quoted(&path.to_string_lossy()), ssh::receiving(".$$.quorum.part", &piece.name, &packed.sha256));
                let script =
                    format!("set -e; umask 077; mkdir -p {dir}; cd {dir}; trap 'rm -f \"$p\"' EXIT; {receive}");
                ssh::call(until, host, &script, rewound(file).map_err(failed)?.into())
                    .map_err(|failure| failed(io::Error::other(failure.msg)))?;
                packed
            }
            Access::Bucket(client) => client.upload(&piece.name, |output| pack_stream(open()?, packing, output))?,
        };
        Ok(Piece { size: packed.size, ..piece })
    }

    /// Deletes files in this order, and what killed writers have left in a directory.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the place.
    pub fn delete(&mut self, pieces: &[&Piece]) -> Result<(), Failure> {
        for batch in pieces.chunks(BATCH) {
            let (until, names) = (self.begin(), Vec::from_iter(batch.iter().map(|piece| piece.name.clone())));
            let deleted = match &self.access {
                Access::Directory { path, .. } => {
                    etcd_snapshots::part::sweep(path);
                    names.iter().try_for_each(|name| existing(std::fs::remove_file(path.join(name))).map(drop))
                }
                Access::Host { host, path } => {
                    // Our names need no quotes in a shell.
                    let script = format!("cd {} && rm -f {}", quoted(&path.to_string_lossy()), names.join(" "));
                    ssh::call(until, host, &script, Stdio::null())
                        .map(drop)
                        .map_err(|failure| io::Error::other(failure.msg))
                }
                Access::Bucket(client) => Ok(client.delete(&names)?),
            };
            deleted.map_err(|error| Failure::io(format_args!("delete old files in {}", self.address), error))?;
        }
        Ok(())
    }

    /// Starts the time of a call, and returns its end.
    fn begin(&mut self) -> Instant {
        if let Access::Bucket(client) = &mut self.access {
            client.allow(self.timeout);
        }
        Instant::now() + self.timeout
    }
}

fn rewound<F: Seek>(mut file: F) -> io::Result<F> {
    file.rewind().map(|()| file)
}
