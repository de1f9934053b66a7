//! Variables that could not be rendered.

use ansible_protocol::{grouped, listed};
use etcd_advice::{Refusal, refusal};
use serde_json::{Map, Value};

/// A variable that could not be rendered for a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Unreadable {
    pub(crate) host: String,
    pub(crate) name: String,
    reason: String,
    /// The template, if it is not secret.
    template: Option<String>,
}

/// Removes the variables that could not be rendered, and returns them.
pub(crate) fn take(host: &str, variables: &mut Map<String, Value>) -> Vec<Unreadable> {
    let mut taken = Vec::new();
    variables.retain(|name, value| {
        let Some(reason) = value.get("unreadable").and_then(Value::as_str) else { return true };
        let template = value.get("template").and_then(Value::as_str).map(ToOwned::to_owned);
        taken.push(Unreadable { host: host.to_owned(), name: name.clone(), reason: reason.to_owned(), template });
        false
    });
    taken
}

/// One message for each variable and cause, with all hosts.
pub(crate) fn problems<'a>(unreadable: impl IntoIterator<Item = &'a Unreadable>) -> Vec<Refusal> {
    grouped(unreadable.into_iter().map(|one| ((&one.name, one.template.as_deref(), &one.reason), one.host.as_str())))
        .into_iter()
        .map(|((name, template, reason), hosts)| {
            let what = template.map(|template| format!(", {template},")).unwrap_or_default();
            let next = match template {
                Some(template) if template.contains("ansible_") => {
                    "; the playbook gathers no facts of these hosts: set the value itself, or gather those of all members in an earlier play (ansible.builtin.setup), or use a fact cache"
                }
                _ => "",
            };
            refusal!(UnrenderedVariable, hosts.join(",");
                "{name}{what} of {} cannot be rendered: {reason}{next}", listed(&hosts))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn hosts_with_the_same_cause_are_reported_together() {
        let marker = json!({ "unreadable": "'x' is undefined", "template": "{{ x }}" });
        let variables = json!({ "etcd_address": marker, "etcd_seq": 1, "etcd_config_extra": { "unreadable": 1 } });
        let mut all = Vec::new();
        for host in ["b", "a"] {
            let mut variables = variables.as_object().cloned().unwrap();
            all.extend(take(host, &mut variables));
            assert_eq!(variables.len(), 2);
        }
        assert_eq!(
            Vec::from_iter(problems(&all).into_iter().map(String::from)),
            ["etcd_address, {{ x }}, of a, b cannot be rendered: 'x' is undefined"]
        );
    }

    #[test]
    fn for_templates_with_facts_the_message_explains_how_to_gather_them() {
        let marker = json!({ "unreadable": "no attribute", "template": "{{ ansible_facts['e'] }}" });
        let mut variables = json!({ "etcd_address": marker }).as_object().cloned().unwrap();
        assert!(problems(&take("a", &mut variables))[0].message.contains("all members in an earlier play"));
    }
}
