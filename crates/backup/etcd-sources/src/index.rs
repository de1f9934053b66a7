//! What the stores of a cluster have. The planner chooses a source from the indexes of all hosts.

/// The members of cluster IDs.
mod members;
/// Snapshots, by their names.
mod snapshots;
/// Summaries of timelines.
mod timelines;

use crate::settings::SourceSettings;
use etcd_errors::Failure;
use etcd_facts::backup::Index;
use etcd_facts::timelines::LastRestore;
use etcd_facts::{Outcome, RestoreRecord};
use etcd_local::datadir;
use etcd_local::space::FileSystem;
use etcd_recording::RecordingFiles;
use etcd_snapshots::{origin, status};
use etcd_stores::{StoreAccess, StorePlace, destinations};
use members::Members;
use serde::Deserialize;
use std::path::PathBuf;

/// The parameters of a listing.
#[derive(Debug, Deserialize)]
pub struct Search {
    #[serde(flatten)]
    settings: SourceSettings,
    dirs: Vec<PathBuf>,
    data_dir: Option<PathBuf>,
    wal_dir: Option<PathBuf>,
    status_file: Option<PathBuf>,
    /// A directory in which small copies may be unpacked, to name their members.
    dest: Option<PathBuf>,
}

impl Search {
    /// A search of directories, and the destinations in the settings. `status_file` is that of this host's backups.
    #[must_use]
    pub fn new(settings: SourceSettings, dirs: Vec<PathBuf>, status_file: Option<PathBuf>) -> Self {
        Self { settings, dirs, data_dir: None, wal_dir: None, status_file, dest: None }
    }

    /// What all places have.
    ///
    /// # Errors
    ///
    /// If a destination is invalid. Those that do not answer are problems of the index.
    pub fn everywhere(&self) -> Result<Outcome<Index>, Failure> {
        let restored = self.status_file.iter().flat_map(|_| origin::last_restore().ids().to_vec()).collect();
        self.list(Index { last: self.last_backup(), restored, ..Index::default() }, |_| true)
    }

    /// What only this host reaches, and what it knows of its cluster's past. `is_supervised` is whether another tool
    /// configures its member.
    pub fn on_host(&self, is_supervised: bool) -> Result<Outcome<Index>, Failure> {
        let disk = self.dirs.first().and_then(|dir| FileSystem::of(dir).ok().flatten());
        let index =
            Index {
                room: Some(disk.map_or(u64::MAX, |disk| disk.free.saturating_sub(disk.reserve()))),
                cluster_id: self.cluster_id(is_supervised),
                last: self.last_backup(),
                restored: origin::last_restore().ids().to_vec(),
                last_restore: origin::restore_record()
                    .map(|RestoreRecord { phase, rebuilt, target, .. }| LastRestore { phase, rebuilt, target }),
                rolled_back: origin::rolled_back(),
                ..Index::default()
            };
        self.list(index, |place| !place.is_bucket())
    }

    /// What the controller reaches itself.
    pub fn in_buckets(&self) -> Result<Outcome<Index>, Failure> {
        self.list(Index::default(), StorePlace::is_bucket)
    }

    fn list(&self, mut index: Index, is_meant: fn(&StorePlace) -> bool) -> Result<Outcome<Index>, Failure> {
        let destinations = destinations(&self.settings.copy_to)?;
        index.read_only = destinations
            .iter()
            .filter(|destination| destination.is_read_only)
            .map(|destination| destination.place.to_string())
            .collect();
        let places = self
            .dirs
            .iter()
            .map(StorePlace::local)
            .chain(destinations.into_iter().map(|destination| destination.place));

        let mut answered = Vec::new();
        for place in places.filter(is_meant) {
            match self.add_snapshots(&mut index, &place) {
                Ok(()) => answered.push(place),
                Err(failure) => index.problems.push(failure.msg),
            }
        }

        // The member's own directory comes last, so that a recording that goes on reaches furthest there.
        let (mut warnings, mut members) = (Vec::new(), Members::new(&self.settings, self.dest.as_deref()));
        for place in answered.iter().rev() {
            let mut files =
                RecordingFiles::new(&self.settings.cluster_in(&place.to_string()), place, self.settings.access())?;
            files.ignored.clone_from(&self.settings.damaged);
            match timelines::add(&mut index, &mut files, place, self.database_size()) {
                Ok(timelines) => members.add(files, &timelines),
                // Keys may be limited to the snapshots. No recorder works with those, and `latest` has to.
                Err(failure) if files.was_denied() => warnings.push(failure.msg),
                Err(failure) => index.problems.push(failure.msg),
            }
        }

        index.peer_urls = members.peer_urls(&index.snapshots, &answered);
        Ok(Outcome { warnings, ..Outcome::of(false, index) })
    }

    fn add_snapshots(&self, index: &mut Index, place: &StorePlace) -> Result<(), Failure> {
        let address = place.to_string();
        if !self.dirs.iter().any(|own| place.directory() == Some(own)) {
            index.destinations.push(address.clone());
        }

        let store = etcd_stores::open(place, StoreAccess { has_alternatives: true, ..self.settings.access() })?;
        snapshots::add(index, store.as_ref(), &address, &self.settings.cluster_in(&address))
    }

    fn cluster_id(&self, is_supervised: bool) -> Option<String> {
        let (data_dir, wal_dir) = (self.data_dir.as_ref()?, self.wal_dir.as_deref());
        // A member of another tool that has lost its data creates a cluster with the ID that it began with, which looks like a rollback.
        let status = self.status_file.as_ref().filter(|_| is_supervised);
        if status.is_some_and(|status| origin::contradiction(data_dir, wal_dir, status).is_some()) {
            return origin::last_restore().id().map(str::to_owned);
        }
        let identity = datadir::observe(data_dir, wal_dir).identity()?;
        Some(format!("{:016x}", identity.cluster_id))
    }

    fn last_backup(&self) -> Option<String> {
        Some(status::last_backup(self.status_file.as_ref()?)?.path)
    }

    /// The size of the member's database; 0 without one.
    fn database_size(&self) -> u64 {
        self.data_dir.as_ref().and_then(|dir| dir.join("member/snap/db").metadata().ok()).map_or(0, |found| found.len())
    }
}
