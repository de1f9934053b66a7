//! Builds the executable and assembles the collection: for `make stage`, the tarball, and an install from git.
//!
//! Unlike xtask, this crate links no module, so a first build compiles the modules and their dependencies only once.

/// Assembling the collection.
pub mod collection;
/// The recipe for the executable.
pub mod executable;
/// The compilers that the recipe needs.
pub mod toolchain;

use anyhow::{Context, Result, bail};
use sha2::{Digest, Sha256};
use std::path::Path;
use std::process::Command;

/// The SHA-256, as sha256sum prints it.
pub fn digest(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Runs a command in a directory and fails when it does.
pub fn run(directory: &Path, command: &mut Command) -> Result<()> {
    // Cargo sets these for this program. Build scripts that watch them, as ring's does, would run again each time, and
    // everything that depends on them would be rebuilt.
    for (name, _) in std::env::vars_os() {
        if name.to_str().is_some_and(|name| name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_")) {
            command.env_remove(name);
        }
    }
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    let shown = words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ");
    let status = command.current_dir(directory).status().with_context(|| format!("cannot run {shown}"))?;
    if status.success() { Ok(()) } else { bail!("{shown}: {status}") }
}
