//! What must hold of the code, beyond its tests.

use crate::{docs, files, layers, linked, root, run, testing, unreached};
use anyhow::{Result, bail};
use std::process::Command;
use std::time::Instant;

/// Every check, in the order of what fails fastest.
pub(crate) fn all() -> Result<()> {
    step("rustfmt", || cargo(&["fmt", "--all", "--check"]))?;
    step("generated", docs::check)?;
    step("testing", testing::check)?;
    step("unreached", unreached::check)?;
    step("layers", layers::check)?;
    step("linked", linked::check)?;
    step("described", described)?;
    step("clippy", || cargo(&["clippy", "--quiet", "--workspace", "--all-targets", "--", "--deny", "warnings"]))?;
    // --all-targets leaves out targets with `test = false`.
    step("clippy-live", || cargo(&["clippy", "--quiet", "--workspace", "--test", "live", "--", "--deny", "warnings"]))?;
    // The advisory database cannot be had everywhere; where it can, `cargo deny check` runs all of it.
    step("deny", || cargo(&["deny", "--log-level", "error", "check", "bans", "licenses", "sources"]))
}

/// Fails with the Rust files that do not begin by saying what they are responsible for.
fn described() -> Result<()> {
    let mut silent = Vec::new();
    for directory in ["crates", "modules", "testbed", "xtask"] {
        for path in files(&root().join(directory), "rs")? {
            if !std::fs::read_to_string(&path)?.starts_with("//! ") {
                silent.push(path.strip_prefix(root()).unwrap_or(&path).display().to_string());
            }
        }
    }
    if silent.is_empty() { Ok(()) } else { bail!("without a first line `//! ...`:\n  {}", silent.join("\n  ")) }
}

fn cargo(arguments: &[&str]) -> Result<()> {
    run(Command::new("cargo").args(arguments))
}

/// Says of a check how long it took, in the words of `testbed/logged`.
#[expect(clippy::print_stdout, reason = "a command line tool")]
fn step(name: &str, check: impl FnOnce() -> Result<()>) -> Result<()> {
    let start = Instant::now();
    let result = check();
    let word = if result.is_ok() { "passed" } else { "FAILED" };
    println!("{word}  {name}  {} s", start.elapsed().as_secs());
    result
}
