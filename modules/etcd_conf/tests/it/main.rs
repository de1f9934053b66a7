//! Tests of the module through its public interface, with real files.

#![expect(clippy::unwrap_used, reason = "test helpers")]

/// Files that the collection has not written.
mod foreign;
/// Interrupted runs.
mod killed;
/// Merging keys into the existing configuration.
mod merging;
/// Refusals and their messages.
mod refusals;
/// Removing files and directories.
mod removing;
/// Calls of the module.
mod support;
/// Files and directories of other runs.
mod updating;
/// Writing files and directories.
mod writing;

use support::{checked, me, names, options, preview, run, run_thrice};
