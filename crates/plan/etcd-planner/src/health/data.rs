//! Whether the members have the same data, and whether it has room within the quota.

use super::checks::{Check, Checks};
use super::cluster::{etcdctl, usage};
use super::limits::QUOTA_WARNING_PERCENT;
use crate::common::live::Listing;
use etcd_errors::{Playbook, grouped};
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
                self.choosing_data()
            );
        }
        let differing = others.concat();
        if let Some(ahead) = differing.iter().find(|other| hashes.lacks_revisions_of(&majority[0][0].id, &other.id)) {
            let cause = format!("{} of cluster {name} lack revisions that {} has", labels(&majority[0]), ahead.label());
            return format!("{cause}, as after older databases were put back: {}", self.choosing_data());
        }
        format!(
            "the data of {} differs from that of the other members of cluster {name} at revision {revision}, so clients get wrong answers there: {}",
            labels(&differing),
            self.replacing(&differing)
        )
    }

    fn choosing_data(&self) -> String {
        self.next_step(
            "save each member with the command export, compare the files with the command diff, and restore the right one on all members",
            |_| format!("{} compares them again, and says what it needs", self.run(Playbook::Recover)),
        )
    }

    fn replacing(&self, members: &[&LiveMember]) -> String {
        let removals = members.iter().map(|member| etcdctl(&format!("member remove {}", member.id))).join(" and ");
        let by_hand = format!(
            "one member at a time, run {removals}, stop its etcd, move its data directory, and let it join again with etcdctl member \
             add at one of the others"
        );
        self.next_step(&by_hand, |_| format!("{} repairs that, or says what it needs", self.run(Playbook::Recover)))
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
        let (member, name, by_hand) = (&row.name, &self.evidence.name, format!("{} shows what helps", usage()));
        let next = self.next_step(&by_hand, |inventory| inventory.making_room(row.fragmented));
        let message = format!(
            "the database of {member} has {share} % of its quota, and at 100 % cluster {name} accepts no writes: {next}"
        );
        self.add(Check::Quota, Urgency::Warning, [message]);
    }

    pub(super) fn fragmentation(&mut self) {
        if self.serving_cluster(Check::Fragmentation).is_none() || self.has_no_space() {
            return;
        }
        let names = self.evidence.members.iter().filter(|row| row.fragmented).map(|row| &row.name).join(", ");
        if !names.is_empty() {
            let next = self.next_step(&etcdctl("defrag --cluster"), |inventory| inventory.defragmenting());
            let message = format!("much of the database of {names} is unused: {next}");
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
