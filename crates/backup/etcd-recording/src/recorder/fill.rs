//! Closes the gap before a new timeline with the changes that its first base has not compacted. Unlike a watch, that holds up no writer.

use crate::recorder::recognition::fork;
use crate::recorder::spool::{Change, Spool, Stop};
use crate::recorder::state::{Current, Shared};
use crate::recorder::tail::Tail;
use crate::segment::SegmentRecord;
use etcd_catalog::recording::Point;
use etcd_database::changes;
use etcd_errors::Failure;
use std::fs::File;
use std::io;

/// Continues the previous timeline of the cluster up to this base, as far as its changes follow from that.
pub(crate) fn fill(shared: &Shared, current: &Current, base: &File, end: Point) -> Result<(), Failure> {
    if fork(shared, &current.timeline).is_some() {
        return Ok(());
    }
    let mut store = shared.store();
    let previous = store.timelines()?.into_iter().rfind(|timeline| {
        timeline.id != current.timeline && timeline.lineage.id() == current.lineage.id() && timeline.has_base()
    });
    let tail = previous.and_then(|previous| Tail::read(&mut store, &previous));
    let Some(tail) = tail.filter(|tail| tail.of.cluster_id == current.cluster_id && tail.revision < end.revision)
    else {
        return Ok(());
    };
    let (first, mut spool, mut added) = (tail.revision, Spool::open(shared, tail)?, Ok(()));
    changes::since(base, first, |revision, deletes, message| {
        if added.is_ok() {
            added = spool.add(revision, &Change::read(deletes, message)?, end.time);
        }
        Ok(())
    })
    .map_err(|damage| shared.unwritable(damage))?;
    if let Err(Stop::Failed(failure)) = added.and_then(|()| spool.commit()) {
        return Err(failure);
    }
    if spool.tail.revision > first {
        changes::leases(base, |id, ttl| spool.write(SegmentRecord::Lease { id, ttl }).map_err(io::Error::other))
            .map_err(|damage| shared.unwritable(damage))?;
    }
    spool.flush()
}
