//! The variables of the roles. Each is declared here and nowhere else: `cargo xtask docs` writes the roles' defaults and argument
//! specifications, the tables of the manual and the list of variables that module `etcd_inventory` reads.
//!
//! It is also responsible for their notations, the tags, and which runs read which variable. It must not connect to anything.

mod adopt;
mod backup;
mod consumers;
mod etcd;
mod maintain;
mod monitor;
/// Parsing values into their types.
mod parse;
pub mod readers;
mod recover;
mod remove;
mod restore;
mod status;
pub mod tags;
/// Sizes and durations.
mod unit;
mod upgrade;
/// Reading single values.
mod value;
/// Windows of time.
pub mod window;

pub use etcd_facts::{DefaultValue, VariableType};
use etcd_facts::{JobVariable, KeyNotation, Object};
use serde_json::Value;
pub use unit::VariableUnit;
pub use value::{flag, full_path, plain, text, words};

/// A role, and its variables.
#[derive(Clone, Copy, Debug)]
pub struct RoleSpec {
    /// Its name, without the collection.
    pub name: &'static str,
    /// One line without a period.
    pub summary: &'static str,
    /// Paragraphs, in Ansible's markup.
    pub description: &'static [&'static str],
    /// Its own variables. Those of role `etcd` apply to the others too.
    pub variables: &'static [Variable],
}

/// All roles, in the order of the manual.
pub const ROLES: [RoleSpec; 11] = [
    etcd::ROLE,
    status::ROLE,
    monitor::ROLE,
    maintain::ROLE,
    upgrade::ROLE,
    consumers::ROLE,
    remove::ROLE,
    backup::ROLE,
    restore::ROLE,
    recover::ROLE,
    adopt::ROLE,
];

/// A variable.
#[derive(Clone, Copy, Debug)]
pub struct Variable {
    /// Its name.
    pub name: &'static str,
    /// Its type.
    pub kind: VariableType,
    /// Paragraphs of documentation, in Ansible's markup.
    pub doc: &'static [&'static str],
    /// Its value if it is not set.
    pub default: Option<DefaultValue>,
    /// The allowed values; all if empty.
    pub choices: &'static [&'static str],
    /// What the type does not say of its values.
    pub values: Values,
    /// The unit of a number that may also be written with one.
    pub unit: Option<VariableUnit>,
    /// How module `etcd_inventory` reads it.
    pub read: Read,
    /// The key of etcd's configuration that gets its value, if that is all that it does to a member.
    pub config_key: Option<&'static str>,
}

/// Valid values of a type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Values {
    /// All, or the choices.
    All,
    /// Whole numbers, from this one on.
    AtLeast(u64),
    /// Any of these words, separated by commas.
    Words(&'static [&'static str]),
    /// True, false, or one of these words.
    BooleanOr(&'static [&'static str]),
    /// A TCP port.
    Port,
    /// A version of etcd, or a series.
    Version,
    /// An `OnCalendar` expression, or false.
    Schedule,
    /// A [`window`].
    Window,
    /// A list of destinations, whose items the kinds of stores check.
    Destinations,
    /// What their reader accepts, whose message has more to say.
    Reader,
}

/// How module `etcd_inventory` reads a variable of all hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Read {
    /// Not at all.
    No,
    /// Only to parse it for the tasks of its role. In runs of other roles, an invalid value is no error.
    Role,
    /// From the inventory.
    Host,
    /// From the inventory. Only that value has an effect, so the play may not have another one.
    Play,
    /// As a secret.
    Secret,
}

impl Variable {
    const fn new(name: &'static str, kind: VariableType, doc: &'static [&'static str]) -> Self {
        let (values, read) = (Values::All, Read::Role);
        Self { name, kind, doc, default: None, choices: &[], values, unit: None, read, config_key: None }
    }

    /// Makes it the value of a key in etcd's configuration. The role writes that key, and adoption reads it.
    const fn sets(mut self, config_key: &'static str) -> Self {
        self.config_key = Some(config_key);
        self.read(Read::Play)
    }

    const fn default(mut self, default: DefaultValue) -> Self {
        self.default = Some(default);
        self
    }

    const fn choices(mut self, choices: &'static [&'static str]) -> Self {
        self.choices = choices;
        self
    }

