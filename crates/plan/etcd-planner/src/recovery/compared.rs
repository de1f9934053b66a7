//! Finds members whose data differs.

use super::cluster::ClusterRecovery;
use super::tasks::{Action, Recovery};
use crate::common::live::{Listing, tells_of};
use crate::common::steps::Delegation;
use etcd_errors::{Playbook, Refusal, refusal};
use etcd_facts::{AlarmKind, Hashes, Live, LiveMember, Member};
use itertools::Itertools;
use std::collections::BTreeMap;

/// The result of comparing the members' data.
pub(super) enum Compared<'a> {
    /// The hashes have to be queried first.
    Ask,
    /// The user has to solve a problem first.
    Wait,
    /// No majority has the same data.
    Unclear(Refusal),
    /// The majority has the same data. Contains the members that differ.
    Known(Sameness<'a>),
}

/// The members that have the same data as the majority, and those that differ.
#[derive(Default)]
pub(super) struct Sameness<'a> {
    /// The members that differ.
    pub(super) odd: Vec<(&'a Member, &'a LiveMember)>,
    /// The IDs of the members with the same data.
    right: Vec<&'a str>,
    /// The hash of each member, for messages.
    hashes: String,
}

/// The hash of a member's keys at a common revision, and its newest revision if there are no writes.
type Held = (u32, Option<i64>);

