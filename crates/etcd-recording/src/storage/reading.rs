//! The states that read a part of a timeline: `gathered`, `rebuilt` and `scanned`.

use super::archive;
use crate::{Recording, Store, abridged, changes, rebuild};
use ansible_protocol::{Failure, Outcome};
use etcd_advice::{Code, Playbook, refused};
use etcd_facts::changes::Query;
use etcd_facts::timelines::{Extent, Recipe, Selection};
use etcd_history::recording::{Piece, Target, Timeline};
use etcd_history::series::Series;
use etcd_host::files::parent;
use etcd_snapshots::disk;
use etcd_snapshots::stores::{Credentials, cluster_in, destinations};
use etcd_variables::Place;
use secrecy::SecretString;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::Duration;
use tempfile::TempDir;

/// The parameters.
#[derive(Debug, Deserialize)]
pub struct Request {
    cluster: String,
    selection: Selection,
    /// The archive with its files, if they were gathered.
    src: Option<PathBuf>,
    /// The host that they come from.
    origin: Option<String>,
    dest: PathBuf,
    query: Option<Query>,
    damaged: BTreeSet<String>,
    copy_to: Vec<Value>,
    credentials: Vec<Credentials>,
    identity: Option<SecretString>,
    max_size: u64,
    timeout: u64,
}

impl Request {
    /// Returns the archive.
    pub(super) fn gather(&self) -> Result<&Path, Failure> {
        // A recorder may have merged small segments since they were listed.
        self.gather_once().or_else(|_| self.gather_once()).map(|()| self.dest.as_path())
    }

    fn gather_once(&self) -> Result<(), Failure> {
        let recording = self.open(self.store(parent(&self.dest))?)?;
        let pieces = needed(recording.timeline(), self.selection.extent);
        let mut store = recording.into_store();
        if pieces.is_empty() {
            return Err(refused!(NotRecorded, list = Playbook::Backup.run().tag("etcd_list");
                "timeline {} in {} no longer has the target: this shows what is left: {list}",
                self.selection.timeline, store.address()));
        }
        archive::write(&mut store, &pieces, &self.dest)
    }

    pub(super) fn rebuild(&self) -> Result<Outcome, Failure> {
        disk::check_file(&self.dest)?;
        let (mut recording, _extracted) = self.recording(parent(&self.dest))?;
        let rebuilt = rebuild::rebuild(&mut recording, target(self.selection.extent), &self.dest, self.max_size)
            .map_err(|failure| advised(failure, &format!("{}choose an earlier target", self.repair())))?;
        let timeline = recording.timeline();
        let series = Series::new("etcd", &format!("{}-{}", self.cluster, timeline.lineage.label()));
        let recipe = Recipe { timeline: timeline.id.clone(), base: rebuilt.base.clone(), revision: rebuilt.revision };
        let mut outcome = Outcome::new(true).with("name", series.name(rebuilt.time, rebuilt.revision));
        outcome.warnings.clone_from(&rebuilt.warnings);
        outcome.warnings.extend(recording.into_store().recovered());
        Ok(outcome.with("recipe", recipe).with("rebuilt", rebuilt))
    }

    pub(super) fn scan(&self) -> Result<Outcome, Failure> {
        let (Extent::Changes { after, last }, Some(query)) = (self.selection.extent, &self.query) else {
            return Err(Failure::invalid_option("state=scanned needs a query, and a selection of changes"));
        };
        let (mut recording, _extracted) = self.recording(&self.dest)?;
        match changes::scan(&mut recording, after, last, query, &self.dest, self.max_size) {
            Ok(mut changes) => {
                for deletion in changes.deletions.iter_mut().filter(|_| self.selection.is_abandoned) {
                    deletion.timeline = Some(self.selection.timeline.clone());
                }
                for event in changes.events.iter_mut().filter(|_| self.selection.is_abandoned) {
                    event.timeline = Some(self.selection.timeline.clone());
                }
                Ok(Outcome::new(false).with("changes", changes))
            }
            Err(failure) if failure.code.is_none() => Err(failure),
            Err(failure) => self
                .damage(&mut recording)
                .ok_or_else(|| advised(failure, "choose another period with etcd_history_since")),
        }
    }

    /// Names the files that cannot be used, so that the run can plan without them. None if that is none, or all, as with a wrong key.
    fn damage(&self, recording: &mut Recording) -> Option<Outcome> {
        let mut damaged = recording.damaged_segments().ok()?;
        for base in Vec::from_iter(recording.timeline().bases().cloned()) {
            let failure = recording.unpack_base(&base, &self.dest.join("base.db"), self.max_size).err();
            damaged.extend(failure.filter(|failure| failure.code.is_some()).map(|failure| (base.name, failure)));
        }
        let (names, failures): (Vec<_>, Vec<_>) = damaged.into_iter().unzip();
        let mut outcome = Outcome::new(false).with("damaged", &names);
        outcome.warn(format!(
            "{}; those files count as missing, and another timeline is read if it has their revisions",
            abridged(&failures)
        ));
        (1..recording.timeline().pieces().len()).contains(&names.len()).then_some(outcome)
    }

