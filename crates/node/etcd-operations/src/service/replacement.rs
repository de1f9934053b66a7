//! Replaces the host's member with a new one, which gets its data from the others. The old data is renamed, and kept.
//!
//! Each step follows from the member list and the data directory, so a second call finishes one that was killed. The configuration
//! never changes. Until the new data is complete, a boot does not start etcd: our unit refuses for the record of the old member, and the
//! supervisor of another installer's member keeps that stopped. The caller starts the host's own clients of the member afterwards.

use super::local::LocalMember;
use super::params::{Service, ServiceParams};
use super::{converge, guard, join};
use crate::data;
use crate::member::rejoining::Rejoining;
use crate::restore::tool::Tool;
use etcd_cluster::connection::Session;
use etcd_cluster::lock::{Acquired, Lock};
use etcd_cluster::membership::address::same_urls;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_cluster::{block_on, leader};
use etcd_errors::{Failure, refused};
use etcd_facts::{Context, hex};
use etcd_host::own;
use etcd_host::supervisor::{Exit, Supervisor};
use etcd_local::disk;
use etcd_os::files::{unread, unwritten};
use serde::{Deserialize, Serialize};
use std::os::unix::fs::{MetadataExt, chown};
use std::path::PathBuf;

/// A replacement, with what only the old member shows. The caller stores it before the first change.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct MemberReplacement {
    /// The ID of the cluster.
    pub cluster_id: u64,
    /// The ID of the old member.
    pub member_id: u64,
    name: String,
    peer_urls: Vec<String>,
    /// The user and the group of the data.
    owner: (u32, u32),
    /// Where the old data is, once it is renamed.
    pub kept_in: Option<PathBuf>,
}

impl MemberReplacement {
    /// The replacement of this member of the cluster, which is the host's.
    pub fn of(local: &LocalMember, view: &ClusterView, member: &MemberView) -> Result<Self, Failure> {
        let data = local.data_dir.metadata().map_err(|error| unread(&local.data_dir, error))?;
        Ok(Self {
            cluster_id: view.id,
            member_id: member.id,
            name: member.name.clone(),
            peer_urls: member.peer_urls.clone(),
            owner: (data.uid(), data.gid()),
            kept_in: None,
        })
    }

    /// Whether a new member votes in the place of the old one.
    #[must_use]
    pub fn is_done(&self, view: &ClusterView) -> bool {
        self.listed(view).is_some_and(|member| member.id != self.member_id && member.is_voter())
    }

    /// Whether all members serve, apart from the one that is replaced.
    #[must_use]
    pub fn has_healthy_peers(&self, view: &ClusterView) -> bool {
        view.members.iter().all(|member| member.health.is_healthy() || same_urls(&member.peer_urls, &self.peer_urls))
    }

    /// Whether the old member is still in the member list.
    #[must_use]
    pub fn has_old_member(&self, view: &ClusterView) -> bool {
        view.member(self.member_id).is_some()
    }

    /// Takes the steps that remain, and holds the cluster's lock meanwhile. `store` gets this replacement after the last check, when it
    /// may refuse, and again once the data is renamed.
    pub fn run(
        &mut self,
        local: &LocalMember,
        mut store: impl FnMut(&Self) -> Result<(), Failure>,
    ) -> Result<(), Failure> {
        let supervisor = etcd_host::supervisor::of_data(&local.data_dir);
        let mut session = local.session()?;
        let lock = match block_on(guard::lock(local, "replacement", &mut session))? {
            Acquired::Held(lock) => Some(lock),
            // With the alarm CORRUPT, the cluster accepts no claim.
            Acquired::Unavailable { serves: true, .. } => None,
            Acquired::Unavailable { reason, .. } => return Err(reason),
        };

        let view = block_on(Box::pin(leader::find(&session)))?.view;
        self.check(&view)?;
        if self.is_done(&view) {
            return Ok(());
        }
        let listed = self.listed(&view);
        let has_new_data =
            listed.is_some_and(|member| member.id != self.member_id && local.stored_id() == Some(member.id));

        if let Some(member) = listed.filter(|member| member.health.is_healthy()) {
            block_on(Box::pin(leader::hand_over(&session, &view, member.id)))?;
        }
        lock.as_ref().map_or(Ok(()), Lock::check_lease)?;
        store(self)?;

        block_on(supervisor.stop(Exit::Rolling))?;
        supervisor.stop_local_clients()?;
        supervisor.reset_failure()?;
        if !has_new_data {
            self.give_up_data(local, &session, listed)?;
            store(self)?;
        }
        // Also with new data, because a kill may have left that incomplete, or too large.
        self.get_new_data(local, &session, supervisor.as_ref())?;
        self.shrink(local, &view, supervisor.as_ref())?;

        start(local, supervisor.as_ref())?;
        block_on(Box::pin(self.rejoining(&local.session()?).promote()))
    }

