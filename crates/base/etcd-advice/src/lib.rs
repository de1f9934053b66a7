//! Refusals, and the commands that messages suggest.

/// The table of refusals.
mod code;
/// Commands as data.
mod command;
/// How the user has started the run.
mod invocation;
/// Commands and settings for the command line.
mod program;
/// What a run has changed before a refusal.
mod progress;
/// Refusals as values, and their report.
mod refusal;
/// Variables and options in messages.
mod setting;
/// The refusal of variables that Ansible has not loaded.
mod unloaded;

pub use code::Code;
pub use command::{Command, Manual, Playbook, quoted};
pub use invocation::Invocation;
pub use program::Program;
pub use progress::Progress;
pub use refusal::{Findings, Refusal, Work};
pub use setting::Setting;
