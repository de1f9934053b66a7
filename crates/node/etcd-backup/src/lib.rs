//! The program `etcd-backup`: systemd's timers start it on all members of a cluster at the same time, and one of them
//! takes a snapshot.
//!
//! The members agree through etcd itself, on keys that begin with [`etcd_cluster::claim::BACKUPS`]:
//!
//! * `claim`: the member that takes it now; it has a lease, so it expires if the member dies;
//! * `history`: the cluster's ID, and those that it was restored from;
//! * `last`: the last backup that was saved, verified and copied;
//! * `failed`: the member that failed to take it, and the error.
//!
//! The leader claims first. The others wait for the record of this run. They claim if the leader's claim ends without a record, or if
//! the leader does not claim. The decision ([`turn`]) is a pure function. Afterwards every member writes a status file and metrics
//! ([`status`]).
//!
//! With `--drill` it takes no backup, but checks that the newest one on this host can be restored ([`drill`]). With `--record` it
//! runs the recorder ([`record`]).
//!
//! A playbook starts the program's services, and reads their status ([`BackupRequest`]).
//!
//! It needs no Ansible on a host.

/// What is known about the copies in each destination.
mod arrivals;
/// The bytes that snapshots may take.
mod budget;
/// How a member observes the cluster while it waits for its turn.
mod cluster;
/// The command line.
mod command;
/// The configuration file.
mod config;
/// Checks destinations before they are installed.
mod desired;
/// Copies to all destinations.
mod destinations;
/// The jobs for the command line.
pub mod direct;
/// The restore drill.
mod drill;
/// Histories that have ended unexplained.
mod ended;
/// Deletes expired snapshots.
mod expiry;
/// Unencrypted copies.
pub mod exposure;
/// The keys through which the members agree.
mod keys;
/// Runs the recorder.
mod record;
/// One run.
mod run;
/// Starts the program's services for a playbook.
mod services;
/// The keys of the configuration file.
mod settings_file;
/// The status after a run, as JSON and as metrics.
mod status;
/// Whether the backups of a host would outlive it.
mod storage;
/// The snapshots in the directory.
mod stored;
/// Saves, verifies and copies a snapshot.
mod take;
/// A snapshot that was taken.
mod taken;
/// Decides which member takes the backup.
mod turn;
/// The destinations of copies on a member that has not taken the backup.
mod untried;

use command::What;
pub use config::{Config, DirectSettings, NAME};
pub use desired::DesiredCopies;
pub use drill::{drill_file, drill_status};
use etcd_facts::backup::{Backup, Drill};
pub use record::bases::look_for_bases;
pub use services::BackupRequest;
pub use settings_file::{SettingsFile, upgrade_settings};
use status::Failed;
pub use status::backup_status;
use std::ffi::OsString;
use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
pub use storage::storage;
pub use stored::list;

/// Does the task, and returns what to print.
fn execute(path: &Path, what: What) -> Result<String, Failed> {
    match (what, Config::read(path)) {
        (What::Take, Ok(config)) => run::take(&config),
        (What::Take, Err(failure)) => status::not_started::<Backup>(&SettingsFile::salvage(path), failure),
        (What::Drill, Ok(config)) => drill::drill(&config),
        (What::Drill, Err(failure)) => status::not_started::<Drill>(&SettingsFile::salvage(path), failure),
        (What::Record, config) => Ok(record::record(path, config)?),
    }
}

/// Runs the program with its command-line arguments.
pub fn main(words: impl Iterator<Item = OsString>) -> ExitCode {
    let (path, what) = command::parse(words).unwrap_or_else(|error| error.exit());
    // Errors of a closed terminal or journal are ignored.
    match execute(&path, what) {
        Ok(text) => {
            let _ = writeln!(std::io::stdout(), "{text}");
            ExitCode::SUCCESS
        }
        Err(Failed { failure, .. }) => {
            let _ = writeln!(std::io::stderr(), "{NAME}: {failure}");
            ExitCode::FAILURE
        }
    }
}
