//! The files of a recording in one store: its objects as bases and segments.

use crate::unfinished::{UNFINISHED, Unfinished};
pub use etcd_catalog::recording::DIRECTORY;
use etcd_catalog::recording::{Timeline, TimelineFile};
use etcd_errors::Failure;
use etcd_local::disk;
use etcd_os::files::existing;
use etcd_stores::{CopyPacking, DirectoryStore, ObjectContent, Store, StoreAccess, StorePlace};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::time::Duration;

/// How many files one call deletes.
const BATCH: usize = 200;

/// The recording of one cluster name in one place.
pub struct RecordingFiles {
    cluster: String,
    address: String,
    store: Box<dyn Store>,
    /// The time limit of each call.
    pub timeout: Duration,
    /// The names of files that count as missing.
    pub ignored: BTreeSet<String>,
    /// The names of the files that were read from an earlier version.
    recovered: BTreeSet<String>,
    listed: Listed,
}

/// What the last listing has found besides its pieces.
#[derive(Default)]
struct Listed {
    /// The unfinished segments, by the names that they would have got then.
    unfinished: BTreeMap<String, Unfinished>,
    /// The first version of deleted and overwritten objects. Nothing of ours changes what a name stands for.
    originals: BTreeMap<String, String>,
    others: Vec<String>,
}

/// A part of a listing, in the order of the names.
#[derive(Debug)]
pub struct RecordingPage {
    /// Its files.
    pub pieces: Vec<TimelineFile>,
    /// The name that the next page follows. `None` after the last one.
    pub next: Option<String>,
}

impl RecordingFiles {
    /// That in a destination of copies. Connects to nothing yet.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option` for a bucket without keys.
    pub fn new(cluster: &str, place: &StorePlace, access: StoreAccess<'_>) -> Result<Self, Failure> {
        let store = etcd_stores::open_below(place, Some(DIRECTORY), access)?;
        Ok(Self::with(cluster, &place.to_string(), store, access.timeout))
    }

    /// That in a directory of snapshots.
    #[must_use]
    pub fn local(cluster: &str, dir: &Path) -> Self {
        Self::with(
            cluster,
            &dir.to_string_lossy(),
            Box::new(DirectoryStore::new(dir, Some(DIRECTORY), false)),
            Duration::ZERO,
        )
    }

    fn with(cluster: &str, place: &str, store: Box<dyn Store>, timeout: Duration) -> Self {
        let address = format!("{}/{DIRECTORY}", place.trim_end_matches('/'));
        Self {
            cluster: cluster.to_owned(),
            address,
            store,
            timeout,
            ignored: BTreeSet::new(),
            recovered: BTreeSet::new(),
            listed: Listed::default(),
        }
    }

