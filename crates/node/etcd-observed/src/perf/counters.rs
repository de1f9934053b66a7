//! The counters of a member, and what they tell in comparison with earlier ones.

use crate::perf::histogram::{Histogram, read};
use etcd_errors::{Failure, Fault};
use etcd_facts::perf::{Operation, Perf, Timing};
use etcd_os::exposition::samples;

/// The metrics, and the label that tells their histograms apart.
const METRICS: [(Operation, &str, &str); 4] = [
    (Operation::Fsync, "etcd_disk_wal_fsync_duration_seconds", ""),
    (Operation::Commit, "etcd_disk_backend_commit_duration_seconds", ""),
    // Since etcd 3.5.
    (Operation::Apply, "etcd_server_apply_duration_seconds", ""),
    (Operation::RoundTrip, "etcd_network_peer_round_trip_time_seconds", "To"),
];
/// The metrics that identify the member and its process.
const ID: &str = "etcd_server_id";
const STARTED: &str = "process_start_time_seconds";
/// What precedes the time of metrics, as a comment.
const TIME: &str = "# time ";
/// How often a member must have synced its log since the previous counters. With fewer values, the 99th percentile means nothing.
const ENOUGH: u64 = 100;

/// The counters of a member at some time.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Counters {
    /// The second in which they were read.
    time: i64,
    member: String,
    /// When the process started, in seconds since the Unix epoch.
    started: Option<f64>,
    series: Vec<Series>,
}

/// How long an operation took.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Series {
    operation: Operation,
    peer: String,
    histogram: Histogram,
}

/// The metrics that are compared, with the second in which they were read.
pub(crate) fn excerpt(metrics: &str, time: i64) -> String {
    let is_compared = |line: &&str| {
        [ID, STARTED].iter().any(|start| line.starts_with(start))
            || METRICS.iter().any(|(_, name, _)| line.starts_with(name))
    };
    metrics.lines().filter(is_compared).fold(format!("{TIME}{time}\n"), |text, line| text + line + "\n")
}

impl Counters {
    /// Reads what [`excerpt`] returned.
    pub(crate) fn read(metrics: &str) -> Result<Self, Failure> {
        let time = metrics.lines().find_map(|line| line.strip_prefix(TIME)?.parse().ok());
        let series = METRICS.iter().flat_map(|(operation, name, label)| {
            let found = read(metrics, name, label).into_iter();
            found.map(|(peer, histogram)| Series { operation: *operation, peer, histogram })
        });
        let counters = Self {
            time: time.unwrap_or(0),
            member: samples(metrics, ID).find_map(|sample| sample.label("server_id")).unwrap_or_default().into(),
            started: samples(metrics, STARTED).next().map(|sample| sample.value),
            series: series.collect(),
        };
        if counters.syncs() == 0 {
            return Err(Failure::new(Fault::Io, "its metrics do not tell how long it takes to sync its log"));
        }
        Ok(counters)
    }

    /// How often the member has synced its log.
    fn syncs(&self) -> u64 {
        self.series.iter().find(|series| series.operation == Operation::Fsync).map_or(0, |own| own.histogram.count())
    }

    /// How fast the member is now and was before, and whether these counters should replace the previous ones. Those are kept until
    /// there is enough to compare.
    pub(crate) fn compare(&self, previous: Option<&Self>, heartbeat: u64) -> (Perf, bool) {
        let same = previous.filter(|previous| (&previous.member, &previous.started) == (&self.member, &self.started));
        let new = self.syncs().saturating_sub(same.map_or(0, Self::syncs));
        // Without a restart, the values since the start are mostly the previous ones.
        let previous = previous.filter(|_| same.is_none() || new >= ENOUGH);
        let same = same.filter(|_| new >= ENOUGH);
        let timing = |series: &Series| {
            Some(Timing {
                operation: series.operation,
                peer: series.peer.clone(),
                total: series.histogram.latency()?,
                recent: same.and_then(|same| match same.of(series) {
                    Some(earlier) => series.histogram.since(earlier)?.latency(),
                    None => series.histogram.latency(),
                }),
                before: previous.and_then(|previous| previous.of(series)?.latency()),
            })
        };
        let perf = Perf {
            member: self.member.clone(),
            heartbeat: heartbeat * 1000,
            seconds: same.map(|same| self.time.saturating_sub(same.time).try_into().unwrap_or(0)),
            timings: self.series.iter().filter_map(timing).collect(),
        };
        (perf, new >= ENOUGH)
    }

    fn of(&self, wanted: &Series) -> Option<&Histogram> {
        let is_same = |series: &&Series| (series.operation, &series.peer) == (wanted.operation, &wanted.peer);
        self.series.iter().find(is_same).map(|series| &series.histogram)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A member that synced its log this often within 1 ms, and this often within 2 ms.
    fn counters(started: u64, time: i64, fast: u64, slow: u64) -> Counters {
        let metrics = format!(
            "etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"0.001\"}} {fast}\n\
             etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"0.002\"}} {all}\n\
             etcd_disk_wal_fsync_duration_seconds_bucket{{le=\"+Inf\"}} {all}\n\
             etcd_server_id{{server_id=\"a1\"}} 1\nprocess_start_time_seconds {started}\n",
            all = fast + slow
        );
        Counters::read(&excerpt(&metrics, time)).unwrap()
    }

    /// The p99 since the start, since the previous counters and until then.
    fn p99(perf: &Perf) -> (u64, Option<u64>, Option<u64>) {
        let timing = &perf.timings[0];
        let p99 = |latency: &Option<etcd_facts::perf::Latency>| latency.as_ref().map(|latency| latency.p99);
        (timing.total.p99, p99(&timing.recent), p99(&timing.before))
    }

    #[test]
    fn the_time_since_the_previous_counters_is_told_apart() {
        let (first, is_newer) = counters(1, 100, 1000, 0).compare(None, 100);
        assert_eq!((p99(&first), first.seconds, is_newer), ((990, None, None), None, true));
        assert_eq!((first.member.as_str(), first.heartbeat), ("a1", 100_000));
        let previous = counters(1, 100, 1000, 0);
        let (second, is_newer) = counters(1, 160, 1000, 1000).compare(Some(&previous), 100);
        assert_eq!((p99(&second), second.seconds, is_newer), ((1980, Some(1990), Some(990)), Some(60), true));
    }

    #[test]
    fn a_few_values_do_not_replace_the_previous_counters() {
        let previous = counters(1, 100, 1000, 0);
        let (perf, is_newer) = counters(1, 160, 1000, 99).compare(Some(&previous), 100);
        assert_eq!((p99(&perf), perf.seconds, is_newer), ((1888, None, None), None, false));
    }

    #[test]
    fn a_restarted_member_is_compared_with_its_previous_process() {
        let previous = counters(1, 100, 1000, 0);
        // It may have counted further than the previous one.
        let (perf, is_newer) = counters(2, 160, 0, 2000).compare(Some(&previous), 100);
        assert_eq!((p99(&perf), perf.seconds, is_newer), ((1990, None, Some(990)), None, true));
    }
}
