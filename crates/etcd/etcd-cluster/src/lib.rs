//! The communication with etcd: connections, logins, cluster views, membership rules, the lock, and keys.
//!
//! It changes no host, and writes no key that has changed since it was read.

/// Alarms, parsed from a member's status.
pub mod alarms;
/// The gRPC channel.
mod channel;
/// The keys of this collection, and claims.
pub mod claim;
/// A client for one member.
pub mod client;
/// The connection options that modules share.
pub mod connection;
/// The preparation of a cluster for an older version.
pub mod downgrade;
/// Classification of errors.
mod errors;
/// Rules that protect the quorum.
pub mod guard;
/// Reading and writing keys.
pub mod keyspace;
/// The leader, and transfers of the leadership.
pub mod leader;
/// Writing to a cluster, to measure how fast it is.
pub mod load;
/// The lock, with which only one member of a cluster goes down at a time.
pub mod lock;
/// Rules for membership changes.
pub mod membership;
/// Validation of passwords.
pub mod password;
/// The quotas of databases.
pub mod quota;
/// Clusters in which no password may be set, because of their members' releases.
pub mod series;
/// Streaming a snapshot from a member.
pub mod snapshot;
/// Unix sockets.
mod socket;
/// The TLS configuration of a session.
mod tls;
/// The view of a cluster, as reported by its members.
pub mod view;

pub use errors::is_compacted;

use etcd_errors::{Failure, Fault};
use std::time::Duration;
use tokio::time::{Interval, MissedTickBehavior};

/// Runs a future on the current thread.
pub fn block_on<T>(future: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| Failure::new(Fault::Io, format!("cannot start the network runtime: {error}")))?
        .block_on(future)
}

/// The pace of work that is repeated. The first tick is at once, and a slow round causes no burst of ticks.
#[must_use]
pub fn polling(period: Duration) -> Interval {
    let mut poll = tokio::time::interval(period);
    poll.set_missed_tick_behavior(MissedTickBehavior::Delay);
    poll
}
