//! The segment that is being written. It is locked while it is open; once it is not, housekeeping finishes it.

use crate::recorder::dating::Dating;
use crate::recorder::room::Room;
use crate::recorder::state::{DAY, Shared};
use crate::recorder::tail::Tail;
use crate::segment::{Header, Linker, SegmentRecord, SegmentWriter};
use crate::{DIRECTORY, UNFINISHED};
use etcd_catalog::recording::{Point, TimelineFile, TimelineFileKind};
use etcd_database::{StoredKeyValue, key_value};
use etcd_errors::Failure;
use etcd_os::temporary;
use jiff::Timestamp;
use std::fs::File;
use std::io;
use std::path::PathBuf;
use std::time::Instant;

/// The size after which the next revision begins another segment.
const SEGMENT: u64 = 16 << 20;
/// How many bytes may be written between two looks at the free space.
const STRIDE: u64 = 1 << 20;

/// A put or a delete.
pub(crate) struct Change<'a> {
    pub(crate) fields: StoredKeyValue<'a>,
    /// Empty for a delete.
    message: &'a [u8],
}

impl<'a> Change<'a> {
    pub(crate) fn read(deletes: bool, message: &'a [u8]) -> io::Result<Self> {
        let fields = key_value(message).map_err(io::Error::other)?;
        Ok(Self { fields, message: if deletes { &[] } else { message } })
    }

    pub(crate) fn add_to(&self, linker: &mut Linker) {
        linker.add(self.fields.key, self.fields.version.cast_signed(), self.message);
    }

    pub(crate) fn record(&self) -> SegmentRecord<'_> {
        if self.message.is_empty() { SegmentRecord::Delete(self.fields.key) } else { SegmentRecord::Put(self.message) }
    }
}

/// Why nothing more can be appended.
#[derive(Debug, derive_more::From)]
pub(crate) enum Stop {
    /// What follows the timeline is lost, or belongs to other data.
    Break(&'static str),
    #[from]
    Failed(Failure),
}

/// Appends to a timeline. It expects the last revision of that again, if etcd still has it, and compares it.
pub(crate) struct Spool<'a> {
    shared: &'a Shared,
    room: Room<'a>,
    pub(crate) tail: Tail,
    pub(crate) dating: Dating,
    /// When the last probe began that it has caught up with.
    pub(crate) confirmed: Option<Instant>,
    /// False if the last revision may arrive in part.
    pub(crate) compares: bool,
    segment: Segment,
    /// The revision that is incomplete.
    begun: Option<(i64, Linker)>,
    /// The bytes that are known to have room.
    allowance: u64,
}

struct Segment {
    writer: SegmentWriter<File>,
    path: PathBuf,
    after: i64,
    created: Instant,
}

impl<'a> Spool<'a> {
    pub(crate) fn open(shared: &'a Shared, tail: Tail) -> Result<Self, Failure> {
        let room = Room::of(shared)?;
        // More than writing needs, so that it does not start and stop all the time.
        room.check(4 * STRIDE)?;
        let (segment, dating) = (Segment::create(shared, &tail)?, Dating { earliest: tail.quiet, ahead: [].into() });
        Ok(Self { shared, room, tail, dating, confirmed: None, compares: true, segment, begun: None, allowance: 0 })
    }

    /// Adds a change to its revision, and completes an earlier one.
    pub(crate) fn add(&mut self, revision: i64, change: &Change<'_>, received: Timestamp) -> Result<(), Stop> {
        if self.begun.as_ref().is_none_or(|(begun, _)| *begun != revision) {
            self.commit()?;
            if revision == self.tail.revision + 1 {
                self.pass();
                self.roll()?;
                let (earliest, latest) = self.dating.next(received);
                self.write(SegmentRecord::Begin { revision, earliest, latest })?;
            } else if revision != self.tail.revision {
                return Err(Stop::Break("the watch has skipped a revision"));
            }
        }
        change.add_to(&mut self.begun.get_or_insert_with(|| (revision, Linker::default())).1);
        if revision > self.tail.revision {
            self.write(change.record())?;
        }
        Ok(())
    }

