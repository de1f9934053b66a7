//! Replaces this host's member if it cannot start for damaged data, or differs from a majority that agrees.

use super::{PAUSE_SECONDS, Repairing};
use crate::comparison;
use crate::member::MemberSettings;
use crate::observation::ObservedCluster;
use etcd_cluster::block_on;
use etcd_cluster::connection::Connection;
use etcd_cluster::view::MemberView;
use etcd_errors::{Failure, refused};
use etcd_facts::autopilot::RepairKind::Replacement;
use etcd_facts::{AlarmKind, Facts, Hashes, Mismatch, hex};
use etcd_host::startup;
use etcd_host::supervisor::{self, ProcessPhase, Supervisor};
use etcd_local::space;
use etcd_operations::maintenance::steps;
use etcd_operations::service::LocalMember;
use etcd_operations::service::replacement::MemberReplacement;
use etcd_os::systemd;
use etcd_os::wait::Wait;
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The time limit of each step, of which one transfers the whole database.
const STEP_TIMEOUT_SECONDS: u64 = 900;
/// How long a start with damaged data may take to fail.
const START_FAILS_WITHIN: Duration = Duration::from_secs(10);

/// A replacement that has begun.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Unfinished {
    replacement: MemberReplacement,
    cause: Cause,
    since: i64,
}

/// Why a member is replaced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::Display)]
#[serde(rename_all = "snake_case")]
enum Cause {
    #[display("it did not start with its damaged data")]
    Damage,
    #[display("its data differed from that of the others")]
    Difference,
}

/// Begins or finishes a replacement, and returns its message once it is done.
pub(super) fn make(repairing: &mut Repairing<'_>, cluster: &ObservedCluster) -> Option<String> {
    let (settings, seen) = (repairing.settings, repairing.seen);
    let (member, facts) = settings.member().zip(seen.facts.as_ref())?;
    let connection = Connection { timeout: STEP_TIMEOUT_SECONDS, ..settings.connection.clone() };
    let host = MemberHost { member, facts, cluster, local: LocalMember::of_job(&member.own, connection) };

    let result = match repairing.memory.repairs.unfinished.clone() {
        Some(unfinished) => host.resume(repairing, unfinished),
        None => host.begin(repairing, cluster.locked_for.is_some()),
    };
    result.unwrap_or_else(|failure| {
        repairing.note_failure(Replacement, "replace its member", &failure);
        None
    })
}

/// This host, and the cluster of its member.
struct MemberHost<'a> {
    member: &'a MemberSettings,
    facts: &'a Facts,
    cluster: &'a ObservedCluster,
    local: LocalMember,
}

