//! Tags and variables that the user has given, and that the run would ignore.

use crate::{ineffective, steps};
use etcd_errors::{Command, Findings, Playbook, Refusal, grouped, refusal};
use etcd_facts::{Object, Unloaded};
use etcd_variables::readers::{self, Runs, VariableReader};
use etcd_variables::{named, tags};
use itertools::Itertools;
use serde::Deserialize;

/// With only these, a run changes neither members nor their settings.
const READING_TAGS: &[&str] = &[
    "etcd_assert",
    "etcd_backup_run",
    "etcd_drill",
    "etcd_fetch",
    "etcd_history",
    "etcd_list",
    "etcd_safeguard",
    "etcd_upgrade_plan",
];

/// What the action plugin knows about the command and its project.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct Input {
    /// Our roles in all playbooks of the command. Empty if they cannot be told.
    roles: Vec<String>,
    /// The variables of `-e`; of files, only the requests. Secrets are null.
    extra: Object,
    /// The hosts that take the place of the group `etcd`.
    pub(crate) hosts: Vec<String>,
    unloaded: Vec<Unloaded>,
    /// The defaults of a role that includes ours, over which our own defaults prevail.
    shadowed: Vec<String>,
    /// The variables with our prefix that the inventory gives the first host.
    settings: Vec<String>,
    /// The tags that the user's playbook gives to our role.
    pub(crate) inherited_tags: Vec<String>,
}

/// The role that runs, and what selects its steps.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Run<'a> {
    pub(crate) role: &'a str,
    pub(crate) tags: &'a [String],
    /// Whether role `etcd` includes a removal.
    pub(crate) cleans: bool,
    pub(crate) check_mode: bool,
}

impl Run<'_> {
    fn reads(self, name: &str) -> bool {
        let is_included = |reader: &VariableReader| self.cleans && reader.role == "etcd_remove";
        readers::of(name).iter().any(|reader| reader.includes(self.role, self.tags) || is_included(reader))
    }

    fn describes(self) -> bool {
        self.role == "etcd_adopt" && !self.tags.iter().any(|tag| tag == "etcd_takeover")
    }

    fn destroys(self) -> bool {
        (self.cleans || ["etcd_remove", "etcd_restore", "etcd_recover"].contains(&self.role)) && !self.only_reads()
    }

    fn only_reads(self) -> bool {
        self.describes()
            || self.role == "etcd_status"
            || self.tags.iter().all(|tag| READING_TAGS.contains(&tag.as_str()))
    }
}

impl Input {
    /// Warnings about our tags and variables on the command line that none of its roles reads.
    pub(crate) fn ignored(&self, run: Run<'_>) -> Vec<String> {
        if self.roles.is_empty() {
            return Vec::new();
        }

        let tags = run.tags.iter().filter(|tag| !self.inherited_tags.contains(tag));
        let of_tags: Vec<String> = tags.filter_map(|tag| self.ignored_tag(tag, run)).collect();
        if !of_tags.is_empty() {
            // Their commands have the variables too.
            return of_tags;
        }

        let is_read = |name: &str| self.roles.iter().any(|role| Run { role, ..run }.reads(name));
        let unread = self.extra.keys().filter(|name| named(name).is_some() && !is_read(name));
        let meant = unread.filter_map(|name| Some((self.command(self.likely(readers::of(name))?, run)?, name)));
        let warning = |(command, names): (String, Vec<&String>)| {
            format!("this run ignores {}: you may have meant {command}", names.iter().join(", "))
        };
        grouped(meant).into_iter().map(warning).collect()
    }

    fn ignored_tag(&self, name: &str, run: Run<'_>) -> Option<String> {
        let owners = tags::named(name)
            .map(|(role, tag)| VariableReader { role, runs: Runs::Tagged(tag.names[0]) })
            .collect_vec();
        // Every role checks the inventory, and Pigsty's other roles share the names without our prefix.
        if name == "etcd_assert" || !name.starts_with("etcd_") || owners.iter().any(|owner| self.has(owner.role)) {
            return None;
        }

        let command = self.command(self.likely(&owners)?, run)?;
        let roles = self.roles.join(" or ");
        Some(format!("the tag {name} selects nothing in role {roles}: you may have meant {command}"))
    }

