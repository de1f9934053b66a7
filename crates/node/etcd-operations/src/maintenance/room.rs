//! Which members are defragmented, and whether their disks have room for it. etcd does not report its free space.

use crate::maintenance::plan::Operations;
use etcd_cluster::view::{ClusterView, MemberView};
use etcd_errors::{Failure, Fault, refused};
use etcd_facts::{Settings, Space, hex};
use etcd_local::{datadir, space};

/// What is known of the members' disks.
pub(crate) struct Disks<'a> {
    requested: &'a Operations,
    /// The ID and the settings of the member on this host.
    local: Option<(u64, Settings)>,
    /// The only voter, if there is no other to answer in its place.
    only_voter: Option<u64>,
}

impl<'a> Disks<'a> {
    /// Finds the member on this host.
    ///
    /// # Errors
    ///
    /// Kind `conflict` if only that one is to be defragmented, and there is none.
    pub(crate) fn of(requested: &'a Operations, view: &ClusterView) -> Result<Self, Failure> {
        let local = space::configured(&requested.config_file).and_then(|settings| {
            let identity = datadir::observe(&settings.data_dir, settings.wal_dir.as_deref()).identity()?;
            Some((identity.member_id, settings))
        });
        if requested.only_local && local.as_ref().is_none_or(|(id, _)| view.member(*id).is_none()) {
            return Err(refused!(MemberNotSetUp;
                "{} names no data directory of a member of this cluster: correct config_file, or run it on the host \
                 of a member", requested.config_file.display()));
        }
        let only_voter = view.voters().map(|member| member.id).next().filter(|_| view.voters().count() == 1);
        Ok(Self { requested, local, only_voter })
    }

    /// Whether the options permit the member's defragmentation.
    pub(crate) fn selects(&self, member: &MemberView) -> bool {
        let Operations { only_local, space, .. } = self.requested;
        let is_local = self.settings(member.id).is_some() && self.only_voter != Some(member.id);
        (!only_local || is_local) && (space.is_empty() || space.contains_key(&hex(member.id)))
    }

    /// Whether nothing has looked at the disk of this member.
    pub(crate) fn is_unknown(&self, id: u64) -> bool {
        self.settings(id).is_none() && !self.requested.space.contains_key(&hex(id))
    }

    /// Checks that the member's disk has room for a copy of the data in use.
    ///
    /// # Errors
    ///
    /// Kind `io`, with the bytes to free.
    pub(crate) fn check(&self, member: &MemberView) -> Result<(), Failure> {
        let Some((free, status)) = self.space(member.id).zip(member.status.as_ref()) else { return Ok(()) };
        let copy = space::defragmented(status.db_size_in_use);
        let Some(lacking) = space::lacking(free, copy) else { return Ok(()) };
        let msg = format!(
            "cannot defragment {}, because its disk has {} bytes free, and it needs {copy} for a second copy of its data, and room for its next WAL files: free at least {} MB on the disk of its data directory, then run it again",
            member.label(),
            free.data,
            lacking.div_ceil(1_000_000)
        );
        Err(Failure::new(Fault::Io, msg))
    }

    fn settings(&self, id: u64) -> Option<&Settings> {
        self.local.as_ref().filter(|(local, _)| *local == id).map(|(_, settings)| settings)
    }

    fn space(&self, id: u64) -> Option<Space> {
        match self.settings(id) {
            Some(settings) => space::observe(&settings.data_dir, settings.wal_dir.as_deref()),
            None => *self.requested.space.get(&hex(id))?,
        }
    }
}
