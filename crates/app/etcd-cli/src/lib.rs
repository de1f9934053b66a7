//! The command line for people: looks into any etcd, snapshot or moment, over the same sources and selections of keys as the playbooks.
//!
//! It changes no host and no member, and has no rule that a playbook needs too. Each command has a file with its flags, its examples
//! and its output; the work is in the libraries.

/// The snapshots and recordings in directories and buckets.
mod backups;
/// The commands.
mod commands;
/// The flags that several commands have.
mod flags;
/// The help of a command.
mod help;
/// What this machine knows about its etcd.
mod host;
/// Opens the source that the flags name.
mod origin;
/// The snapshots of other tools.
mod other_tools;
/// Standard output, and standard error.
mod output;
/// Words the remedies of the libraries as flags and calls.
mod remedies;
/// How a snapshot becomes a cluster again.
mod restoring;
/// What a command works with.
mod run;
/// The directory for temporary files.
mod scratch;
/// The changes before a compaction.
mod trail;

use ansible_protocol::ModuleEntry;
use clap::error::ErrorKind;
use clap::{ArgAction, CommandFactory, FromArgMatches, Parser};
use commands::Command;
use etcd_errors::{Invocation, Obstacle};
use flags::ClusterFlags;
use output::{Format, unless_closed};
use run::Run;
use std::ffi::OsString;
use std::process::ExitCode;
use std::sync::Arc;

const NAME: &str = "quorum-etcd";

const EXAMPLES: &str = "\
Examples:
  quorum-etcd status --endpoints 10.0.0.1:2379      is it healthy?
  quorum-etcd ls /app/ --from snapshot.db           what does a snapshot have?
  quorum-etcd top                                   who writes so much?
  quorum-etcd grep -F 10.0.3.7                      where is this used?
  quorum-etcd history                               what was deleted, and how does it come back?
  quorum-etcd record --to s3://backups/etcd         keep every revision
  quorum-etcd salvage /var/lib/etcd rescued.db      etcd does not start, and there is no backup

A member of quorum.etcd, and a node of kubeadm, k3s or RKE2, need no options. Only put-back and autopilot change etcd. Temporary files \
are in TMPDIR, or else in /var/tmp. The exit code is 1 after a failure, and 2 for wrong arguments. quorum-etcd COMMAND --help \
has more examples.";

/// Looks into any etcd, snapshot or moment, and brings keys back
#[derive(Debug, Parser)]
#[command(name = NAME, version, after_help = EXAMPLES, args_override_self = true, max_term_width = 120)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
    /// The form of the output
    #[arg(short, long, global = true, value_enum, default_value_t, value_name = "FORM", display_order = 90)]
    #[arg(visible_alias = "write-out", short_alias = 'w')]
    output: Format,
    /// Shows each request, command and decision on standard error
    #[arg(short, long, global = true, display_order = 91)]
    verbose: bool,
    /// Print help with the flags that commands share
    #[arg(long = help::ALL, global = true, action = ArgAction::Help, display_order = 1000)]
    _help_all: Option<bool>,
    #[command(flatten)]
    cluster: ClusterFlags,
}

/// Runs a command. `words` begin with the name of the executable, whose `modules` one command lists.
pub fn main(words: impl Iterator<Item = OsString>, modules: &'static [ModuleEntry]) -> ExitCode {
    let words = Vec::from_iter(words);
    let parsed = Arguments::command().try_get_matches_from(&words);
    let (arguments, matches) = match parsed.and_then(|matches| Ok((Arguments::from_arg_matches(&matches)?, matches))) {
        Ok(parsed) => parsed,
        Err(error) => return usage(&error, &words),
    };
    if arguments.verbose {
        etcd_os::log::start(std::io::stderr);
    }

    let name = words.first().map_or_else(|| NAME.to_owned(), |name| name.to_string_lossy().into_owned());
    let host = host::Host::find();
    let program = flags::repeated(name, &matches, host.as_ref().map(|host| &host.connection));
    let run = Run::new(arguments.cluster, arguments.output, host, program.same_flags());
    Invocation { program: Some(Arc::new(program)), ..Invocation::unknown() }.set();

    let result = arguments.command.run(&run, modules).and_then(|code| unless_closed(run.output.flush()).map(|()| code));
    match result {
        Ok(code) => ExitCode::from(code),
        Err(failure) if failure.obstacle == Some(Obstacle::OutputClosed) => ExitCode::SUCCESS,
        Err(failure) => {
            run.output.warn_all(&failure.warnings);
            run.output.say(format_args!("{NAME}: {failure}{}", run.advice(&failure)));
            ExitCode::from(arguments.command.failure_code())
        }
    }
}

fn usage(error: &clap::Error, words: &[OsString]) -> ExitCode {
    // Errors of a closed terminal are ignored.
    let _ = match help::brief(Arguments::command(), words).filter(|_| error.kind() == ErrorKind::DisplayHelp) {
        Some(mut command) => command.print_help(),
        None => error.print(),
    };
    match error.exit_code() {
        0 => ExitCode::SUCCESS,
        // For Nagios, 2 would mean that the cluster is down.
        _ if words.iter().any(|word| word == "status") => ExitCode::from(commands::UNKNOWN),
        _ => ExitCode::from(2),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_command_has_examples_that_parse() {
        let program = Arguments::command();
        program.clone().debug_assert();
        for command in program.get_subcommands().chain([&program]) {
            let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            let examples = Vec::from_iter(help.lines().filter(|line| line.starts_with("  quorum-etcd")));
            assert!(!examples.is_empty(), "{}", command.get_name());
            for example in examples {
                let line = example.trim().split("  ").next().unwrap().split(['|', '>']).next().unwrap();
                assert_eq!(
                    Arguments::try_parse_from(shlex::split(line).unwrap()).err().map(|error| error.to_string()),
                    None,
                    "{line}"
                );
            }
        }
    }
}