impl MemberHost<'_> {
    fn begin(&self, repairing: &mut Repairing<'_>, is_locked_by_others: bool) -> Result<Option<String>, Failure> {
        let Some((own, cause)) = self.own_member().and_then(|own| Some((own, self.cause(repairing, own)?))) else {
            repairing.note_no_need(Replacement);
            self.disarm_late(repairing);
            return Ok(None);
        };
        let Some(_permit) = repairing.permit(Replacement).filter(|_| !is_locked_by_others) else {
            return Ok(None);
        };

        let obstacle = match self.obstacle(repairing, own) {
            None => self.disagreement(repairing, own, cause)?,
            obstacle => obstacle,
        };
        let next = repairing.by_a_person(Replacement);
        let problem = obstacle
            .as_ref()
            .map(|obstacle| format!("does not replace its member, although {cause}, because {obstacle}: {next}"));
        repairing.note_obstacle(Replacement, problem);
        if obstacle.is_some() {
            return Ok(None);
        }

        let replacement = MemberReplacement::of(&self.local, &self.cluster.view, own)?;
        self.finish(repairing, Unfinished { replacement, cause, since: repairing.seen.now })
    }

    /// A playbook may have finished it, or removed the member, which it disables first.
    fn resume(&self, repairing: &mut Repairing<'_>, unfinished: Unfinished) -> Result<Option<String>, Failure> {
        let (replacement, view) = (&unfinished.replacement, &self.cluster.view);
        // While the old member is listed, nothing but its stop has happened. After a start or a playbook, all is checked again.
        let is_overtaken = self.supervisor().is_wanted() || repairing.has_had_task_since(unfinished.since);
        if replacement.cluster_id != view.id || self.is_disabled() || replacement.has_old_member(view) && is_overtaken {
            repairing.memory.repairs.unfinished = None;
            // The lock of the run that was killed outlasts it, and the replacement waits for that.
            return self.begin(repairing, false);
        }
        if replacement.is_done(view) {
            return self.complete(repairing, &unfinished).map(Some);
        }

        let can_go_on = replacement.has_healthy_peers(view) && self.facts.data.unmounted.is_none();
        let next = repairing.by_a_person(Replacement);
        let problem = format!(
            "has not finished the replacement of its member, because another member or its disk is missing: bring that back, or {next}"
        );
        repairing.note_obstacle(Replacement, (!can_go_on).then_some(problem));
        let Some(_permit) = repairing.permit(Replacement).filter(|_| can_go_on) else { return Ok(None) };
        self.finish(repairing, unfinished)
    }

    fn finish(&self, repairing: &mut Repairing<'_>, mut unfinished: Unfinished) -> Result<Option<String>, Failure> {
        let (cause, since) = (unfinished.cause, unfinished.since);
        unfinished.replacement.run(&self.local, |replacement| {
            self.record(repairing, Unfinished { replacement: replacement.clone(), cause, since })
        })?;
        self.complete(repairing, &unfinished).map(Some)
    }

    /// Stores a new replacement directly before its first change, so that a record shows who has stopped the member.
    fn record(&self, repairing: &mut Repairing<'_>, unfinished: Unfinished) -> Result<(), Failure> {
        if let Some(stored) = &mut repairing.memory.repairs.unfinished {
            *stored = unfinished;
            return repairing.memory.write(repairing.settings, repairing.seen.now);
        }
        if !self.supervisor().is_wanted() {
            return Err(refused!(OtherRun; "it has just been stopped"));
        }

        let line = format!("replacing member {}, because {}", hex(unfinished.replacement.member_id), unfinished.cause);
        repairing.memory.repairs.unfinished = Some(unfinished);
        let written = repairing.memory.write_durably(repairing.settings);
        match written {
            Ok(()) => (repairing.settings.log)(&line),
            Err(_) => repairing.memory.repairs.unfinished = None,
        }
        written
    }

    fn supervisor(&self) -> Box<dyn Supervisor> {
        supervisor::of_data(&self.member.own.data_dir)
    }

    fn is_disabled(&self) -> bool {
        systemd::show(self.supervisor().unit()).is_ok_and(|unit| unit.is_disabled())
    }

    /// `CORRUPT` outlasts a replacement whose last comparison has failed.
    fn disarm_late(&self, repairing: &mut Repairing<'_>) {
        let is_left =
            self.cluster.has_alarm(AlarmKind::Corrupt) && repairing.recent(Replacement, PAUSE_SECONDS).is_some();
        if is_left
            && !repairing.memory.comparison.has_difference()
            && let Some(_permit) = repairing.permit(Replacement)
        {
            // The alarm remains a finding.
            let _ = self.confirm(repairing);
        }
    }

    fn complete(&self, repairing: &mut Repairing<'_>, unfinished: &Unfinished) -> Result<String, Failure> {
        let Unfinished { replacement, cause, .. } = unfinished;
        let kept_in = replacement.kept_in.as_ref().map_or_else(
            || format!("the directory whose name has {}, or unknown, and a time", hex(replacement.member_id)),
            |path| path.display().to_string(),
        );
        let alarm = match self.confirm(repairing) {
            Ok(true) => ", and disarmed CORRUPT",
            // The alarm remains a finding.
            Ok(false) | Err(_) => "",
        };
        self.supervisor().start_local_clients()?;

        let message = format!(
            "replaced its member {}{alarm}, because {cause}: check the disk, and then delete the old data in {kept_in}",
            hex(replacement.member_id)
        );

        repairing.memory.repairs.unfinished = None;
        repairing.note_no_need(Replacement);
        repairing.note_completion(Replacement, &message);
        Ok(message)
    }

    /// Compares all members again, and disarms `CORRUPT` if they agree. Returns whether it did.
    fn confirm(&self, repairing: &mut Repairing<'_>) -> Result<bool, Failure> {
        repairing.memory.comparison.hashes = None;
        let cluster = self.cluster.again()?;
        let hashes = comparison::compare(repairing.settings, &cluster)?;
        let all_agree = hashes.agree() && hashes.members.len() == cluster.view.members.len();
        repairing.memory.comparison.hashes = Some(hashes);

        let disarms = all_agree && cluster.has_alarm(AlarmKind::Corrupt);
        if disarms {
            block_on(Box::pin(steps::disarm(&cluster.session(Duration::from_secs(60)), AlarmKind::Corrupt)))?;
        }
        Ok(disarms)
    }

    /// The member of this host, unless its disk is missing or holds other data.
    fn own_member(&self) -> Option<&MemberView> {
        let (cluster_id, member_id) = self.stored_ids().filter(|_| self.facts.data.unmounted.is_none())?;
        let view = &self.cluster.view;
        view.members.iter().find(|member| hex(member.id) == *member_id && hex(view.id) == *cluster_id)
    }

    /// The IDs of the cluster and the member. Only our own members have a record, which outlasts damage to the WAL.
    fn stored_ids(&self) -> Option<(&String, &String)> {
        if self.facts.host.supervised.is_some() {
            return self.facts.data.cluster_id.as_ref().zip(self.facts.data.member_id.as_ref());
        }
        let note = self.facts.note.as_ref()?.known()?;
        let has_other_data = matches!(note.contradiction, Some(Mismatch::Unmounted | Mismatch::Other));
        (!has_other_data).then_some((&note.record.cluster_id, &note.record.member_id))
    }

    fn cause(&self, repairing: &Repairing<'_>, own: &MemberView) -> Option<Cause> {
        let cause = if own.health.is_healthy() {
            let hashes = repairing.memory.comparison.hashes.as_ref();
            hashes.is_some_and(|hashes| differs(hashes, own.id)).then_some(Cause::Difference)
        } else {
            self.fails_for_damage().then_some(Cause::Damage)
        };
        cause.filter(|_| !self.is_disabled())
    }

    /// Not after a person has stopped it.
    fn fails_for_damage(&self) -> bool {
        let supervisor = self.supervisor();
        let state = Wait::timeout(START_FAILS_WITHIN).block_until(
            || supervisor.state(),
            |state| {
                !state
                    .as_ref()
                    .is_ok_and(|state| matches!(state.phase, ProcessPhase::Preparing | ProcessPhase::Starting))
            },
        );
        let has_failed = state.ok().filter(|state| state.phase == ProcessPhase::BetweenRuns && supervisor.is_wanted());
        has_failed.is_some_and(|state| startup::is_damaged(&supervisor.log(&state).lines))
    }

    /// What forbids it, as far as that needs no comparison.
    fn obstacle(&self, repairing: &Repairing<'_>, own: &MemberView) -> Option<String> {
        let view = &self.cluster.view;
        let others = Vec::from_iter(view.members.iter().filter(|member| member.id != own.id));
        let size =
            others.iter().filter_map(|member| Some(member.status.as_ref()?.db_size.unsigned_abs())).max().unwrap_or(0);
        // A new member keeps the snapshot that it receives beside its first database.
        let lacking = self.facts.space.and_then(|free| space::lacking(free, size + space::WAL_FILE));

        if repairing.recent(Replacement, PAUSE_SECONDS).is_some() {
            Some("it has done that within the last day, so the disk or the memory of the host may be faulty".into())
        } else if let Some(down) = others.iter().find(|member| !member.health.is_healthy()) {
            Some(format!("{} does not serve either", down.label()))
        } else if view.members.iter().any(|member| member.is_learner) {
            Some("the cluster has a learner, and etcd may allow no second one".into())
        } else if others.len() < 2 {
            Some("no two other members can confirm the data".into())
        } else if !others.iter().map(|member| Some(member.version()?.series())).all_equal() {
            Some("an upgrade has not finished".into())
        } else {
            lacking
                .map(|bytes| format!("its disk lacks {} MB for the new data beside the old", bytes.div_ceil(1_000_000)))
        }
    }

    /// Compares the members directly before the first step. The new member gets its data from one of the others, so all must agree.
    fn disagreement(
        &self,
        repairing: &mut Repairing<'_>,
        own: &MemberView,
        cause: Cause,
    ) -> Result<Option<String>, Failure> {
        let hashes = comparison::compare(repairing.settings, self.cluster)?;
        let others = self.cluster.view.members.iter().filter(|member| member.id != own.id);
        let agree = others.map(|member| hashes.of(&hex(member.id))).all_equal_value().is_ok_and(|hash| hash.is_some());
        let is_confirmed = agree && (cause == Cause::Damage || differs(&hashes, own.id));

        repairing.memory.comparison.hashes = Some(hashes);
        Ok((!is_confirmed).then(|| "a new comparison does not show that only this member is wrong".into()))
    }
}

