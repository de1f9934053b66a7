//! Closes a gap in a destination with the changes that a base of this host has not compacted. Another member may have recorded
//! further than this one, so that they continue its timeline although they could not continue the own one.

use super::held::{Gap, Held, gap_before};
use super::remote::Remote;
use crate::recorder::recognition::fork;
use crate::recorder::room::Room;
use crate::recorder::spool::Change;
use crate::recorder::state::{Current, Shared};
use crate::recorder::tail::{Tail, unpacked};
use crate::segment::{Header, Link, Linker, SegmentRecord, SegmentWriter};
use etcd_catalog::recording::{RestorePoint, Span, Timeline, TimelineFile, TimelineFileKind};
use etcd_database::changes;
use etcd_errors::Failure;
use jiff::Timestamp;
use std::collections::HashSet;
use std::fs::File;
use std::io::{self, Seek};

/// For so many periods of grace after a gap, the other members are expected to come back with what they had not uploaded.
const RETURN: u32 = 20;

pub(super) struct Bridges<'a> {
    shared: &'a Shared,
    /// The gaps that cannot be closed, by timeline and its end, and the name of the base. Finding that out reads all of the base.
    open: HashSet<(String, i64, String)>,
}

impl<'a> Bridges<'a> {
    pub(super) fn new(shared: &'a Shared) -> Self {
        Self { shared, open: HashSet::new() }
    }

    /// Closes the gap before an uploaded span, if it can. Returns whether one stays that the others may still narrow.
    pub(super) fn close_gap(
        &mut self,
        remote: &mut Remote<'_>,
        own: &Timeline,
        span: Span,
        held: &Held,
    ) -> Result<bool, Failure> {
        let gap = gap_before(&remote.timelines(&own.lineage), held.from.min(span.from));
        let Some((gap, base)) = gap.zip(own.base_for(RestorePoint::Revision(span.from.revision))) else {
            return Ok(false);
        };

        let key = (gap.timeline.clone(), gap.from.revision, base.name.clone());
        if gap.tag != 0 && !self.open.contains(&key) && fork(self.shared, &own.id).is_none() {
            let what = format!("the gap between revisions {} and {}", gap.from.revision, gap.to.revision);
            match segment(self.shared, base, &gap) {
                Ok(Some((piece, file))) => {
                    remote.put(piece, file)?;
                    remote.notice(&format!("{what} is closed"));
                    return Ok(false);
                }
                Ok(None) => {}
                Err(error) => remote.notice(&format!("cannot try to close {what}: {error}")),
            }
            self.open.insert(key);
        }
        Ok(Timestamp::now().duration_since(gap.to.time).unsigned_abs() < RETURN * self.shared.settings.grace)
    }
}

/// The segment with the revisions of the gap. `None` if the base has compacted some of them, or has other data before them.
fn segment(shared: &Shared, base: &TimelineFile, gap: &Gap) -> io::Result<Option<(TimelineFile, File)>> {
    let Current { cluster_id, lineage, .. } = recorded_from(shared, base)?;
    let base = unpack(shared, base)?;
    let previous = link(&base, gap.from.revision, cluster_id)?;
    if previous.tag != gap.tag {
        return Ok(None);
    }

    let header = Header { cluster_id, timeline: gap.timeline.clone(), after: gap.from.revision, previous };
    let mut writer = SegmentWriter::new(tempfile::tempfile_in(&shared.dir)?, &header)?;
    if copy_changes(&base, gap, cluster_id, &mut writer)? < gap.to.revision {
        return Ok(None);
    }
    changes::leases(&base, |id, ttl| writer.write(SegmentRecord::Lease { id, ttl })).map_err(io::Error::other)?;

    let piece =
        writer.position().piece(TimelineFile::at(lineage, header.timeline, TimelineFileKind::Segment, gap.from));
    let mut file = writer.finish()?;
    file.rewind()?;
    Ok(Some((piece, file)))
}

/// Only segments have the whole cluster ID.
fn recorded_from(shared: &Shared, base: &TimelineFile) -> io::Result<Current> {
    let mut store = shared.store();
    let own = store.timelines().map_err(io::Error::other)?.into_iter().find(|one| one.id == base.timeline);
    let tail = own.and_then(|own| Tail::read(&mut store, &own));
    tail.map(|tail| tail.of).ok_or_else(|| io::Error::other("the last segment of its timeline is damaged"))
}

fn unpack(shared: &Shared, base: &TimelineFile) -> io::Result<File> {
    // The segment can be as large as the base.
    let size = 2 * shared.state().database;
    Room::of(shared).and_then(|room| room.check(size)).map_err(io::Error::other)?;
    let mut file = tempfile::tempfile_in(&shared.dir)?;
    io::copy(&mut unpacked(&mut shared.store(), base)?, &mut file)?;
    Ok(file)
}

fn link(base: &File, revision: i64, cluster_id: u64) -> io::Result<Link> {
    let mut linker = Linker::default();
    changes::left_of(base, revision, |deletes, message| {
        Change::read(deletes, message).map(|change| change.add_to(&mut linker))
    })
    .map_err(io::Error::other)?;
    Ok(linker.finish(cluster_id))
}

/// Returns the last revision that follows without a break.
fn copy_changes(base: &File, gap: &Gap, cluster_id: u64, writer: &mut SegmentWriter<File>) -> io::Result<i64> {
    let (earliest, latest) = (gap.from.time.min(gap.to.time), gap.to.time);
    let (mut last, mut begun) = (gap.from.revision, None::<Linker>);
    let commit = |writer: &mut SegmentWriter<File>, begun: Option<Linker>| {
        begun.map_or(Ok(()), |linker| writer.write(SegmentRecord::Commit(linker.finish(cluster_id))))
    };

    changes::since(base, last + 1, |revision, deletes, message| {
        if revision == last + 1 && revision <= gap.to.revision {
            commit(writer, begun.replace(Linker::default()))?;
            writer.write(SegmentRecord::Begin { revision, earliest, latest })?;
            last = revision;
        }
        let Some(linker) = begun.as_mut().filter(|_| revision == last) else { return Ok(()) };
        let change = Change::read(deletes, message)?;
        change.add_to(linker);
        writer.write(change.record())
    })
    .map_err(io::Error::other)?;
    commit(writer, begun)?;
    Ok(last)
}
