//! The program `etcd-metrics`: a timer starts it each minute on every member. It inspects the host and its cluster as the status does,
//! and writes what etcd does not export itself to a file for node_exporter's textfile collector.

/// The checks of health.
mod findings;
/// The metrics of what was found.
mod gauges;
/// What a run keeps for the next one.
mod memory;
/// The configuration file.
mod settings;

use clap::Parser;
use etcd_errors::Failure;
use etcd_facts::clock;
use etcd_os::files::write_public;
use memory::Memory;
use settings::{Extent, Settings};
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// The program's name, on which the multi-call executable dispatches.
pub const NAME: &str = "etcd-metrics";

/// Writes the status of this host's member for node_exporter's textfile collector
#[derive(Parser)]
#[command(name = NAME, version)]
struct Arguments {
    /// The configuration, a JSON object
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
}

/// Runs the program with its command-line arguments.
pub fn main(words: impl Iterator<Item = OsString>) -> ExitCode {
    let arguments = Arguments::parse_from(std::iter::once(NAME.into()).chain(words));
    crate::exit_code(NAME, export(&arguments.config))
}

/// A cluster that is down is a result, and no failure.
fn export(path: &Path) -> Result<(), Failure> {
    let settings: Settings = crate::member::read(path)?;
    let mut memory = Memory::read(&settings);
    let facts = settings.observe(Extent::default())?;
    memory.note_learners(&facts, &settings.own.learners, clock::now().as_second());
    let write = |memory: &Memory| {
        memory.write(&settings)?;
        write_public(&settings.file(), gauges::text(&settings, &facts, memory))
    };
    // Before the checks that may take minutes, so that the rest is never late.
    write(&memory)?;
    let Some(extent) = memory.due(&facts, settings.hash_interval, clock::now().as_second()) else { return Ok(()) };
    memory.note_checks(&settings.observe(extent)?, extent, clock::now().as_second());
    write(&memory)
}
