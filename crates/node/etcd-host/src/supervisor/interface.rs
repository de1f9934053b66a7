//! What every supervisor can do, and how it describes its member.

use crate::startup;
use async_trait::async_trait;
use etcd_errors::{Failure, refused};
use etcd_facts::{Object, Supervised};
use etcd_os::systemd::{self, Unit};
use std::path::{Path, PathBuf};

/// Starts and stops the process of one member. The methods with a body are for what only some kinds have.
#[async_trait(?Send)]
pub trait Supervisor {
    /// The member's name in messages.
    fn name(&self) -> &str {
        self.unit()
    }

    /// The unit of systemd that has to run for the member to start: its own, or that of its supervisor.
    fn unit(&self) -> &str;

    /// The host's member of this kind, running or not, if only another tool configures it. This selects the kind, and is all that
    /// planners know of it.
    fn supervised(&self) -> Option<Supervised> {
        None
    }

    /// The user and the group that such a member runs as. Without them, its data keeps its owner.
    fn owner(&self) -> Option<(u32, u32)> {
        None
    }

    /// The member as it is now.
    fn state(&self) -> Result<SupervisedState, Failure>;

    /// Whether it is meant to run: nobody has stopped it, although it may have failed.
    fn is_wanted(&self) -> bool {
        self.state().is_ok_and(|state| state.may_run())
    }

    /// Sees to it that a process runs, without waiting until it serves: the first members of a cluster serve only after others have started.
    async fn start(&self, state: &SupervisedState) -> Result<(), Failure>;

    /// Returns when the process has ended. The member stays stopped. Stopping it again finishes a stop that was interrupted.
    async fn stop(&self, exit: Exit) -> Result<(), Failure>;

    /// Replaces the process, without waiting until it serves.
    async fn restart(&self, _state: &SupervisedState, exit: Exit) -> Result<(), Failure> {
        self.stop(exit).await?;
        self.start(&self.state()?).await
    }

    /// Sees to it that the member does not hang in a shutdown of the host. The next boot starts it.
    async fn prepare_shutdown(&self) -> Result<(), Failure> {
        Ok(())
    }

    /// Reads the member's definition again, after its files were changed.
    fn reload(&self) -> Result<(), Failure> {
        Ok(())
    }

    /// Changes [`SupervisedState::is_enabled`].
    fn set_enabled(&self, _enabled: bool) -> Result<(), Failure> {
        Ok(())
    }

    /// Ends [`ProcessPhase::Failed`], if the member is in it.
    fn reset_failure(&self) -> Result<(), Failure> {
        Ok(())
    }

    /// The units that would have to be enabled for a boot to start the member.
    fn disabled_units(&self) -> Result<Vec<String>, Failure> {
        let starts = systemd::show(self.unit())?.starts_at_boot();
        Ok(Vec::from_iter((!starts).then(|| self.unit().to_owned())))
    }

    /// The warning about other services of this host that would stop with the member.
    fn stop_warning(&self, _host: &str) -> Result<Option<String>, Failure> {
        Ok(None)
    }

    /// Starts those services again, once the member serves. Returns a warning that says so.
    fn resume_dependents(&self, _host: &str) -> Option<String> {
        None
    }

    /// Stops the programs of this host that know only this member, and have cached its data.
    fn stop_local_clients(&self) -> Result<(), Failure> {
        Ok(())
    }

    /// Starts those that were stopped in that way.
    fn start_local_clients(&self) -> Result<(), Failure> {
        Ok(())
    }

    /// The end of the log of the run in `state`.
    fn log(&self, state: &SupervisedState) -> LogTail;

    /// Why the last run has ended, from its log. `None` unless it has ended by itself.
    fn failure(&self) -> Option<String> {
        let state = self.state().ok().filter(|state| state.has_failed)?;
        startup::complaint(&self.log(&state).lines)
    }

    /// The end of the log before the last start, and up to `limit` bytes since, in the format of the journal.
    fn full_log(&self, limit: u64) -> [String; 2];

