//! What a command works with. Nothing is read, created or asked before a command needs it.

use crate::flags::ClusterFlags;
use crate::host::Host;
use crate::output::{Format, Output};
use crate::scratch::Scratch;
use ansible_protocol::Failure;
use etcd_backup_program::Config;
use etcd_cluster::connection::Connection;
use std::cell::OnceCell;

pub(crate) struct Run {
    pub(crate) output: Output,
    pub(crate) scratch: Scratch,
    pub(crate) flags: ClusterFlags,
    host: OnceCell<Option<Host>>,
    connection: OnceCell<Connection>,
}

impl Run {
    pub(crate) fn new(flags: ClusterFlags, format: Format) -> Self {
        Self {
            output: Output::new(format),
            scratch: Scratch::default(),
            flags,
            host: OnceCell::new(),
            connection: OnceCell::new(),
        }
    }

    fn host(&self) -> Option<&Host> {
        self.host.get_or_init(Host::find).as_ref()
    }

    /// How to reach the cluster. It asks for a password only once.
    pub(crate) fn connection(&self) -> Result<&Connection, Failure> {
        if let Some(connection) = self.connection.get() {
            return Ok(connection);
        }
        let connection = self.flags.connection(self.host().map(|host| &host.connection))?;
        Ok(self.connection.get_or_init(|| connection))
    }

    /// The settings of this host's backups, unless the endpoints are those of another cluster.
    pub(crate) fn own_backups(&self) -> Option<&Config> {
        self.host().filter(|host| self.flags.are_among(&host.connection.endpoints))?.backups.as_ref()
    }
}
