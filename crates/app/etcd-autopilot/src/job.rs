//! The program `etcd-autopilot`, which a timer starts each minute on every member.

use crate::member::MemberSettings;
use crate::settings::{AutopilotSettings, AutopilotSite};
use clap::Parser;
use etcd_backup_program::Config;
use etcd_errors::Failure;
use etcd_facts::Job;
use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// The program's name, on which the multi-call executable dispatches.
pub const NAME: &str = "etcd-autopilot";

/// The name by which the timer for metrics of earlier releases starts it.
pub const EARLIER_NAME: &str = "etcd-metrics";

/// How long the questions of one look at the cluster may take.
const TIMEOUT_SECONDS: u64 = 20;

/// Checks the cluster of this host's member, repairs it, and sends messages
#[derive(Parser)]
#[command(name = NAME, version)]
struct Arguments {
    /// The configuration, a JSON object
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    /// Shows each request, command and decision on standard error
    #[arg(short, long)]
    verbose: bool,
}

/// Runs the program with its command-line arguments.
pub fn main(words: impl Iterator<Item = OsString>) -> ExitCode {
    let arguments = Arguments::parse_from(std::iter::once(NAME.into()).chain(words));
    if arguments.verbose {
        etcd_os::log::start(std::io::stderr);
    }
    let Err(failure) = run(&arguments.config) else { return ExitCode::SUCCESS };
    log(&format!("{NAME}: {failure}"));
    ExitCode::FAILURE
}

/// Writes a line to the journal. Errors of a closed one are ignored.
fn log(line: &str) {
    let _ = writeln!(std::io::stderr(), "{line}");
}

/// A cluster that is down is a result, and no failure. Receivers that cannot be read fail the run, but only after its repairs.
fn run(path: &Path) -> Result<(), Failure> {
    let member = MemberSettings::read(path)?;
    let mut connection = member.connection(TIMEOUT_SECONDS)?;
    etcd_host::running::prefer_running(&member.own.member, &mut connection.endpoints);
    let receivers = etcd_scheduled::installed_receivers();

    crate::run(&AutopilotSettings {
        cluster: member.cluster.clone(),
        sender: member.own.member.clone(),
        site: AutopilotSite::Member(&member),
        connection,
        repairs: member.repairs(),
        hash_interval: member.hash_interval,
        state_dir: member.status_dir.clone(),
        snapshot_dir: backup_dir().join("compacted"),
        receivers: receivers.clone().unwrap_or_default(),
        log: &log,
    })?;
    receivers.map(drop)
}

fn backup_dir() -> PathBuf {
    Config::read(&Job::Backup.settings_file()).map_or_else(|_| "/var/backups/etcd".into(), |config| config.dir.clone())
}
