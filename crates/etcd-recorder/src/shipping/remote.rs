//! The recording in a destination, and what is known to be there.

use super::slice::slice;
use crate::state::Shared;
use crate::tail::unpacked;
use ansible_protocol::Failure;
use etcd_history::Lineage;
use etcd_history::recording::{self, Piece, Timeline};
use etcd_recording::Store;
use etcd_variables::Destination;
use jiff::Timestamp;
use std::collections::HashSet;
use std::fs::File;
use std::io;
use std::time::{Duration, Instant};

/// The time limit of a small request. A segment gets a second more for each 100 kB.
const REQUEST: Duration = Duration::from_secs(30);

pub(super) struct Remote<'a> {
    shared: &'a Shared,
    destination: &'a Destination,
    store: Store,
    /// What was listed, and uploaded since.
    pub(super) pieces: Vec<Piece>,
    pub(super) listed: Instant,
}

impl<'a> Remote<'a> {
    pub(super) fn list(shared: &'a Shared, destination: &'a Destination) -> Result<Self, Failure> {
        let keys = shared.secrets.credentials(destination)?;
        let mut store = Store::new(&shared.settings.cluster, &destination.place, &keys, 4 * REQUEST)?;
        store.scratch.clone_from(&shared.dir);
        Ok(Self { shared, destination, pieces: store.current()?, store, listed: Instant::now() })
    }

    /// The timelines of a cluster ID.
    pub(super) fn timelines(&self, lineage: &Lineage) -> Vec<Timeline> {
        Timeline::group(self.pieces.iter().filter(|piece| piece.lineage.id() == lineage.id()).cloned())
    }

    /// Uploads what follows the revision `after` in a segment of this host.
    pub(super) fn put_segment(
        &mut self,
        local: &mut Store,
        segment: &Piece,
        after: i64,
        timeline: &str,
    ) -> Result<Piece, Failure> {
        let sliced = slice(local, segment, after, timeline, &self.shared.dir);
        let (piece, file) = sliced.map_err(|error| self.unreadable(segment, &error))?;
        self.store.timeout = REQUEST + Duration::from_secs(piece.size / 100_000);
        let stored = self.store.put(piece, &self.destination.packing, || Ok(file))?;
        self.pieces.push(stored.clone());
        Ok(stored)
    }

    /// Uploads a base of this host, and deletes what has left the window.
    pub(super) fn put_base(&mut self, base: &Piece, timeline: &str) -> Result<(), Failure> {
        let local = &mut self.shared.store();
        let size = unpacked_size(local, base).map_err(|error| self.unreadable(base, &error))?;
        self.store.timeout = self.shared.settings.timeout;
        let piece = Piece { timeline: timeline.to_owned(), size, ..base.clone() };
        self.pieces.push(self.store.put(piece, &self.destination.packing, move || unpacked(local, base))?);
        let timelines = Timeline::group(self.pieces.iter().cloned());
        self.delete(&recording::expired(&timelines, &base.lineage, self.shared.settings.keep, Timestamp::now()));
        Ok(())
    }

    /// A store may forbid this, and have rules of its own. So only the journal tells, and only once.
    pub(super) fn delete(&mut self, old: &[&Piece]) {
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
    fn unreadable(&self, piece: &Piece, error: &io::Error) -> Failure {
        let path = self.shared.dir.join(&piece.name);
        if File::open(&path).is_ok() && unpacked_size(&mut self.shared.store(), piece).is_err() {
            let _ = std::fs::rename(&path, self.shared.dir.join(format!("{}.damaged", piece.name)));
        }
        Failure::io(format_args!("copy {}", path.display()), error)
    }
}

/// Fails unless the file matches the checksum of its compression.
fn unpacked_size(store: &mut Store, piece: &Piece) -> io::Result<u64> {
    unpacked(store, piece).and_then(|mut input| io::copy(&mut input, &mut io::sink()))
}
