//! Runs the recorder, and writes its status. It ends when its configuration or its executable changes, and systemd starts it again.

/// The bases in destinations.
pub(crate) mod bases;
/// The status as metrics.
mod metrics;

use crate::config::{Config, NAME};
use crate::destinations::is_no_copy;
use crate::settings_file::SettingsFile;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_facts::recorder::{RECORDER_STATUS, RecorderStatus};
use etcd_facts::{Job, clock};
use etcd_os::process::file_id;
use etcd_recording::recorder::{Recorder, RecorderSettings, Secrets};
use etcd_stores::{Credentials, Destination};
use signal_hook::consts::{SIGINT, SIGTERM};
use std::collections::BTreeSet;
use std::io::Write;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

/// How often the status is written while only its numbers change.
const PERIOD: Duration = Duration::from_secs(5);

impl Config {
    /// Reads its file again, if it has one. The member's running endpoint may change while the file does not.
    fn current(&self) -> Result<Self, Failure> {
        self.path.as_deref().map_or_else(|| Ok(self.clone()), Self::read)
    }
}

impl Secrets for Config {
    fn connection(&self) -> Result<Connection, Failure> {
        self.current()?.connection()
    }

    fn credentials(&self, destination: &Destination) -> Result<Vec<Credentials>, Failure> {
        let config = self.current()?;
        match is_no_copy(&destination.place, &config.dir) {
            Some(problem) => Err(Failure::invalid_option(problem)),
            None => config.credentials_for(destination),
        }
    }
}

/// Returns why it has ended.
///
/// # Errors
///
/// If it cannot start. The status says so too.
pub(crate) fn record(path: &Path, config: Result<Config, Failure>) -> Result<String, Failure> {
    let started = config.and_then(|config| Ok((start(&config)?, config)));
    let (recorder, config) = started.inspect_err(|failure| not_started(&SettingsFile::salvage(path), failure))?;
    let (executable, mut content) = (std::env::current_exe().unwrap_or_default(), None);
    supervise(&recorder, &config, &log, &mut |_| {
        if file_id(&executable) != file_id(Path::new("/proc/self/exe")) {
            return Some(format!("{} was replaced", executable.display()));
        }
        // Endpoints and passwords are read for each connection, so a change of the members leaves the watch alone.
        let previous = std::mem::replace(&mut content, std::fs::read(path).ok());
        let has_changed = previous != content && Config::read(path).is_ok_and(|new| needs_restart(&config, &new));
        has_changed.then(|| format!("{} has changed", path.display()))
    })
}

/// Starts the threads of a recorder.
pub(crate) fn start(config: &Config) -> Result<Recorder, Failure> {
    Recorder::start(settings(config), Box::new(config.clone()))
}

/// Whether something differs that a running recorder does not read again.
fn needs_restart(old: &Config, new: &Config) -> bool {
    settings(new) != settings(old) || new.status_dir != old.status_dir || new.metrics_dir != old.metrics_dir
}

/// Logs and reports what a recorder does, until a signal stops it, or `has_ended` gives a reason. Returns why it has ended.
pub(crate) fn supervise(
    recorder: &Recorder,
    settings: &SettingsFile,
    log: &dyn Fn(&str),
    has_ended: &mut dyn FnMut(&RecorderStatus) -> Option<String>,
) -> Result<String, Failure> {
    let (mut written, mut logged) = (None::<(Instant, [bool; 3])>, BTreeSet::new());
    let is_stopped = Arc::new(AtomicBool::new(false));
    for signal in [SIGTERM, SIGINT] {
        signal_hook::flag::register(signal, Arc::clone(&is_stopped))
            .map_err(|error| Failure::io("handle signals", error))?;
    }
    etcd_os::signals::leave_stop_to_caller();

    loop {
        if is_stopped.load(Ordering::Relaxed) {
            recorder.finish();
            let status = recorder.status();
            for shipped in status.destinations.iter().filter(|shipped| shipped.revision < status.revision) {
                log(&format!(
                    "{} may lack revisions up to {}, until a recorder runs again",
                    shipped.destination, status.revision
                ));
            }
            write(settings, &status);
            return Ok("the recorder was stopped".to_owned());
        }
        let status = recorder.status();
        if let Some(reason) = has_ended(&status) {
            return Ok(reason);
        }

        recorder.notices().iter().for_each(|notice| log(notice));
        let (errors, flags) = (errors(&status), [status.is_watching, status.is_recording, status.is_learner]);
        if errors != logged || written.is_none_or(|(at, known)| known != flags || at.elapsed() >= PERIOD) {
            errors.difference(&logged).for_each(|error| log(error));
            if errors.is_empty() && !logged.is_empty() {
                log("no error remains");
            }
            write(settings, &status);
            (written, logged) = (Some((Instant::now(), flags)), errors);
        }
        thread::sleep(Duration::from_millis(200));
    }
}

fn settings(config: &Config) -> RecorderSettings {
    let SettingsFile { cluster, member, dir, recording_keep: keep, timeout, grace, .. } = config.settings.clone();
    RecorderSettings { cluster, member, dir, copy_to: config.copy_to.clone(), keep, timeout, grace }
}

fn errors(status: &RecorderStatus) -> BTreeSet<String> {
    status.destinations.iter().filter_map(|shipped| shipped.error.clone()).chain(status.error.clone()).collect()
}

fn not_started(settings: &SettingsFile, failure: &Failure) {
    let status = RecorderStatus {
        cluster: settings.cluster.clone(),
        member: settings.member.clone(),
        started_at: clock::now().to_string(),
        updated_at: clock::now().to_string(),
        error: Some(failure.msg.clone()),
        ..RecorderStatus::default()
    };
    write(settings, &status);
}

/// A status that cannot be written is no reason to stop recording.
fn write(settings: &SettingsFile, status: &RecorderStatus) {
    let written = settings.write_status(RECORDER_STATUS, status);
    let measured = settings.write_metrics(Job::Recorder, &metrics::metrics(status));
    if let Err(failure) = written.and(measured) {
        log(&failure.msg);
    }
}

fn log(line: &str) {
    // The journal may be closed.
    let _ = writeln!(std::io::stderr(), "{NAME}: {line}");
}
