//! A rebuild from one base.

use crate::Recording;
use crate::recording::unusable;
use etcd_catalog::recording::{RestorePoint, TimelineFile};
use etcd_database::Damage;
use etcd_errors::{Failure, refused};
use itertools::Itertools;
use std::path::Path;

/// A rebuild from one base.
pub(super) struct Attempt<'a> {
    pub(super) base: TimelineFile,
    /// The address of the base.
    pub(super) address: String,
    pub(super) dest: &'a Path,
    pub(super) max_size: u64,
}

/// Names the missing segment that hides the target, or else what the timeline has.
pub(super) fn not_recorded(recording: &Recording, target: RestorePoint) -> Failure {
    let (timeline, spans) = (recording.timeline(), recording.timeline().spans());
    let before = spans.iter().rfind(|span| target.admits(span.to));
    if let Some(missing) = before.and_then(|span| recording.missing(span.to.revision)) {
        return missing;
    }
    let mut ranges = spans.iter().map(|span| {
        format!("revisions {} ({}) to {} ({})", span.from.revision, span.from.time, span.to.revision, span.to.time)
    });
    let has = if spans.is_empty() { "no base".to_owned() } else { ranges.join(" and ") };
    refused!(InvalidSegment; "cannot rebuild {target}: timeline {} has {has}", timeline.id)
}

impl Attempt<'_> {
    pub(super) fn failure(&self, damage: impl Into<Damage>) -> Failure {
        match damage.into() {
            Damage::Io(error) => Failure::io(format_args!("rebuild {}", self.dest.display()), error).at(self.dest),
            Damage::Structure(cause) => unusable(&self.address, cause),
        }
    }
}