    /// The timeline in its place, or in the archive; then also the directory that it is extracted to.
    fn recording(&self, scratch: &Path) -> Result<(Recording, Option<TempDir>), Failure> {
        disk::make_dir(scratch, 0o700)?;
        let (store, extracted) = match &self.src {
            None => (self.store(scratch)?, None),
            Some(src) => {
                let extracted = tempfile::tempdir_in(scratch)
                    .and_then(|directory| archive::extract(src, directory.path()).map(|()| directory))
                    .map_err(|error| Failure::io(format_args!("unpack the recording of {}", self.address()), error))?;
                (Store::local(&self.recorded_cluster(), extracted.path()), Some(extracted))
            }
        };
        Ok((self.open(store.known_as(&self.address()))?, extracted))
    }

    fn open(&self, mut store: Store) -> Result<Recording, Failure> {
        store.ignored.clone_from(&self.damaged);
        let mut recording = Recording::open(store, &self.selection.timeline, self.identity.clone())
            .map_err(|failure| advised(failure, "run this again"))?;
        if let Some(base) = &self.selection.base {
            recording.prefer_base(base);
        }
        Ok(recording)
    }

    /// The advice for a damaged file in a destination.
    fn repair(&self) -> &'static str {
        let mut all = destinations(&self.copy_to).into_iter().flatten();
        if all.any(|destination| destination.place.to_string() == self.selection.place) {
            "if you move a damaged file away, a recorder that has its revisions uploads them after the next write; until then "
        } else {
            ""
        }
    }

    fn recorded_cluster(&self) -> String {
        cluster_in(&self.selection.place, &self.copy_to, &self.cluster)
    }

    /// The place as the user knows it.
    fn address(&self) -> String {
        let place = &self.selection.place;
        let host = self.origin.as_ref().filter(|_| place.starts_with('/'));
        host.map_or_else(|| place.clone(), |host| format!("{host}:{place}"))
    }

    fn store(&self, scratch: &Path) -> Result<Store, Failure> {
        let mut store =
            Store::new(&self.recorded_cluster(), &self.place()?, &self.credentials, Duration::from_secs(self.timeout))?;
        scratch.clone_into(&mut store.scratch);
        Ok(store)
    }

    fn place(&self) -> Result<Place, Failure> {
        let address = &self.selection.place;
        if address.starts_with('/') {
            return Ok(Place::Directory { path: address.into(), anywhere: true });
        }
        let mut places = destinations(&self.copy_to)?.into_iter().map(|destination| destination.place);
        places
            .find(|place| place.to_string() == *address)
            .ok_or_else(|| Failure::invalid_option(format!("etcd_backup_copy_to has no destination {address}: add it")))
    }
}

/// Adds the next steps to a refusal of the files of a timeline.
fn advised(failure: Failure, first: &str) -> Failure {
    if ![Code::InvalidSegment, Code::RecordingDiffers].iter().any(|code| failure.code == Some(code.to_string())) {
        return failure;
    }
    let list = Playbook::Backup.run().tag("etcd_list");
    let msg = format!(
        "{failure}; {first}, or set etcd_restore_timeline to another timeline of those that this shows: {list}"
    );
    Failure { msg, ..failure }
}

/// The state with which it ends.
fn target(extent: Extent) -> Target {
    match extent {
        Extent::Revision(last) | Extent::Changes { last, .. } => Target::Revision(last),
        Extent::Time(time) => Target::Time(time),
    }
}

/// The files that reading it takes.
fn needed(timeline: &Timeline, extent: Extent) -> Vec<Piece> {
    if let Extent::Changes { after, last } = extent {
        let Some(base) = timeline.base_for(Target::Revision(after)) else { return Vec::new() };
        let segments = timeline.chain(base.last).into_iter().filter(|segment| segment.after < last);
        return std::iter::once(base).chain(segments).cloned().collect();
    }
    let target = target(extent);
    let mut pieces: Vec<Piece> = timeline.needed(target).into_iter().cloned().collect();
    // Of an idle cluster, only the next base may show that nothing has happened up to the time.
    if Timeline::group(pieces.clone()).iter().any(|part| part.base_for(target).is_none()) {
        pieces.extend(timeline.bases().find(|base| !target.admits(base.end())).cloned());
    }
    pieces
}
