//! Measures how fast a cluster is: reads a member's metrics, or writes to a healthy cluster for some seconds, and stops as soon as it
//! suffers.
//!
//! The public functions wait for their result, so that their futures are compiled once and not in each crate that calls them.

use crate::client::MemberClient;
use crate::connection::Session;
use crate::view::{self, ClusterView, EndpointStatus, MemberView};
use crate::{alarms, block_on, claim, leader};
use etcd_client::Txn;
use etcd_errors::{Command, Failure, Playbook, Refusal, refusal, refused};
use etcd_facts::perf::Load;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::time::{Instant, MissedTickBehavior};

/// The maximum duration in seconds.
const MAX_SECONDS: u64 = 60;
/// The length of each value in bytes.
const VALUE_BYTES: usize = 1024;
/// What a write takes of the database, with its key and partly filled pages.
const BYTES_PER_WRITE: u64 = 2048;
/// A cluster suffers if more than 1 % of the writes take longer.
const SLOW_WRITE: Duration = Duration::from_secs(1);
/// How long to wait for a write.
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);
/// How often to check the cluster.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// How much to write, as in `etcdctl check perf`.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum LoadSize {
    /// 150 writes per second from 50 clients.
    S,
    /// 1000 writes per second from 200 clients.
    M,
    /// 8000 writes per second from 500 clients.
    L,
    /// 15000 writes per second from 1000 clients.
    Xl,
}

impl LoadSize {
    /// The number of clients, and how much all of them write in a second.
    fn rate(self) -> (u32, u32) {
        match self {
            Self::S => (50, 150),
            Self::M => (200, 1000),
            Self::L => (500, 8000),
            Self::Xl => (1000, 15000),
        }
    }
}

/// The metrics of the first endpoint's member.
///
/// # Errors
///
/// Fails if the member does not answer.
pub fn metrics(session: &Session) -> Result<String, Failure> {
    block_on(async { session.connect_briefly(session.first_endpoint()).await?.metrics().await })
}

/// Writes to the cluster. Returns `None` if the first endpoint's member does not lead it: only one host has to write, and that is the
/// closest one. `free` is how many bytes are free for its data. Why nothing was written is part of the result.
#[must_use]
pub fn write(session: &Session, size: LoadSize, seconds: u64, free: u64) -> Option<Load> {
    let seconds = seconds.clamp(1, MAX_SECONDS);
    let session = session.with_deadline(Instant::now() + Duration::from_secs(seconds + 30));
    let written = block_on(write_for(&session, size, seconds, free));
    written.unwrap_or_else(|failure| Some(Load { stopped: Some(failure.msg), ..Load::default() }))
}

async fn write_for(session: &Session, size: LoadSize, seconds: u64, free: u64) -> Result<Option<Load>, Failure> {
    let client = session.connect(session.first_endpoint()).await?;
    let (id, status) = view::status(&client).await?;
    if status.leader != id && status.leader != 0 {
        return Ok(None);
    }
    let led = Box::pin(leader::find(session)).await?;
    let (clients, rate) = size.rate();
    let bytes = u64::from(rate) * seconds * BYTES_PER_WRITE;
    if let Some(problem) = problem(&led.view, client.quota().await?, bytes) {
        return Err(problem.into());
    }
    // The log takes as much again.
    if free < 4 * bytes {
        return Err(refused!(LoadUnsafe, less = smallest_load();
            "only {} MB are free on the disk of its leader, and etcd stops when a disk is full: write less with {less}",
            free / 1_000_000));
    }

    // The lease is not renewed, so the keys are deleted soon after an interruption.
    let lasts = Duration::from_secs(seconds + 10);
    let key = format!("{}perf", claim::PREFIX);
    let claimed = claim::claim(&client, "begin to write", lasts, (&key, String::new()), &[(&key, 0)]).await?;
    let Some(claim) = claimed else {
        return Err(refused!(OtherRun; "another run is writing to it: wait a minute, and run it again"));
    };
    let (sender, written) = unbounded_channel();
    let period = Duration::from_secs(1) * clients / rate;
    for number in 0..clients {
        // Each client has one key, so that all are deleted at once without a pause.
        let put = claim::put_if(&format!("{key}/{number}"), &"x".repeat(VALUE_BYTES), claim.lease, &[]);
        let first = Instant::now() + period * number / clients;
        tokio::spawn(write_often(client.clone(), put, first, period, sender.clone()));
    }

    let load = measure(&client, &status, written, seconds).await;
    // Otherwise, the lease expires.
    let _ = claim::give_back(&client, claim.lease).await;
    Ok(Some(load))
}

