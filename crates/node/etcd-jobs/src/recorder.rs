//! What the recorder needs beyond its row of the table: its status, and the proof that it records.

use etcd_errors::{Failure, Fault};
use etcd_facts::recorder::{RECORDER_STATUS, RecorderStatus};
use etcd_facts::{Job, Unit, clock};
use etcd_os::files::recorded;
use etcd_os::systemd;
use etcd_os::wait::Wait;
use std::path::Path;
use std::time::{Duration, Instant};

/// How long a problem may last, because an election or a new password ends by itself.
const GRACE: Duration = Duration::from_secs(20);
/// How long a run waits for the first base.
const PATIENCE: Duration = Duration::from_secs(120);

/// The last status in this directory. A process that has ended neither watches nor records, whatever it has written.
#[must_use]
pub fn recorder_status(directory: &Path) -> Option<RecorderStatus> {
    let mut status: RecorderStatus = recorded(&directory.join(RECORDER_STATUS))?;
    if systemd::show(&Job::Recorder.service()).is_ok_and(|unit| unit.main_pid == 0 && !unit.is_restarting()) {
        (status.is_watching, status.is_recording) = (false, false);
    }
    Some(status)
}

/// How far a recorder has got.
#[derive(Debug, PartialEq, Eq)]
enum Progress {
    /// The running process, if any, has written no status.
    Silent,
    Failing(String),
    /// It has no base yet.
    Preparing,
    /// It records, or will as soon as its member votes.
    Ready,
}

impl Progress {
    fn of(unit: &Unit, status: Option<RecorderStatus>) -> Self {
        let started = (unit.started_at / 1_000_000).cast_signed();
        let current = status.filter(|status| {
            unit.main_pid != 0 && clock::read(&status.started_at).is_some_and(|time| time.as_second() >= started)
        });
        match current {
            None => Self::Silent,
            Some(status) if status.is_recording || status.is_learner => Self::Ready,
            Some(status) => status.error.map_or(Self::Preparing, Self::Failing),
        }
    }
}

/// Waits until the status in this directory shows that it records. Returns a warning if its first base takes longer.
pub(crate) fn wait(member: &str, directory: &Path) -> Result<Option<String>, Failure> {
    let (service, begun) = (Job::Recorder.service(), Instant::now());
    let ask = || systemd::show(&service).map(|unit| Progress::of(&unit, recorded(&directory.join(RECORDER_STATUS))));
    let progress = Wait::timeout(PATIENCE).block_until(ask, |progress| match progress {
        Ok(Progress::Preparing) => false,
        Ok(Progress::Failing(_) | Progress::Silent) => begun.elapsed() > GRACE,
        Ok(Progress::Ready) | Err(_) => true,
    });

    let cause = match progress? {
        Progress::Ready => return Ok(None),
        Progress::Preparing => {
            return Ok(Some(format!(
                "the recorder of {member} still saves its first snapshot, and records after that"
            )));
        }
        Progress::Failing(error) => error,
        Progress::Silent => format!("it writes no status: {}", systemd::journal_of_run(&service, "", 5).join("; ")),
    };
    let next = "it keeps trying, so correct the cause; journalctl -u etcd-recorder on its host has more";
    Err(Failure::new(Fault::Io, format!("{service} of {member} does not record ({cause}): {next}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(started_at: &str) -> RecorderStatus {
        RecorderStatus { started_at: started_at.into(), is_recording: true, ..RecorderStatus::default() }
    }

    #[test]
    fn only_the_status_of_the_running_process_counts() {
        let unit = Unit { main_pid: 7, started_at: 10_500_000, ..Unit::default() };
        let current = status("1970-01-01T00:00:10Z");
        assert_eq!(Progress::of(&unit, Some(current.clone())), Progress::Ready);
        assert_eq!(Progress::of(&unit, Some(status("1970-01-01T00:00:09Z"))), Progress::Silent);
        assert_eq!(Progress::of(&Unit::default(), Some(current.clone())), Progress::Silent);
        let waiting = RecorderStatus { is_recording: false, ..current };
        assert_eq!(Progress::of(&unit, Some(waiting.clone())), Progress::Preparing);
        let failing = RecorderStatus { error: Some("no room".into()), ..waiting };
        assert_eq!(Progress::of(&unit, Some(failing.clone())), Progress::Failing("no room".into()));
        assert_eq!(Progress::of(&unit, Some(RecorderStatus { is_learner: true, ..failing })), Progress::Ready);
    }
}
