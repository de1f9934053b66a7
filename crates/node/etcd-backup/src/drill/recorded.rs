//! The drill of this host's recording: reads all its segments, and restores its last revision like a snapshot.

use super::restoring::{owner, restore_in, summary};
use crate::config::Config;
use crate::stored;
use etcd_catalog::recording::{RestorePoint, Timeline, TimelineFile};
use etcd_errors::{Code, Failure, refused};
use etcd_facts::backup::Drill;
use etcd_facts::clock;
use etcd_local::scratch::Scratch;
use etcd_os::programs::quoted;
use etcd_recording::rebuild::rebuild;
use etcd_recording::{DIRECTORY, Recording, RecordingFiles, abridged};
use itertools::Itertools;
use std::time::Instant;

/// Returns the message and the record. None if the host has no base of the member's cluster yet.
///
/// # Errors
///
/// When a segment or the newest base is missing or damaged, or the restored data differs.
pub(super) fn drill(config: &Config) -> Result<Option<(String, Drill)>, Failure> {
    let listed = timelines(config)?;
    attempt(config, &listed).or_else(|failure| {
        // The recorder may have deleted an expired base with its segments meanwhile.
        let now = timelines(config)?;
        if bases(&listed).all(|base| bases(&now).contains(base)) { Err(failure) } else { attempt(config, &now) }
    })
}

fn store(config: &Config) -> RecordingFiles {
    RecordingFiles::local(&config.cluster, &config.dir)
}

fn bases(timelines: &[Timeline]) -> impl Iterator<Item = &TimelineFile> {
    timelines.iter().flat_map(Timeline::bases)
}

/// The timelines with the cluster ID of the member's data, or else of the newest one; oldest first.
fn timelines(config: &Config) -> Result<Vec<Timeline>, Failure> {
    let mut all = store(config).timelines()?;
    let own = stored::held(config).or_else(|| all.last().map(|newest| newest.lineage.clone())).unwrap_or_default();
    all.retain(|timeline| timeline.lineage.id() == own.id());
    Ok(all)
}

fn attempt(config: &Config, timelines: &[Timeline]) -> Result<Option<(String, Drill)>, Failure> {
    let Some(newest) = timelines.last() else { return Ok(None) };
    for piece in timelines.iter().flat_map(Timeline::pieces) {
        etcd_local::disk::evict(&config.dir.join(DIRECTORY).join(&piece.name));
    }
    // The recorder writes the segments of a new timeline while it still takes the base.
    let Some(chosen) = timelines.iter().rfind(|timeline| timeline.has_base()) else {
        if is_young(config, newest) {
            return Ok(None);
        }
        return Err(damaged(config, newest, &[refused!(InvalidSnapshot; "timeline {} has no base", newest.id)]));
    };
    let (restored, mut faults) = (restore_latest(config, chosen), Vec::new());
    for timeline in timelines.iter().filter(|timeline| timeline.has_base()) {
        let mut recording = Recording::open(store(config), &timeline.id, None)?;
        faults.extend(recording.damaged_segments()?.into_iter().map(|(_, failure)| failure));
        faults.extend(timeline.missing().iter().filter_map(|lost| recording.missing(lost.start() - 1)));
    }
    match restored {
        Ok((_, drilled)) if !faults.is_empty() => Err(damaged(config, chosen, &faults)
            .context(format_args!("revision {} passed, but not all earlier ones", drilled.revision))),
        Ok((said, drilled)) if chosen.id != newest.id => {
            Ok(Some((format!("{said}; the later timeline {} has no base yet", newest.id), drilled)))
        }
        Err(failure) if !faults.is_empty() || is_of_files(&failure) => {
            faults.retain(|fault| fault.msg != failure.msg);
            faults.insert(0, failure);
            Err(damaged(config, chosen, &faults))
        }
        restored => restored.map(Some),
    }
}

/// Whether its first base may still be under way.
fn is_young(config: &Config, timeline: &Timeline) -> bool {
    timeline.pieces().iter().all(|piece| clock::now().duration_since(piece.time).unsigned_abs() < config.timeout)
}

fn is_of_files(failure: &Failure) -> bool {
    let codes = [Code::InvalidSegment, Code::InvalidSnapshot, Code::RecordingDiffers];
    codes.iter().any(|code| failure.code == Some(*code))
}

fn damaged(config: &Config, timeline: &Timeline, faults: &[Failure]) -> Failure {
    let store = store(config);
    let [from, to] = [store.address(), &format!("{}.{}", store.address(), timeline.id)].map(quoted);
    refused!(InvalidSegment;
        "{}; check the disk; drills fail until those files have expired; to keep this host's files aside until you delete \
         them, and begin a new recording: mv {from} {to}",
        abridged(faults))
}

fn restore_latest(config: &Config, timeline: &Timeline) -> Result<(String, Drill), Failure> {
    let (begin, scratch) = (Instant::now(), Scratch::create(&config.dir, "drill", owner(config)?)?);
    let (mut recording, path) =
        (Recording::open(store(config), &timeline.id, None)?, scratch.path().join("rebuilt.db"));
    let newest_base = recording.timeline().base_for(RestorePoint::Latest).map(|base| base.name.clone());
    let rebuilt = rebuild(&mut recording, RestorePoint::Latest, &path, u64::MAX)?;
    if newest_base != Some(rebuilt.base) {
        return Err(refused!(InvalidSnapshot; "{}", rebuilt.warnings.join("; ")));
    }
    let drilled = Drill {
        path: store(config).address().to_owned(),
        recorded_revision: Some(rebuilt.revision),
        ..restore_in(scratch, config, &path, &format!("{:.0}", rebuilt.time), begin)?
    };
    Ok(([summary(&drilled), rebuilt.summary].into_iter().chain(rebuilt.warnings).join("; "), drilled))
}