    /// These files, with this name of their place in messages.
    #[must_use]
    pub fn known_as(self, place: &str) -> Self {
        Self::with(&self.cluster, place, self.store, self.timeout)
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
    pub fn list(&mut self) -> Result<Vec<TimelineFile>, Failure> {
        let (mut pieces, mut empty): (Vec<_>, Vec<_>) = self.pieces()?.into_iter().partition(|piece| piece.size > 0);
        // An empty file counts as missing, unless nothing else would show that its revisions have existed.
        empty.retain(|one| !pieces.iter().any(|other| other.timeline == one.timeline && other.last >= one.last));
        pieces.append(&mut empty);
        Ok(pieces)
    }

    /// The files whose names begin with `start` and follow `after`, without deleted and empty ones. A directory has one page.
    pub fn page(&mut self, start: &str, after: &str) -> Result<RecordingPage, Failure> {
        self.store.allow(self.timeout);
        let page = self.store.page(start, after)?;

        let complete = page.objects.iter().filter(|(_, size)| **size > 0);
        let pieces = complete.filter_map(|(name, size)| TimelineFile::read(&self.cluster, name, *size)).collect();
        Ok(RecordingPage { pieces, next: page.objects.into_keys().next_back().filter(|_| page.has_more) })
    }

    /// What [`Self::list`] finds, by timeline.
    pub fn timelines(&mut self) -> Result<Vec<Timeline>, Failure> {
        self.list().map(Timeline::group)
    }

    /// The bases in the last listing that have another cluster name, each with that name.
    pub fn other_bases(&self) -> impl Iterator<Item = (&str, TimelineFile)> {
        self.listed.others.iter().filter_map(|name| TimelineFile::read_any(name)).filter(|(_, piece)| piece.is_base())
    }

    /// Whether the last failure was that the keys lack a permission.
    pub fn was_denied(&self) -> bool {
        self.store.was_denied()
    }

    fn pieces(&mut self) -> Result<Vec<TimelineFile>, Failure> {
        self.store.allow(self.timeout);
        self.listed = Listed::default();
        // These come first: one that is finished meanwhile is then among the others.
        let mut pieces =
            self.list_unfinished().map_err(|error| Failure::io(format_args!("list {}", self.address), error))?;

        let mut objects = self.store.list()?;
        for version in self.store.earlier_versions("")? {
            objects.insert(version.name.clone(), version.size);
            self.listed.originals.insert(version.name, version.id);
        }

        for (name, size) in objects {
            match TimelineFile::read(&self.cluster, &name, size) {
                Some(_) if self.ignored.contains(&name) => {}
                Some(piece) => pieces.push(piece),
                None => self.listed.others.push(name),
            }
        }
        Ok(pieces)
    }

    fn list_unfinished(&mut self) -> io::Result<Vec<TimelineFile>> {
        let Some(dir) = self.store.directory() else { return Ok(Vec::new()) };
        let mut pieces = Vec::new();
        for name in existing(disk::file_names(dir))?.unwrap_or_default() {
            let Some(start) = name.strip_suffix(UNFINISHED).and_then(|name| TimelineFile::read(&self.cluster, name, 0))
            else {
                continue;
            };
            let Some(file) = existing(File::open(dir.join(name)))? else { continue };
            let Some(found) = Unfinished::read(file)? else { continue };
            let piece = found.end.piece(start).named(&self.cluster, "");
            self.listed.unfinished.insert(piece.name.clone(), found);
            pieces.push(piece);
        }
        Ok(pieces)
    }

    /// Whether a recorder was still writing the segment when it was listed.
    #[must_use]
    pub fn is_unfinished(&self, piece: &TimelineFile) -> bool {
        self.listed.unfinished.contains_key(&piece.name)
    }

    /// The bytes of a listed file, packed as its name says. An unfinished segment gets an end.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the file.
    pub fn open(&mut self, piece: &TimelineFile) -> Result<Box<dyn Read + '_>, Failure> {
        let name = &piece.name;
        if let Some(found) = self.listed.unfinished.get(name) {
            return Ok(Box::new(
                found.finished().map_err(|error| Failure::io(format_args!("read {}/{name}", self.address), error))?,
            ));
        }

        self.store.allow(self.timeout);
        let original = self.listed.originals.get(name).and_then(|version| self.store.read(name, Some(version)).ok());
        // A recorder has deleted those without revisions itself.
        if original.is_some() && (piece.is_base() || piece.after < piece.last) {
            self.recovered.insert(name.clone());
        }
        original.map_or_else(|| self.store.read(name, None), Ok)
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
        piece: TimelineFile,
        packing: &CopyPacking,
        open: impl FnOnce() -> io::Result<R> + Send,
    ) -> Result<TimelineFile, Failure> {
        let piece = piece.named(&self.cluster, &packing.suffix());
        self.store.allow(self.timeout);
        let packed = self.store.write(&piece.name, ObjectContent::of_stream(piece.size, packing, open))?;
        Ok(TimelineFile { size: packed.size, ..piece })
    }

    /// Deletes files in this order, and what killed writers have left in a directory.
    ///
    /// # Errors
    ///
    /// Kind `io` or `timeout`, with the place.
    pub fn delete(&mut self, pieces: &[&TimelineFile]) -> Result<(), Failure> {
        for batch in pieces.chunks(BATCH) {
            self.store.allow(self.timeout);
            self.store.delete(&Vec::from_iter(batch.iter().map(|piece| piece.name.clone())))?;
        }
        Ok(())
    }
}
