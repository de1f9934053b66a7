//! The host's own member: the options that find it, in all tasks that stop or start it.

use etcd_cluster::connection::{Connection, Session};
use etcd_cluster::view;
use etcd_errors::Failure;
use etcd_facts::{Host, JobMember};
use etcd_host::facts::{self, MemberPaths};
use etcd_host::running::{StartedSettings, StartupFiles};
use etcd_local::datadir::{self, DataDir};
use etcd_os::systemd::Unit;
use serde::Deserialize;
use std::path::PathBuf;

/// The host's own member. The first endpoint of its connection is its own.
#[derive(Clone, Debug, Deserialize)]
pub struct LocalMember {
    #[serde(flatten)]
    pub(super) connection: Connection,
    #[serde(flatten)]
    pub(super) files: StartupFiles,
    pub(super) binary: String,
    /// The host's name in messages.
    pub(super) host: String,
    pub(super) data_dir: PathBuf,
    pub(super) wal_dir: Option<PathBuf>,
    /// Whether it goes down even if the cluster cannot spare it.
    pub(super) force: bool,
}

impl LocalMember {
    /// The member that the settings of a job describe.
    #[must_use]
    pub fn of_job(own: &JobMember, connection: Connection) -> Self {
        Self {
            connection,
            files: StartupFiles::default(),
            binary: own.etcd.clone(),
            host: own.member.clone(),
            data_dir: own.data_dir.clone(),
            wal_dir: own.wal_dir.clone(),
            force: false,
        }
    }

    /// The configuration of the running process.
    pub(super) fn started(&self) -> StartedSettings {
        StartedSettings::read(&self.files)
    }

    /// The client URLs of the host's own member: the configured one, and those that it was started with.
    pub(super) fn own_urls(&self) -> Vec<String> {
        self.connection.endpoints.iter().take(1).cloned().chain(self.started().client_urls).collect()
    }

    /// A session whose endpoints include the URLs that this member was started with.
    #[doc(hidden)] // Public for tests/live.
    pub fn session(&self) -> Result<Session, Failure> {
        Ok(Session::new(&self.connection)?.beside(&self.started().client_urls))
    }

    pub(super) fn data(&self) -> DataDir {
        datadir::observe(&self.data_dir, self.wal_dir.as_deref())
    }

    /// The ID in its data.
    pub(super) fn stored_id(&self) -> Option<u64> {
        self.data().identity().map(|identity| identity.member_id)
    }

    /// The ID that it reports or, if it is down, the one in its data.
    pub(super) async fn id(&self, session: &Session) -> Option<u64> {
        let reported = async {
            let client = session.connect(session.first_endpoint()).await.ok()?;
            view::status(&client).await.ok().map(|(id, _)| id)
        };
        reported.await.or_else(|| self.stored_id())
    }

    /// The facts of its host, which has this unit.
    pub(super) fn observe_host(&self, unit: &Unit) -> Host {
        let Self { data_dir, wal_dir, files: StartupFiles { config_file, runtime_dir, .. }, .. } = self;
        let wanted = MemberPaths { data_dir, wal_dir: wal_dir.as_deref(), config_file, runtime_dir };
        facts::observe(&wanted, unit, etcd_host::supervisor::of_host().supervised())
    }
}