    fn listed<'a>(&self, view: &'a ClusterView) -> Option<&'a MemberView> {
        view.members.iter().find(|member| same_urls(&member.peer_urls, &self.peer_urls))
    }

    /// The cluster may have changed while this process waited for the lock.
    fn check(&self, view: &ClusterView) -> Result<(), Failure> {
        if view.id != self.cluster_id {
            return Err(refused!(MemberMismatch; "the endpoints now lead to another cluster ({})", hex(view.id)));
        }
        if !self.has_healthy_peers(view) {
            return Err(refused!(RestartUnsafe; "another member than {} does not serve", self.name));
        }
        if view.voters().filter(|member| !same_urls(&member.peer_urls, &self.peer_urls)).count() < 2 {
            return Err(refused!(RestartUnsafe; "the cluster has fewer than two other voters than {}", self.name));
        }
        Ok(())
    }

    fn give_up_data(
        &mut self,
        local: &LocalMember,
        session: &Session,
        listed: Option<&MemberView>,
    ) -> Result<(), Failure> {
        // A learner that has never started can still be used.
        if let Some(member) = listed.filter(|member| member.id == self.member_id || !member.name.is_empty()) {
            block_on(Box::pin(self.rejoining(session).remove(member.id)))?;
        }
        let moved_to = data::rename(&local.data_dir, local.wal_dir.as_deref(), self.cluster_id)?;
        self.kept_in = self.kept_in.take().or(moved_to);
        Ok(())
    }

    fn get_new_data(&self, local: &LocalMember, session: &Session, supervisor: &dyn Supervisor) -> Result<(), Failure> {
        for directory in [&local.data_dir].into_iter().chain(&local.wal_dir) {
            disk::make_dir(directory, 0o700)?;
            chown(directory, Some(self.owner.0), Some(self.owner.1)).map_err(|error| unwritten(directory, error))?;
        }
        let initial_cluster = block_on(Box::pin(self.rejoining(session).announce()))?;
        let params = ServiceParams::starting(local.clone(), Some(initial_cluster));
        let service = Service { params: &params, supervisor, check_mode: false };
        block_on(Box::pin(join::run(&service, &supervisor.state()?)))
    }

    /// A replayed log leaves the largest file that the cluster ever had, which may exceed the quota. A learner cannot be defragmented
    /// while it runs.
    fn shrink(&self, local: &LocalMember, view: &ClusterView, supervisor: &dyn Supervisor) -> Result<(), Failure> {
        let largest =
            view.members.iter().filter_map(|member| Some(member.status.as_ref()?.db_size.unsigned_abs())).max();
        let size = local.data_dir.join("member/snap/db").metadata().map_or(0, |database| database.len());
        if largest.is_some_and(|largest| size > largest)
            && let Some(tool) = Tool::beside(supervisor.etcd(&local.binary)?)
            && let Err(failure) = tool.defragment(&local.data_dir, self.owner)
        {
            // The member works without it.
            tracing::debug!("{failure}");
        }
        Ok(())
    }

    fn rejoining<'a>(&'a self, session: &'a Session) -> Rejoining<'a> {
        Rejoining { session, cluster_id: self.cluster_id, name: &self.name, peer_urls: &self.peer_urls }
    }
}

/// Our unit starts only the member that the host's record names.
fn start(local: &LocalMember, supervisor: &dyn Supervisor) -> Result<(), Failure> {
    let (config_file, record) = (&local.files.config_file, own::path(&local.files.config_file));
    if record.exists() {
        own::write(config_file, &local.data_dir, local.wal_dir.as_deref())
            .map_err(|error| unwritten(&record, error))?;
    }
    converge(&ServiceParams::starting(local.clone(), None), supervisor, &Context::default()).map(drop)
}