impl ClusterRecovery<'_> {
    pub(super) fn compared<'b>(&'b self, live: &'b Live, recovery: &mut Recovery) -> Compared<'b> {
        let name = &self.cluster.name;
        // A single voter has nothing to be compared with. If there are more, a quorum means that at least two serve, even if only one can
        // be reached.
        if live.voting().count() < 2 && !live.has_alarm(AlarmKind::Corrupt) {
            return Compared::Known(Sameness::default());
        }

        let Some(delegate) = self.delegate(live, &|_| true) else {
            recovery.left.push(refusal!(NoDelegate, name, recover = Playbook::Recover;
                "no host with a serving member of cluster {name} can be reached over SSH, so the members' data cannot be compared: bring one of these hosts back, then run {recover} again"));
            return Compared::Wait;
        };
        let hashes = match self.request.hashes(name) {
            None => {
                recovery.compare.push(Delegation { cluster: name.clone(), host: delegate.to_owned() });
                return Compared::Ask;
            }
            Some(Err(_)) => {
                recovery.left.push(refusal!(NotCompared, name, recover = Playbook::Recover;
                    "the data of the members of cluster {name} could not be compared, and until then no member is recreated: run {recover} again"));
                return Compared::Wait;
            }
            Some(Ok(hashes)) => hashes,
        };
        self.by_majority(live, &hashes, recovery)
    }

    /// Tells the members with the hash of the majority from the others.
    fn by_majority<'b>(&'b self, live: &'b Live, hashes: &Hashes, recovery: &mut Recovery) -> Compared<'b> {
        let name = &self.cluster.name;
        let of_member = |listed: &'b LiveMember| Some((listed.id.as_str(), held_by(hashes, live, listed)?));
        let held: BTreeMap<&str, Held> = live.members.iter().filter_map(of_member).collect();
        let each = describe(hashes, live);
        let counts = live.voting().filter_map(|listed| held.get(listed.id.as_str()).copied()).counts();
        let right = counts.iter().find(|(_, count)| **count > live.voting().count() / 2).map(|(held, _)| *held);
        if right.is_none() && counts.len() > 1 {
            return Compared::Unclear(refusal!(NoMajority, name, restore = self.restore("FILE");
                "the members of cluster {name} hold different data, and no majority agrees ({each}), so nothing shows which data is right: restore a snapshot: {restore}; to keep the data of one member, first save that FILE with etcdctl snapshot save at its endpoint"));
        }
        // Recreated members copy the data of the leader.
        let leads = live.leader.as_deref().is_some_and(|leader| held.contains_key(leader));
        let Some(right) = right.filter(|_| leads) else {
            recovery.left.push(refusal!(NotCompared, name, recover = Playbook::Recover;
                "the data of too few members of cluster {name}, or not that of its leader, could be compared ({each}), and until then no member is recreated: run {recover} again"));
            return Compared::Wait;
        };

        let mut sameness = Sameness { hashes: each, ..Sameness::default() };
        let mut away = false;
        for (listed, of_it) in live.members.iter().filter_map(|listed| Some((listed, held.get(listed.id.as_str())?))) {
            let owner = self.members_at(live, listed).next();
            match owner.filter(|member| self.seen(member).is_some()) {
                _ if *of_it == right => sameness.right.push(&listed.id),
                Some(member) => sameness.odd.push((member, listed)),
                None => {
                    away = true;
                    recovery.left.push(refusal!(DataDiffers, name,
                        remove = Playbook::Remove.run().set("etcd_rm_members", [&listed.id]);
                        "the data of {} of cluster {name} differs from that of the others, and its host {}: correct that, or remove the member: {remove}; until then no member is recreated, because it might copy this data",
                        listed.label(),
                        owner.map_or_else(|| "is not in the inventory".into(), |member| self.why_unseen(&member.host))));
                }
            }
        }
        if let Some(refusal) = self.outvoted(&sameness, hashes) {
            return Compared::Unclear(refusal);
        }
        if away { Compared::Wait } else { Compared::Known(sameness) }
    }

    /// Refuses to replace a member that has revisions which the majority lacks. It may be the only one with acknowledged writes.
    fn outvoted(&self, sameness: &Sameness<'_>, hashes: &Hashes) -> Option<Refusal> {
        let is_ahead = |listed: &LiveMember| sameness.right.iter().all(|id| hashes.lacks_revisions_of(id, &listed.id));
        let ahead = sameness.odd.iter().filter(|(_, listed)| is_ahead(listed));
        let (member, _) = ahead.max_by_key(|(_, listed)| hashes.revisions.get(&listed.id))?;

        let cause = format!(
            "{} has revisions that the other members of cluster {} lack ({}), as after older databases were put back there",
            member.host, self.cluster.name, sameness.hashes
        );
        self.choice_against_others(&cause, &[member])
    }

    pub(super) fn report_differing(Sameness { odd, hashes, .. }: &Sameness<'_>, recovery: &mut Recovery) {
        for (Member { host, .. }, listed) in odd {
            let label = listed.label();
            recovery.found.push(format!("the data of {label} on {host} differs from that of the others ({hashes})"));
        }
    }

    /// Plans to disarm the `CORRUPT` alarm if all remaining members have the same data. The members in `gone` are removed before that.
    pub(super) fn disarm(
        &self,
        live: &Live,
        sameness: &Sameness<'_>,
        gone: &[(&Member, &LiveMember)],
        recovery: &mut Recovery,
    ) {
        let name = &self.cluster.name;
        if !live.has_alarm(AlarmKind::Corrupt) {
            return;
        }
        let stays = |listed: &LiveMember| !gone.iter().any(|(_, goes)| goes.id == listed.id);
        let mut staying = live.members.iter().filter(|listed| stays(listed) && listed.started);
        // A learner has no hash.
        let same = staying
            .all(|listed| sameness.right.contains(&listed.id.as_str()) || (listed.is_learner && !live.accuses(listed)));
        let Some(delegate) = self.delegate(live, &stays).filter(|_| same) else {
            let sentence = refusal!(RepairIncomplete, name;
                "cluster {name} has the alarm CORRUPT and rejects writes: it is disarmed once all members serve and have the same data");
            if gone.is_empty() {
                recovery.left.push(sentence);
            } else {
                recovery.found.push(sentence.message);
            }
            return;
        };
        if gone.is_empty() {
            recovery.found.push(format!(
                "cluster {name} has the alarm CORRUPT, but all its members have the same data ({})",
                sameness.hashes
            ));
            recovery.intends.push(format!("cluster {name}: disarm the alarm CORRUPT"));
        } else {
            recovery.intends.push(format!("cluster {name}: disarm the alarm CORRUPT, once that member has left"));
        }
        recovery.add(Action::Disarm, delegate, "disarm CORRUPT");
        recovery.disarm.push(Delegation { cluster: name.clone(), host: delegate.to_owned() });
    }
}

/// The data of a member for the comparison. `None` if it is unknown. During the alarm there are no writes, so all
/// members that report it must have the same newest revision. A member that lost its last writes would otherwise
/// look equal, because its hash matches at an older revision.
fn held_by(hashes: &Hashes, live: &Live, listed: &LiveMember) -> Option<Held> {
    let (hash, last_revision) = hashes.of(&listed.id)?;
    if !live.has_alarm(AlarmKind::Corrupt) {
        return Some((hash, last_revision));
    }
    tells_of(listed, AlarmKind::Corrupt).then(|| (hash, hashes.revisions.get(&listed.id).copied()))
}

/// The hashes of all members, for messages.
fn describe(hashes: &Hashes, live: &Live) -> String {
    let of_each = live.members.iter().filter_map(|listed| {
        let newest = hashes.revisions.get(&listed.id).map(|revision| format!(" up to revision {revision}"));
        Some(format!("{}: {:08x}{}", listed.label(), hashes.members.get(&listed.id)?, newest.unwrap_or_default()))
    });
    format!("at revision {}, {}", hashes.revision, of_each.collect::<Vec<_>>().join(", "))
}
