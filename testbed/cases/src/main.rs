//! Runs a case of a Molecule scenario. `case.rs` describes its keys.
//!
//! The standard output is that of the case's playbook. What did not hold is on standard error.
#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

use anyhow::{Context, Result, bail};
use bed::Bed;
use case::Case;
use clap::{Arg, ArgMatches, Command};
use std::process::ExitCode;
use step::{Audit, Steps};
use writer::Writer;

/// The checkout's scripts, for one bed.
mod bed;
/// The keys of a case.
mod case;
/// What has to hold of a run.
mod checks;
/// Check mode against the real run.
mod prediction;
/// One run of a playbook.
mod run;
/// The parts of a case, in order.
mod step;
#[cfg(test)]
mod tests;
/// The client that writes meanwhile.
mod writer;

fn arguments() -> Command {
    let run = Command::new("run")
        .about("Runs a case. STEPS=all also runs one of `make test-all`, and makes each audit a whole one")
        .arg(Arg::new("case").required(true).help("The case, in JSON"))
        .arg(Arg::new("audit").long("audit").value_parser(["nothing", "changes", "all"]).default_value("nothing"))
        .arg(Arg::new("own-keys").long("own-keys").num_args(0..).help("Keys that only the scenario reads"));
    let host = Arg::new("host").required(true).help("The host whose certificates it uses");

    Command::new("etcd-cases")
        .arg(Arg::new("bed").required(true).help("The directory of the bed"))
        .subcommand(run)
        .subcommand(Command::new("start-writer").about("Starts a client that writes").arg(host.clone()))
        .subcommand(Command::new("stop-writer").about("Stops it, and checks its writes").arg(host))
}

fn main() -> ExitCode {
    if let Err(error) = dispatch(&arguments().get_matches()) {
        eprintln!("{error:#}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn dispatch(matches: &ArgMatches) -> Result<()> {
    // Another checkout may have compiled this program, in a shared build directory.
    let program = std::env::current_exe()?;
    let checkout = program.ancestors().nth(3).context("this program belongs in target/debug of a checkout")?;
    let bed = &Bed { checkout: checkout.into(), directory: value(matches, "bed").into() };

    match matches.subcommand() {
        Some(("run", matches)) => run_case(bed, matches)?,
        Some(("start-writer", matches)) => Writer { bed, host: value(matches, "host") }.start("")?,
        Some(("stop-writer", matches)) => eprintln!("{}", Writer { bed, host: value(matches, "host") }.stop()?),
        _ => bail!("which command? See --help"),
    }
    Ok(())
}

fn run_case(bed: &Bed, matches: &ArgMatches) -> Result<()> {
    let own_keys: Vec<String> = matches.get_many("own-keys").into_iter().flatten().cloned().collect();
    let case = Case::parse(value(matches, "case"), &own_keys)?;
    let audit = match value(matches, "audit") {
        "all" => Audit::All,
        "changes" => Audit::Changes,
        _ => Audit::Nothing,
    };
    let steps = match std::env::var("STEPS").unwrap_or_default().as_str() {
        "" | "main" => Steps::Main,
        "all" => Steps::All,
        other => bail!("STEPS is '{other}'; set it to main or all"),
    };

    // Emptied, so that a failure before the run does not show the output of the previous one.
    let output = bed.directory.join(run::OUTPUT);
    std::fs::write(&output, "")?;
    let result = step::take(bed, &case, audit, steps);
    print!("{}", bed::read(&output)?);

    for line in result.context(case.name)? {
        eprintln!("{line}");
    }
    Ok(())
}

fn value<'a>(matches: &'a ArgMatches, name: &str) -> &'a str {
    matches.get_one::<String>(name).map_or("", String::as_str)
}
