//! The command line that `make stage` and an install from git call.
#![expect(clippy::print_stdout, clippy::print_stderr, reason = "a command line tool")]

use anyhow::{Context, Result, bail};
use std::path::Path;
use std::process::ExitCode;
use xtask_stage::collection;
use xtask_stage::executable::{self, Profile};
use xtask_stage::toolchain::Toolchain;

const USAGE: &str = "usage: cargo run --package xtask-stage -- COMMAND
  collection       build the executable for this machine and assemble target/collection
  executable ARCH  build the executable with the compilers that are installed, and print its path
QUORUM_ETCD_PROFILE=release optimizes it as for a release.";

fn main() -> ExitCode {
    // Without a backtrace: the last lines become the message of a failed task.
    if let Err(error) = dispatch() {
        eprintln!("error: {error:#}");
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}

fn dispatch() -> Result<()> {
    // Read at run time, because copies of the sources that share a build directory also share this program.
    let manifest = std::env::var_os("CARGO_MANIFEST_DIR").context(USAGE)?;
    let root = Path::new(&manifest).ancestors().nth(2).context(USAGE)?;
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words.as_slice() {
        ["collection"] => collection::stage(root),
        ["executable", arch] => {
            let path = executable::build(root, &Toolchain::find(arch)?, Profile::requested()?)?;
            println!("{}", path.display());
            Ok(())
        }
        _ => bail!("{USAGE}"),
    }
}
