//! Failures and refusals, with their remedies as data.

/// Next steps that each edge words for its users.
mod advice;
/// The table of refusals.
mod code;
/// Commands as data.
mod command;
/// Why an operation has failed.
mod failure;
/// The overrides of refusals.
mod force;
/// How the user has started the run.
mod invocation;
/// Lists of names in messages.
mod listing;
/// Masks secrets in output.
mod mask;
/// What a run has changed before a refusal.
mod progress;
/// Refusals as values, and their report.
mod refusal;
/// Variables and options in messages.
mod setting;
/// The known name that a mistyped one stands for.
mod spelling;

pub use advice::Advice;
pub use code::Code;
pub use command::{Command, Manual, Playbook, quoted};
pub use failure::{ErrorKind, Failure, Fault, Obstacle};
pub use force::Force;
pub use invocation::{Invocation, Wording};
pub use listing::{grouped, listed};
pub use mask::Masker;
pub use progress::Progress;
pub use refusal::{Findings, Refusal, Work};
pub use setting::Setting;
pub use spelling::{did_you_mean, misspelt, nearest};
