//! Checks of the passwords in the hosts' variables: whether etcd accepts them, and whether masking them would hide
//! other values.

use crate::parsing::is_set_by_play;
use crate::unreadable::{self, Unreadable};
use etcd_cluster::password;
use etcd_errors::{Code, Failure, Refusal, listed, refusal};
use etcd_variables::named;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

const ROOT: &str = "etcd_root_password";
const PREVIOUS: &str = "etcd_root_password_previous";
pub(crate) const USERS: &str = "etcd_users";

/// Values in results of modules that later tasks read, in addition to those from the inventory.
const WORDS: &str = "/usr/bin/etcd /usr/local/bin/etcd etcd.service loaded active running enabled member absent existing certificate authority";

/// Each host's variables with passwords.
#[derive(Debug, Default)]
pub(crate) struct Secrets {
    hosts: BTreeMap<String, Map<String, Value>>,
    /// Variables that could not be rendered.
    pub(crate) unreadable: Vec<Unreadable>,
}

impl Secrets {
    /// Reads the format of the action plugin: JSON in hexadecimal.
    ///
    /// # Errors
    ///
    /// Kind `invalid_option` if a value has another format. The message does not quote it, because nothing would mask it.
    pub(crate) fn read(given: &BTreeMap<String, Value>) -> Result<Self, Failure> {
        let mut secrets = Self::default();
        for (host, variables) in given {
            let mut values = Map::new();
            let variables = variables
                .as_object()
                .ok_or_else(|| Failure::invalid_option(format!("secrets.{host} must be a dict")))?;
            for (name, text) in variables {
                let invalid = || Failure::invalid_option(format!("secrets.{host}.{name} is not JSON in hexadecimal"));
                let value = text.as_str().and_then(decode).ok_or_else(invalid)?;
                // A password stays as it is, with its blanks.
                let list = named(name).and_then(|variable| variable.parse(&value).ok()).filter(Value::is_array);
                let is_empty_list = name != ROOT && name != PREVIOUS && value == "";
                values.insert(name.clone(), if is_empty_list { Value::Null } else { list.unwrap_or(value) });
            }
            secrets.unreadable.extend(unreadable::take(host, &mut values));
            secrets.hosts.insert(host.clone(), values);
        }
        Ok(secrets)
    }

    /// Gives all hosts the passwords and users that the play sets. `seen` has the secrets as a task sees them on one host.
    pub(crate) fn override_with(&mut self, seen: &Self) {
        for (first, values) in &seen.hosts {
            for (name, value) in values.iter().filter(|(name, _)| [ROOT, PREVIOUS, USERS].contains(&name.as_str())) {
                let own = self.hosts.get(first).and_then(|own| own.get(name));
                if named(name).is_some_and(|variable| is_set_by_play(variable, value, own)) {
                    self.hosts.values_mut().for_each(|own| drop(own.insert(name.clone(), value.clone())));
                }
            }
        }
    }

