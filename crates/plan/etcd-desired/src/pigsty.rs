//! Pigsty's variables: those that mark its inventories, and `cert_validity`, which applies to hosts that do not set `etcd_cert_validity`.

use etcd_errors::listed;
use etcd_facts::Object;
use etcd_variables::{named, value_or_default};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

const THEIRS: &str = "cert_validity";
const OURS: &str = "etcd_cert_validity";
const RENEWAL: &str = "etcd_cert_renew_before";

/// Each inventory of Pigsty has the first for all hosts. The others place its monitoring and PostgreSQL.
const MARKS: [&str; 3] = ["admin_ip", "infra_seq", "pg_seq"];

/// Removes the variables that mark an inventory of Pigsty, and returns the hosts that had one.
pub(crate) fn take_marks(hosts: &mut BTreeMap<String, Object>) -> BTreeSet<String> {
    let mut marked = BTreeSet::new();
    for (host, variables) in hosts {
        for name in MARKS {
            marked.extend(variables.shift_remove(name).map(|_| host.clone()));
        }
    }
    marked
}

/// Gives the hosts our variable for it, and returns warnings. `play` has the variables as a task sees them on the host `first`. Other roles
/// may use the name too, so a value that does not fit is no error.
pub(crate) fn adopt(hosts: &mut BTreeMap<String, Object>, play: &mut Object, first: Option<&String>) -> Vec<String> {
    let mut ignored = Vec::new();
    for (host, variables) in hosts {
        let Some(value) = variables.shift_remove(THEIRS).filter(|value| !value.is_null()) else { continue };
        if variables.get(OURS).is_some_and(|ours| !ours.is_null()) {
            continue;
        }
        let Some(validity) = days(OURS, &value)
            .filter(|validity| Some(*validity) > days(RENEWAL, &value_or_default(variables, RENEWAL)))
        else {
            ignored.push(host.as_str());
            continue;
        };
        // The play has the role's default, which would count as a value of its own.
        if Some(host) == first && play.get(OURS) == Some(&value_or_default(&Object::new(), OURS)) {
            play.insert(OURS.into(), validity.into());
        }
        variables.insert(OURS.into(), validity.into());
    }
    let warning = format!(
        "{THEIRS} of {} is ignored, because it is no number of days above {RENEWAL}, such as 7300d: set {OURS}",
        listed(&ignored)
    );
    Vec::from_iter((!ignored.is_empty()).then_some(warning))
}

fn days(variable: &str, value: &Value) -> Option<u64> {
    named(variable)?.parse(value).ok()?.as_u64()
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use test_case::test_case;

    #[test_case(json!({ "cert_validity": "7300d" }), json!(7300), 0; "as Pigsty writes it")]
    #[test_case(json!({ "cert_validity": "7300d", "etcd_cert_validity": 90 }), json!(90), 0; "ours takes precedence")]
    #[test_case(json!({ "cert_validity": "10d" }), Value::Null, 1; "every run would renew")]
    #[test_case(json!({ "cert_validity": { "unreadable": "undefined" } }), Value::Null, 1; "no duration")]
    #[test_case(json!({}), Value::Null, 0; "unset")]
    fn cert_validity_is_honoured(variables: Value, wanted: Value, warnings: usize) {
        let mut hosts = BTreeMap::from([("a".to_owned(), variables.as_object().unwrap().clone())]);
        let mut play = Object::from_iter([(OURS.to_owned(), value_or_default(&hosts["a"], OURS))]);
        assert_eq!(adopt(&mut hosts, &mut play, Some(&"a".to_owned())).len(), warnings);
        assert_eq!(hosts["a"].get(OURS).unwrap_or(&Value::Null), &wanted);
        assert_eq!(play[OURS], value_or_default(&hosts["a"], OURS));
    }
}
