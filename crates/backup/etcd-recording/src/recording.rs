//! Reads the revisions of a timeline: each once, in order, and none that does not belong to it.

use crate::RecordingFiles;
use crate::segment::{Header, Link, SegmentReader, SegmentRecord};
use etcd_catalog::recording::{Timeline, TimelineFile};
use etcd_errors::{Failure, refused};
use etcd_os::files::unwritten;
use etcd_os::paced::PacedTemporary;
use etcd_snapshots::Unpacking;
use etcd_stores::layers;
use itertools::Itertools;
use secrecy::SecretString;
use std::collections::VecDeque;
use std::fmt::Display;
use std::io::Read;
use std::ops::ControlFlow;
use std::path::Path;

/// What gets the records, and says whether to go on.
type Visit<'v> = dyn FnMut(SegmentRecord<'_>) -> Result<ControlFlow<()>, Failure> + 'v;

/// One timeline in one place.
pub struct Recording {
    store: RecordingFiles,
    timeline: Timeline,
    identity: Option<SecretString>,
}

/// The last revision that was passed on.
struct Cursor {
    revision: i64,
    link: Link,
}

impl Recording {
    /// Lists the timeline with this ID. `identity` has the private keys of age.
    ///
    /// # Errors
    ///
    /// If the place cannot be listed, or has no such timeline.
    pub fn open(mut store: RecordingFiles, timeline: &str, identity: Option<SecretString>) -> Result<Self, Failure> {
        Ok(Self { timeline: find(&mut store, timeline)?, store, identity })
    }

    /// Its files, as they were last listed.
    #[must_use]
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Leaves out the other bases, if the timeline still has the one with this name.
    pub fn prefer_base(&mut self, name: &str) {
        let Some(base) = self.timeline.bases().find(|base| base.name == name) else { return };
        if let Some(timeline) = Timeline::group(self.timeline.segments().chain([base]).cloned()).pop() {
            self.timeline = timeline;
        }
    }

    /// Its place.
    #[must_use]
    pub fn files(&mut self) -> &mut RecordingFiles {
        &mut self.store
    }

    /// The path or address of a file.
    #[must_use]
    pub fn address(&self, piece: &TimelineFile) -> String {
        format!("{}/{}", self.store.address(), piece.name)
    }

    /// Unpacks a base to a temporary file in the directory of `beside`, and verifies it.
    ///
    /// # Errors
    ///
    /// If it cannot be read or written, is damaged, or has another revision than its name.
    pub fn unpack_base(
        &mut self,
        base: &TimelineFile,
        beside: &Path,
        max_size: u64,
    ) -> Result<PacedTemporary, Failure> {
        let origin = &self.address(base);
        let unpacking = Unpacking { origin, identity: self.identity.as_ref(), max_size, without_hash: false };
        let (part, snapshot) = unpacking.beside(beside, self.store.open(base)?)?;
        match snapshot.contents.revision {
            revision if revision == base.last => part.unlist().map_err(|error| unwritten(beside, error)),
            revision => Err(unusable(origin, format_args!("it has revision {revision}, unlike its name"))),
        }
    }

