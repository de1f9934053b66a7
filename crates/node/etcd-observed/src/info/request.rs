//! What to observe on a host and in its cluster.

use etcd_cluster::connection::Connection;
use etcd_facts::{Jobs, RESTORE_RECORD};
use etcd_host::running::{DATA_DIR, StartupFiles};
use etcd_local::datadir::{self, DataDir};
use etcd_pki::defaults::CERT_FILE;
use secrecy::SecretString;
use serde::Deserialize;
use std::path::PathBuf;

/// The default unit of a member.
pub const UNIT: &str = "etcd";
/// The default name of its executable.
pub const BINARY: &str = "etcd";
/// The default directory in which the backup job records its runs.
pub const BACKUP_STATUS_DIR: &str = "/var/lib/etcd-backup";

/// What to observe.
#[derive(Debug, Default, Deserialize)]
pub struct InfoRequest {
    /// The connection, with the host's own member as its first endpoint.
    #[serde(flatten)]
    pub connection: Connection,
    /// The member's unit.
    pub unit: String,
    /// The name or path of etcd.
    pub binary: String,
    /// The data directory.
    pub data_dir: PathBuf,
    /// The directory of the write-ahead log, if it is a separate one.
    pub wal_dir: Option<PathBuf>,
    /// The files that the member is started with.
    #[serde(flatten)]
    pub files: StartupFiles,
    /// The member's certificate.
    pub cert_file: PathBuf,
    /// URLs to probe if the host has no data.
    pub probe: Vec<String>,
    /// Whether to query the cluster.
    pub cluster: bool,
    /// Whether to query the cluster anyway if the host has no data.
    pub cluster_without_data: bool,
    /// Whether to compare the members' data.
    pub hash: bool,
    /// Whether to compare the members' data if this member leads, without holding up writes.
    pub compare: bool,
    /// Where a comparison may save snapshots.
    pub hash_dirs: Vec<PathBuf>,
    /// The directories whose free space is reported.
    pub snapshot_dirs: Vec<PathBuf>,
    /// The revision at which to count the keys.
    pub contents_at: Option<i64>,
    /// The record of a restore.
    pub restore_file: PathBuf,
    /// Where the backup job records its runs.
    pub backup_status_dir: PathBuf,
    /// Whether to report the end of the write-ahead log.
    pub log: bool,
    /// Whether to check all data of a member that is down.
    pub examine: bool,
    /// The log entry after which writes are counted.
    pub writes_after: Option<u64>,
    /// Whether to report the timers of jobs.
    pub timers: bool,
    /// Whether to report the cluster's clients.
    pub usage: bool,
    /// Whether to report the clients of a cluster without authentication.
    #[serde(skip)]
    pub usage_if_open: bool,
    /// Whether to check the logins on the host's member.
    pub logins: bool,
    /// The password to try if `logins` is set and the cluster rejects that of the connection.
    #[serde(skip)]
    pub previous_password: Option<SecretString>,
    /// The host's file with root's password.
    pub password_file: Option<PathBuf>,
    /// The desired jobs.
    pub jobs: Option<Jobs>,
    /// Whether to wait while another run holds the cluster's lock.
    pub wait: bool,
}

impl InfoRequest {
    /// Observes a member with the default paths, and its cluster, without the checks that cost more.
    #[must_use]
    pub fn new(connection: Connection) -> Self {
        Self {
            connection,
            unit: UNIT.into(),
            binary: BINARY.into(),
            data_dir: DATA_DIR.into(),
            cert_file: CERT_FILE.into(),
            cluster: true,
            restore_file: RESTORE_RECORD.into(),
            backup_status_dir: BACKUP_STATUS_DIR.into(),
            ..Self::default()
        }
    }

    /// The connection to the host's own member, which may still listen on the URLs that it was started with.
    #[must_use]
    pub fn own_connection(&self, client_urls: &[String]) -> Connection {
        let endpoints = self.connection.endpoints.iter().take(1).chain(client_urls).cloned().collect();
        Connection { endpoints, ..self.connection.clone() }
    }

    pub(super) fn data(&self) -> DataDir {
        datadir::observe(&self.data_dir, self.wal_dir.as_deref())
    }
}
