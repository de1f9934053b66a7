//! One run: it looks, tells, compares, repairs, and tells what that has changed.

use crate::memory::Memory;
use crate::metrics;
use crate::observation::Observation;
use crate::recorders;
use crate::repairs::{self, Repairing};
use crate::settings::AutopilotSettings;
use etcd_errors::{Failure, refused};
use etcd_facts::Urgency;
use etcd_host::tasks::HostTasks;
use etcd_os::files::{create_directories, unwritten};
use etcd_planner::health::{Check, Finding};
use std::fs::{File, TryLockError};
use std::time::Duration;

/// How long a member or a leader has to be missing before that is told. A restart after a crash takes less.
const OUTAGE_LASTS: Duration = Duration::from_secs(10);

/// Runs the autopilot once, and returns the findings that remain.
///
/// # Errors
///
/// If it cannot keep its memory, or another run has not ended. Problems of the cluster are findings.
pub fn run(settings: &AutopilotSettings<'_>) -> Result<Vec<Finding>, Failure> {
    let _only_run = lock_directory(settings)?;
    let tasks = settings.member().map(|_| HostTasks::watch(&settings.state_dir));
    let mut run = AutopilotRun { settings, tasks, memory: Memory::read(settings), output_failure: None };

    // Before the steps that may take minutes.
    let (seen, findings) = run.look_and_tell()?;
    run.send_heartbeat(&seen, &findings);
    recorders::announce(settings, &seen);

    let before = run.memory.status(seen.now);
    let compared = run.memory.comparison.outcome();
    if !run.is_worked_on(&seen) {
        run.memory.comparison.update(settings, &seen);
    }
    let messages =
        repairs::make(&mut Repairing { settings, tasks: run.tasks.as_ref(), memory: &mut run.memory, seen: &seen });
    if let Some(tasks) = run.tasks.as_ref().filter(|_| messages.is_empty()) {
        let kept = run.memory.schedule.keep(settings, tasks, &seen);
        run.output_failure = run.output_failure.or(kept.err());
    }
    run.memory.telling.tell_repairs(settings, messages);
    run.memory.write(settings, seen.now)?;

    let is_unchanged = before == run.memory.status(seen.now) && compared == run.memory.comparison.outcome();
    let findings = if is_unchanged { findings } else { run.look_and_tell()?.1 };
    run.output_failure.map_or(Ok(findings), Err)
}

/// cron starts a run while the last one still repairs.
fn lock_directory(settings: &AutopilotSettings<'_>) -> Result<File, Failure> {
    let path = &settings.state_dir;
    let directory =
        create_directories(path, 0o700).and_then(|()| File::open(path)).map_err(|error| unwritten(path, error))?;
    match directory.try_lock() {
        Err(TryLockError::WouldBlock) => {
            Err(refused!(OtherRun; "another run of the autopilot uses {}: wait until it has ended", path.display()))
        }
        _ => Ok(directory),
    }
}

struct AutopilotRun<'a> {
    settings: &'a AutopilotSettings<'a>,
    tasks: Option<HostTasks>,
    memory: Memory,
    /// Why the metrics or the schedule do not work. That fails the run, but holds up no repair.
    output_failure: Option<Failure>,
}

impl AutopilotRun<'_> {
    fn look_and_tell(&mut self) -> Result<(Observation, Vec<Finding>), Failure> {
        let (mut seen, mut findings) = self.look()?;
        if !self.settings.receivers.notify.is_empty() && self.memory.telling.has_new_outage(&findings) {
            std::thread::sleep(OUTAGE_LASTS);
            (seen, findings) = self.look()?;
        }

        let is_worked_on = self.is_worked_on(&seen);
        self.memory.telling.tell_findings(self.settings, &seen, &findings, is_worked_on);
        // A message is stored before it is sent, so that a kill loses none. A memory that cannot be written keeps none back.
        let stored = self.memory.write(self.settings, seen.now);
        self.memory.telling.deliver(self.settings, seen.now);
        stored.and_then(|()| self.memory.write(self.settings, seen.now))?;
        Ok((seen, findings))
    }

    fn look(&mut self) -> Result<(Observation, Vec<Finding>), Failure> {
        let seen = Observation::make(self.settings, &self.memory.listed.extend(&self.settings.connection))?;
        self.memory.listed.update(self.settings, &seen)?;
        if let Some(cluster) = seen.serving() {
            self.memory.comparison.forget_removed(&cluster.view);
        }
        let report = seen.report(self.settings, &self.memory);

        if let Some(member) = self.settings.member()
            && let Err(failure) = metrics::export(member, &self.settings.connection, &seen, &report, &mut self.memory)
        {
            self.output_failure = Some(failure);
        }
        Ok((seen, report.findings))
    }

    /// Whether a run of Ansible, or an autopilot, may have taken a member down on purpose.
    fn is_worked_on(&self, seen: &Observation) -> bool {
        seen.serving().is_some_and(|cluster| cluster.locked_for.is_some())
            || self.tasks.as_ref().is_some_and(|tasks| tasks.exclude().is_none())
    }

    fn send_heartbeat(&mut self, seen: &Observation, findings: &[Finding]) {
        let forbids = |finding: &Finding| {
            matches!(finding.code, Check::Alarms | Check::Backups) && finding.urgency != Urgency::Note
        };
        let is_well = seen.serving().is_some() && !findings.iter().any(forbids);
        let sent = is_well.then(|| self.settings.receivers.send_heartbeat());
        self.memory.telling.note_heartbeat(sent.and_then(Result::err), seen.now);
    }
}
