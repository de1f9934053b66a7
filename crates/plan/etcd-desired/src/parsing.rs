//! Parses every variable once, before anything else reads it.

use crate::relative::Bases;
use etcd_errors::{Findings, listed, refusal};
use etcd_facts::{Object, boolean};
use etcd_variables::{ROLES, Read, Values, Variable, named};
use serde_json::Value;
use std::collections::BTreeMap;

/// The variables of all hosts, in their plain form.
#[derive(Debug, Default)]
pub(crate) struct Parsed {
    /// The variables of each host in the inventory. Unset ones are left out, and invalid ones are as they were given.
    pub(crate) hosts: BTreeMap<String, Object>,
    /// The variables that a task of the play sees.
    pub(crate) play: Object,
    /// For each host, the values that tasks use instead of the variables. Ansible's own precedence applies to all others.
    pub(crate) corrections: BTreeMap<String, Object>,
}

impl Parsed {
    /// `play` has the variables as a task sees them on the host `first`. `role` is the role that runs.
    pub(crate) fn of(
        hosts: &BTreeMap<String, Object>,
        play: &Object,
        first: Option<&String>,
        role: &str,
        bases: &Bases,
        findings: &mut Findings,
    ) -> Self {
        let own = first.and_then(|first| hosts.get(first));
        // The role's defaults are among the variables of the play. Where the inventory must have the value, `play_only` refuses others.
        let overrides = play.iter().filter(|(name, value)| {
            named(name).is_some_and(|variable| {
                variable.read != Read::Play && is_set_by_play(variable, value, own.and_then(|own| own.get(*name)))
            })
        });
        let overrides: Object = overrides.map(|(name, value)| (name.clone(), value.clone())).collect();
        let mut parsed = Self { play: plain(play, bases), ..Self::default() };
        let mut remarks: BTreeMap<(&str, bool, String), Vec<&str>> = BTreeMap::new();
        for (host, variables) in hosts {
            let mut corrections = Object::new();
            for (name, value) in variables.iter().filter(|(name, _)| !overrides.contains_key(*name)).chain(&overrides) {
                let Some(variable) = named(name) else { continue };
                let mut remark = |fails, text| remarks.entry((name, fails, text)).or_default().push(host);
                match checked(variable, &bases.value(variables, name, value)) {
                    Ok(plain) => {
                        if let Some(comment) = variable.comment(&plain) {
                            remark(false, commented(name, &plain, comment));
                        }
                        corrections.extend(correction(variable, value, plain).map(|value| (name.clone(), value)));
                    }
                    Err(problem) => remark(variable.read != Read::Role || declares(role, name), problem),
                }
            }
            parsed.hosts.insert(host.clone(), plain(variables, bases));
            parsed.corrections.insert(host.clone(), corrections);
        }
        for ((name, fails, text), hosts) in remarks {
            findings
                .refuse_if(fails, [refusal!(InvalidVariable, hosts.join(","); "{name} of {} {text}", listed(&hosts))]);
        }
        parsed
    }
}

/// Like [`Variable::parse`], which does not know the kinds of stores.
pub(crate) fn checked(variable: &Variable, value: &Value) -> Result<Value, String> {
    let plain = variable.parse(value)?;
    if let (Values::Destinations, Value::Array(items)) = (variable.values, &plain) {
        etcd_stores::check_destinations(items)?;
    }
    Ok(plain)
}

/// The variables of each host as they were given, with the values that the play sets for it.
pub(crate) fn in_tasks(hosts: &BTreeMap<String, Object>, each: BTreeMap<String, Object>) -> BTreeMap<String, Object> {
    let mut hosts = hosts.clone();
    for (host, mut values) in each {
        let own = hosts.entry(host).or_default();
        values.retain(|name, value| named(name).is_some_and(|variable| is_set_by_play(variable, value, own.get(name))));
        own.extend(values);
    }
    hosts
}

/// Whether the value that a task sees is neither that of the host's inventory nor the default.
pub(crate) fn is_set_by_play(variable: &Variable, seen: &Value, inventory: Option<&Value>) -> bool {
    variable.parse(seen) != variable.parse(&inventory.cloned().unwrap_or_else(|| variable.default_value()))
}

fn declares(role: &str, name: &str) -> bool {
    let roles = ROLES.iter().filter(|known| known.name == role);
    roles.flat_map(|role| role.variables).any(|variable| variable.name == name)
}

