//! The writes of a running cluster, as they happen.

use crate::changes::{ChangeCollector, TimedRevision, WriteCollector};
use etcd_cluster::block_on;
use etcd_cluster::client::watch::WatchMessage;
use etcd_cluster::connection::Connection;
use etcd_cluster::keyspace::LiveKeyspace;
use etcd_database::key_value;
use etcd_errors::{Failure, Fault};
use etcd_facts::changes::{Interval, Query};
use etcd_facts::clock;
use etcd_facts::writes::{Fullness, Writes};
use std::ops::ControlFlow;
use std::time::Duration;
use tokio::time::{Instant, timeout_at};

/// Watches all keys, and reports the writes of each `interval` until `report` has enough. The fullness is `None` if the member does not
/// tell it.
///
/// # Errors
///
/// If the user may not read all keys, or the member stops serving.
pub fn watch(
    connection: &Connection,
    query: &Query,
    interval: Duration,
    mut report: impl FnMut(Writes, Option<Fullness>) -> Result<ControlFlow<()>, Failure>,
) -> Result<(), Failure> {
    block_on(Box::pin(async {
        let live = LiveKeyspace::connect(connection).await?;
        let mut watch = live.client().watch_all(live.revision(b"/").await? + 1).await?;
        let mut earliest = clock::now().as_millisecond();
        loop {
            let (mut collector, end) = (WriteCollector::new(query)?, Instant::now() + interval);
            // Under load, there is always more to receive.
            while Instant::now() < end && timeout_at(end, watch.receive()).await.ok().transpose()?.is_some() {
                while let Some(message) = watch.arrived()? {
                    count(&mut collector, &message)?;
                }
            }
            let period = Interval { earliest, latest: clock::now().as_millisecond() };
            earliest = period.latest;

            // A member that is cut off sends no event, like one whose cluster is idle.
            live.revision(b"/").await?;
            let writes = Writes { period: Some(period), ..collector.finish().writes };
            if report(writes, fullness(&live).await)?.is_break() {
                return Ok(());
            }
        }
    }))
}

fn count(collector: &mut WriteCollector<'_>, message: &WatchMessage) -> Result<(), Failure> {
    match message {
        WatchMessage::Event(event) => {
            let found = key_value(&event.message).map_err(|damage| Failure::io("watch the keys", damage))?;
            if event.deletes {
                collector.delete(TimedRevision::default(), found.key);
            } else {
                collector.put(TimedRevision::default(), &found);
            }
        }
        WatchMessage::End(summary) if summary.canceled => {
            let msg = match summary.compact_revision {
                0 => format!("cannot watch all keys ({}): use a login that may read them all", summary.cancel_reason),
                _ => "the watch has fallen behind a compaction: run this again".to_owned(),
            };
            return Err(Failure::new(Fault::Io, msg));
        }
        WatchMessage::End(_) => {}
    }
    Ok(())
}

async fn fullness(live: &LiveKeyspace) -> Option<Fullness> {
    let client = live.client();
    let quota = client.quota().await.ok().filter(|quota| *quota > 0)?;
    let status = client.status().await.ok()?;
    let refuses_writes = status.errors().iter().any(|error| error.contains("NOSPACE"));
    Some(Fullness { in_use: status.raft_used_db_size().unsigned_abs(), quota, refuses_writes })
}