    const fn values(mut self, values: Values) -> Self {
        self.values = values;
        self
    }

    const fn unit(mut self, unit: VariableUnit) -> Self {
        self.unit = Some(unit);
        self
    }

    /// The value that it has when it is not set. Null if it has no default.
    #[must_use]
    pub fn default_value(&self) -> Value {
        self.default.map(DefaultValue::to_value).unwrap_or_default()
    }

    /// What a job on a host has to know about it.
    #[must_use]
    pub fn for_jobs(&self) -> JobVariable {
        let notation = if self.values == Values::Window {
            KeyNotation::Window
        } else if self.unit == Some(VariableUnit::Megabytes) {
            KeyNotation::Megabytes
        } else if self.kind == VariableType::Int {
            KeyNotation::Number
        } else {
            KeyNotation::Plain
        };
        JobVariable { default: self.default_value(), notation }
    }

    const fn read(mut self, read: Read) -> Self {
        self.read = read;
        self
    }
}

/// All variables that module `etcd_inventory` reads in this way, in the order of their names.
#[must_use]
pub fn read_as(read: &[Read]) -> Vec<&'static Variable> {
    let mut found: Vec<&Variable> =
        ROLES.iter().flat_map(|role| role.variables).filter(|variable| read.contains(&variable.read)).collect();
    // Several roles may declare a variable.
    found.retain(|variable| named(variable.name).is_some_and(|first| first.read == variable.read));
    found.sort_by_key(|variable| variable.name);
    found.dedup_by_key(|variable| variable.name);
    found
}

/// The keys of etcd's configuration that have a variable, each with the name of that.
pub fn config_keys() -> impl Iterator<Item = (&'static str, &'static str)> {
    etcd::ROLE.variables.iter().filter_map(|variable| Some((variable.config_key?, variable.name)))
}

/// The variable with this name.
#[must_use]
pub fn named(name: &str) -> Option<&'static Variable> {
    ROLES.iter().flat_map(|role| role.variables).find(|variable| variable.name == name)
}

/// The default of a variable as text; empty if it has none.
#[must_use]
pub fn default_of(name: &str) -> String {
    match default_value(name) {
        Value::Null => String::new(),
        Value::String(text) => text,
        value => value.to_string(),
    }
}

/// The default of a variable; null if it has none.
fn default_value(name: &str) -> Value {
    named(name).map(Variable::default_value).unwrap_or_default()
}

/// A variable's value in a host's variables, of any type, or its default. A variable without a value, as in `NAME:`, counts as unset.
#[must_use]
pub fn value_or_default(variables: &Object, name: &str) -> Value {
    variables.get(name).filter(|value| !value.is_null()).cloned().unwrap_or_else(|| default_value(name))
}

/// A variable's value in a host's variables, or its default.
#[must_use]
pub fn text_or_default(variables: &Object, name: &str) -> String {
    text(variables, name).unwrap_or_else(|| default_of(name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    #[test]
    fn a_variable_without_a_value_has_its_default() {
        let variables =
            Object::from_iter([("etcd_config_extra".to_owned(), Value::Null), ("etcd_port".to_owned(), 1.into())]);
        assert_eq!(value_or_default(&variables, "etcd_config_extra"), Value::Object(Object::new()));
        assert_eq!(
            (value_or_default(&variables, "etcd_port"), value_or_default(&variables, "etcd_peer_port")),
            (1.into(), 2380.into())
        );
    }

    #[test]
    fn a_variable_of_two_roles_is_the_same_in_both() {
        let mut known = BTreeMap::new();
        for role in ROLES {
            for variable in role.variables {
                let other = known.insert(variable.name, variable.kind);
                assert!(other.is_none_or(|other| other == variable.kind), "{}", variable.name);
            }
        }
    }

    #[test]
    fn alerts_link_to_the_site_that_galaxy_yml_names() {
        let galaxy = etcd_config::file::parse(include_str!("../../../../galaxy.yml")).unwrap();
        let site = galaxy["documentation"].as_str().unwrap().trim_end_matches('/');
        assert_eq!(
            default_of("etcd_monitor_runbook_url"),
            format!("{site}/collections/quorum/etcd/docsite/alerts.html")
        );
    }
}