fn plain(variables: &Object, bases: &Bases) -> Object {
    let parsed = variables.iter().map(|(name, value)| {
        let value = bases.value(variables, name, value);
        (name.clone(), named(name).and_then(|variable| variable.parse(&value).ok()).unwrap_or(value))
    });
    parsed.filter(|(_, value)| !value.is_null()).collect()
}

/// What tasks use instead of the given value. None if modules read both alike: the play may then give each host another one.
fn correction(variable: &Variable, given: &Value, plain: Value) -> Option<Value> {
    // Up to ansible-core 2.18, a template cannot return null.
    let value = [plain, variable.default_value()].into_iter().find(|value| !value.is_null()).unwrap_or("".into());
    let alike = match (&value, given.as_str()) {
        (Value::Bool(flag), _) => boolean(given) == Some(*flag),
        (Value::Number(number), Some(text)) => text == number.to_string(),
        _ => value == *given,
    };
    (!alike).then_some(value)
}

fn commented(name: &str, value: &Value, comment: &str) -> String {
    let next = if name == "etcd_data" { "; a member that has its data there needs it moved first" } else { "" };
    format!(
        "is {value}, including {comment:?}, because a line below [GROUP:vars] of an INI inventory cannot end with a comment: give the comment its own line{next}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn parsed(hosts: Value, play: Value, role: &str) -> (Value, Findings) {
        let (hosts, play) = (serde_json::from_value(hosts).unwrap(), serde_json::from_value(play).unwrap());
        let mut findings = Findings::default();
        let parsed = Parsed::of(&hosts, &play, Some(&"a".to_owned()), role, &Bases::default(), &mut findings);
        (json!(parsed.corrections), findings)
    }

    #[test_case::test_case("/mnt/a, nas:srv", "has \"nas:srv\", but must have absolute")]
    #[test_case::test_case("s3://b/etcd, s3://b//etcd/", "has s3://b/etcd twice")]
    fn the_stores_check_destinations(copy_to: &str, cause: &str) {
        let problems = parsed(json!({ "a": { "etcd_backup_copy_to": copy_to } }), json!({}), "etcd_backup").1.problems;
        assert!(problems[0].message.contains(cause), "{problems:?}");
    }

    #[test]
    fn hosts_with_the_same_problem_are_reported_together() {
        let [wrong, right] = ["restrat", "restart"].map(|value| json!({ "etcd_force": value }));
        let problems = parsed(json!({ "a": wrong, "b": wrong, "c": right }), json!({}), "etcd").1.problems;
        assert!(
            problems.len() == 1 && problems[0].message.starts_with("etcd_force of a, b is \"restrat\""),
            "{problems:?}"
        );
    }

    #[test]
    fn only_values_that_modules_would_read_differently_are_corrected() {
        let variables = json!({
            "etcd_timeout": "2m", "etcd_port": "2479", "etcd_learner": "yes", "etcd_data": null, "etcd_version": null,
            "etcd_packages": "a,b", "etcd_binary": "etcd",
        });
        let wanted =
            json!({ "etcd_timeout": 120, "etcd_data": "/data/etcd", "etcd_version": "", "etcd_packages": ["a", "b"] });
        assert_eq!(parsed(json!({ "a": variables }), json!({}), "etcd").0["a"], wanted);
    }

    #[test]
    fn the_play_takes_precedence_over_the_inventory_and_a_default_does_not() {
        let hosts = json!({ "a": {}, "b": { "etcd_timeout": "2m" } });
        let corrections = |timeout: Value| parsed(hosts.clone(), json!({ "etcd_timeout": timeout }), "etcd").0;
        assert_eq!(corrections(json!(60)), json!({ "a": {}, "b": { "etcd_timeout": 120 } }));
        assert_eq!(corrections(json!(30)), json!({ "a": {}, "b": {} }));
        assert_eq!(corrections(json!("3m")), json!({ "a": { "etcd_timeout": 180 }, "b": { "etcd_timeout": 180 } }));
    }

    #[test]
    fn a_variable_of_another_role_does_not_stop_the_run() {
        for (role, problems, warnings) in [("etcd_backup", 1, 0), ("etcd", 0, 1)] {
            let found = parsed(json!({ "a": { "etcd_backup_keep": "many" } }), json!({}), role).1;
            assert_eq!((found.problems.len(), found.warnings.len()), (problems, warnings));
        }
    }
}
