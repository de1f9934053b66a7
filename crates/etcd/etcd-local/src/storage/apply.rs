//! Applies a plan.

use super::plan::StorageStep;
use etcd_errors::Failure;
use etcd_os::files::{parent, sync_dir};
use itertools::Itertools;
use std::fmt::Display;
use std::fs::DirBuilder;
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

/// Applies the steps one by one. Each is durable before the next one starts.
///
/// # Errors
///
/// Fails if a step fails. The message also contains the completed steps.
pub fn apply(steps: &[StorageStep]) -> Result<(), Failure> {
    in_order(steps, carry_out, "the next run continues from there")
}

/// Carries out steps that change files, one after the other.
///
/// # Errors
///
/// Fails with the first step that fails. The message has the completed steps, and ends with `next`.
pub fn in_order<S: Display>(steps: &[S], carry_out: impl Fn(&S) -> io::Result<()>, next: &str) -> Result<(), Failure> {
    for (done, step) in steps.iter().enumerate() {
        carry_out(step).map_err(|error| {
            let before = if done == 0 { "nothing was changed".into() } else { steps[..done].iter().join(", ") };
            Failure::io(step, format_args!("{error}; before that: {before}; {next}")).with("changed", done > 0)
        })?;
    }
    Ok(())
}

fn carry_out(step: &StorageStep) -> io::Result<()> {
    match step {
        StorageStep::Move { from, to } => {
            rename(from, to)?;
            sync_dir(parent(from))
        }
        StorageStep::Gather { directory, names, into } => {
            DirBuilder::new().mode(0o700).create(into)?;
            for name in names {
                rename(&directory.join(name), &into.join(name))?;
            }
            sync_dir(into)?;
            sync_dir(directory)
        }
        StorageStep::Spread { from, into } => {
            for entry in std::fs::read_dir(from)? {
                let entry = entry?;
                rename(&entry.path(), &into.join(entry.file_name()))?;
            }
            sync_dir(into)?;
            std::fs::remove_dir(from)?;
            sync_dir(into)
        }
        // `remove_dir_all` does not follow symbolic links, not even one that replaces a directory meanwhile.
        StorageStep::Delete(path) => {
            std::fs::remove_dir_all(path)?;
            sync_dir(parent(path))
        }
        StorageStep::RemoveEmpty(path) => {
            std::fs::remove_dir(path)?;
            sync_dir(parent(path))
        }
    }
}

/// Renames a path, unless the new name exists. If it is created in between, at most an empty directory is replaced,
/// because the kernel rejects everything else.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    if to.symlink_metadata().is_ok() {
        return Err(io::Error::new(io::ErrorKind::AlreadyExists, format!("{} already exists", to.display())));
    }
    std::fs::rename(from, to)
}
