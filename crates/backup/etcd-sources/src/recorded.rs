//! A part of one timeline of a recording: the state at a moment, or the changes between two revisions.

use crate::settings::SourceSettings;
use crate::source::{Rebuild, SavedSource, Scan, Source};
use crate::{archive, changes};
use etcd_catalog::recording::{RestorePoint, Timeline, TimelineFile};
use etcd_catalog::series::Series;
use etcd_errors::{Code, Failure, Playbook, Setting, refused};
use etcd_facts::changes::{Basis, Query};
use etcd_facts::timelines::{Extent, Recipe, Selection};
use etcd_local::disk;
use etcd_os::files::parent;
use etcd_recording::rebuild::rebuild;
use etcd_recording::{Recording, RecordingFiles, abridged};
use etcd_stores::{destinations, place_of};
use itertools::Itertools;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

pub(crate) struct Recorded<'a> {
    selection: Selection,
    /// The place as the user knows it.
    address: String,
    /// Where its files are if they came in an archive.
    extracted: Option<TempDir>,
    settings: &'a SourceSettings,
}

impl<'a> Recorded<'a> {
    /// `host` is the one that reaches its place, or is empty.
    pub(crate) fn open(
        selection: &Selection,
        host: &str,
        archive: Option<&Path>,
        settings: &'a SourceSettings,
    ) -> Result<Self, Failure> {
        let place = &selection.place;
        let address =
            if host.is_empty() || !place.starts_with('/') { place.clone() } else { format!("{host}:{place}") };

        let extracted = archive.map(archive::extract).transpose();
        let extracted =
            extracted.map_err(|error| Failure::io(format_args!("unpack the recording of {address}"), error))?;
        Ok(Self { selection: selection.clone(), address, extracted, settings })
    }

    /// Lists the timeline.
    fn recording(&self) -> Result<Recording, Failure> {
        let (Selection { place, timeline, base, .. }, settings) = (&self.selection, self.settings);
        let cluster = settings.cluster_in(place);
        let files = match &self.extracted {
            Some(directory) => RecordingFiles::local(&cluster, directory.path()),
            None => RecordingFiles::new(&cluster, &place_of(place, &settings.copy_to)?, settings.access())?,
        };
        let mut files = files.known_as(&self.address);
        files.ignored.clone_from(&settings.damaged);

        let mut recording = Recording::open(files, timeline, settings.identity.clone())
            .map_err(|failure| advised(failure, "run this again"))?;
        if let Some(base) = base {
            recording.prefer_base(base);
        }
        Ok(recording)
    }

    fn gather(&self, dest: &Path) -> Result<(), Failure> {
        let mut recording = self.recording()?;
        let pieces = needed(recording.timeline(), self.selection.extent);
        if pieces.is_empty() {
            return Err(refused!(NotRecorded, list = Playbook::Backup.run().tag("etcd_list");
                "{} no longer has the target: this shows what is left: {list}", self.name()));
        }
        archive::write(recording.files(), &pieces, dest)
    }

    /// Reads all files, and returns those that fail, each with the cause.
    fn unreadable(&self, recording: &mut Recording, scratch: &Path) -> Result<Vec<(String, Failure)>, Failure> {
        let mut unreadable = recording.damaged_segments()?;
        for base in Vec::from_iter(recording.timeline().bases().cloned()) {
            let failure = recording.unpack_base(&base, &scratch.join("base.db"), self.settings.max_size).err();
            unreadable.extend(failure.map(|failure| (base.name, failure)));
        }
        Ok(unreadable)
    }

    /// Names the files that cannot be used, so that the run can plan without them. None if that is none, or all, as with a wrong key.
    fn damage(&self, recording: &mut Recording, scratch: &Path) -> Option<Scan> {
        let mut damaged = self.unreadable(recording, scratch).ok()?;
        damaged.retain(|(name, failure)| {
            failure.code.is_some() || recording.timeline().bases().all(|base| base.name != *name)
        });

        let (names, failures): (Vec<_>, Vec<_>) = damaged.into_iter().unzip();
        let warning = format!(
            "{}; those files count as missing, and another timeline is read if it has their revisions",
            abridged(&failures)
        );
        (1..recording.timeline().pieces().len()).contains(&names.len()).then_some(Scan::Damaged(names, warning))
    }

    /// Follows each base to the next one. A rebuild of the end reads only what follows the last.
    fn rebuild_between_bases(&self, scratch: &Path) -> Result<(), Failure> {
        let (timeline, dest) = (self.recording()?.timeline().clone(), scratch.join("between.db"));
        for (base, next) in timeline.bases().tuple_windows() {
            let reached = timeline.chain(base.last).last().map_or(base.last, |segment| segment.last).min(next.last);
            if reached > base.last {
                let mut recording = self.recording()?;
                recording.prefer_base(&base.name);
                let rebuilt = rebuild(&mut recording, RestorePoint::Revision(reached), &dest, self.settings.max_size);
                let _ = std::fs::remove_file(&dest);
                rebuilt?;
            }
        }
        Ok(())
    }

    /// The advice for a damaged file in a destination.
    fn repair(&self) -> &'static str {
        let mut all = destinations(&self.settings.copy_to).into_iter().flatten();
        if all.any(|destination| destination.place.to_string() == self.selection.place) {
            "if you move a damaged file away, a recorder that has its revisions uploads them \
             after the next write; until then "
        } else {
            ""
        }
    }
}

