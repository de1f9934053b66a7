//! The recording in a destination, and what is known to be there.

use super::slice::slice;
use super::view::{self, View};
use crate::RecordingFiles;
use crate::recorder::state::Shared;
use crate::recorder::tail::unpacked;
use etcd_catalog::Lineage;
use etcd_catalog::recording::{self, Timeline, TimelineFile};
use etcd_errors::Failure;
use etcd_stores::{Destination, StoreAccess};
use jiff::Timestamp;
use std::collections::{BTreeSet, HashSet};
use std::fs::File;
use std::io::{self, Read};
use std::mem::take;
use std::time::{Duration, Instant};

/// The time limit of a small request. A segment gets a second more for each 100 kB.
const REQUEST: Duration = Duration::from_secs(30);

/// How many files a survey keeps in memory, and can delete.
const NAMED: usize = 20_000;

pub(super) struct Remote<'a> {
    shared: &'a Shared,
    destination: &'a Destination,
    store: RecordingFiles,
    /// What was listed, and uploaded since.
    pub(super) pieces: Vec<TimelineFile>,
    pub(super) listed: Instant,
    /// What was added since the running survey began, which may not see it. `None` without one.
    added: Option<Vec<TimelineFile>>,
    opened: Instant,
}

impl<'a> Remote<'a> {
    /// Makes no request yet.
    pub(super) fn open(shared: &'a Shared, destination: &'a Destination) -> Result<Self, Failure> {
        let keys = shared.secrets.credentials(destination)?;
        let access = StoreAccess { scratch: &shared.dir, ..StoreAccess::new(&keys, 4 * REQUEST) };
        let store = RecordingFiles::new(&shared.settings.cluster, &destination.place, access)?;
        Ok(Self {
            shared,
            destination,
            store,
            pieces: Vec::new(),
            listed: Instant::now(),
            added: None,
            opened: Instant::now(),
        })
    }

    /// Reads the keys again once in a while, because they may have been replaced.
    pub(super) fn renew(&mut self) -> Result<(), Failure> {
        if self.opened.elapsed() >= 2 * self.shared.settings.grace {
            Self { store: self.store, opened: self.opened, .. } = Self::open(self.shared, self.destination)?;
            self.pieces = view::fold(take(&mut self.pieces), Timestamp::now());
        }
        Ok(())
    }

    /// Learns how far the timelines of these cluster IDs reach. Returns the pages that a complete listing would have.
    pub(super) fn skim(&mut self, ids: &BTreeSet<&str>) -> Result<u64, Failure> {
        let mut pages = 0;
        for id in ids {
            let start = format!("{}-{id}-", self.shared.settings.cluster);
            let found =
                view::skim(&mut |start, after| self.store.page(start, after), &start, &self.pieces, Timestamp::now())?;
            if found.pages == 1 {
                // That is all there is.
                self.pieces.retain(|piece| piece.lineage.id() != Some(id));
            }
            pages += found.pages;
            self.learn(found.pieces);
        }
        Ok(pages)
    }

    /// Learns in one request what others have added to a timeline. Returns whether it reaches further now.
    pub(super) fn follow(&mut self, timeline: &str) -> Result<bool, Failure> {
        let newest = self.pieces.iter().filter(|piece| piece.timeline == timeline).max_by_key(|piece| piece.end());
        let Some(newest) = newest.map(|newest| newest.clone().named(&self.shared.settings.cluster, "")) else {
            return Ok(false);
        };

        let found = view::since(&mut |start, after| self.store.page(start, after), newest.stem(), newest.time)?;
        let has_grown = found.iter().any(|piece| piece.last > newest.last);
        self.learn(found);
        Ok(has_grown)
    }

    fn learn(&mut self, found: Vec<TimelineFile>) {
        found.into_iter().for_each(|piece| self.add(piece));
        (self.pieces, self.listed) = (view::fold(take(&mut self.pieces), Timestamp::now()), Instant::now());
    }

    pub(super) fn add(&mut self, piece: TimelineFile) {
        self.added.iter_mut().for_each(|added| added.push(piece.clone()));
        self.pieces.push(piece);
    }