/// Collects the times of the writes until the time is over, or the cluster suffers.
async fn measure(
    client: &MemberClient,
    status: &view::EndpointStatus,
    mut written: UnboundedReceiver<Result<Duration, Failure>>,
    seconds: u64,
) -> Load {
    let begun = Instant::now();
    let end = tokio::time::sleep(Duration::from_secs(seconds));
    tokio::pin!(end);
    let mut checks = crate::polling(CHECK_INTERVAL);
    let mut times = Times::default();

    let stopped = loop {
        tokio::select! {
            Some(time) = written.recv() => match time {
                Ok(time) => {
                    times.add(time);
                    if times.slow * 100 > times.count.max(100) {
                        break Some(format!("{} of {} writes took longer than a second", times.slow, times.count));
                    }
                }
                Err(failure) => break Some(failure.msg),
            },
            _ = checks.tick() => if let Some(trouble) = trouble(client, status).await {
                break Some(trouble);
            },
            () = &mut end => break None,
        }
    };

    let elapsed = begun.elapsed();
    while let Ok(Ok(time)) = written.try_recv() {
        times.add(time);
    }
    times.summary(elapsed, stopped)
}

/// Writes in this period, and reports how long each write took, until nobody listens. A later write fails, because its lease has ended.
async fn write_often(
    client: MemberClient,
    put: Txn,
    first: Instant,
    period: Duration,
    results: UnboundedSender<Result<Duration, Failure>>,
) {
    let mut turns = tokio::time::interval_at(first, period);
    turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        turns.tick().await;
        let begun = Instant::now();
        let written = claim::decide(&client.with_deadline(begun + WRITE_TIMEOUT), "write a key", &put).await;
        if results.send(written.map(|_| begun.elapsed())).is_err() {
            return;
        }
    }
}

/// Why a cluster does not get a load that takes this many bytes of its database.
fn problem(view: &ClusterView, quota: u64, bytes: u64) -> Option<Refusal> {
    if view.leader.is_none() {
        return Some(refusal!(NoLeader, "", recover = Playbook::Recover;
            "it has no leader: run {recover} to find the cause"));
    }
    if let Some(member) = view.members.iter().find(|member| !member.health.is_healthy()) {
        return Some(refusal!(LoadUnsafe, "", status = Playbook::Status;
            "{} does not serve: bring it back first; {status} says how", member.label()));
    }
    if let Some(alarm) = view.alarms().first() {
        return Some(refusal!(Alarm, "", recover = Playbook::Recover;
            "it has the alarm {}: end it first with {recover}", alarm.kind));
    }
    let size = |member: &MemberView| u64::try_from(member.status.as_ref()?.db_size).ok();
    let full = view.members.iter().filter_map(size).max().unwrap_or(0) + bytes;
    (quota > 0 && full > quota / 2).then(|| {
        refusal!(LoadUnsafe, "", less = smallest_load(), maintain = Playbook::Maintain;
            "its database would take {} % of its quota, and more than half is refused: write less with {less}, or \
             defragment it first with {maintain}", full.saturating_mul(100) / quota)
    })
}

fn smallest_load() -> Command {
    Command::again().set("etcd_perf_load", "s")
}

