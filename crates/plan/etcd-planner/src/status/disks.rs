//! Disks that are too small for a defragmentation.

use super::cluster::ClusterStatus;
use crate::common::disk_space::{self, at_least};
use etcd_errors::{Playbook, Refusal};
use etcd_facts::Member;
use etcd_local::space;

impl ClusterStatus<'_> {
    /// Leaves out the disks that are nearly full, which have a finding of their own.
    pub(super) fn small_disks(&self) -> Vec<String> {
        let members = self.with_data();
        let with_room = members.filter(|(member, seen)| disk_space::nearly_full(member, seen).is_empty());
        with_room.filter_map(|(member, _)| self.too_small_to_defragment(member)).map(String::from).collect()
    }

    /// Why the member's disk does not permit a defragmentation.
    pub(crate) fn too_small_to_defragment(&self, member: &Member) -> Option<Refusal> {
        disk_space::for_defragmentation(member, self.seen(member)?, self.listed(member)?)
    }

    /// The next step for databases with much unused space.
    pub(super) fn defragmentation(&self) -> String {
        let command =
            format!("defragment it with {maintain}", maintain = Playbook::Maintain.run().limit(&self.cluster.name));
        let lacking = |member: &Member| {
            let in_use = self.listed(member)?.status.as_ref()?.db_size_in_use;
            let bytes = space::lacking(self.seen(member)?.space?, space::defragmented(in_use))?;
            Some(format!("{} in {} on {}", at_least(bytes), member.data_dir, member.host))
        };
        let places: Vec<String> = self.cluster.members.iter().filter_map(lacking).collect();
        if places.is_empty() { command } else { format!("first free {}, then {command}", places.join(" and ")) }
    }
}
