//! Keeps the autopilot's repairs and the tasks of Ansible apart on a host.
//!
//! A task holds a shared lock on a file of the autopilot, and sets the file's time. A repair holds the exclusive lock, and begins only
//! if that time is old, because no lock is held between two tasks of a run. A host without the autopilot lacks the file.

use etcd_os::files::modified;
use etcd_os::wait::Wait;
use std::fs::{File, OpenOptions, TryLockError};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// The file's name in the directory of the autopilot.
const FILE: &str = "tasks.lock";
/// For how long after its last task on this host a run counts as active.
const RUN_LASTS: Duration = Duration::from_secs(120);
/// How long a task waits for a repair. One that hangs must not keep a person from the host, and the cluster's lock still applies.
const PATIENCE: Duration = Duration::from_secs(300);

/// A task that keeps repairs from beginning until its process ends.
#[derive(Debug)]
pub struct RunningTask(File);

impl RunningTask {
    /// Waits for a repair that has begun. `None` if the host has no autopilot, or the task does not run as root.
    #[must_use]
    pub fn begin(directory: &Path) -> Option<Self> {
        let task = Self(File::open(directory.join(FILE)).ok()?);
        task.touch();
        Wait::timeout(PATIENCE).block_while(|| matches!(task.0.try_lock_shared(), Err(TryLockError::WouldBlock)));
        Some(task)
    }

    /// Notes that the run is active now.
    pub fn touch(&self) {
        // A disk that has become read-only must not fail the task.
        let _ = self.0.set_modified(SystemTime::now());
    }
}

/// The tasks of a host, as its autopilot sees them.
#[derive(Debug)]
pub struct HostTasks(PathBuf);

impl HostTasks {
    /// Creates the file if it is missing. The run that has installed the autopilot then counts as active.
    #[must_use]
    pub fn watch(directory: &Path) -> Self {
        let path = directory.join(FILE);
        // Without the file, no repair begins.
        let _ = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&path);
        Self(path)
    }

    /// When the last task began or ended, in seconds since 1970.
    #[must_use]
    pub fn last(&self) -> Option<i64> {
        Some(modified(&self.0)?.duration_since(SystemTime::UNIX_EPOCH).ok()?.as_secs().cast_signed())
    }

    /// Keeps tasks from beginning until the file is dropped. `None` while a run is active.
    #[must_use]
    pub fn exclude(&self) -> Option<File> {
        let file = File::open(&self.0).ok()?;
        file.try_lock().ok()?;
        // The clock may have been set back.
        let idle = file.metadata().ok()?.modified().ok()?.elapsed().unwrap_or_else(|ahead| ahead.duration());
        (idle >= RUN_LASTS).then_some(file)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn age(directory: &Path) {
        File::open(directory.join(FILE)).unwrap().set_modified(SystemTime::now() - 2 * RUN_LASTS).unwrap();
    }

    #[test]
    fn no_repair_begins_during_a_task_or_soon_after_it() {
        let scratch = tempfile::tempdir().unwrap();
        assert!(RunningTask::begin(scratch.path()).is_none());
        let tasks = HostTasks::watch(scratch.path());
        age(scratch.path());
        assert!(tasks.exclude().is_some());

        let task = RunningTask::begin(scratch.path()).unwrap();
        age(scratch.path());
        assert!(tasks.exclude().is_none(), "a long task");
        task.touch();
        task.0.unlock().unwrap();
        assert!(tasks.exclude().is_none(), "between two tasks");
    }
}