impl Source for Recorded<'_> {
    fn name(&self) -> String {
        format!("timeline {} in {}", self.selection.timeline, self.address)
    }

    fn save(&mut self, dest: &Path) -> Result<SavedSource, Failure> {
        etcd_snapshots::target::check_file(dest)?;
        disk::make_dir(parent(dest), 0o700)?;
        let mut recording = self.recording()?;
        let rebuilt = rebuild(&mut recording, target(self.selection.extent), dest, self.settings.max_size)
            .map_err(|failure| advised(failure, &format!("{}choose an earlier target", self.repair())))?;

        let timeline = recording.timeline();
        let series = Series::new("etcd", &format!("{}-{}", self.settings.cluster, timeline.lineage.label()));
        let recipe = Recipe { timeline: timeline.id.clone(), base: rebuilt.base.clone(), revision: rebuilt.revision };
        Ok(SavedSource {
            size: rebuilt.size,
            sha256: rebuilt.sha256.clone(),
            revision: rebuilt.revision,
            total_keys: rebuilt.total_keys,
            is_unchanged: false,
            warnings: rebuilt.warnings.iter().cloned().chain(recording.files().recovered()).collect(),
            rebuild: Some(Rebuild { name: series.name(rebuilt.time, rebuilt.revision), recipe, rebuilt }),
        })
    }

    fn export(&mut self, dest: &Path) -> Result<PathBuf, Failure> {
        // A recorder may have merged small segments since they were listed.
        self.gather(dest).or_else(|_| self.gather(dest)).map(|()| dest.to_owned())
    }

    fn changes(&mut self, query: &Query, scratch: &Path) -> Result<Scan, Failure> {
        let Extent::Changes { after, last } = self.selection.extent else {
            return Err(Failure::invalid_option("the selection is one moment, and changes need two"));
        };
        disk::make_dir(scratch, 0o700)?;
        let mut recording = self.recording()?;

        let mut changes = match changes::scan(&mut recording, after, last, query, scratch, self.settings.max_size) {
            Err(failure) if failure.code.is_some() => {
                return self
                    .damage(&mut recording, scratch)
                    .ok_or_else(|| advised(failure, &format!("choose another period with {}", Setting::Since)));
            }
            scanned => scanned?,
        };

        let spans = recording.timeline().spans();
        let basis = |before: i64| {
            if spans.iter().any(|span| span.has(RestorePoint::Revision(before))) {
                Basis::Timeline(self.selection.timeline.clone())
            } else if spans.first().is_some_and(|first| before < first.from.revision) && !self.selection.is_abandoned {
                // An object was marked for its deletion before this timeline began.
                Basis::Revisions
            } else {
                Basis::Lost
            }
        };
        changes.deletions.iter_mut().for_each(|deletion| deletion.basis = basis(deletion.before));
        changes.events.iter_mut().for_each(|event| event.basis = basis(event.revision - 1));
        changes.gaps.extend(self.selection.gap);
        Ok(Scan::Changes(changes))
    }

    fn verify(&mut self, scratch: &Path) -> Result<etcd_database::VerifiedFile, Failure> {
        let failures =
            Vec::from_iter(self.unreadable(&mut self.recording()?, scratch)?.into_iter().map(|(_, failure)| failure));
        if let Some(first) = failures.first() {
            return Err(Failure { msg: abridged(&failures), ..first.clone() });
        }

        self.rebuild_between_bases(scratch)?;
        self.snapshot(scratch)?.verify(scratch)
    }
}

/// Adds the next steps to a refusal of the files of a timeline.
fn advised(failure: Failure, first: &str) -> Failure {
    if ![Code::InvalidSegment, Code::RecordingDiffers].iter().any(|code| failure.code == Some(*code)) {
        return failure;
    }
    let list = Playbook::Backup.run().tag("etcd_list");
    let msg = format!(
        "{failure}; {first}, or set {} to another timeline of those that this shows: {list}",
        Setting::Timeline
    );
    Failure { msg, ..failure }
}

/// The state with which it ends.
fn target(extent: Extent) -> RestorePoint {
    match extent {
        Extent::Revision(last) | Extent::Changes { last, .. } => RestorePoint::Revision(last),
        Extent::Time(time) => RestorePoint::Time(time),
    }
}

/// The files that reading it takes.
fn needed(timeline: &Timeline, extent: Extent) -> Vec<TimelineFile> {
    if let Extent::Changes { after, last } = extent {
        let base = timeline.base_for(RestorePoint::Revision(after));
        let chain = timeline.chain(base.map_or(after, |base| base.last));
        return base.into_iter().chain(chain.into_iter().filter(|segment| segment.after < last)).cloned().collect();
    }
    let target = target(extent);
    let mut pieces: Vec<TimelineFile> = timeline.needed(target).into_iter().cloned().collect();
    // Of an idle cluster, only the next base may show that nothing has happened up to the time.
    if Timeline::group(pieces.clone()).iter().any(|part| part.base_for(target).is_none()) {
        pieces.extend(timeline.bases().find(|base| !target.admits(base.end())).cloned());
    }
    pieces
}
