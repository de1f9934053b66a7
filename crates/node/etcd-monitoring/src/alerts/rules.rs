//! Renders the alerts as a file of rules, for one cluster or for all.

use super::overrides::Override;
use super::table::{Alert, alerts};
use itertools::Itertools;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::fmt::Write;

/// The variables that expressions use, because the command that ends the alert goes by them too.
const VARIABLES: [&str; 3] = ["etcd_cert_renew_before", "etcd_defrag_megabytes", "etcd_defrag_percent"];

/// What the inventory says about the alerts of a cluster.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AlertSettings {
    overrides: BTreeMap<String, Override>,
    variables: BTreeMap<String, String>,
    /// The page with a section for each alert.
    runbook_url: String,
}

impl AlertSettings {
    /// `value_of` returns the value of a variable, or its default.
    #[must_use]
    pub fn new(value_of: impl Fn(&str) -> String, overrides: BTreeMap<String, Override>) -> Self {
        Self {
            overrides,
            variables: VARIABLES.map(|name| (name.to_owned(), value_of(name))).into(),
            runbook_url: value_of("etcd_monitor_runbook_url"),
        }
    }
}

/// The clusters that a file is for.
#[derive(Clone, Copy, Debug)]
pub enum AlertScope<'a> {
    /// All that have the label `cls`.
    All,
    /// One.
    Cluster {
        /// Its name.
        name: &'a str,
        /// Whether `-l` selects it by that name.
        has_group: bool,
        /// The seconds between evaluations.
        interval: u64,
    },
}

impl AlertScope<'_> {
    /// The name that a group of rules has in the file.
    #[must_use]
    pub fn group(self, group: &str) -> String {
        match self {
            Self::All => group.to_owned(),
            Self::Cluster { name, .. } => format!("{group}/{name}"),
        }
    }

    fn selector(self, label: &str) -> String {
        match self {
            Self::All => format!("{label}!=\"\""),
            Self::Cluster { name, .. } => format!("{label}={}", quoted(name)),
        }
    }
}

/// The file, in YAML.
#[must_use]
pub fn rules(scope: AlertScope<'_>, settings: &AlertSettings) -> String {
    let (mut text, mut group) = (String::new(), String::new());
    for alert in alerts() {
        let changes = settings.overrides.get(&alert.name).cloned().unwrap_or_default();
        if changes.disabled {
            continue;
        }
        // Writing to a string does not fail.
        if group != alert.group {
            group.clone_from(&alert.group);
            let _ = writeln!(text, "  - name: {}", quoted(&scope.group(&group)));
            if let AlertScope::Cluster { interval, .. } = scope {
                let _ = writeln!(text, "    interval: {interval}s");
            }
            text.push_str("    rules:\n");
        }
        text.push_str(&rule(&alert, changes, scope, settings));
    }
    if text.is_empty() { "groups: []\n".to_owned() } else { format!("groups:\n{text}") }
}

fn rule(alert: &Alert, changes: Override, scope: AlertScope<'_>, settings: &AlertSettings) -> String {
    // The metrics of etcd itself have their cluster in the label of the targets.
    let has_cls = alert.group == "etcd";
    let cluster = if has_cls { "{{ $labels.cls }}" } else { "{{ $labels.cluster }}" };
    let lacks_group = matches!(scope, AlertScope::Cluster { has_group: false, .. });
    let limit = if lacks_group { String::new() } else { format!(" -l {cluster}") };
    let mut words = vec![
        ("@threshold".to_owned(), changes.threshold.or(alert.threshold).unwrap_or_default().to_string()),
        ("@run".to_owned(), "ansible-playbook -i hosts.yml quorum.etcd".to_owned()),
        (" @limit".to_owned(), limit),
        ("@cluster".to_owned(), scope.selector("cluster")),
        ("@cls".to_owned(), scope.selector("cls")),
    ];
    words.extend(settings.variables.iter().map(|(name, value)| (format!("@{name}@"), value.clone())));
    let filled =
        |text: &str| quoted(&words.iter().fold(text.to_owned(), |text, (word, value)| text.replace(word, value)));
    // Annotations are templates.
    let page = settings.runbook_url.replace('{', "%7B");
    let lines = [
        Some(format!("expr: {}", filled(&alert.expr))),
        changes.duration.as_ref().or(alert.duration.as_ref()).map(|duration| format!("for: {duration}")),
        Some("labels:".to_owned()),
        Some(format!("  severity: {}", quoted(changes.severity.as_ref().unwrap_or(&alert.severity)))),
        has_cls.then(|| format!("  cluster: {}", quoted(cluster))),
        Some("annotations:".to_owned()),
        Some(format!("  summary: {}", filled(&alert.summary))),
        Some(format!("  description: {}", filled(&alert.description))),
        Some(format!("  runbook_url: {}", quoted(&format!("{page}#{}", alert.name.to_lowercase())))),
    ];
    format!("      - alert: {}\n        {}\n", alert.name, lines.into_iter().flatten().join("\n        "))
}

/// A string in YAML and in PromQL.
fn quoted(text: &str) -> String {
    Value::from(text).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::alerts::overrides;
    use serde_json::json;

    fn rendered(has_group: bool, variables: &Value, changes: &Value) -> BTreeMap<String, Value> {
        let value_of = |name: &str| variables[name].as_str().unwrap_or("1").to_owned();
        let settings = AlertSettings::new(value_of, overrides(changes.as_object().unwrap()).unwrap());
        let text = rules(AlertScope::Cluster { name: "main", has_group, interval: 15 }, &settings);
        assert!(!text.contains('@'), "{text}");
        let file = etcd_config::file::parse(&text).unwrap();
        let rules = file["groups"].as_array().unwrap().iter().flat_map(|group| group["rules"].as_array().unwrap());
        rules.map(|rule| (rule["alert"].as_str().unwrap().to_owned(), rule.clone())).collect()
    }

    #[test]
    fn variables_change_the_rules() {
        let changes = json!({ "EtcdBackupOld": { "threshold": 2.5, "for": "5m", "severity": "page" }, "EtcdAlarm": { "enabled": false } });
        let rules = rendered(
            true,
            &json!({ "etcd_defrag_percent": "30", "etcd_monitor_runbook_url": "https://wiki/etcd" }),
            &changes,
        );
        let old = &rules["EtcdBackupOld"];
        assert!(old["expr"].as_str().unwrap().ends_with("> 2.5 * 3600"), "{old}");
        assert_eq!([&old["for"], &old["labels"]["severity"]], ["5m", "page"]);
        assert_eq!(old["annotations"]["runbook_url"], "https://wiki/etcd#etcdbackupold");
        assert!(rules["EtcdDatabaseFragmented"]["expr"].as_str().unwrap().ends_with(">= 30 / 100)"));
        assert_eq!(rules.len(), alerts().len() - 1);
    }

    #[test]
    fn each_selector_is_limited_to_the_cluster() {
        for (name, rule) in rendered(true, &json!({}), &json!({})) {
            let expr = rule["expr"].as_str().unwrap();
            assert_eq!(expr.matches('{').count(), expr.matches("=\"main\"").count(), "{name}");
        }
    }

    #[test]
    fn commands_name_no_group_that_the_inventory_lacks() {
        let command =
            |has_group| rendered(has_group, &json!({}), &json!({}))["EtcdAlarm"]["annotations"]["description"].clone();
        assert_eq!(command(false), "To repair it: ansible-playbook -i hosts.yml quorum.etcd.etcd_recover");
        assert!(command(true).as_str().unwrap().ends_with("etcd_recover -l {{ $labels.cluster }}"));
    }
}
