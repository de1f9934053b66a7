//! Single operations of a maintenance, for the autopilot, which observes the cluster again after each. They have the same guards.

use super::apply::{DatabaseSizes, Maintenance};
use super::metrics::Metrics;
use super::plan::{Alarm, Operations};
use super::recount;
use etcd_cluster::connection::Session;
use etcd_cluster::view::{self, MemberView};
use etcd_errors::Failure;
use etcd_facts::{AlarmKind, Space, hex};
use etcd_os::wait::Wait;
use std::path::Path;
use std::time::Duration;

/// How long a member may take to follow the leader's compaction.
const COMPACTION_LAG: Duration = Duration::from_secs(10);

/// Compacts at the newest safe revision that is not after `limit`, and returns it. Then waits until the members report that they use
/// fewer than `expected_in_use` bytes, so that other hosts see what a defragmentation would release.
pub async fn compact(session: &Session, limit: i64, expected_in_use: i64) -> Result<Option<i64>, Failure> {
    let nothing = Operations::default();
    let mut work = Maintenance::begin(session, &nothing).await?;
    work.compact(limit).await?;

    if work.done.compacted.is_some() {
        for member in work.view.members.iter().filter(|member| member.health.is_healthy()) {
            let is_counted = async || has_shrunk(session, member, expected_in_use).await.unwrap_or(true);
            Wait::timeout(COMPACTION_LAG).every(Duration::from_millis(300)).until(is_counted, |is_so| *is_so).await;
        }
    }
    Ok(work.done.compacted)
}

/// A recount reads the whole database, so it is left out if writes have caused one.
async fn has_shrunk(session: &Session, member: &MemberView, bytes: i64) -> Result<bool, Failure> {
    let client = session.connect(member.reached_at().first().map_or("", String::as_str)).await?;
    Ok(view::status(&client).await?.1.db_size_in_use < bytes
        || recount::status(session, member).await?.db_size_in_use < bytes)
}

/// Defragments one member, and returns its size before and after. `space` is that of its disk, if it is known. Unless the cluster has
/// `NOSPACE`, it is refused during a backup, an upgrade or another alarm.
pub async fn defragment(
    session: &Session,
    id: u64,
    space: Option<Space>,
    has_no_space: bool,
) -> Result<Option<(i64, i64)>, Failure> {
    let requested = Operations {
        defragment: true,
        space: [(hex(id), space)].into(),
        disarm: Vec::from_iter(has_no_space.then_some(Alarm::Nospace)),
        ..Operations::default()
    };
    let mut work = Maintenance::begin(session, &requested).await?;
    work.needs_lock = !has_no_space;
    Box::pin(work.defragment(id, false)).await?;
    Ok(work.done.sizes.first().and_then(|sizes| Some((sizes.before, sizes.after?))))
}

/// Whether more of the member's database is unused than this percentage, and at least that many bytes.
#[must_use]
pub fn is_fragmented(member: &MemberView, unused_above: u64, unused_bytes: u64) -> bool {
    super::plan::needs_defragmentation(member, unused_above, unused_bytes)
}

/// Writes the metrics of a scheduled defragmentation, from what [`defragment`] has returned.
pub fn export(
    directory: &Path,
    cluster: &str,
    member: &str,
    result: &Result<Option<(i64, i64)>, Failure>,
) -> Result<(), Failure> {
    let metrics =
        Metrics { metrics_dir: Some(directory.to_owned()), cluster: cluster.to_owned(), member: member.to_owned() };
    let sizes = result.iter().flatten().map(|&(before, after)| DatabaseSizes {
        id: String::new(),
        name: member.to_owned(),
        before,
        after: Some(after),
    });
    let sizes = Vec::from_iter(sizes);
    metrics.write(result.as_ref().map(|_| sizes.as_slice()))
}

/// Disarms an alarm. `NOSPACE` stays while a database has reached its quota.
pub async fn disarm(session: &Session, kind: AlarmKind) -> Result<(), Failure> {
    let alarm = if kind == AlarmKind::NoSpace { Alarm::Nospace } else { Alarm::Corrupt };
    let requested = Operations { disarm: vec![alarm], ..Operations::default() };
    Box::pin(Maintenance::begin(session, &requested).await?.disarm()).await
}
