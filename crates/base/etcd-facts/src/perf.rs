//! How fast a member and its cluster are, as `etcd_perf` measures it. All times are in microseconds.

use serde::{Deserialize, Serialize};

/// How fast a member is, by its own metrics.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Perf {
    /// The member ID.
    pub member: String,
    /// The time between the leader's heartbeats.
    pub heartbeat: u64,
    /// The seconds since the previous measurement. `None` if there was none, or the member has restarted or hardly written since.
    pub seconds: Option<u64>,
    /// What it does, and how long that takes.
    pub timings: Vec<Timing>,
}

/// What a member does.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Operation {
    /// It syncs the write-ahead log.
    Fsync,
    /// It commits changes to the database.
    Commit,
    /// It applies a request.
    Apply,
    /// It exchanges a message with a peer.
    RoundTrip,
}

/// How long an operation takes.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Timing {
    /// The operation.
    pub operation: Operation,
    /// The member ID of the peer in a round trip; otherwise empty.
    pub peer: String,
    /// Since the member's start.
    pub total: Latency,
    /// Since the previous measurement. `None` under the same conditions as [`Perf::seconds`].
    pub recent: Option<Latency>,
    /// From the member's start to the previous measurement.
    pub before: Option<Latency>,
}

impl Timing {
    /// The newest values.
    #[must_use]
    pub fn current(&self) -> &Latency {
        self.recent.as_ref().unwrap_or(&self.total)
    }
}

/// The distribution of a time.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Latency {
    /// How often it was measured.
    pub count: u64,
    /// Half of them took no longer.
    pub p50: u64,
    /// 99 % of them took no longer.
    pub p99: u64,
}

/// How fast a cluster wrote.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Load {
    /// The number of completed writes.
    pub writes: u64,
    /// The completed writes per second.
    pub per_second: u64,
    /// Half of them took no longer.
    pub p50: u64,
    /// 99 % of them took no longer.
    pub p99: u64,
    /// The longest one.
    pub longest: u64,
    /// Why it stopped early, or did not begin.
    pub stopped: Option<String>,
}
