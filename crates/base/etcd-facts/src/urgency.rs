//! How urgent a finding of the status or of a diagnosis is.

use serde::{Deserialize, Serialize};

/// How urgent a finding is.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "UPPERCASE")]
pub enum Urgency {
    /// Clients suffer, or data may be lost.
    Critical,
    /// It may become critical.
    Warning,
    /// It can wait.
    Note,
}
