//! Takes bases: snapshots of the member, while the watch goes on.

use crate::recorder::fill;
use crate::recorder::hashes::Hashes;
use crate::recorder::housekeeping::{self, COMPRESSED};
use crate::recorder::saved::{Saved, is_confirmed, save};
use crate::recorder::spool::Change;
use crate::recorder::state::{Current, DAY, Shared, TICK, Task};
use crate::segment::Linker;
use etcd_catalog::recording::{Point, ROUNDED, Timeline, TimelineFile, TimelineFileKind};
use etcd_client::Member;
use etcd_cluster::block_on;
use etcd_cluster::client::MemberClient;
use etcd_database::{Damage, changes};
use etcd_errors::Failure;
use etcd_os::files::write_atomic;
use etcd_snapshots::origin;
use etcd_stores::Destination;
use itertools::Itertools;
use jiff::{RoundMode, Timestamp, TimestampRound, Unit};
use std::fs::File;
use std::thread;
use std::time::{Duration, Instant};

/// The file with what [`configuration`] was before the last base.
const CONFIGURATION: &str = ".configuration";
/// A rebuild reads at most about this many bytes of changes, or four times the database.
const TRAFFIC: u64 = 512 << 20;

/// Looks whether a base or a hash is due: for each new watch, and then once in a while.
pub(crate) fn run(shared: &Shared) {
    let (mut looked, mut hashes) = (None::<Instant>, Hashes::new());
    loop {
        thread::sleep(TICK);
        let (current, watching) = {
            let state = shared.state();
            (state.current.clone(), state.watching)
        };
        let Some((current, since)) = current.zip(watching) else { continue };
        if looked.is_some_and(|at| at > since && at.elapsed() < 2 * shared.settings.grace) {
            continue;
        }
        let began = Instant::now();
        let taken = block_on(Box::pin(take_if_due(shared, &current, &mut hashes)));
        shared.report(Task::Base, &taken);
        looked = taken.is_ok().then_some(began);
        if taken.is_err() {
            thread::sleep(
                (4 * began.elapsed())
                    .clamp(Duration::from_secs(2), shared.settings.timeout.max(Duration::from_secs(2))),
            );
        }
    }
}

async fn take_if_due(shared: &Shared, current: &Current, hashes: &mut Hashes) -> Result<(), Failure> {
    let timelines = housekeeping::take_stock(shared)?;
    let last = shared.state().stock.bases.get(&current.timeline).copied();
    if last.is_none() {
        thread::sleep(until_distinct(shared, current, &timelines));
    }

    let (client, noted) = (shared.connect().await?, shared.dir.join(CONFIGURATION));
    // A cluster with an alarm may not tell, and still needs its bases.
    let configuration = configuration(shared, &client).await.ok();
    let is_changed = configuration.is_some() && configuration != std::fs::read_to_string(&noted).ok();
    if !is_changed && last.is_some_and(|last| !is_outdated(shared, last)) {
        hashes.compute_if_due(shared, current, &client).await;
        return Ok(());
    }
    let current = &Current { lineage: origin::record(&client, false).await?.then(&current.lineage), ..current.clone() };
    let saved = save(shared, &client).await?;
    if is_confirmed(shared, current).await {
        keep(shared, current, &saved, last.is_none())?;
        write_atomic(&noted, configuration.unwrap_or_default().as_bytes(), None, 0o600)
            .map_err(|error| shared.unwritable(error))?;
        hashes.compute_of_base(shared, current, &saved);
    }
    Ok(())
}

/// How long a first base waits after a quick restore by hand. Only a base that is clearly later tells readers that the data went back.
fn until_distinct(shared: &Shared, current: &Current, timelines: &[Timeline]) -> Duration {
    let (revision, longest) = (shared.state().progress.revision, Duration::from_secs(ROUNDED.unsigned_abs() + 1));
    let own = timelines.iter().filter(|one| one.id != current.timeline && one.lineage.id() == current.lineage.id());
    let left = own.filter(|one| one.end.revision > revision).map(|one| one.end.time).max();
    left.map_or(Duration::ZERO, |end| longest.saturating_sub(Timestamp::now().duration_since(end).unsigned_abs()))
}

/// Whether a rebuild from this base has much to read, or the window needs another one to move on.
fn is_outdated(shared: &Shared, last: Point) -> bool {
    let (state, age) = (shared.state(), Timestamp::now().duration_since(last.time).unsigned_abs());
    let is_busy = state.traffic > TRAFFIC.max(4 * state.database);
    state.progress.revision > last.revision && (is_busy || age >= DAY.min(shared.settings.keep / 4))
}

/// Describes what a snapshot has and no event tells: the version, the members, and users and roles. Also the destinations,
/// because a new key of age has to suffice from now on.
async fn configuration(shared: &Shared, client: &MemberClient) -> Result<String, Failure> {
    let (major, minor) = client.cluster_version().await?.series();
    let members = client.member_list().await?;
    let members = members.members().iter().filter(|member| !member.is_learner()).map(Member::id).sorted().join(" ");
    let access = if (major, minor) < (3, 5) {
        format!("{:?} {:?}", client.auth_state().await?, client.access().await?)
    } else {
        let status =
            client.auth_status().await?.map_err(|status| client.refused("read the authentication status", &status))?;
        format!("{} {}", status.enabled, status.revision)
    };
    let destinations = shared.settings.copy_to.iter().map(Destination::fingerprint).join(" ");
    Ok(format!("{major}.{minor}\n{members}\n{access}\n{destinations}\n"))
}

fn keep(shared: &Shared, current: &Current, saved: &Saved<'_>, is_first: bool) -> Result<(), Failure> {
    let file = saved.part.file();
    let revision =
        etcd_database::read_revision(file).map_err(|damage| Failure::io("read the snapshot of the member", damage))?;
    let tag = tag(file, revision, current.cluster_id).map_err(|damage| shared.unwritable(damage))?;
    let time =
        saved.time.round(TimestampRound::new().smallest(Unit::Second).mode(RoundMode::Ceil)).unwrap_or(saved.time);
    if is_first {
        fill::fill(shared, current, file, Point { revision, time })?;
    }
    let Current { lineage, timeline, .. } = current.clone();
    let path = saved.part.path();
    let base = TimelineFile {
        tag,
        size: saved.size,
        ..TimelineFile::at(lineage, timeline, TimelineFileKind::Base, Point { revision, time })
    };
    shared.store().put(base, &COMPRESSED, || File::open(path))?;
    {
        let mut state = shared.state();
        (state.traffic, state.progress.bases) = (0, state.progress.bases + 1);
    }
    housekeeping::take_stock(shared).map(drop)
}

/// The tag of the last revision; 0 if that is compacted.
fn tag(file: &File, revision: i64, cluster_id: u64) -> Result<u32, Damage> {
    let mut linker = None::<Linker>;
    changes::since(file, revision, |_, deletes, message| {
        Change::read(deletes, message).map(|change| change.add_to(linker.get_or_insert_default()))
    })?;
    Ok(linker.map_or(0, |linker| linker.finish(cluster_id).tag))
}
