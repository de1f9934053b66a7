//! Syncs and finishes segments, and deletes what has left the window or has no room.

use crate::recorder::room::Room;
use crate::recorder::state::{Shared, Stock, Task};
use crate::{UNFINISHED, Unfinished};
use etcd_catalog::recording::{self, Span, Timeline, TimelineFile};
use etcd_errors::Failure;
use etcd_facts::recorder::Gap;
use etcd_local::disk;
use etcd_os::files::sync_dir;
use etcd_os::part;
use etcd_stores::CopyPacking;
use itertools::Itertools;
use jiff::Timestamp;
use std::fs::File;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{io, thread};

/// The form of the files on a member, which has the same data unencrypted anyway.
pub(crate) static COMPRESSED: CopyPacking = CopyPacking { compresses: true, recipients: Vec::new() };
const PERIOD: Duration = Duration::from_secs(3);

pub(crate) fn run(shared: &Shared) {
    let mut synced = None;
    loop {
        let progress = Some(shared.state().progress);
        // Finishing needs room, and frees some.
        let (finished, trimmed) = (finish_all(shared, synced != progress), trim(shared));
        shared.report(Task::Housekeeping, &finished.and(trimmed));
        synced = progress;
        thread::sleep(PERIOD);
    }
}

/// Finishes the segments that nobody writes any more. The others are synced, if there is anything new.
fn finish_all(shared: &Shared, syncs: bool) -> Result<(), Failure> {
    part::sweep(&shared.dir);
    // Oldest first, so that a power cut leaves no hole.
    for name in disk::file_names(&shared.dir).map_err(|error| shared.unwritable(error))?.into_iter().sorted() {
        let start =
            name.strip_suffix(UNFINISHED).and_then(|name| TimelineFile::read(&shared.settings.cluster, name, 0));
        if let Some(start) = start {
            finish(shared, start, syncs).map_err(|error| shared.unwritable(error))?;
        }
    }
    Ok(())
}

fn finish(shared: &Shared, start: TimelineFile, syncs: bool) -> io::Result<()> {
    let path = shared.dir.join(start.name.clone() + UNFINISHED);
    let file = File::options().read(true).write(true).open(&path)?;
    // Within the second of its name, the next watch may still replace an empty one.
    if file.try_lock().is_err() || Timestamp::now().duration_since(start.time).as_secs().abs() < 2 {
        return if syncs { file.sync_data().and_then(|()| sync_dir(&shared.dir)) } else { Ok(()) };
    }
    if let Some(unfinished) = Unfinished::read(file)? {
        shared
            .store()
            .put(unfinished.end.piece(start), &COMPRESSED, || unfinished.finished())
            .map_err(io::Error::other)?;
    }
    std::fs::remove_file(path)
}

fn trim(shared: &Shared) -> Result<(), Failure> {
    let (timelines, current) = (take_stock(shared)?, shared.state().current.clone());
    let Some(last) = timelines.last() else { return Ok(()) };
    let (lineage, id) =
        current.as_ref().map_or((&last.lineage, &last.id), |current| (&current.lineage, &current.timeline));
    let mut old = recording::expired(&timelines, lineage, shared.settings.keep, Timestamp::now());
    let size = shared.state().stock.size;
    if old.is_empty() && Room::of(shared)?.is_tight(size)? {
        old = recording::oldest(&timelines, id);
        if old.iter().any(|piece| piece.is_base()) {
            shared.state().shortened = Some(Instant::now());
        }
    }
    shared.store().delete(&old)
}

/// Lists the recording, and notes what the status says about it.
pub(crate) fn take_stock(shared: &Shared) -> Result<Vec<Timeline>, Failure> {
    // An older listing must not replace a newer one.
    static TURN: Mutex<()> = Mutex::new(());
    let _turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
    let (timelines, current) = (shared.store().timelines()?, shared.state().current.clone());
    let lineage =
        current.map(|current| current.lineage).or_else(|| Some(timelines.last()?.lineage.clone())).unwrap_or_default();
    let (mut stock, mut own) = (Stock::default(), Vec::new());
    for timeline in &timelines {
        let spans = timeline.spans();
        let is_whole = spans.last().is_some_and(|span| span.to.revision == timeline.end.revision);
        stock
            .bases
            .extend(timeline.bases().next_back().filter(|_| is_whole).map(|base| (timeline.id.clone(), base.end())));
        stock.last = timeline.end.revision;
        stock.size += timeline.pieces().iter().map(|piece| piece.size).sum::<u64>();
        if timeline.lineage.meets(&lineage) {
            stock.oldest = spans.iter().map(|span| span.from.time).chain(stock.oldest).min();
        }
        if timeline.lineage.id() == lineage.id() {
            own.extend(spans);
        }
    }
    stock.gaps = recording::gaps(own).into_iter().map(gap).collect();
    shared.state().stock = stock;
    Ok(timelines)
}

fn gap(Span { from, to }: Span) -> Gap {
    Gap {
        after_revision: from.revision,
        after: from.time.to_string(),
        before_revision: to.revision,
        before: to.time.to_string(),
    }
}