/// Why the load has to stop.
async fn trouble(client: &MemberClient, before: &EndpointStatus) -> Option<String> {
    match view::status(&client.with_deadline(Instant::now() + WRITE_TIMEOUT)).await {
        Err(failure) => Some(failure.msg),
        Ok((_, now)) if (now.leader, now.raft_term) != (before.leader, before.raft_term) => {
            Some("the leader has changed".to_owned())
        }
        Ok((_, now)) => alarms::among(&now.errors).first().map(|alarm| format!("the alarm {} was raised", alarm.kind)),
    }
}

/// How long writes took.
#[derive(Default)]
struct Times {
    /// How many took this many microseconds.
    counts: BTreeMap<u64, u64>,
    count: u64,
    slow: u64,
}

impl Times {
    fn add(&mut self, time: Duration) {
        *self.counts.entry(u64::try_from(time.as_micros()).unwrap_or(u64::MAX)).or_default() += 1;
        self.count += 1;
        self.slow += u64::from(time > SLOW_WRITE);
    }

    /// The time that this percentage of the writes did not exceed.
    fn percentile(&self, percent: u64) -> u64 {
        let mut below = 0;
        let is_reached = |(_, count): &(&u64, &u64)| {
            below += *count;
            below * 100 >= self.count * percent
        };
        self.counts.iter().find(is_reached).map_or(0, |(time, _)| *time)
    }

    fn summary(&self, elapsed: Duration, stopped: Option<String>) -> Load {
        Load {
            writes: self.count,
            per_second: self.count * 1000 / u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX).max(1),
            p50: self.percentile(50),
            p99: self.percentile(99),
            longest: self.percentile(100),
            stopped,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::Health;
    use test_case::test_case;

    const MB: u64 = 1_000_000;

    /// A cluster with one member, whose database has 10 MB.
    fn view(leader: Option<u64>, health: Health, error: &str) -> ClusterView {
        let status =
            EndpointStatus { db_size: 10_000_000, errors: vec![error.to_owned()], ..EndpointStatus::default() };
        let member = MemberView {
            id: 1,
            name: "etcd-1".into(),
            peer_urls: Vec::new(),
            client_urls: Vec::new(),
            is_learner: false,
            health,
            status: Some(status),
        };
        ClusterView { id: 1, members: vec![member], leader, auth: None, endpoint: String::new() }
    }

    #[test_case(&view(Some(1), Health::Healthy, ""), 100 * MB, None; "a healthy cluster")]
    #[test_case(&view(Some(1), Health::Healthy, ""), 0, None; "no quota")]
    #[test_case(&view(None, Health::Healthy, ""), 100 * MB, Some("no leader"); "no leader")]
    #[test_case(&view(Some(1), Health::Unstarted, ""), 100 * MB, Some("etcd-1 (1) does not serve"); "a member is down")]
    #[test_case(&view(Some(1), Health::Healthy, "memberID:1 alarm:NOSPACE"), 100 * MB, Some("the alarm NOSPACE"); "an alarm")]
    #[test_case(&view(Some(1), Health::Healthy, ""), 50 * MB, Some("60 % of its quota"); "a small quota")]
    fn only_healthy_clusters_get_a_load(view: &ClusterView, quota: u64, wanted: Option<&str>) {
        let problem = problem(view, quota, 20 * MB);
        assert!(
            problem.is_some() == wanted.is_some()
                && problem.iter().all(|problem| problem.message.contains(wanted.unwrap()))
        );
    }

    #[test]
    fn writes_are_summed_up() {
        let mut times = Times::default();
        (1..=200).rev().for_each(|time| times.add(Duration::from_micros(time)));
        let load = times.summary(Duration::from_secs(2), None);
        assert_eq!((load.writes, load.per_second, load.p50, load.p99, load.longest), (200, 100, 100, 198, 200));
        assert_eq!(Times::default().summary(Duration::ZERO, None), Load::default());
    }
}
