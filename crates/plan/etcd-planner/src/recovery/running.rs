//! Plans the repair of clusters with a quorum. Lost members are recreated from the healthy ones.

use super::cluster::ClusterRecovery;
use super::compared::Compared;
use super::need::Need;
use super::tasks::{Action, Recovery};
use crate::common::hosts::paths;
use crate::common::live::Listing;
use crate::common::observed::Observed;
use crate::common::refused::{Refused, refuse};
use crate::common::steps::Delegation;
use crate::common::{authorities, disk_space, openings, releases};
use etcd_errors::{Force, Playbook, Refusal, refusal};
use etcd_facts::{AlarmKind, Live, LiveMember, Member, Part};

/// Below so many free bytes, a disk is a fault, and not only a risk for the status to report.
const DISK_FULL_BYTES: u64 = 16 << 20;

/// The repairs that the members need.
#[derive(Default)]
struct Needs<'a> {
    start: Vec<(&'a Member, String)>,
    replaced: Vec<(&'a Member, &'a LiveMember)>,
    why_replaced: Vec<String>,
    /// The hosts that join, whether their data directory is renamed first, and why they join.
    joins: Vec<(&'a Member, bool, String)>,
}

impl<'a> Needs<'a> {
    /// The members that get the data of the others.
    fn losing_data(&self) -> impl Iterator<Item = &'a Member> {
        self.replaced.iter().map(|(member, _)| *member).chain(self.joins.iter().map(|(member, ..)| *member))
    }
}