    /// Lists all, and deletes the expired files of this history.
    pub(super) fn survey(mut self, expires: Option<&Lineage>) -> Result<View, Failure> {
        let start = format!("{}-", self.shared.settings.cluster);
        let View { pieces, pages } =
            view::complete(&mut |start, after| self.store.page(start, after), &start, NAMED, Timestamp::now())?;
        self.pieces = pieces;

        if let Some(lineage) = expires {
            let timelines = Timeline::group(self.pieces.iter().cloned());
            let mut old = recording::expired(&timelines, lineage, self.shared.settings.keep, Timestamp::now());
            old.retain(|piece| !piece.name.is_empty());
            self.delete(&old);
        }
        Ok(View { pieces: view::fold(self.pieces, Timestamp::now()), pages })
    }

    pub(super) fn await_survey(&mut self) {
        self.added = Some(Vec::new());
    }

    /// Replaces what is known, unless the survey began before that was listed.
    pub(super) fn take_survey(&mut self, pieces: Vec<TimelineFile>) {
        if let Some(added) = self.added.take() {
            self.pieces = pieces;
            self.learn(added);
        }
    }

    /// The timelines of a cluster ID.
    pub(super) fn timelines(&self, lineage: &Lineage) -> Vec<Timeline> {
        Timeline::group(self.pieces.iter().filter(|piece| piece.lineage.id() == lineage.id()).cloned())
    }

    /// Uploads what follows the revision `after` in a segment of this host.
    pub(super) fn put_segment(
        &mut self,
        local: &mut RecordingFiles,
        segment: &TimelineFile,
        after: i64,
        timeline: &str,
    ) -> Result<TimelineFile, Failure> {
        let sliced = slice(local, segment, after, timeline, &self.shared.dir);
        let (piece, file) = sliced.map_err(|error| self.unreadable(segment, &error))?;
        self.put(piece, file)
    }

    /// Uploads a segment that was made for the destination.
    pub(super) fn put(&mut self, piece: TimelineFile, file: impl Read + Send) -> Result<TimelineFile, Failure> {
        self.store.timeout = REQUEST + Duration::from_secs(piece.size / 100_000);
        let stored = self.store.put(piece, &self.destination.packing, || Ok(file))?;
        self.add(stored.clone());
        Ok(stored)
    }

    /// Uploads a base of this host.
    pub(super) fn put_base(&mut self, base: &TimelineFile, timeline: &str) -> Result<TimelineFile, Failure> {
        let local = &mut self.shared.store();
        let size = unpacked_size(local, base).map_err(|error| self.unreadable(base, &error))?;
        self.store.timeout = self.shared.settings.timeout;
        let piece = TimelineFile { timeline: timeline.to_owned(), size, ..base.clone() };
        self.store.put(piece, &self.destination.packing, move || unpacked(local, base))
    }

    /// Adds a line about the destination to the journal.
    pub(super) fn notice(&self, text: &str) {
        self.shared.state().notices.push(format!("{}: {text}", self.destination.place));
    }

    /// A store may forbid this, and have rules of its own. So only the journal tells, and only once.
    pub(super) fn delete(&mut self, old: &[&TimelineFile]) {
        if let Err(failure) = self.store.delete(old) {
            let mut state = self.shared.state();
            if state.undeletable.insert(self.store.address().to_owned()) {
                state.notices.push(format!("{failure}; if the store forbids that, let its own rules delete old files"));
            }
        }
        let names: HashSet<&String> = old.iter().map(|piece| &piece.name).collect();
        self.pieces.retain(|piece| !names.contains(&piece.name));
    }

    /// Takes a damaged file out of the recording on this host. It would hold up all later ones; as a gap, it causes a new base.
    fn unreadable(&self, piece: &TimelineFile, error: &io::Error) -> Failure {
        let path = self.shared.dir.join(&piece.name);
        if File::open(&path).is_ok() && unpacked_size(&mut self.shared.store(), piece).is_err() {
            let _ = std::fs::rename(&path, self.shared.dir.join(format!("{}.damaged", piece.name)));
        }
        Failure::io(format_args!("copy {}", path.display()), error)
    }
}

/// Fails unless the file matches the checksum of its compression.
fn unpacked_size(store: &mut RecordingFiles, piece: &TimelineFile) -> io::Result<u64> {
    unpacked(store, piece).and_then(|mut input| io::copy(&mut input, &mut io::sink()))
}