    /// An executable of the member's release that runs on the host, with its tools beside it. `binary` is the one that the task names.
    fn etcd(&self, binary: &str) -> Result<Option<PathBuf>, Failure> {
        Ok(crate::executable::etcd(binary))
    }

    /// The settings with which it starts etcd on this data, as keys of a configuration file. `None` if the member has the collection's file.
    fn settings(&self, _data_dir: &Path) -> Result<Option<Object>, Failure> {
        Ok(None)
    }
}

/// How a process is ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// It gets all the time that its supervisor allows, so that its log has the last commits.
    Clean,
    /// The other members go on. It is killed after a few seconds if it would keep its clients from moving to them.
    Rolling,
    /// The cluster waits for its return, so it is killed after a few seconds.
    Urgent,
    /// It is killed at once. Members that stop together would each wait for another one to take the leadership.
    Killed,
}

/// A member, as its supervisor reports it.
#[derive(Clone, Debug)]
pub struct SupervisedState {
    /// Whether a process runs, and how far it has come.
    pub phase: ProcessPhase,
    /// The phase in the supervisor's own word.
    pub status: String,
    /// The process.
    pub pid: Option<u32>,
    /// Tells the current or last run from earlier ones.
    pub run: String,
    /// Whether that run has ended by itself, even if another one will follow.
    pub has_failed: bool,
    /// Whether a boot starts it. `None` if that cannot be chosen: it then stays as it is through a boot.
    pub is_enabled: Option<bool>,
    /// Where its command comes from.
    pub definition: Definition,
}

/// Whether a process runs, and how far it has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProcessPhase {
    /// Nothing runs, and nothing will start it.
    Stopped,
    /// Nothing runs after a failure, and nothing will start it.
    Failed,
    /// The supervisor may start or end a process at any time, as after a crash.
    BetweenRuns,
    /// The commands before etcd run.
    Preparing,
    /// etcd has not reported yet that it is ready.
    Starting,
    /// etcd has reported that it is ready.
    Ready,
    /// etcd runs, and the supervisor does not know whether it is ready.
    Running,
    /// etcd was told to exit.
    Stopping,
}

/// Where a member's command comes from. This decides whether a run can change its configuration; its data can be repaired either way.
#[derive(Clone, Debug)]
pub enum Definition {
    /// A unit, whose files a run can compare and replace.
    Unit(Box<Unit>),
    /// A file that only another tool writes.
    Fixed(Box<Supervised>),
}

/// The end of a run's log.
#[derive(Debug, Default)]
pub struct LogTail {
    /// Its lines.
    pub lines: Vec<String>,
    /// The file or the command with which a person reads it.
    pub source: String,
    /// Who starts the member, such as `systemd`.
    pub supervisor: &'static str,
}

impl SupervisedState {
    /// Whether a process runs, or may start at any time.
    #[must_use]
    pub fn may_run(&self) -> bool {
        !matches!(self.phase, ProcessPhase::Stopped | ProcessPhase::Failed)
    }

    /// Whether it has to be started in order to run now.
    #[must_use]
    pub fn is_down(&self) -> bool {
        matches!(self.phase, ProcessPhase::Stopped | ProcessPhase::Failed | ProcessPhase::BetweenRuns)
    }

    /// The name of its definition, as the header of a diff.
    #[must_use]
    pub fn header(&self) -> String {
        match &self.definition {
            Definition::Unit(unit) => unit.name.clone(),
            Definition::Fixed(member) => member.file.display().to_string(),
        }
    }

    /// The unit, for a change of the configuration.
    ///
    /// # Errors
    ///
    /// Refuses if only another tool can change that.
    pub fn configurable(&self) -> Result<&Unit, Failure> {
        match &self.definition {
            Definition::Unit(unit) => Ok(unit),
            Definition::Fixed(member) => {
                let Supervised { kind, file, tool, .. } = member.as_ref();
                Err(refused!(NotTakenOver; "the member is the {kind} {}: change it with {tool}", file.display()))
            }
        }
    }
}