impl ClusterRecovery<'_> {
    /// Fails with the problem that prevents any action.
    pub(super) fn running(&self, live: &Live, recovery: &mut Recovery) -> Result<(), Refused> {
        refuse(self.started_afresh(live).or_else(|| self.rivalled(live)))?;
        if self.moves_members(live, recovery) {
            return Ok(());
        }
        let mut left = Vec::new();
        let mut needs = self.needs(live, &mut left);
        refuse(self.has_a_quorum(live, !needs.joins.is_empty()))?;
        let mut waits = !left.is_empty();
        recovery.left.extend(left);
        recovery.left.extend(self.unknown_members(live));
        recovery.left.extend(self.full_disks());

        let (mut acts, mut planned) = (true, Ok(()));
        if needs.start.is_empty() {
            match self.compared(live, recovery) {
                Compared::Ask => return Ok(()),
                Compared::Wait => (acts, waits) = (false, true),
                Compared::Unclear(problem) => return Err(problem.into()),
                Compared::Known(sameness) => {
                    // Replace one differing member at a time. The others continue to serve, and members may be
                    // recreated from them until then.
                    needs.replaced.extend(sameness.odd.first());
                    refuse(needs.losing_data().find_map(|member| self.has_unshared_keys(member)))?;
                    acts = !(needs.replaced.is_empty() && needs.joins.is_empty());
                    recovery.found.extend(needs.why_replaced);
                    Self::report_differing(&sameness, recovery);
                    planned = self.replace(live, &needs.replaced, recovery);
                    if planned.is_ok() {
                        if sameness.odd.len() < 2 {
                            needs.replaced.iter().for_each(|(member, _)| self.rejoin(member, recovery));
                            self.join(&needs.joins, recovery);
                        }
                        self.disarm(live, &sameness, &needs.replaced, recovery);
                    }
                }
            }
        } else {
            // Starting members may be enough. The next pass checks the others again.
            self.start(&needs.start, recovery);
        }
        self.out_of_space(live, acts, waits, recovery);
        Ok(planned?)
    }

    fn needs<'b>(&'b self, live: &'b Live, left: &mut Vec<Refusal>) -> Needs<'b> {
        let mut needs = Needs::default();
        let all: Vec<_> = self.cluster.members.iter().map(|member| (member, self.need(live, member))).collect();
        let staying: Vec<&Member> = all.iter().filter(|(_, need)| !joins(need)).map(|(member, _)| *member).collect();
        for (member, need) in all {
            if let Some(sentence) = joins(&need).then(|| self.could_not_join(live, member, &staying)).flatten() {
                left.push(sentence);
                continue;
            }
            match need {
                Need::Nothing => {}
                Need::Left(sentence) => left.push(sentence),
                Need::Start(why) => needs.start.push((member, why)),
                Need::Replace(listed, why) => {
                    needs.why_replaced.push(why);
                    needs.replaced.push((member, listed));
                }
                Need::Join(why) => needs.joins.push((member, false, why)),
                Need::ClearAndJoin(why) => needs.joins.push((member, true, why)),
            }
        }
        needs
    }

    /// Refuses to remove a member that could not join again: its host has or gets another series of etcd, has no room for a new database
    /// beside the old one, would get no certificate, has files of others where a member needs its own, or would be more open than those
    /// that stay.
    fn could_not_join(&self, live: &Live, member: &Member, staying: &[&Member]) -> Option<Refusal> {
        let seen = self.seen(member)?;
        let no_space = || {
            // A learner has its database already.
            let problem = disk_space::for_joining(member, seen, live).filter(|_| !seen.serving)?;
            Some(refusal!(NoSpace, member.host, recover = Playbook::Recover; "{problem}, and run {recover} again"))
        };
        if seen.is_supervised() || self.awaits_kubeadm(member) {
            return no_space();
        }
        if let Some(problem) = self.awaits_installer(member) {
            return Some(problem);
        }
        let parts = [Part::Unit, Part::Config, Part::Password, Part::Program, Part::Holds, Part::Environment];
        let is_protected = !member.is_forced(Force::Foreign);
        releases::other_series(self.cluster, live, releases::from_archives(self.seen.values()), (member, seen))
            .or_else(no_space)
            .or_else(|| self.without_certificate(live, member, seen))
            .or_else(|| paths::unwritable(member, seen, &parts).into_iter().find(|_| is_protected))
            .or_else(|| openings::wider(&[member], staying, self).filter(|_| !seen.serving))
    }

    /// Why a member that joins again would get no certificate.
    fn without_certificate(&self, live: &Live, member: &Member, seen: &Observed) -> Option<Refusal> {
        let (host, recover) = (&member.host, Playbook::Recover);
        if member.security.issues() && member.authority.is_none() {
            let mut waiting = authorities::waiting(self, live);
            waiting.extend(waiting.iter().all(|other| other.host != *host).then_some(member));
            let refusal = refusal!(CaMissing, host, recover = recover;
                "{host} could not join again, because the CA is not in {}: put its ca.key and ca.crt back there, or set etcd_pki_dir to the directory above them, and run {recover} again",
                member.ca_dir);
            return Some(authorities::or_new_authority(refusal, &member.ca_dir, &waiting, Some(live)));
        }

        let error = seen.certificate_request.as_ref()?.error.as_ref()?;
        Some(refusal!(CertificateFailed, host, recover = recover;
            "{host} could not join again ({error}): provide its files, or have a certificate issued with etcd_cert_method, and run {recover} again"))
    }

    fn start(&self, start: &[(&Member, String)], recovery: &mut Recovery) {
        for (member, why) in start {
            recovery.found.push(why.clone());
            recovery.intends.push(format!(
                "{}: start its member, and wait until it serves; if its log reports damaged data, replace it",
                member.host
            ));
            recovery.start(&member.host);
        }
    }

    fn join(&self, joins: &[(&Member, bool, String)], recovery: &mut Recovery) {
        for (member, clears, why) in joins {
            let host = &member.host;
            recovery.found.push(why.clone());
            let aside = if *clears { "rename its old data directory, and " } else { "" };
            recovery.intends.push(format!("{host}: {aside}join cluster {} again", self.cluster.name));
            if *clears {
                self.clear(member, recovery);
            }
            self.rejoin(member, recovery);
        }
    }

    /// Refuses options that would discard the data of the quorum.
    fn has_a_quorum(&self, live: &Live, joins: bool) -> Option<Refusal> {
        // After the first pass, this run has created the quorum.
        if self.request.has_repaired() {
            return None;
        }
        let leader = live.by_id(live.leader.as_deref()).map_or_else(String::new, LiveMember::label);
        let name = &self.cluster.name;
        if let Some(member) = self.wants_data_of()
            // An interrupted run has already done this, and only the other members have to join.
            && !(joins && self.seen(member).is_some_and(|seen| seen.serving))
        {
            return Some(refusal!(HasQuorum, name, recover = Playbook::Recover;
                "cluster {name} has a quorum, led by {leader}, and force-new-cluster with the data of {} would discard newer writes: run {recover} without etcd_recover_from, which repairs single members",
                member.host));
        }
        (!self.request.snapshot.is_empty()).then(|| {
            refusal!(HasQuorum, name, restore = self.restore("FILE"), recover = Playbook::Recover;
                "cluster {name} has a quorum, led by {leader}, and needs no snapshot to recover: run {recover} without {}; to restore the snapshot anyway: {restore}",
                self.request.source_variable)
        })
    }

    /// Reports members that serve only until their next write needs room.
    fn full_disks(&self) -> Vec<Refusal> {
        let serving = self.members_seen().filter(|(_, seen)| seen.serving);
        let disks = serving.flat_map(|(member, seen)| {
            disk_space::nearly_full(member, seen).into_iter().map(move |disk| (member, disk))
        });
        let full = disks.filter(|(_, (bytes, _))| *bytes < DISK_FULL_BYTES);
        full.map(|(member, (_, message))| refusal!(NoSpace, member.host; "{message}")).collect()
    }

    /// Reports members that are down and not in the inventory.
    fn unknown_members(&self, live: &Live) -> Vec<Refusal> {
        let known =
            |listed: &LiveMember| self.members_at(live, listed).next().is_some() || self.has_data_of(&listed.id);
        let strange = live.members.iter().filter(|listed| !listed.healthy && !known(listed));
        let problems = strange.map(|listed| {
            refusal!(NotAMember, self.cluster.name,
                remove = Playbook::Remove.run().set("etcd_rm_members", [&listed.id]);
                "{} of cluster {} is down, and is not in the inventory: to remove it: {remove}", listed.label(),
                self.cluster.name)
        });
        problems.collect()
    }

    /// Plans to free space, once all members serve and need no other repair.
    fn out_of_space(&self, live: &Live, acts: bool, waits: bool, recovery: &mut Recovery) {
        let name = &self.cluster.name;
        let full = self.members_seen().find(|(_, seen)| seen.data.is_full).map(|(member, _)| &member.host);
        let found = match full {
            _ if live.has_alarm(AlarmKind::NoSpace) => {
                format!("cluster {name} rejects writes: it has the alarm NOSPACE")
            }
            Some(host) => format!("cluster {name} rejects writes: the database on {host} has reached its quota"),
            None => return,
        };
        let Some(delegate) = self.delegate(live, &|_| true) else { return };
        let all_up = live.members.iter().all(|listed| listed.healthy);
        if acts {
            recovery.found.push(format!("{found}; space is freed once all members serve"));
            return;
        }
        if waits || !all_up || live.has_alarm(AlarmKind::Corrupt) {
            recovery.left.push(refusal!(RepairIncomplete, name;
                "{found}; space is only freed while all members serve and have the same data"));
            return;
        }
        recovery.found.push(found);
        self.save_history(live, recovery);
        recovery.intends.push(format!(
            "cluster {name}: compact to the newest revision, which deletes earlier values of keys; defragment the members one by one, the leader last; then disarm the alarm if there is enough space"
        ));
        recovery.disks.insert(name.clone(), disk_space::spaces(self, live));
        recovery.add(Action::FreeSpace, delegate, "compact, defragment and disarm NOSPACE");
        recovery.space.push(Delegation { cluster: name.clone(), host: delegate.to_owned() });
    }

    /// Plans a snapshot with the earlier values that a compaction deletes. Without room for one, writes matter more.
    fn save_history(&self, live: &Live, recovery: &mut Recovery) {
        let name = &self.cluster.name;
        let serving = self.members_seen().filter(|(_, seen)| seen.serving);
        let Some((member, dir)) = disk_space::for_snapshot(serving, live) else {
            recovery.found.push(format!("no host of cluster {name} has room for a snapshot before the compaction"));
            return;
        };

        recovery.intends.push(format!("cluster {name}: save a snapshot in {} on {}", dir.display(), member.host));
        let step = recovery.steps.add(Action::Snapshot, &member.host);
        step.changes("save a snapshot", "").announce(disk_space::saving(Some(live)));
        recovery.snapshot_dirs.insert(member.host.clone(), dir.to_owned());
    }
}

fn joins(need: &Need<'_>) -> bool {
    matches!(need, Need::Replace(..) | Need::Join(_) | Need::ClearAndJoin(_))
}
