//! How the user has started the run, which decides how a suggested command is written.

use etcd_facts::Cluster;
use serde::Deserialize;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::OnceLock;

/// A process serves one task, so all its messages are for one invocation.
static CURRENT: OnceLock<Invocation> = OnceLock::new();

thread_local! {
    /// The hosts of clusters without a group, separated by commas.
    static UNGROUPED: RefCell<BTreeMap<String, String>> = RefCell::default();
}

/// What `-l` needs to select this cluster, or these hosts.
pub(crate) fn pattern(name: String) -> String {
    UNGROUPED.with_borrow(|clusters| clusters.get(&name).cloned()).unwrap_or(name)
}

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

    /// Notes the clusters of the run, because `-l` cannot select one without a group by its name.
    pub fn concerns<'a>(clusters: impl IntoIterator<Item = &'a Cluster>) {
        let ungrouped = clusters.into_iter().filter(|cluster| cluster.ungrouped);
        UNGROUPED.set(ungrouped.map(|cluster| (cluster.name.clone(), cluster.hosts.join(","))).collect());
    }

    pub(crate) fn current() -> &'static Self {
        CURRENT.get_or_init(Self::default)
    }
}
