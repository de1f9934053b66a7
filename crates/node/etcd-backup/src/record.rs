//! Runs the recorder, and writes its status. It ends when its configuration or its executable changes, and systemd starts it again.

/// The bases in destinations.
pub(crate) mod bases;
/// The status as metrics.
mod metrics;

use crate::config::{Config, NAME};
use crate::destinations::is_no_copy;
use crate::reports::Reports;
use crate::status;
use etcd_cluster::connection::Connection;
use etcd_errors::Failure;
use etcd_facts::clock;
use etcd_facts::recorder::RecorderStatus;
use etcd_os::process::file_id;
use etcd_recording::recorder::{Recorder, RecorderSettings, Secrets};
use etcd_stores::{Credentials, Destination};
use signal_hook::consts::{SIGINT, SIGTERM};
use std::collections::BTreeSet;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

/// How often the status is written while only its numbers change.
const PERIOD: Duration = Duration::from_secs(5);

/// The path of the configuration. The member's running endpoint may change while the file does not.
struct ConfigFile(PathBuf);

impl Secrets for Config {
    fn connection(&self) -> Result<Connection, Failure> {
        Self::connection(self)
    }

    fn credentials(&self, destination: &Destination) -> Result<Vec<Credentials>, Failure> {
        match is_no_copy(&destination.place, &self.dir) {
            Some(problem) => Err(Failure::invalid_option(problem)),
            None => self.credentials_for(destination),
        }
    }
}

impl Secrets for ConfigFile {
    fn connection(&self) -> Result<Connection, Failure> {
        Config::read(&self.0)?.connection()
    }

    fn credentials(&self, destination: &Destination) -> Result<Vec<Credentials>, Failure> {
        Secrets::credentials(&Config::read(&self.0)?, destination)
    }
}

/// Returns why it has ended.
///
/// # Errors
///
/// If it cannot start. The status says so too.
pub(crate) fn record(path: &Path, config: Result<Config, Failure>) -> Result<String, Failure> {
    let started = config
        .and_then(|config| Ok((Recorder::start(settings(&config), Box::new(ConfigFile(path.to_owned())))?, config)));
    let (recorder, config) = started.inspect_err(|failure| not_started(&Reports::salvage(path), failure))?;
    let (executable, mut content) = (std::env::current_exe().unwrap_or_default(), None);
    supervise(&recorder, &config.reports, &log, &mut |_| {
        if file_id(&executable) != file_id(Path::new("/proc/self/exe")) {
            return Some(format!("{} was replaced", executable.display()));
        }
        // Endpoints and passwords are read for each connection, so a change of the members leaves the watch alone.
        let previous = std::mem::replace(&mut content, std::fs::read(path).ok());
        let has_changed = previous != content
            && Config::read(path).is_ok_and(|new| settings(&new) != settings(&config) || new.reports != config.reports);
        has_changed.then(|| format!("{} has changed", path.display()))
    })
}

/// Logs and reports what a recorder does, until a signal stops it, or `has_ended` gives a reason. Returns why it has ended.
pub(crate) fn supervise(
    recorder: &Recorder,
    reports: &Reports,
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
            write(reports, &status);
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
            write(reports, &status);
            (written, logged) = (Some((Instant::now(), flags)), errors);
        }
        thread::sleep(Duration::from_millis(200));
    }
}

pub(crate) fn settings(config: &Config) -> RecorderSettings {
    let Config { cluster, member, dir, copy_to, recording_keep: keep, timeout, grace, .. } = config.clone();
    RecorderSettings { cluster, member, dir, copy_to, keep, timeout, grace }
}

fn errors(status: &RecorderStatus) -> BTreeSet<String> {
    status.destinations.iter().filter_map(|shipped| shipped.error.clone()).chain(status.error.clone()).collect()
}

fn not_started(reports: &Reports, failure: &Failure) {
    let (Reports { cluster, member, .. }, now) = (reports.clone(), clock::now().to_string());
    let error = Some(failure.msg.clone());
    write(
        reports,
        &RecorderStatus {
            cluster,
            member,
            started_at: now.clone(),
            updated_at: now,
            error,
            ..RecorderStatus::default()
        },
    );
}

/// A status that cannot be written is no reason to stop recording.
fn write(reports: &Reports, status: &RecorderStatus) {
    let written = status::put(reports.recorder.status.as_deref(), &status::json(status));
    let measured = status::put(reports.recorder.metrics.as_deref(), &metrics::metrics(status));
    if let Err(failure) = written.and(measured) {
        log(&failure.msg);
    }
}

fn log(line: &str) {
    // The journal may be closed.
    let _ = writeln!(std::io::stderr(), "{NAME}: {line}");
}
