//! Builds, stages, documents and checks the collection: `cargo xtask stage|dist|docs|check`.

/// How large the tarball may be.
mod budget;
/// What must hold of the code.
mod check;
/// What the tarball contains.
mod contents;
/// The generated files: stubs, fragments, routing.
mod docs;
/// The documentation site.
mod docsite;
/// What must hold of the executables in the tarball.
mod executable;
/// The table of the fields of Kubernetes.
mod kubernetes;
/// The layers that the folders show.
mod layers;
/// The licences of what others wrote.
mod licences;
/// The crates in the executable.
mod linked;
/// The tarball, and what must hold before it is published.
mod release;
/// What the executable consists of.
mod sbom;
/// The same tarball in every build.
mod tarball;
/// The tests that docs/refusal-tests.md names.
mod testing;
/// Tests that would never run.
mod unreached;
/// Packs the executables.
mod xz;

use anyhow::{Context, Result, bail};
use std::path::{Path, PathBuf};
use std::process::Command;
use xtask_stage::{collection, digest};

const USAGE: &str = "usage: cargo xtask COMMAND
  stage            write the generated files, build the executable for this machine and assemble target/collection
  dist             build for every architecture, assemble target/collection-dist, and make its tarball in target/dist
                   (--quick, for tests: in target/quick, with only the executable of `stage`)
  docs             write the generated files
  docs --check     fail when a generated file is stale
  kubernetes       write the table of the fields of Kubernetes from its sources, which Go downloads
  check            formatting, lints, licences, generated files, documentation
  check --release  whether this commit can be published";

fn main() -> Result<()> {
    let words: Vec<String> = std::env::args().skip(1).collect();
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words.as_slice() {
        ["stage"] => docs::write().and_then(|()| collection::stage(root())),
        ["dist"] => release::build(true),
        ["dist", "--quick"] => release::build(false),
        ["docs"] => docs::write(),
        ["docs", "--check"] => docs::check(),
        ["kubernetes"] => kubernetes::write(),
        ["check"] => check::all(),
        ["check", "--release"] => release::check(),
        _ => bail!("{USAGE}"),
    }
}

/// The checkout.
fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap_or_else(|| Path::new("."))
}

/// The files below a directory whose names have that ending, in order.
fn files(directory: &Path, ending: &str) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(directory).with_context(|| directory.display().to_string())? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            files.extend(self::files(&entry.path(), ending)?);
        } else if entry.path().extension().is_some_and(|found| found == ending) {
            files.push(entry.path());
        }
    }
    files.sort();
    Ok(files)
}

/// A tool of the virtual environment, or whichever is on the path.
fn tool(name: &str) -> PathBuf {
    let own = root().join(".venv/bin").join(name);
    if own.is_file() { own } else { PathBuf::from(name) }
}

/// Runs a command in the checkout and fails when it does.
fn run(command: &mut Command) -> Result<()> {
    xtask_stage::run(root(), command)
}

/// What a command prints.
fn output(program: &str, arguments: &[&str]) -> Result<String> {
    let output = Command::new(program).args(arguments).current_dir(root()).output();
    let output = output.with_context(|| format!("cannot run {program}"))?;
    if !output.status.success() {
        bail!("{program} {}: {}", arguments.join(" "), String::from_utf8_lossy(&output.stderr));
    }
    Ok(String::from_utf8(output.stdout)?)
}