    fn has(&self, role: &str) -> bool {
        self.roles.iter().any(|started| started == role)
    }

    /// The one that reads most of the variables; of those, one in the playbook that the user has chosen.
    fn likely(&self, readers: &[VariableReader]) -> Option<VariableReader> {
        readers.iter().rev().copied().max_by_key(|reader| (self.read_by(*reader).len(), self.has(reader.role)))
    }

    fn read_by(&self, reader: VariableReader) -> Object {
        let tags = [if let Runs::Tagged(tag) = reader.runs { tag } else { "all" }.to_owned()];
        let run = Run { role: reader.role, tags: &tags, cleans: false, check_mode: false };
        let mut variables = self.extra.clone();
        // An override was given for this run's refusals.
        variables.retain(|name, value| !value.is_null() && name != "etcd_force" && run.reads(name));
        variables
    }

    /// It is only a guess, so one that could destroy data has `--check`.
    fn command(&self, reader: VariableReader, run: Run<'_>) -> Option<String> {
        let command = Command { variables: self.read_by(reader), ..Playbook::of_role(reader.role)?.run().same_limit() };
        let command = if let Runs::Tagged(tag) = reader.runs { command.tag(tag) } else { command };

        let tags = [command.tags.first().map_or("all", String::as_str).to_owned()];
        let cleans = steps::select(&tags, &[]).clean || command.variables.contains_key("etcd_clean");
        let is_preview = run.check_mode || Run { role: reader.role, tags: &tags, cleans, ..run }.destroys();
        Some(format!("{command}{}", if is_preview { " --check" } else { "" }))
    }

    /// Reports the user's settings that are lost on the way: to our role, or to the inventory that an adoption writes.
    pub(crate) fn check_lost(&self, run: Run<'_>, findings: &mut Findings) {
        for name in self.shadowed.iter().filter(|name| run.reads(name)) {
            let protects = name == "etcd_safeguard" || name.starts_with("etcd_rm_");
            findings.refuse_if(protects && run.destroys(), [refusal!(PlayVariable, "";
                "{name} in the defaults of your role has no effect, because Ansible prefers the defaults of the included role: set \
                 it in the inventory")]);
        }

        let settings =
            self.settings.iter().filter(|name| named(name).is_some() && !self.extra.contains_key(*name)).join(", ");
        if run.describes() && !settings.is_empty() {
            findings.warnings.push(format!(
                "your inventory sets {settings}, and the one that this run writes has only what the members run with: to keep your \
                 groups and settings, copy its variables into yours, and go on with that"));
        }
    }

    /// Refuses a mistyped variable that was to narrow what the run destroys.
    pub(crate) fn mistyped(&self, run: Run<'_>) -> Vec<Refusal> {
        let prefix = match run.role {
            "etcd_remove" => "etcd_rm_",
            "etcd_restore" => "etcd_restore_",
            _ => return Vec::new(),
        };

        let unknown = self.extra.keys().filter(|name| named(name).is_none() && !run.only_reads());
        let guessed = unknown.filter_map(|name| Some((name, ineffective::meant(name.strip_prefix("etcd_")?)?)));
        guessed
            .filter(|(_, meant)| meant.starts_with(prefix))
            .map(|(name, meant)| {
                refusal!(InvalidVariable, "";
                    "the roles have no variable {name}, and without it this run may delete more than you want: did you \
                     mean {meant}?")
            })
            .collect()
    }

    /// The variables that Ansible has not loaded: those that changes of this run would undo or bypass, and the others.
    pub(crate) fn unloaded(&self, run: Run<'_>) -> (Vec<Unloaded>, Vec<Unloaded>) {
        let mut found = self.unloaded.clone();
        found.retain_mut(|unloaded| {
            unloaded.names.retain(|name| named(name).is_some());
            unloaded.error.is_some() || !unloaded.names.is_empty()
        });

        found.into_iter().partition(|unloaded| {
            !run.only_reads() && (unloaded.error.is_some() || unloaded.names.iter().any(|name| run.reads(name)))
        })
    }
}