    /// Warnings about passwords that YAML or INI have changed, and that may be in use like that.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let mut found: BTreeMap<(String, &str), Vec<&str>> = BTreeMap::new();
        for (host, variables) in &self.hosts {
            for (name, value) in variables {
                let items = value.as_array().into_iter().flatten().enumerate().filter_map(|(index, item)| {
                    let password = item.get("password").or_else(|| item.pointer("/user/password"))?;
                    Some((format!("the password in {name}[{index}]"), password))
                });
                for (what, password) in items.chain([(name.clone(), value)]) {
                    if let Some(cause) = misread(password) {
                        found.entry((what, cause)).or_default().push(host);
                    }
                }
            }
        }
        let line = |((what, cause), hosts): ((String, &str), Vec<&str>)| {
            let previous = format!("; a cluster that has it already needs the present spelling in {PREVIOUS}");
            format!("{what} of {} {cause}{}", listed(&hosts), if what == ROOT { previous.as_str() } else { "" })
        };
        found.into_iter().map(line).collect()
    }

    /// The value of a host's variable. None if it is not set.
    pub(crate) fn value(&self, host: &str, name: &str) -> Option<&Value> {
        self.hosts.get(host)?.get(name).filter(|value| !value.is_null())
    }

    fn text(&self, host: &str, name: &str) -> Option<String> {
        etcd_config::catalogue::text(self.value(host, name)?)
    }

    /// The host's previous password of root.
    pub(crate) fn previous(&self, host: &str) -> Option<String> {
        self.text(host, PREVIOUS).filter(|password| !password.is_empty())
    }

    /// The root password that the inventory gives the host.
    pub(crate) fn root(&self, host: &str) -> Option<String> {
        self.text(host, ROOT)
    }

    /// Whether the host has `etcd_root_password`, even if that cannot be read.
    pub(crate) fn sets_root(&self, host: &str) -> bool {
        self.value(host, ROOT).is_some() || self.unreadable.iter().any(|one| one.host == host && one.name == ROOT)
    }

    /// Refuses a root password that is part of other values. Ansible masks it everywhere in results, also in paths and
    /// names that later tasks read.
    pub(crate) fn common(&self, hosts: &[String], values: &str) -> Option<Refusal> {
        let hides = |root: &String| values.contains(root.as_str()) || WORDS.contains(root.as_str());
        hosts.iter().filter_map(|host| self.root(host)).any(|root| hides(&root)).then(|| {
            refusal!(CommonPassword, "";
                "the root password is empty, or so short or common that masking it would also hide parts of names, paths or certificates: choose another one")
        })
    }

    /// Passwords that etcd does not accept, or that other tools would read differently. Hosts with the same problem
    /// share a message.
    pub(crate) fn problems(&self) -> Vec<Refusal> {
        let mut found: BTreeMap<(String, String), Vec<&str>> = BTreeMap::new();
        for (host, variables) in &self.hosts {
            let mut add = |what: String, problem: String| found.entry((what, problem)).or_default().push(host);
            if let Some(problem) = self.text(host, ROOT).and_then(|root| password::problem(&root)) {
                add(ROOT.into(), format!("{problem}; for an existing cluster, set {PREVIOUS} to its current password"));
            }
            if variables.get(USERS).is_some_and(|users| !users.is_null() && !users.is_array()) {
                add(USERS.into(), "is not a list".into());
            }
            for name in [ROOT, PREVIOUS] {
                if variables.get(name).is_some_and(|value| value.is_array() || value.is_object()) {
                    add(name.into(), "is read as a list or a mapping: put it in quotes".into());
                }
            }
            // The current password may be anything that etcd has accepted.
            if let Some(problem) = self.text(host, PREVIOUS).and_then(|previous| password::too_long(&previous)) {
                add(PREVIOUS.into(), problem);
            }
        }
        let line = |((what, problem), hosts): (_, Vec<&str>)| {
            let code = if what == USERS { Code::InvalidAccounts } else { Code::InvalidPassword };
            Refusal::new(code, hosts.join(","), format!("{what} of {} {problem}", listed(&hosts)))
        };
        found.into_iter().map(line).collect()
    }
}

/// Why a password may differ from what was typed.
fn misread(password: &Value) -> Option<&'static str> {
    match password {
        Value::Number(_) => {
            Some("is read as a number, which may have other digits (010 is 8, and 1.50 is 1.5): put it in quotes")
        }
        Value::Bool(_) => Some("is read as a boolean, so the password is True or False: put it in quotes"),
        Value::String(text) if text.contains(" #") || text.contains(" ;") => Some(
            "seems to end with a comment, which is part of it below [GROUP:vars] of an INI inventory: give a comment its own line",
        ),
        _ => None,
    }
}

fn decode(text: &str) -> Option<Value> {
    serde_json::from_slice(&base16ct::mixed::decode_vec(text).ok()?).ok()
}
