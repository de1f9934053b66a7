//! Asks a server about its targets and rules. Prometheus and VictoriaMetrics answer alike.

use crate::jobs::{MEMBERS, NODES};
use crate::json::{list, word};
use crate::loaded;
use etcd_facts::Monitored;
use etcd_http::HttpClient;
use etcd_os::exposition::samples;
use itertools::Itertools;
use jiff::Timestamp;
use serde_json::Value;
use std::collections::BTreeSet;
use std::time::Duration;

/// The prefixes of the servers' metrics about the configuration that we change.
const SERVERS: [&str; 3] = ["prometheus", "vm_promscrape", "vmalert"];

/// What a server has to report.
#[derive(Debug, Default)]
pub(crate) struct Expected {
    /// The labels `job`, `cls` and `ins` of each target.
    targets: Vec<[String; 3]>,
    /// Each alert, with its group.
    alerts: Vec<(String, Value)>,
}

/// How a server has answered, if nothing is wrong.
pub(crate) enum Answer {
    /// It has all, and perhaps something to warn of.
    Fine(Vec<String>),
    /// With this status, because it needs TLS or a login.
    Protected(String),
}

impl Expected {
    pub(crate) fn add_targets(&mut self, name: &str, cluster: &Monitored) {
        for job in [MEMBERS].into_iter().chain((cluster.node_exporter_port > 0).then_some(NODES)) {
            self.targets.extend(cluster.members.iter().map(|member| [job, name, member].map(ToOwned::to_owned)));
        }
    }

    pub(crate) fn add_rules(&mut self, text: &str) {
        let file = Value::from(etcd_config::file::parse(text).unwrap_or_default());
        self.alerts.extend(rules(&file).map(|(group, rule)| (group.to_owned(), rule.clone())));
    }

    /// What is true once the server has all of it.
    pub(crate) fn summary(&self) -> String {
        let parts = [(self.targets.len(), "targets are up"), (self.alerts.len(), "alerts are loaded")];
        parts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}")).join(", ")
    }
}

pub(crate) fn client() -> HttpClient {
    HttpClient::new(Duration::from_secs(5), Duration::from_secs(20))
}

/// Asks whether the server has scraped and evaluated all `since` that time. Fails with what is wrong.
pub(crate) fn ask(url: &str, expected: &Expected, since: Timestamp) -> Result<Answer, Vec<String>> {
    let client = client();
    let silent = |error| vec![format!("it does not answer at {url} ({error})")];
    let get = |path: &str| client.get_blocking(&format!("{url}{path}")).map_err(silent);
    let own = get("/metrics")?;
    if matches!(own.status, 400 | 401 | 403) {
        return Ok(Answer::Protected(own.status_line));
    }
    let page = String::from_utf8_lossy(&own.body);
    let reloads = SERVERS.map(|server| format!("{server}_config_last_reload_successful"));
    if reloads.iter().flat_map(|name| samples(&page, name)).any(|reload| reload.value == 0.0) {
        return Err(vec!["its last reload has failed, and its log has the reason".to_owned()]);
    }
    let data = |path: &str| {
        let response = get(path)?;
        let mut body: Value = serde_json::from_slice(&response.body)
            .map_err(|_| vec![format!("{url}{path} answers {}", response.status_line)])?;
        Ok::<_, Vec<String>>(body["data"].take())
    };
    let (mut problems, mut warnings) = (Vec::new(), Vec::new());
    if !expected.targets.is_empty() {
        let found = data("/api/v1/targets?state=active")?;
        problems.extend(expected.targets.iter().filter_map(|labels| target_problem(&found, labels, since)));
    }
    if !expected.alerts.is_empty() {
        let found = data("/api/v1/rules")?;
        problems.extend(expected.alerts.iter().find_map(|(group, rule)| rule_problem(&found, group, rule, since)));
        problems.extend(removed_rule(&found, expected));
        warnings.extend(other_copies(&found, expected));
    }
    if problems.is_empty() { Ok(Answer::Fine(warnings)) } else { Err(problems) }
}

