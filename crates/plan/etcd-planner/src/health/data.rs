//! Whether the members have the same data, and whether it has room within the quota.

use super::checks::{Check, Checks};
use super::limits::QUOTA_WARNING_PERCENT;
use super::remedy::Remedy;
use crate::common::live::Listing;
use etcd_errors::grouped;
use etcd_facts::{AlarmKind, Fact, Hashes, LiveMember, Urgency};
use itertools::Itertools;

impl Checks<'_> {
    /// etcd gives no hash of a learner.
    pub(super) fn data(&mut self) {
        let Some(live) = self.listed_cluster(Check::Data) else { return };
        let voters = Vec::from_iter(live.voting());
        if voters.len() < 2 {
            return;
        }
        let hashes = match &self.evidence.hashes {
            Fact::Known(hashes) => hashes,
            Fact::Unknown(reason) => return self.skip(Check::Data, reason),
        };

        let left_out = voters.iter().filter(|voter| !hashes.members.contains_key(&voter.id));
        let left_out = left_out.map(|voter| voter.label()).join(", ");
        if !left_out.is_empty() {
            self.skip(Check::Data, format!("no hash of {left_out}"));
        }
        if !hashes.agree() {
            let message = self.difference(&voters, hashes);
            self.add(Check::Data, Urgency::Critical, [message]);
        }
    }

    fn difference(&self, voters: &[&LiveMember], hashes: &Hashes) -> String {
        let groups = grouped(voters.iter().filter_map(|voter| Some((hashes.of(&voter.id)?, *voter))));
        let (majority, others): (Vec<_>, Vec<_>) = groups.into_values().partition(|same| same.len() > voters.len() / 2);
        let (name, revision) = (&self.evidence.name, hashes.revision);
        if majority.is_empty() {
            return format!(
                "the members of cluster {name} have different data at revision {revision}, and no majority is known to agree: {}; {}",
                others.iter().map(|same| labels(same)).join(" against "),
                self.next_step(Remedy::ChooseData)
            );
        }
        let differing = others.concat();
        if let Some(ahead) = differing.iter().find(|other| hashes.lacks_revisions_of(&majority[0][0].id, &other.id)) {
            let cause = format!("{} of cluster {name} lack revisions that {} has", labels(&majority[0]), ahead.label());
            return format!("{cause}, as after older databases were put back: {}", self.next_step(Remedy::ChooseData));
        }
        format!(
            "the data of {} differs from that of the other members of cluster {name} at revision {revision}, so clients get wrong answers there: {}",
            labels(&differing),
            self.next_step(Remedy::ReplaceMembers(&differing))
        )
    }

    /// The largest database, if it is near its quota.
    pub(super) fn quota(&mut self) {
        if self.serving_cluster(Check::Quota).is_none() || self.has_no_space() {
            return;
        }
        let rows = &self.evidence.members;
        if rows.iter().all(|row| row.quota.is_none()) {
            return self.skip(Check::Quota, "no member has reported one");
        }
        let largest = rows.iter().filter_map(|row| Some((row.share()?, row))).max_by_key(|(share, _)| *share);
        let Some((share @ QUOTA_WARNING_PERCENT.., row)) = largest else { return };
        let message = format!(
            "the database of {} has {share} % of its quota, and at 100 % cluster {} accepts no writes: {}",
            row.name,
            self.evidence.name,
            self.next_step(Remedy::MakeRoom { is_fragmented: row.fragmented })
        );
        self.add(Check::Quota, Urgency::Warning, [message]);
    }

    pub(super) fn fragmentation(&mut self) {
        if self.serving_cluster(Check::Fragmentation).is_none() || self.has_no_space() {
            return;
        }
        let names = self.evidence.members.iter().filter(|row| row.fragmented).map(|row| &row.name).join(", ");
        if !names.is_empty() {
            let message = format!("much of the database of {names} is unused: {}", self.next_step(Remedy::Defragment));
            self.add(Check::Fragmentation, Urgency::Note, [message]);
        }
    }

    /// With the alarm, defragmentation alone does not help, and its finding has the steps.
    fn has_no_space(&self) -> bool {
        self.evidence.live.as_ref().is_some_and(|live| live.has_alarm(AlarmKind::NoSpace))
    }
}

fn labels(members: &[&LiveMember]) -> String {
    members.iter().map(|member| member.label()).join(" and ")
}
