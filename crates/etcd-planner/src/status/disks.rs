//! Disks that are full, or soon will be.

use super::ClusterStatus;
use crate::observed::{Observed, members_seen};
use crate::report::{Finding, Urgency};
use crate::room::{self, at_least, free};
use etcd_advice::{Playbook, Refusal};
use etcd_facts::{DataState, Member};
use etcd_host::space::{self, WAL_FILE, WAL_RESERVE};

impl ClusterStatus<'_> {
    /// The findings about the disks of all members.
    pub(super) fn disks(&self) -> Vec<Finding> {
        let seen = members_seen(self.cluster, &self.seen);
        let mut findings = Vec::new();
        for (member, seen) in seen.filter(|(_, seen)| seen.data.state == DataState::Member) {
            let full = nearly_full(member, seen);
            let small = self.too_small_to_defragment(member).filter(|_| full.is_empty());
            findings.extend(full);
            findings.extend(small.map(|small| Finding { urgency: Urgency::Warning, message: small.message }));
        }
        findings
    }

    /// Why the member's disk does not permit a defragmentation.
    pub(crate) fn too_small_to_defragment(&self, member: &Member) -> Option<Refusal> {
        room::for_defragmentation(member, self.seen.get(member.host.as_str())?, self.listed(member)?)
    }

    /// The next step for databases with much unused space.
    pub(super) fn defragmentation(&self) -> String {
        let command =
            format!("defragment it with {maintain}", maintain = Playbook::Maintain.run().limit(&self.cluster.name));
        let lacking = |member: &Member| {
            let in_use = self.listed(member)?.status.as_ref()?.db_size_in_use;
            let bytes = space::lacking(self.seen.get(member.host.as_str())?.space?, space::defragmented(in_use))?;
            Some(format!("{} in {} on {}", at_least(bytes), member.data_dir, member.host))
        };
        let places: Vec<String> = self.cluster.members.iter().filter_map(lacking).collect();
        if places.is_empty() { command } else { format!("first free {}, then {command}", places.join(" and ")) }
    }
}

/// The member's file systems on which etcd cannot go on for long.
fn nearly_full(member: &Member, seen: &Observed) -> Vec<Finding> {
    let Some(space) = seen.space else { return Vec::new() };
    let finding = |directory: &str, bytes: u64, file: &str| {
        (bytes < WAL_RESERVE).then(|| Finding {
            urgency: if bytes < WAL_FILE { Urgency::Critical } else { Urgency::Warning },
            message: format!(
                "the disk of {directory} on {} has only {} free, and {} exits when it has no space for {file}: free at least {} there, or enlarge the disk",
                member.host,
                free(bytes),
                member.name,
                at_least(WAL_RESERVE - bytes)
            ),
        })
    };
    let wal = format!("its next WAL file of {}", free(WAL_FILE));
    let findings = match space.wal {
        None => [finding(&member.data_dir, space.data, &wal), None],
        Some(bytes) => [
            finding(&member.data_dir, space.data, "its database"),
            finding(member.wal_dir.as_ref().unwrap_or(&member.data_dir), bytes, &wal),
        ],
    };
    findings.into_iter().flatten().collect()
}
