//! Collects on each host what a support thread asks for, and writes it to one file for
//! each cluster on the controller.

/// The compressed archives.
mod archive;
/// The log of the unit.
mod log;
/// The host's files and programs.
mod parts;
/// Known problems in the log.
#[doc(hidden)] // Public for tests/live.
pub mod patterns;
#[cfg(test)]
mod patterns_tests;
/// The table of contents, with the findings.
mod readme;
/// Removes secrets.
mod secrets;
/// The lines of the log that are shared.
mod selection;
/// What may be secret in units.
mod units;
/// Stored values and credentials in the log.
mod values;

use archive::Archive;
use etcd_errors::Failure;
use etcd_facts::{Context, Object, Outcome, clock};
use etcd_host::facts::installer;
use etcd_os::files::write_atomic;
use etcd_os::systemd::{self, Unit};
use secrets::Secrets;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;

/// The options.
#[derive(Deserialize)]
pub struct DiagnoseRequest {
    state: State,
    name: String,
    unit: String,
    binary: String,
    data_dir: String,
    wal_dir: Option<String>,
    config_file: String,
    runtime_dir: String,
    login_password: Option<String>,
    passwords: Vec<String>,
    clusters: Object,
    collected: Value,
    observed: Value,
    #[serde(default)]
    dir: PathBuf,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum State {
    Collected,
    Written,
}

/// The result of each state.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub enum Diagnosis {
    /// What a host has collected.
    Collected {
        /// The state of its member, in one line.
        summary: String,
        /// The known patterns in the member's log.
        findings: Vec<patterns::PatternMatches>,
        /// Its files, compressed and encoded.
        archive: String,
    },
    /// What the controller has written.
    Written {
        /// One bundle for each cluster.
        files: Vec<PathBuf>,
        /// The lines for the user.
        report: Vec<String>,
    },
}

/// Collects the files of a host, or writes the bundles of all clusters.
pub fn run(params: DiagnoseRequest, context: &Context) -> Result<Outcome<Diagnosis>, Failure> {
    let passwords: Vec<&str> = params.passwords.iter().chain(&params.login_password).map(String::as_str).collect();
    match params.state {
        State::Collected => collect(&params, &passwords),
        State::Written => write(&params, &passwords, context),
    }
}

/// The log as it is shared.
#[doc(hidden)] // Public for tests/live.
#[must_use]
pub fn shared_log(journal: &str, passwords: &[&str]) -> String {
    Secrets::new(passwords).remove_from_log(&selection::shareable(journal))
}

/// Reads the host. A part that cannot be read has the reason in its file.
fn collect(params: &DiagnoseRequest, passwords: &[&str]) -> Result<Outcome<Diagnosis>, Failure> {
    let failed = |error| Failure::io("compress the files", error);
    let theirs =
        installer::unit_of(params.data_dir.as_ref()).filter(|_| params.unit == etcd_host::supervisor::USUAL_UNIT);
    let supervisor = etcd_host::supervisor::select(theirs.as_ref().unwrap_or(&params.unit), None);
    let (name, state) = (supervisor.unit(), supervisor.state().ok());
    let unit = systemd::show(name).unwrap_or_else(|failure| Unit::unknown(name, failure));
    let secrets = Secrets::new(passwords);
    let mut archive = Archive::default();
    let mut add = |file: &str, text: &str| archive.add(&format!("{}/{file}", params.name), text).map_err(failed);
    for (file, text) in parts::read(params, supervisor.as_ref(), state.as_ref()) {
        add(file, &secrets.remove_from_settings(&text))?;
    }
    let logs = supervisor.full_log(log::LIMIT);
    let [before, since] = logs.map(|text| shared_log(&text, passwords));
    add(log::BEFORE, &before)?;
    add(log::SINCE, &since)?;
    let findings = patterns::count(before.lines().chain(since.lines()));
    let mut summary = match unit.error {
        Some(error) => error,
        None if unit.load_state == "not-found" && !unit.is_running() => format!("there is no {}", unit.name),
        None => format!("{} is {} ({})", unit.name, unit.active_state, unit.sub_state),
    };
    if let Some(state) = state.filter(|_| supervisor.name() != name) {
        let runs = if state.pid.is_some() { "runs" } else { "does not run" };
        summary = format!("{summary}, and {} {runs}", supervisor.name());
    }
    let archive = secrets.hide_from_masking(archive.encode().map_err(failed)?);
    Ok(Outcome::of(false, Diagnosis::Collected { summary, findings, archive }))
}

/// Writes one file for each cluster.
fn write(params: &DiagnoseRequest, passwords: &[&str], context: &Context) -> Result<Outcome<Diagnosis>, Failure> {
    let time = clock::compact(clock::now());
    let (mut files, mut report) = (Vec::new(), Vec::new());
    for (name, cluster) in &params.clusters {
        let path = params.dir.join(format!("{name}-{time}.tar.gz"));
        let hosts = readme::hosts(cluster, params);
        let (text, headlines) = readme::readme(&format!("etcd cluster {name}, {time}"), &hosts);
        if !context.check_mode {
            let written = archive::join(&text, &hosts, &Secrets::new(passwords)).and_then(|bytes| {
                // The log has names of keys.
                DirBuilder::new().recursive(true).mode(0o700).create(&params.dir)?;
                write_atomic(&path, &bytes, None, 0o600)
            });
            written.map_err(|error| Failure::io(format_args!("write {}", path.display()), error))?;
        }
        report.push(format!("cluster {name}: {}", path.display()));
        report.extend(headlines);
        files.push(path);
    }
    Ok(Outcome::of(!files.is_empty(), Diagnosis::Written { files, report }))
}
