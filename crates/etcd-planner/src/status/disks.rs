//! Disks that are full, or soon will be.

use super::ClusterStatus;
use crate::observed::{Observed, members_seen};
use crate::report::{Finding, Urgency};
use crate::room::{self, at_least};
use etcd_advice::{Playbook, Refusal};
use etcd_facts::{DataState, Member};
use etcd_host::space::{self, WAL_FILE};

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

fn nearly_full(member: &Member, seen: &Observed) -> Vec<Finding> {
    let finding = |(bytes, message)| Finding {
        urgency: if bytes < WAL_FILE { Urgency::Critical } else { Urgency::Warning },
        message,
    };
    room::nearly_full(member, seen).into_iter().map(finding).collect()
}
