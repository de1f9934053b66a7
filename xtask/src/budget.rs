//! The size that the tarball may have. CI builds no release, so it bounds the executable of `make stage` in proportion.

use crate::executable::NAME;
use crate::root;
use anyhow::{Result, ensure};
use std::env::consts::ARCH;
use std::io::Write;
use xtask_stage::collection::EXECUTABLES;

/// In bytes, like all sizes here. Galaxy accepts 20 MB; the rest is a reserve.
const MAX_TARBALL: u64 = 18_000_000;

// The sizes of one commit, which `make stage dist` prints. Measure both again after a change of a profile or of Rust.
const MEASURED_STAGE: u64 = 42_817_512;
const MEASURED_TARBALL: u64 = 14_907_873;

const MAX_STAGE: u64 = MEASURED_STAGE * MAX_TARBALL / MEASURED_TARBALL;

/// Prints the size of the real tarball and the measurement, and fails above the budget.
pub(crate) fn check_tarball(size: u64, output: &mut impl Write) -> Result<()> {
    let collection = root().join("target/collection/ansible_collections/quorum/etcd");
    let staged = collection.join(EXECUTABLES).join(ARCH).join(NAME).metadata();
    let staged = staged.map_or_else(|_| "unknown".to_owned(), |file| file.len().to_string());
    writeln!(
        output,
        "count: {size} bytes in the tarball, at most {MAX_TARBALL}; for {}: MEASURED_TARBALL = {size}, \
         MEASURED_STAGE = {staged} (as of the last make stage)",
        file!()
    )?;
    ensure!(size <= MAX_TARBALL, "the tarball has {size} bytes, more than {MAX_TARBALL}; make the executable smaller");
    Ok(())
}

/// Prints the size of the executable of `make stage`, and fails if that predicts a tarball above the budget.
pub(crate) fn check_stage(size: u64, output: &mut impl Write) -> Result<()> {
    writeln!(output, "count: {size} bytes in the staged executable, at most {MAX_STAGE}")?;
    ensure!(
        size <= MAX_STAGE,
        "the staged executable predicts a tarball of {} bytes, more than {MAX_TARBALL}; make it smaller, or, if \
         `make stage dist` passes, put the sizes that it prints into {}",
        size * MEASURED_TARBALL / MEASURED_STAGE,
        file!()
    );
    Ok(())
}

#[cfg(test)]
mod tests;