    /// Passes on the records that follow the revision `after`, until `visit` breaks or the timeline ends. A hash or a lease may come
    /// twice, or be about a revision up to `after`.
    pub fn read(
        &mut self,
        after: i64,
        mut visit: impl FnMut(SegmentRecord<'_>) -> Result<ControlFlow<()>, Failure>,
    ) -> Result<(), Failure> {
        let mut cursor = self.cursor(after);
        let (mut chain, mut listed_at) = (self.chain(after), None);
        loop {
            let failure = match chain.pop_front() {
                Some(segment) => match self.pass(&segment, &mut cursor, &mut visit)? {
                    Ok(ControlFlow::Break(())) => return Ok(()),
                    Ok(ControlFlow::Continue(())) => continue,
                    Err(failure) => failure,
                },
                None => match self.missing(cursor.revision) {
                    Some(failure) => failure,
                    None => return Ok(()),
                },
            };
            // A recorder may have merged small segments since they were listed.
            if listed_at.replace(cursor.revision) == Some(cursor.revision) {
                return Err(failure);
            }
            let listed = find(&mut self.store, &self.timeline.id).ok();
            self.timeline = listed.filter(|listed| listed.end.revision >= self.timeline.end.revision).ok_or(failure)?;
            chain = self.chain(cursor.revision);
        }
    }

    /// Passes on what is new in a segment. The inner error is that of opening it.
    fn pass(
        &mut self,
        segment: &TimelineFile,
        cursor: &mut Cursor,
        visit: &mut Visit<'_>,
    ) -> Result<Result<ControlFlow<()>, Failure>, Failure> {
        let address = self.address(segment);
        let input = match self.store.open(segment) {
            Ok(input) => layers(input, self.identity.as_ref()),
            Err(failure) => return Ok(Err(failure)),
        };
        let input = input.map_err(|cause| refused!(InvalidSegment; "cannot unpack {address}: {cause}"))?;
        cursor.pass(input, segment, &address, visit).map(Ok)
    }

    /// Reads all segments, and returns the names of those that are damaged or foreign, with the causes.
    ///
    /// # Errors
    ///
    /// If one cannot be opened.
    pub fn damaged_segments(&mut self) -> Result<Vec<(String, Failure)>, Failure> {
        let (mut damaged, mut previous) = (Vec::new(), None::<Cursor>);
        for segment in Vec::from_iter(self.timeline.segments().cloned()) {
            let continued = previous.take().filter(|cursor| cursor.revision == segment.after);
            let mut cursor = continued.unwrap_or_else(|| self.cursor(segment.after));
            match self.pass(&segment, &mut cursor, &mut |_| Ok(ControlFlow::Continue(()))) {
                Ok(opened) => previous = Some(opened.map(|_| cursor)?),
                Err(failure) => damaged.push((segment.name, failure)),
            }
        }
        Ok(damaged)
    }

    fn cursor(&self, revision: i64) -> Cursor {
        let tag = self.timeline.bases().find(|base| base.last == revision).map_or(0, |base| base.tag);
        Cursor { revision, link: Link::of_tag(tag) }
    }

    fn chain(&self, after: i64) -> VecDeque<TimelineFile> {
        self.timeline.chain(after).into_iter().cloned().collect()
    }

    /// Names the segment after this revision, if a later one shows that there was one.
    #[must_use]
    pub fn missing(&self, after: i64) -> Option<Failure> {
        let next = self.timeline.segments().find(|segment| segment.after > after)?;
        Some(refused!(InvalidSegment; "the segment with revisions {} to {} of timeline {} is missing in {}",
            after + 1, next.after, self.timeline.id, self.store.address()))
    }
}

impl Cursor {
    /// Passes on what is new in a segment.
    fn pass(
        &mut self,
        input: impl Read,
        segment: &TimelineFile,
        address: &str,
        visit: &mut Visit<'_>,
    ) -> Result<ControlFlow<()>, Failure> {
        let mut reader = SegmentReader::new(input).map_err(|error| unusable(address, error))?;
        if let Some(cause) = foreignness(reader.header(), segment) {
            return Err(unusable(address, cause));
        }
        loop {
            let position = reader.position();
            if position.revision == self.revision && position.link.contradicts(self.link) {
                let cause =
                    format!("it is foreign: it follows another revision {} than that of the timeline", self.revision);
                return Err(unusable(address, cause));
            }
            let Some(record) = reader.record().map_err(|error| unusable(address, error))? else { break };
            let is_new = position.revision == self.revision;
            if let SegmentRecord::Commit(link) = record
                && is_new
            {
                *self = Self { revision: self.revision + 1, link };
            }
            if (is_new || matches!(record, SegmentRecord::Lease { .. } | SegmentRecord::Hash(_)))
                && visit(record)?.is_break()
            {
                return Ok(ControlFlow::Break(()));
            }
        }
        match reader.position().revision {
            last if last == segment.last => Ok(ControlFlow::Continue(())),
            last => Err(unusable(address, format_args!("it ends with revision {last}, unlike its name"))),
        }
    }
}

fn foreignness(header: &Header, segment: &TimelineFile) -> Option<String> {
    let Header { cluster_id, timeline, after, .. } = header;
    let id = format!("{:08x}", cluster_id >> 32);
    (segment.lineage.id() != Some(&id) || segment.timeline != *timeline || segment.after != *after).then(|| {
        format!(
            "it is foreign: it follows revision {after} of the cluster ID {id} in timeline {}",
            timeline.escape_default()
        )
    })
}

fn find(store: &mut RecordingFiles, id: &str) -> Result<Timeline, Failure> {
    let found = store
        .timelines()?
        .into_iter()
        .filter(|timeline| timeline.id == id)
        .max_by_key(|timeline| timeline.pieces().len());
    found.ok_or_else(|| refused!(InvalidSegment; "{} has no timeline {id}", store.address()))
}

/// The first messages of many, and how many more there are.
pub fn abridged(failures: &[Failure]) -> String {
    const NAMED: usize = 5;
    let more = (failures.len() > NAMED).then(|| format!("and {} more", failures.len() - NAMED));
    failures.iter().take(NAMED).map(ToString::to_string).chain(more).join("; ")
}

pub(crate) fn unusable(address: &str, cause: impl Display) -> Failure {
    refused!(InvalidSegment; "cannot use {address}: {cause}")
}

#[cfg(test)]
mod tests;
