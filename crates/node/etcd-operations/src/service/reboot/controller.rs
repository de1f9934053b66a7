//! The run that calls the module, and what it knows of other runs. Pure.

use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub(super) struct Run {
    /// The host name of its controller.
    pub(super) name: String,
    /// The boot ID there.
    pub(super) boot: String,
    /// Its namespace of processes, and its user.
    scope: String,
    /// The ID and the start time of its process.
    process: String,
}

#[derive(Debug, Default, Deserialize)]
pub(super) struct Controller {
    pub(super) run: Run,
    /// The processes of Ansible.
    processes: Vec<String>,
}

impl Controller {
    /// Whether that is another run, and goes on. None if this one cannot see it.
    pub(super) fn is_rival(&self, other: &Run) -> Option<bool> {
        let is_visible = (&other.boot, &other.scope) == (&self.run.boot, &self.run.scope);
        is_visible.then(|| *other != self.run && self.processes.contains(&other.process))
    }
}
