//! What a recorder is started with.

use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_stores::{Credentials, Destination};
use std::path::PathBuf;
use std::time::Duration;

/// What stays the same while a recorder runs.
#[derive(Debug, PartialEq, Eq)]
pub struct RecorderSettings {
    /// The cluster's name.
    pub cluster: String,
    /// The member's name.
    pub member: String,
    /// The directory of the member's snapshots.
    pub dir: PathBuf,
    /// The destinations.
    pub copy_to: Vec<Destination>,
    /// The window.
    pub keep: Duration,
    /// The time limit for saving or copying a base.
    pub timeout: Duration,
    /// How long backups wait for the leader. The slow rhythms of a recorder are multiples of it.
    pub grace: Duration,
}

/// What is read again for each connection.
pub trait Secrets: Send + Sync {
    /// How to reach the cluster. The first endpoint is that of the member.
    ///
    /// # Errors
    ///
    /// If a file cannot be read.
    fn connection(&self) -> Result<Connection, Failure>;

    /// The keys that a destination may need.
    ///
    /// # Errors
    ///
    /// If a file cannot be read.
    fn credentials(&self, destination: &Destination) -> Result<Vec<Credentials>, Failure>;
}