fn target_problem(found: &Value, wanted: &[String; 3], since: Timestamp) -> Option<String> {
    let [job, _, member] = wanted;
    let what = if job == NODES { format!("node_exporter of {member}") } else { format!("member {member}") };
    let has_labels = |target: &&Value| {
        ["job", "cls", "ins"].iter().zip(wanted).all(|(label, value)| target["labels"][label] == **value)
    };
    let Some(target) = list(&found["activeTargets"]).find(has_labels) else {
        return Some(format!("it has no target for {what} (its user must be able to read etcd_targets_dir)"));
    };
    let cause =
        Some(word(&target["lastError"])).filter(|error| !error.is_empty()).unwrap_or("it has not been scraped yet");
    if target["health"] != "up" {
        return Some(format!("{what} is down ({cause})"));
    }
    (!is_after(&target["lastScrape"], since)).then(|| format!("it has not scraped {what} since its files were written"))
}

fn rule_problem(found: &Value, group: &str, written: &Value, since: Timestamp) -> Option<String> {
    let name = word(&written["alert"]);
    match rules(found).find(|(own, rule)| *own == group && rule["name"] == name) {
        None => Some(format!("it has not loaded the alert {name} of group {group}")),
        Some((_, rule)) if !loaded::is_same(rule, written) => Some(format!("it still has the former alert {name}")),
        Some((_, rule)) if rule["health"] == "err" => {
            Some(format!("it cannot evaluate {name} ({})", word(&rule["lastError"])))
        }
        Some((_, rule)) if !is_after(&rule["lastEvaluation"], since) => {
            Some(format!("it has not evaluated {name} since its files were written"))
        }
        Some(_) => None,
    }
}

/// A rule in one of our groups that its file no longer has.
fn removed_rule(found: &Value, expected: &Expected) -> Option<String> {
    let (_, rule) = rules(found).find(|(group, rule)| {
        let mut written = expected.alerts.iter().filter(|(own, _)| own == group).peekable();
        written.peek().is_some() && written.all(|(_, written)| written["alert"] != rule["name"])
    })?;
    Some(format!("it still has the alert {}", word(&rule["name"])))
}

fn is_after(time: &Value, since: Timestamp) -> bool {
    word(time).parse::<Timestamp>().is_ok_and(|time| time >= since)
}

/// Files that have our alerts for all clusters.
fn other_copies(found: &Value, expected: &Expected) -> Vec<String> {
    let is_ours = |rule: &Value| expected.alerts.iter().any(|(_, written)| rule["name"] == written["alert"]);
    let groups = list(&found["groups"])
        .filter(|group| !word(&group["name"]).contains('/') && list(&group["rules"]).any(is_ours));
    let files: BTreeSet<&str> = groups.map(|group| word(&group["file"])).collect();
    let warning = |file| format!("has alerts of the same names in {file}, which would fire twice: remove them there");
    files.into_iter().map(warning).collect()
}

/// All rules of a file or an answer, each with the name of its group.
fn rules(groups: &Value) -> impl Iterator<Item = (&str, &Value)> {
    list(&groups["groups"]).flat_map(|group| list(&group["rules"]).map(|rule| (word(&group["name"]), rule)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_scrape_from_before_the_change_does_not_count() {
        let labels = json!({ "job": "etcd", "cls": "main", "ins": "main-1" });
        let found = json!({ "activeTargets": [{ "labels": labels, "health": "up", "lastScrape": "2026-01-02T10:00:00.5+01:00" }] });
        let problem =
            |since: &str| target_problem(&found, &["etcd", "main", "main-1"].map(String::from), since.parse().unwrap());
        assert_eq!(problem("2026-01-02T09:00:00Z"), None);
        assert_eq!(
            problem("2026-01-02T09:00:01Z").unwrap(),
            "it has not scraped member main-1 since its files were written"
        );
    }
}
