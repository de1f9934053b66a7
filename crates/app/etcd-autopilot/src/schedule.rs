//! The defragmentation of this host's member at the times of `etcd_defrag_schedule`. A person has asked for it, so it is no repair, and
//! also happens while the autopilot only observes.

use crate::is_within;
use crate::member::MemberSettings;
use crate::observation::{Observation, ObservedCluster};
use crate::settings::AutopilotSettings;
use etcd_cluster::block_on;
use etcd_errors::{Code, Failure, Fault, Playbook};
use etcd_facts::{clock, size};
use etcd_host::tasks::HostTasks;
use etcd_local::space;
use etcd_operations::maintenance::steps;
use etcd_os::systemd;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// For how many seconds after its time it may begin. A host that was down then waits for the next time, like a timer.
const WINDOW_SECONDS: i64 = 3600;
const RETRY_AFTER_SECONDS: i64 = 600;
const MAX_ATTEMPTS: u8 = 3;
const TIMEOUT: Duration = Duration::from_secs(900);

/// The next defragmentation, and the failures of the last one. Times are in seconds since 1970.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct DefragSchedule {
    /// The `OnCalendar` expression.
    calendar: String,
    /// When the next time was computed.
    planned_at: i64,
    due_at: Option<i64>,
    failure: Option<FailedDefrag>,
}

#[derive(Debug, Serialize, Deserialize)]
struct FailedDefrag {
    at: i64,
    attempts: u8,
    problem: String,
}

impl DefragSchedule {
    pub(crate) fn has_next_time(&self) -> bool {
        self.due_at.is_some() || self.calendar.is_empty()
    }

    pub(crate) fn problem(&self) -> Option<String> {
        let failed =
            self.failure.as_ref().filter(|failed| failed.attempts >= MAX_ATTEMPTS).map(|failed| failed.problem.clone());
        let elapsed = || "has no next time in etcd_defrag_schedule: correct that variable".to_owned();
        failed.or_else(|| (!self.has_next_time()).then(elapsed))
    }

    /// Defragments the member if its time has come, and it needs that.
    pub(crate) fn keep(
        &mut self,
        settings: &AutopilotSettings<'_>,
        tasks: &HostTasks,
        seen: &Observation,
    ) -> Result<(), Failure> {
        let Some((member, calendar)) = settings.member().and_then(|member| Some((member, member.defrag_schedule()?)))
        else {
            *self = Self::default();
            return Ok(());
        };
        // The clock may have been set back.
        if self.calendar != calendar || seen.now < self.planned_at {
            *self = Self { calendar: calendar.to_owned(), ..Self::default() };
            self.plan(seen.now)?;
        }
        // A person has looked, and may have repaired the cause.
        if self.failure.as_ref().is_some_and(|failed| tasks.last().is_some_and(|task| task > failed.at)) {
            (self.failure, self.due_at) = (None, Some(seen.now));
        }

        match self.due_at.filter(|due_at| seen.now >= *due_at) {
            Some(due_at) if !is_within(WINDOW_SECONDS, due_at, seen.now) => self.plan(seen.now),
            Some(_) => tasks.exclude().map_or(Ok(()), |_excluded| self.attempt(settings, member, seen)),
            None => Ok(()),
        }
    }

    fn attempt(
        &mut self,
        settings: &AutopilotSettings<'_>,
        member: &MemberSettings,
        seen: &Observation,
    ) -> Result<(), Failure> {
        let cluster = seen.serving().ok_or_else(|| Failure::new(Fault::NoLeader, "no member serves"));
        let result = cluster.and_then(|cluster| defragment(member, cluster));
        let now = clock::now().as_second();
        match &result {
            // A backup runs.
            Err(failure) if matches!(failure.code, Some(Code::OtherRun | Code::TurnTaken)) => return Ok(()),
            Err(failure) => self.note_failure(settings, failure, now)?,
            Ok(sizes) => {
                if let Some((before, after)) = sizes {
                    (settings.log)(&format!(
                        "defragmented {} on schedule, from {} to {}",
                        settings.sender,
                        size(*before),
                        size(*after)
                    ));
                }
                self.failure = None;
                self.plan(now)?;
            }
        }
        member
            .metrics_dir()
            .map_or(Ok(()), |directory| steps::export(directory, &member.cluster, &member.own.member, &result))
    }

    fn note_failure(&mut self, settings: &AutopilotSettings<'_>, failure: &Failure, now: i64) -> Result<(), Failure> {
        let again = Playbook::Maintain.run().limit(&settings.cluster);
        let problem = format!("could not defragment its member on schedule ({failure}): {again} tries it again");
        (settings.log)(&problem);

        let attempts = self.failure.as_ref().map_or(0, |failed| failed.attempts).saturating_add(1);
        self.failure = Some(FailedDefrag { at: now, attempts, problem });
        if attempts >= MAX_ATTEMPTS {
            return self.plan(now);
        }
        self.due_at = Some(now + RETRY_AFTER_SECONDS);
        Ok(())
    }

    fn plan(&mut self, now: i64) -> Result<(), Failure> {
        let next =
            systemd::next_elapse(&self.calendar)?.and_then(|time| clock::read(&format!("{}Z", time.replace(' ', "T"))));
        (self.planned_at, self.due_at) = (now, next.map(jiff::Timestamp::as_second));
        Ok(())
    }
}

/// The only voter is left alone, because no other one would answer meanwhile.
fn defragment(member: &MemberSettings, cluster: &ObservedCluster) -> Result<Option<(i64, i64)>, Failure> {
    let own = cluster.member(&member.own.member).filter(|own| own.is_learner || cluster.view.voters().count() > 1);
    let Some(own) = own.filter(|own| steps::is_fragmented(own, member.unused_above, member.unused_bytes)) else {
        return Ok(None);
    };

    let disk = space::observe(&member.own.data_dir, member.own.wal_dir.as_deref());
    block_on(Box::pin(steps::defragment(&cluster.session(TIMEOUT), own.id, disk, false)))
}
