//! Refusals, and the commands that messages suggest.

/// Commands as data.
mod command;
/// How the user has started the run.
mod invocation;

pub use command::{Command, Playbook};
pub use invocation::Invocation;
