//! The commands, in the order of the help. Each returns its exit code.

mod autopilot;
mod backup;
mod backups;
mod diff;
mod export;
mod get;
mod grep;
mod history;
mod ls;
mod put_back;
mod record;
mod salvage;
mod status;
mod top;
mod usage;
mod verify;

use crate::run::Run;
use crate::{Arguments, NAME};
use ansible_protocol::ModuleEntry;
use clap::{CommandFactory, Subcommand};
use clap_complete::Shell;
use etcd_errors::Failure;
use etcd_facts::text::columns;
use serde_json::json;
pub(crate) use status::UNKNOWN;

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    Status(status::Status),
    Ls(ls::Ls),
    Get(get::Get),
    Grep(grep::Grep),
    Usage(usage::Usage),
    Top(top::Top),
    Diff(diff::Diff),
    History(history::History),
    Backups(backups::ListBackups),
    Verify(verify::Verify),
    Export(export::Export),
    Salvage(salvage::Salvage),
    Backup(backup::Backup),
    Record(record::Record),
    PutBack(put_back::PutBack),
    Autopilot(autopilot::Autopilot),
    /// Prints the completions for a shell
    #[command(after_help = "Example:\n  quorum-etcd completions bash >/etc/bash_completion.d/quorum-etcd")]
    Completions {
        shell: Shell,
    },
    /// Lists the public Ansible modules in this executable, which take their options as JSON
    #[command(
        after_help = "Example:\n  quorum-etcd modules\n\nquorum-etcd MODULE --help describes the options of one."
    )]
    Modules,
}

impl Command {
    pub(crate) fn run(&self, run: &Run, modules: &[ModuleEntry]) -> Result<u8, Failure> {
        match self {
            Self::Status(command) => return Ok(command.run(run)),
            Self::Verify(command) => return command.run(run),
            Self::Salvage(command) => return command.run(run),
            Self::Diff(command) => return command.run(run),
            Self::Grep(command) => return command.run(run),
            Self::Top(command) => command.run(run),
            Self::Ls(command) => command.run(run),
            Self::Get(command) => command.run(run),
            Self::Usage(command) => command.run(run),
            Self::History(command) => command.run(run),
            Self::Backups(command) => command.run(run),
            Self::Export(command) => command.run(run),
            Self::Backup(command) => command.run(run),
            Self::Record(command) => command.run(run),
            Self::PutBack(command) => command.run(run),
            Self::Autopilot(command) => command.run(run),
            Self::Completions { shell } => completions(run, *shell),
            Self::Modules => list_modules(run, modules),
        }
        .map(|()| 0)
    }

    /// The exit code after a failure.
    pub(crate) fn failure_code(&self) -> u8 {
        match self {
            Self::Diff(diff) if diff.exit_code => 2,
            Self::Grep(_) => 2,
            _ => 1,
        }
    }
}

fn completions(run: &Run, shell: Shell) -> Result<(), Failure> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Arguments::command(), NAME, &mut script);
    run.output.bytes(&script)
}

fn list_modules(run: &Run, modules: &[ModuleEntry]) -> Result<(), Failure> {
    let public = modules.iter().filter(|entry| !entry.spec.private);
    let rows = Vec::from_iter(public.map(|entry| vec![entry.spec.name.to_owned(), entry.spec.summary.to_owned()]));
    run.output
        .result(Vec::from_iter(rows.iter().map(|row| json!({ "name": row[0], "summary": row[1] }))), columns(&rows))
}
