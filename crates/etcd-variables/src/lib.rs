//! The variables of the roles. Each is declared here and nowhere else: `cargo xtask docs` writes the roles' defaults and argument
//! specifications, the tables of the manual and the list of variables that module `etcd_inventory` reads.

mod backup;
mod consumers;
mod etcd;
mod maintain;
mod recover;
mod remove;
mod restore;
mod status;
mod upgrade;
/// Reading and checking values.
mod value;

use ansible_protocol::{Default, Kind, Object, Opt};
use serde_json::Value;
pub use value::{flag, full_path, text, words};

/// A role, and its variables.
#[derive(Clone, Copy, Debug)]
pub struct Role {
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
pub const ROLES: [Role; 9] = [
    etcd::ROLE,
    status::ROLE,
    maintain::ROLE,
    upgrade::ROLE,
    consumers::ROLE,
    remove::ROLE,
    backup::ROLE,
    restore::ROLE,
    recover::ROLE,
];

/// A variable.
#[derive(Clone, Copy, Debug)]
pub struct Variable {
    /// Its name, type, default, choices and documentation.
    pub option: Opt,
    /// What the type does not say of its values.
    pub values: Values,
    /// How module `etcd_inventory` reads it.
    pub read: Read,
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
    /// A TCP port.
    Port,
    /// A version of etcd, or a series.
    Version,
    /// What their reader accepts, whose message has more to say.
    Reader,
}

/// How module `etcd_inventory` reads a variable of all hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Read {
    /// Not at all.
    No,
    /// From the inventory.
    Host,
    /// The same. Only the inventory's value has an effect, so the play may not have another one.
    Play,
    /// As a secret.
    Secret,
}

impl Variable {
    const fn new(name: &'static str, kind: Kind, doc: &'static [&'static str]) -> Self {
        Self { option: Opt::new(name, kind, doc), values: Values::All, read: Read::No }
    }

    const fn required(mut self) -> Self {
        self.option = self.option.required();
        self
    }

    const fn default(mut self, default: Default) -> Self {
        self.option = self.option.default(default);
        self
    }

    const fn choices(mut self, choices: &'static [&'static str]) -> Self {
        self.option = self.option.choices(choices);
        self
    }

    const fn values(mut self, values: Values) -> Self {
        self.values = values;
        self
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
    found.sort_by_key(|variable| variable.option.name);
    found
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
    let found = ROLES.iter().flat_map(|role| role.variables).find(|variable| variable.option.name == name);
    found.and_then(|variable| variable.option.default).map(Default::to_value).unwrap_or_default()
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
    fn all_words_are_documented() {
        for variable in ROLES.iter().flat_map(|role| role.variables) {
            if let Values::Words(words) = variable.values {
                let documented = |word: &&&str| variable.option.doc[0].contains(&format!("V({word})"));
                assert!(words.iter().all(|word| documented(&word)), "{}", variable.option.name);
            }
        }
    }

    #[test]
    fn a_variable_of_two_roles_is_the_same_in_both() {
        let mut known = BTreeMap::new();
        for role in ROLES {
            for variable in role.variables {
                let option = variable.option;
                let other = known.insert(option.name, option);
                assert!(other.is_none_or(|other| other.kind == option.kind), "{}", option.name);
            }
        }
    }
}