/// Whether at least two others agree, and this member differs from them. One that has revisions which they lack may be the right one.
fn differs(hashes: &Hashes, id: u64) -> bool {
    let own = hex(id);
    let others = Vec::from_iter(hashes.members.keys().filter(|other| **other != own));
    let Ok(common) = others.iter().map(|other| hashes.of(other)).all_equal_value() else { return false };

    let is_ahead = others.iter().any(|other| hashes.lacks_revisions_of(other, &own));
    others.len() >= 2 && hashes.of(&own).is_some_and(|hash| Some(hash) != common) && !is_ahead
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    /// The hash and the newest revision of each member, from the ID 1 on. Those behind the newest are incomplete.
    #[test_case(&[(7, 9), (5, 9), (5, 9)], true; "other values")]
    #[test_case(&[(5, 8), (5, 9), (5, 9)], true; "lost revisions")]
    #[test_case(&[(5, 9), (5, 8), (5, 8)], false; "revisions that the others have lost")]
    #[test_case(&[(5, 9), (5, 9), (7, 9)], false; "another member differs")]
    #[test_case(&[(7, 9), (5, 9), (6, 9)], false; "no majority")]
    #[test_case(&[(7, 9), (5, 9), (5, 9), (5, 9), (6, 9)], false; "a second member differs")]
    #[test_case(&[(7, 9), (5, 9)], false; "two members")]
    #[test_case(&[(5, 9), (5, 9), (5, 9)], false; "all agree")]
    fn a_member_is_replaced_only_against_all_others(members: &[(u32, i64)], expected: bool) {
        let ids = || (1..).map(hex).zip(members);
        let hashes = Hashes {
            revision: 8,
            members: ids().map(|(id, (hash, _))| (id, *hash)).collect(),
            revisions: ids().map(|(id, (_, revision))| (id, *revision)).collect(),
            incomplete: ids().filter(|(_, (_, revision))| *revision < 9).map(|(id, _)| id).collect(),
        };
        assert_eq!(differs(&hashes, 1), expected);
    }
}
