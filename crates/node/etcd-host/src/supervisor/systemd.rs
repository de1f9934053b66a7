//! A member that is the main process of a unit: the collection's, or that of another installer.

/// Units that stop with the member.
mod bound;
/// The settings in another installer's unit.
pub(crate) mod command;
/// Large parts of the log.
mod journal;

use crate::supervisor::dead_peers;
use crate::supervisor::interface::{Definition, Exit, LogTail, ProcessPhase, SupervisedState, Supervisor};
use async_trait::async_trait;
use etcd_errors::Failure;
use etcd_facts::Object;
use etcd_local::executable::etcd_version;
use etcd_os::systemd::{self, ALONE, Unit, systemctl};
use etcd_os::wait::{Wait, nothing_pending};
use nix::errno::Errno;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::path::Path;
use std::time::Duration;

/// How long a member may take to exit while others wait for it. Usually it takes a fraction of a second.
const EXIT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to wait until systemd starts the process. It may wait longer itself, for example for a mount.
const START_TIMEOUT: Duration = Duration::from_secs(5);
/// The number of lines to read from the unit's log.
const LINES: usize = 200;
const POLL: Duration = Duration::from_millis(50);

/// A unit of systemd.
#[derive(Debug)]
pub struct Systemd {
    unit: String,
    /// The unit whose start resumes the bound units.
    successor: String,
}

impl Systemd {
    /// The unit with this name.
    #[must_use]
    pub fn new(unit: &str) -> Self {
        Self::replaced_by(unit, unit)
    }

    /// The supervisor of a unit in a takeover, after which another unit runs the member.
    #[must_use]
    pub fn replaced_by(unit: &str, successor: &str) -> Self {
        Self { unit: unit.to_owned(), successor: successor.to_owned() }
    }

    /// Queues the job `stop` or `restart`, and ends the process as `exit` says.
    async fn end_process(&self, job: &[&str], pid: Option<u32>, exit: Exit) -> Result<(), Failure> {
        let limit = match exit {
            Exit::Urgent => Some(EXIT_TIMEOUT),
            Exit::Rolling if pid.is_some_and(holds_clients) => Some(EXIT_TIMEOUT),
            Exit::Rolling | Exit::Clean | Exit::Killed => None,
        };
        if exit == Exit::Killed {
            self.kill()?;
        }
        systemctl(&[job, &["--no-block", &self.unit]].concat())?;

        let Some(pid) = pid else { return Ok(()) };
        dead_peers::disconnect(pid);
        match limit {
            Some(limit) => self.kill_after(limit, pid).await,
            None => Ok(()),
        }
    }

    fn kill(&self) -> Result<(), Failure> {
        match systemctl(&["kill", "--signal=SIGKILL", &self.unit]) {
            // Otherwise it has exited by itself, as a removed member does.
            Err(failure) if self.state()?.phase == ProcessPhase::Ready => Err(failure),
            _ => Ok(()),
        }
    }

    /// If a peer has just died, a member may hang at its exit until systemd kills it (observed with 3.5.16), and the cluster has no quorum
    /// meanwhile. Acknowledged writes are on the disk.
    async fn kill_after(&self, limit: Duration, pid: u32) -> Result<(), Failure> {
        let running = async || self.state().map(|state| state.pid.filter(|now| *now == pid));
        if Wait::timeout(limit).every(POLL).until(running, nothing_pending).await?.is_none() {
            return Ok(());
        }

        match kill(Pid::from_raw(pid.cast_signed()), Signal::SIGKILL) {
            Ok(()) | Err(Errno::ESRCH) => Ok(()),
            Err(errno) => Err(Failure::io(format!("end {} (process {pid})", self.unit), errno)),
        }
    }
}

#[async_trait(?Send)]
impl Supervisor for Systemd {
    fn unit(&self) -> &str {
        &self.unit
    }

    fn state(&self) -> Result<SupervisedState, Failure> {
        systemd::show(&self.unit).map(SupervisedState::from)
    }

    async fn start(&self, state: &SupervisedState) -> Result<(), Failure> {
        if state.is_down() { self.restart(state, Exit::Urgent).await } else { Ok(()) }
    }

    async fn stop(&self, exit: Exit) -> Result<(), Failure> {
        let unit = systemd::show(&self.unit)?;
        if unit.is_running() {
            bound::remember(&self.successor, &unit)?;
            self.end_process(&["stop", ALONE], SupervisedState::from(unit).pid, exit).await?;
        }

        // In another thread, because this one closes the connections to the member. For an open one, etcd waits a second.
        let name = self.unit.clone();
        let stopped = tokio::task::spawn_blocking(move || systemctl(&["stop", ALONE, &name])).await;
        match stopped.unwrap_or_else(|panic| std::panic::resume_unwind(panic.into_panic())) {
            // Otherwise it has no file, and systemd has forgotten it.
            Err(failure) if self.state()?.may_run() => Err(failure),
            _ => Ok(()),
        }
    }

