//! How the user has started the run, which decides how a suggested command is written.

use serde::Deserialize;
use std::sync::OnceLock;

/// A process serves one task, so all its messages are for one invocation.
static CURRENT: OnceLock<Invocation> = OnceLock::new();

/// By default, a run in a checkout with the inventory of `ansible.cfg`.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct Invocation {
    /// Whether the user runs the playbooks of the installed collection.
    pub installed: bool,
    /// The values of `-i`.
    pub inventories: Vec<String>,
    /// The directory `scripts` of the installed collection, if it is known.
    pub scripts: Option<String>,
}

impl Invocation {
    /// For a process that no playbook has started. The collection's names of playbooks work in a checkout too.
    #[must_use]
    pub fn unknown() -> Self {
        Self { installed: true, ..Self::default() }
    }

    /// Makes it that of this process. Only the first call before any message counts.
    pub fn set(self) {
        let _ = CURRENT.set(self);
    }

    pub(crate) fn current() -> &'static Self {
        CURRENT.get_or_init(Self::default)
    }
}
