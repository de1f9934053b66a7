//! The addresses of the members of each cluster ID, by which a person tells clusters with one name apart. Names do not have them.

use crate::settings::SourceSettings;
use etcd_catalog::recording::{Timeline, TimelineFile};
use etcd_database::read_members;
use etcd_facts::backup::{Form, Indexed};
use etcd_local::disk;
use etcd_recording::RecordingFiles;
use etcd_stores::{StorePlace, layers};
use itertools::Itertools;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// A listing must stay quick, so it reads only the newest IDs, and only copies up to this size as they are stored, and unpacked.
const IDS: usize = 4;
const STORED: u64 = 32 << 20;
const UNPACKED: u64 = 512 << 20;

pub(super) struct Members<'a> {
    settings: &'a SourceSettings,
    scratch: Option<&'a Path>,
    /// The last base of each timeline, by place.
    bases: Vec<(RecordingFiles, Vec<TimelineFile>)>,
}

impl<'a> Members<'a> {
    pub(super) fn new(settings: &'a SourceSettings, scratch: Option<&'a Path>) -> Self {
        Self { settings, scratch, bases: Vec::new() }
    }

    pub(super) fn add(&mut self, store: RecordingFiles, timelines: &[Timeline]) {
        self.bases
            .push((store, timelines.iter().filter_map(|timeline| timeline.bases().next_back().cloned()).collect()));
    }

    /// Empty unless there are several IDs to choose from.
    pub(super) fn peer_urls(mut self, snapshots: &[Indexed], places: &[StorePlace]) -> BTreeMap<String, Vec<String>> {
        let bases = self.bases.iter().flat_map(|(_, bases)| bases);
        let recorded = bases.filter_map(|base| Some((base.time.to_string(), base.lineage.id()?.to_owned())));
        let saved = snapshots.iter().map(|snapshot| (snapshot.taken_at.clone(), snapshot.cluster_id.clone()));
        let ids = saved.chain(recorded).sorted().rev().map(|(_, id)| id).unique().take(IDS).collect_vec();

        let mut found = BTreeMap::new();
        for id in ids.iter().filter(|_| ids.len() > 1) {
            let own = snapshots.iter().filter(|snapshot| snapshot.cluster_id == *id);
            let newest = own.max_by_key(|snapshot| (snapshot.revision, Form::of(&snapshot.place).is_plain()));
            let file = newest.and_then(|newest| self.snapshot(newest, places)).or_else(|| self.base(id));
            if let Some(members) = file.and_then(|file| read_members(&file).ok()) {
                found.insert(id.clone(), members.into_iter().flat_map(|member| member.peer_urls).sorted().collect());
            }
        }
        found
    }

    fn snapshot(&self, snapshot: &Indexed, places: &[StorePlace]) -> Option<File> {
        let place = places.iter().find(|place| place.has(&snapshot.place))?;
        if place.directory().is_some() && Form::of(&snapshot.place).is_plain() {
            return File::open(&snapshot.place).ok();
        }

        let scratch = self.scratch.filter(|_| snapshot.size <= STORED)?;
        let store = etcd_stores::open(place, self.settings.access()).ok()?;
        unpacked(self.settings, scratch, store.read(snapshot.place.rsplit('/').next()?, None).ok()?)
    }

    fn base(&mut self, id: &str) -> Option<File> {
        let scratch = self.scratch?;
        self.bases.iter_mut().find_map(|(store, bases)| {
            let base = bases.iter().rfind(|base| base.lineage.id() == Some(id) && base.size <= STORED)?;
            unpacked(self.settings, scratch, store.open(base).ok()?)
        })
    }
}

fn unpacked(settings: &SourceSettings, directory: &Path, stored: Box<dyn Read + '_>) -> Option<File> {
    disk::check_room(directory, UNPACKED, "a snapshot", "").ok()?;
    let mut file = tempfile::tempfile_in(directory).ok()?;
    io::copy(&mut layers(stored, settings.identity.as_ref()).ok()?.take(UNPACKED), &mut file).ok()?;
    Some(file)
}
