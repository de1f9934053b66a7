//! Variables that could not be rendered.

use etcd_errors::{Refusal, grouped, listed, refusal};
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

impl Unreadable {
    /// Whether facts may be what it lacks. Through another variable, only the reason shows that: it names a fact, or a key of `ansible_facts`.
    pub(crate) fn may_need_facts(&self) -> bool {
        self.template.iter().chain([&self.reason]).any(|text| text.contains("ansible_"))
            || self.reason.contains("has no attribute")
    }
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
    grouped(unreadable.into_iter().map(|one| ((&one.name, one.template.as_deref(), &one.reason, one.may_need_facts()), one.host.as_str())))
        .into_iter()
        .map(|((name, template, reason, needs_facts), hosts)| {
            let what = template.map(|template| format!(", {template},")).unwrap_or_default();
            let next = if needs_facts {
                "; facts exist only for hosts that can be reached and have Python: correct the name of the fact, or set the value \
                 itself for these hosts"
            } else {
                ""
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
    fn for_templates_with_facts_the_message_says_which_hosts_have_any() {
        let marker = json!({ "unreadable": "no attribute", "template": "{{ ansible_facts['e'] }}" });
        let mut variables = json!({ "etcd_address": marker }).as_object().cloned().unwrap();
        assert!(problems(&take("a", &mut variables))[0].message.contains("hosts that can be reached and have Python"));
    }
}
