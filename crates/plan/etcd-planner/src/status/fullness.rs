//! What helps a full database, as far as the sizes that members report can tell, and disks that are too small for that.

use super::cluster::ClusterStatus;
use crate::common::disk_space::{self, at_least};
use crate::common::observed::Observed;
use crate::health::{MemberStatus, QUOTA_WARNING_PERCENT};
use etcd_errors::{Playbook, Refusal};
use etcd_facts::{Member, size};
use etcd_local::space;

impl ClusterStatus<'_> {
    pub(super) fn usage_command(&self) -> etcd_errors::Command {
        Playbook::Status.run().limit(&self.cluster.name).tag("etcd_usage")
    }

    /// The next step for a database that is near its quota.
    pub(super) fn making_room(&self, is_fragmented: bool) -> String {
        let next = if is_fragmented {
            self.defragmentation()
        } else if let Some(own) = self.seen.values().find_map(Observed::supervised) {
            format!("make room, or raise etcd_quota_backend_bytes, and {}", own.applying_quota())
        } else {
            format!("make room, or raise etcd_quota_backend_bytes and run {converge}", converge = Playbook::Etcd)
        };
        format!("{next}; {}", self.what_helps())
    }

    /// Whether defragmentation is enough, and the command that tells the history from live keys.
    pub(super) fn what_helps(&self) -> String {
        let usage = self.usage_command();
        let defragmented =
            self.member_rows().into_iter().map(|row| MemberStatus { db_size: row.db_size_in_use, ..row });
        match defragmented.filter_map(|row| row.share().zip(row.db_size)).max() {
            Some((QUOTA_WARNING_PERCENT.., in_use)) => format!(
                "{} are in use, so defragmentation is not enough: {usage} shows what fills it, and whether compaction \
                 or only deleting helps",
                size(in_use)
            ),
            Some((share, _)) => format!("defragmentation leaves {share} % of the quota in use; {usage} shows by what"),
            None => format!("{usage} shows what fills it, and what helps"),
        }
    }

    /// Leaves out the disks that are nearly full, which have a finding of their own.
    pub(super) fn small_disks(&self) -> Vec<String> {
        let with_room = self.with_data().filter(|(member, seen)| disk_space::nearly_full(member, seen).is_empty());
        with_room.filter_map(|(member, _)| self.too_small_to_defragment(member)).map(String::from).collect()
    }

    /// Why the member's disk does not permit a defragmentation.
    pub(crate) fn too_small_to_defragment(&self, member: &Member) -> Option<Refusal> {
        disk_space::for_defragmentation(member, self.seen(member)?, self.listed(member)?)
    }

    /// The next step for databases with much unused space.
    pub(super) fn defragmentation(&self) -> String {
        let command = format!("defragment it with {}", Playbook::Maintain.run().limit(&self.cluster.name));
        let lacking = |member: &Member| {
            let in_use = self.listed(member)?.status.as_ref()?.db_size_in_use;
            let bytes = space::lacking(self.seen(member)?.space?, space::defragmented(in_use))?;
            Some(format!("{} in {} on {}", at_least(bytes), member.data_dir, member.host))
        };
        let places: Vec<String> = self.cluster.members.iter().filter_map(lacking).collect();
        if places.is_empty() { command } else { format!("first free {}, then {command}", places.join(" and ")) }
    }
}