    /// Completes the revision of the last change.
    pub(crate) fn commit(&mut self) -> Result<(), Stop> {
        let Some((revision, linker)) = self.begun.take() else { return Ok(()) };
        let link = linker.finish(self.tail.of.cluster_id);
        if revision > self.tail.revision {
            self.write(SegmentRecord::Commit(link))?;
        } else if !self.compares {
            return Ok(());
        } else if link.contradicts(self.tail.link) {
            return Err(Stop::Break("the member has other changes in its last revision"));
        }
        (self.tail.revision, self.tail.link) = (revision, link);
        Ok(())
    }

    pub(crate) fn is_between_revisions(&self) -> bool {
        self.begun.is_none()
    }

    /// Writes down until when there was no later revision. Only between revisions.
    pub(crate) fn note_quiet(&mut self) -> Result<(), Failure> {
        self.pass();
        if self.segment.writer.position().time < Some(self.dating.earliest) {
            self.write(SegmentRecord::Quiet(self.dating.earliest))?;
        }
        if self.segment.created.elapsed() > DAY { self.roll() } else { Ok(()) }
    }

    fn pass(&mut self) {
        self.confirmed = self.dating.pass(self.tail.revision).map(|probe| probe.began).or(self.confirmed);
    }

    pub(crate) fn write(&mut self, record: SegmentRecord<'_>) -> Result<(), Failure> {
        let size = 9 + if let SegmentRecord::Put(bytes) | SegmentRecord::Delete(bytes) = record {
            bytes.len() as u64
        } else {
            24
        };
        if self.allowance < size {
            self.room.check(size + STRIDE)?;
            self.allowance = size + STRIDE;
            self.shared.state().traffic += self.allowance;
        }
        self.allowance -= size;
        self.segment.writer.write(record).map_err(|error| self.shared.unwritable(error))
    }

    /// Lets others read what it has got. Fails if the segment is gone, as after somebody has emptied the directory.
    pub(crate) fn flush(&mut self) -> Result<(), Failure> {
        let flushed = self.segment.writer.flush().and_then(|()| self.segment.path.metadata());
        flushed.map(drop).map_err(|error| self.shared.unwritable(error))
    }

    /// Begins another segment if this one is large or old.
    fn roll(&mut self) -> Result<(), Failure> {
        let period = if self.segment.after < self.tail.revision { 10 * self.shared.settings.grace } else { DAY };
        if self.segment.writer.position().length >= SEGMENT || self.segment.created.elapsed() >= period {
            self.flush()?;
            self.tail.quiet = self.dating.earliest;
            self.segment = Segment::create(self.shared, &self.tail)?;
        }
        Ok(())
    }
}

impl Segment {
    fn create(shared: &Shared, tail: &Tail) -> Result<Self, Failure> {
        shared.make_dir()?;
        let (timeline, after) = (tail.of.timeline.clone(), tail.revision);
        let header = Header { cluster_id: tail.of.cluster_id, timeline: timeline.clone(), after, previous: tail.link };
        let (lineage, time) = (tail.of.lineage.clone(), Timestamp::now());
        let start = TimelineFile::at(lineage, timeline, TimelineFileKind::Segment, Point { revision: after, time });
        let path = shared.dir.join(start.named(&shared.settings.cluster, UNFINISHED).name);
        let written = temporary::create(&shared.dir, DIRECTORY, ".part").and_then(|file| {
            let mut writer = SegmentWriter::new(file.as_file().try_clone()?, &header)?;
            writer.write(SegmentRecord::Quiet(tail.quiet))?;
            writer.flush()?;
            // A file with this name has no revision, or the timeline would not end here.
            file.persist(&path)?;
            Ok(writer)
        });
        Ok(Self { writer: written.map_err(|error| shared.unwritable(error))?, path, after, created: Instant::now() })
    }
}
