//! Where a run finds a source of keys.

use crate::backup::Form;
use crate::timelines::Selection;
use serde::{Deserialize, Serialize};

/// A snapshot, or a part of a recording.
#[derive(Clone, Debug, Default, Deserialize, Serialize, PartialEq, Eq)]
pub struct Location {
    /// The host that reaches it. Empty for the controller, which also reaches buckets.
    pub host: String,
    /// A file, or the address of an object.
    pub path: String,
    /// How the user has named it.
    #[serde(default)]
    pub form: Form,
    /// Whether the host has to get it from an SSH destination first.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub remote: bool,
    /// What to read of a recording. Then the path is only for messages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub selection: Option<Selection>,
}

impl Location {
    /// Its name for the user.
    #[must_use]
    pub fn origin(&self) -> String {
        if self.host.is_empty() || self.remote { self.path.clone() } else { format!("{}:{}", self.host, self.path) }
    }
}
