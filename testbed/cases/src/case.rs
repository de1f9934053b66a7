//! The keys of a case, as a scenario writes them.

use anyhow::{Context, Result};
use serde::Deserialize;
use serde_json::{Map, Value};

/// One run of a playbook, with what has to hold of it. Commands are bash, and have the functions of molecule/shared/prelude.sh.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Case {
    /// What the case proves.
    pub(crate) name: String,
    /// The case runs only with `STEPS=all`. The value says what CI has in its place.
    pub(crate) in_test_all: Option<String>,

    /// Variables that the group etcd has from now on.
    pub(crate) set: Map<String, Value>,
    /// Commands to run before.
    pub(crate) prepare: String,
    /// Commands to run afterwards, also after a failure.
    pub(crate) restore: String,

    /// etcd.yml when not given. It may be a script in bin/.
    pub(crate) playbook: Option<String>,
    /// The arguments of the command line.
    pub(crate) args: Vec<String>,
    /// Another inventory, in addition to the bed's own.
    pub(crate) inventory: Option<String>,
    /// Whether `inventory` replaces the bed's own.
    pub(crate) alone: bool,
    /// Whether the inventory is the directory inventories/prod of the bed.
    pub(crate) inventory_directory: bool,
    /// Settings of an ansible.cfg, as environment variables.
    pub(crate) settings: Map<String, Value>,

    /// Whether the run has to fail.
    pub(crate) fails: bool,
    /// The codes of the refusals that a module has to return, as in docs/reference/refusals.md, or the kind of another failure.
    /// A role's own `fail` task prints neither.
    pub(crate) refuses: Vec<String>,
    /// What it has to print, without regard to white space.
    pub(crate) says: Vec<String>,
    /// What it must not print.
    pub(crate) omits: Vec<String>,
    /// How many lines it may print.
    pub(crate) lines: Option<usize>,
    /// The number of changes on all hosts together.
    pub(crate) recap: Option<usize>,
    /// Which facts of molecule/shared/state may change, as regular expressions. Without the key, they are not compared.
    pub(crate) leaves: Option<Vec<String>>,
    /// Facts that have to change.
    pub(crate) alters: Vec<String>,
    /// Whether not to query members for these facts, because there is no quorum.
    pub(crate) unasked: bool,
    /// Commands that have to succeed at the end. `printed` gives them the output of the run.
    pub(crate) proves: String,

    /// Whether check mode runs first, and has to predict the changes.
    pub(crate) predicted: bool,
    /// A regular expression for tasks that check mode cannot predict, because they follow from real changes.
    pub(crate) follows: Option<String>,
    /// The hosts with whose certificates a client writes meanwhile. No write may fail or be lost.
    pub(crate) writer: Vec<String>,
    /// The options with which that client connects instead.
    pub(crate) connects: String,

    /// For the audit: whether the run leaves changes to the next one by design, as `-t etcd_conf` does.
    pub(crate) pending: bool,
    /// For the audit: the jobs that the inventory names, and that the run leaves to etcd.yml.
    pub(crate) unscheduled: Vec<String>,
    /// For the audit: whether another installer has set up the members, and they have not been taken over.
    pub(crate) foreign: bool,
    /// Why there is nothing to audit after this green run.
    pub(crate) unaudited: Option<String>,
}

impl Case {
    /// A mistyped key would check nothing, so only the scenario's `own_keys` may be unknown.
    pub(crate) fn parse(json: &str, own_keys: &[String]) -> Result<Self> {
        let mut keys: Map<String, Value> = serde_json::from_str(json).context("a case is a mapping")?;
        keys.retain(|key, _| !own_keys.contains(key));

        let name = keys.get("name").context("a case needs a name")?.clone();
        serde_json::from_value(keys.into()).with_context(|| format!("the case {name}"))
    }

    /// The same run in check mode, in which only a client's writes may change something.
    pub(crate) fn in_check_mode(&self, has_writer: bool) -> Self {
        Self {
            args: [&self.args[..], &["--check".into(), "--diff".into()]].concat(),
            leaves: Some(if has_writer { vec![" revision ".into()] } else { Vec::new() }),
            alters: Vec::new(),
            recap: None,
            refuses: Vec::new(),
            says: Vec::new(),
            proves: String::new(),
            ..self.clone()
        }
    }
}