    async fn restart(&self, state: &SupervisedState, exit: Exit) -> Result<(), Failure> {
        if state.phase != ProcessPhase::Ready {
            bound::mark_due(&self.successor);
        }
        // The failure of an earlier process could be mistaken for one of the new process.
        if state.has_failed {
            systemctl(&["reset-failed", &self.unit])?;
        }

        // While systemd waits before an automatic restart, `start` has no effect. `restart` also restarts the units that require this one.
        self.end_process(&[if state.may_run() { "restart" } else { "start" }], state.pid, exit).await?;

        let old_run = async || self.state().map(|now| (now.run == state.run).then_some(()));
        Wait::timeout(START_TIMEOUT).every(POLL).until(old_run, nothing_pending).await.map(drop)
    }

    async fn prepare_shutdown(&self) -> Result<(), Failure> {
        // Any other process keeps running, because the shutdown may be refused, and stops the member's clients first.
        let Some(pid) = self.state()?.pid.filter(|pid| holds_clients(*pid)) else { return Ok(()) };
        self.end_process(&["stop", ALONE], Some(pid), Exit::Urgent).await
    }

    fn reload(&self) -> Result<(), Failure> {
        systemctl(&["daemon-reload"]).map(drop)
    }

    fn set_enabled(&self, enabled: bool) -> Result<(), Failure> {
        systemctl(&[if enabled { "enable" } else { "disable" }, "--quiet", &self.unit]).map(drop)
    }

    fn reset_failure(&self) -> Result<(), Failure> {
        if self.state()?.phase == ProcessPhase::Failed {
            systemctl(&["reset-failed", &self.unit])?;
        }
        Ok(())
    }

    fn stop_warning(&self, host: &str) -> Result<Option<String>, Failure> {
        Ok(bound::warning(host, &bound::observe(&self.unit)?))
    }

    fn resume_dependents(&self, host: &str) -> Option<String> {
        bound::resume(host, &self.successor)
    }

    fn log(&self, state: &SupervisedState) -> LogTail {
        let lines = systemd::journal_of_run(&self.unit, &state.run, LINES);
        LogTail { lines, source: format!("journalctl -u {}", self.unit), supervisor: "systemd" }
    }

    fn full_log(&self, limit: u64) -> [String; 2] {
        journal::read(&systemd::show(&self.unit).unwrap_or_else(|failure| Unit::unknown(&self.unit, failure)), limit)
    }

    fn settings(&self, data_dir: &Path) -> Result<Option<Object>, Failure> {
        command::settings(&self.unit, data_dir)
    }
}

impl From<Unit> for SupervisedState {
    fn from(unit: Unit) -> Self {
        let phase = match (unit.active_state.as_str(), unit.sub_state.as_str()) {
            _ if unit.is_between_runs() => ProcessPhase::BetweenRuns,
            ("active", _) => ProcessPhase::Ready,
            ("activating", "condition" | "start-pre") => ProcessPhase::Preparing,
            ("activating", "start") => ProcessPhase::Starting,
            ("deactivating", _) if unit.is_running() => ProcessPhase::Stopping,
            _ if unit.is_running() => ProcessPhase::Running,
            ("failed", _) => ProcessPhase::Failed,
            _ => ProcessPhase::Stopped,
        };

        Self {
            phase,
            status: unit.active_state.clone(),
            pid: (unit.main_pid != 0).then_some(unit.main_pid),
            run: unit.invocation_id.clone(),
            // An inactive unit has failed too if its process was killed before it was stopped.
            has_failed: matches!(phase, ProcessPhase::Failed | ProcessPhase::BetweenRuns) || unit.result_failed(),
            is_enabled: Some(unit.is_enabled()),
            definition: Definition::Unit(Box::new(unit)),
        }
    }
}

/// Whether the process is etcd 3.4, whose gateway answers with errors while it exits. Patroni then tries no other member, and
/// demotes PostgreSQL if the exit hangs. Later releases refuse connections.
fn holds_clients(pid: u32) -> bool {
    etcd_version(format!("/proc/{pid}/exe").as_ref()).is_some_and(|version| version.series() == (3, 4))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn earlier_failures_are_detected() {
        let ended = |active_state: &str, result: &str| {
            SupervisedState::from(Unit { active_state: active_state.into(), result: result.into(), ..Unit::default() })
                .has_failed
        };
        assert!(ended("failed", "exit-code") && ended("inactive", "signal") && ended("activating", "exit-code"));
        assert!(!ended("inactive", "success") && !ended("inactive", "") && !ended("active", "success"));
    }
}
