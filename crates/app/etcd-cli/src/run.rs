//! What a command works with. Nothing is created or asked before a command needs it.

use crate::flags::{ClusterFlags, OtherClusterFlags};
use crate::host::Host;
use crate::output::{Format, Output};
use crate::scratch::Scratch;
use etcd_backup_program::Config;
use etcd_cluster::connection::Connection;
use etcd_errors::{Code, ErrorKind, Failure};
use etcd_sources::ClusterSource;
use std::cell::{Cell, OnceCell};
use std::path::PathBuf;

pub(crate) struct Run {
    pub(crate) output: Output,
    pub(crate) scratch: Scratch,
    pub(crate) flags: ClusterFlags,
    /// The flags that a suggested command repeats, each after a blank.
    pub(crate) same_flags: String,
    /// The data directory whose database is read.
    pub(crate) data_dir: OnceCell<PathBuf>,
    /// Whether a source is another cluster.
    has_other_cluster: Cell<bool>,
    host: Option<Host>,
    connection: OnceCell<Connection>,
    serving: OnceCell<Option<Connection>>,
}

impl Run {
    pub(crate) fn new(flags: ClusterFlags, format: Format, host: Option<Host>, same_flags: String) -> Self {
        Self {
            output: Output::new(format),
            scratch: Scratch::default(),
            flags,
            same_flags,
            data_dir: OnceCell::new(),
            has_other_cluster: Cell::new(false),
            host,
            connection: OnceCell::new(),
            serving: OnceCell::new(),
        }
    }

    /// What follows the message of a failure.
    pub(crate) fn advice(&self, failure: &Failure) -> &'static str {
        if self.has_other_cluster.get() && matches!(failure.kind, ErrorKind::Auth | ErrorKind::Tls) {
            return "; for the cluster that is the source, the flags are --from-user, --from-cacert, --from-cert and --from-key";
        }
        let is_damaged = self.data_dir.get().is_some() && failure.code == Some(Code::InvalidSnapshot);
        if is_damaged { "; the command salvage makes a snapshot of what is left" } else { self.scratch.advice(failure) }
    }

    /// How to reach the cluster. It asks for a password only once.
    pub(crate) fn connection(&self) -> Result<&Connection, Failure> {
        if let Some(connection) = self.connection.get() {
            return Ok(connection);
        }
        let connection = self.flags.connection(self.host.as_ref().map(|host| &host.connection))?;
        Ok(self.connection.get_or_init(|| connection))
    }

    /// How to reach a cluster that is a source.
    pub(crate) fn connection_to(&self, urls: &str, flags: &OtherClusterFlags) -> Result<Connection, Failure> {
        self.has_other_cluster.set(true);
        self.flags.connection_to(urls, flags, self.host.as_ref().map(|host| &host.connection))
    }

    /// The connection for reading. `None` if no endpoint has a leader.
    pub(crate) fn serving(&self) -> Result<Option<&Connection>, Failure> {
        if let Some(serving) = self.serving.get() {
            return Ok(serving.as_ref());
        }
        let serving = ClusterSource::serving_first(self.connection()?)?;
        Ok(self.serving.get_or_init(|| serving).as_ref())
    }

    /// The settings of this host's backups, unless the endpoints are those of another cluster.
    pub(crate) fn own_backups(&self) -> Option<&Config> {
        self.own_host()?.backups.as_ref()
    }

    /// The settings of this host, unless the endpoints are those of another cluster.
    pub(crate) fn own_host(&self) -> Option<&Host> {
        self.host.as_ref().filter(|host| self.flags.are_among(&host.connection.endpoints))
    }
}
