//! How the user has started the run, which decides how a suggested command or setting is written.

use crate::{Advice, Command, Setting};
use serde::Deserialize;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fmt::Debug;
use std::sync::{Arc, OnceLock};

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

/// How a program other than Ansible words remedies for its users.
pub trait Wording: Debug + Send + Sync {
    /// The call that does what this command does. `None` if only a playbook can do it.
    fn command(&self, command: &Command) -> Option<String>;

    /// What the user sets instead of this variable. `None` if the program has nothing for it.
    fn setting(&self, setting: Setting) -> Option<&'static str>;

    /// How the user follows this advice.
    fn advice(&self, advice: Advice<'_>) -> String;

    /// A call of etcdctl with these words, for the same cluster.
    fn etcdctl(&self, words: &str) -> String;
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
    /// The words in `-e etcd_force`.
    #[serde(default)]
    pub forced: Vec<String>,
    /// The value of `-l`.
    pub limit: Option<String>,
    /// The directory of the play, if it has `group_vars` or `host_vars` that the inventory does not bring.
    pub playbook_dir: Option<String>,
    /// The user's playbook, if it sets variables for role `etcd` that no other one would have.
    pub own_playbook: Option<String>,
    /// The options for vaults and logins.
    #[serde(default)]
    pub access: Vec<String>,
    /// The values of `-e` that give another playbook the settings and hosts of this play.
    #[serde(default)]
    pub extra_vars: Vec<String>,
    /// The value of `-e etcd_backup_identity`.
    pub identity: Option<String>,
    /// The variables of `-e` that a restore or a recovery needs again. A placeholder stands for a secret.
    #[serde(default)]
    pub repairing: BTreeMap<String, String>,
    /// Whether the inventory only names the hosts of another installer, with which only a restore and a recovery work.
    #[serde(default)]
    pub names_only: bool,
    /// The options of the module, for a task on which the variables of the roles have no effect. Otherwise none.
    #[serde(skip)]
    pub options: Vec<&'static str>,
    /// The words of the command line, if that is what runs.
    #[serde(skip)]
    pub program: Option<Arc<dyn Wording>>,
}

impl Invocation {
    /// For a process that no playbook has started. The collection's names of playbooks work in a checkout too.
    #[must_use]
    pub fn unknown() -> Self {
        Self { installed: true, ..Self::default() }
    }

    /// A call of etcdctl with these words, and with the flags that reach the cluster if they are known.
    #[must_use]
    pub fn etcdctl(&self, words: &str) -> String {
        self.program.as_ref().map_or_else(|| format!("etcdctl {words}"), |program| program.etcdctl(words))
    }

    /// Makes it that of this process. Only the first call before any message counts.
    pub fn set(self) {
        let _ = CURRENT.set(self);
    }

    /// Notes the clusters without a group, each with its hosts, because `-l` cannot select one by its name.
    pub fn has_ungrouped<'a>(clusters: impl Iterator<Item = (&'a String, &'a Vec<String>)>) {
        UNGROUPED.set(clusters.map(|(name, hosts)| (name.clone(), hosts.join(","))).collect());
    }

    /// That of this process.
    pub fn current() -> &'static Self {
        CURRENT.get_or_init(Self::default)
    }
}
