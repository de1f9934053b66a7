//! Asks a server about its targets and rules. Prometheus and VictoriaMetrics answer alike.

use crate::jobs::{MEMBERS, NODES};
use etcd_facts::Monitored;
use etcd_http::Client;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fmt::{self, Display, Formatter};
use std::time::{Duration, Instant};

/// The prefixes of the servers' metrics about the configuration that we change.
const SERVERS: [&str; 3] = ["prometheus", "vm_promscrape", "vmalert"];

/// What a server has to report.
#[derive(Debug, Default)]
pub(crate) struct Expected {
    /// The labels `job`, `cls` and `ins` of each target.
    targets: Vec<[String; 3]>,
    /// Each alert, with its group.
    alerts: Vec<(String, String)>,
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
        self.alerts.extend(rules(&file).map(|(group, rule)| (group.to_owned(), word(&rule["alert"]).to_owned())));
    }
}

impl Display for Expected {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        let parts = [(self.targets.len(), "targets are up"), (self.alerts.len(), "alerts are loaded")];
        let parts = parts.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}"));
        formatter.write_str(&parts.collect::<Vec<_>>().join(", "))
    }
}

/// Asks until the server has all, or the time is over. Fails with what is wrong then.
pub(crate) fn wait(url: &str, expected: &Expected, deadline: Instant) -> Result<Answer, Vec<String>> {
    loop {
        // First, because a reload takes a moment.
        std::thread::sleep(Duration::from_millis(500));
        match ask(url, expected) {
            Err(_) if Instant::now() < deadline => {}
            result => return result,
        }
    }
}

fn ask(url: &str, expected: &Expected) -> Result<Answer, Vec<String>> {
    let client = Client::new(Duration::from_secs(5), Duration::from_secs(20));
    let get = |path: &str| {
        client
            .get_blocking(&format!("{url}{path}"))
            .map_err(|error| vec![format!("it does not answer at {url} ({error})")])
    };
    let own = get("/metrics")?;
    if [" 400", " 401", " 403"].iter().any(|status| own.status_line.contains(status)) {
        return Ok(Answer::Protected(own.status_line));
    }
    let has_failed =
        |line: &str| line.strip_suffix("_config_last_reload_successful 0").is_some_and(|of| SERVERS.contains(&of));
    if String::from_utf8_lossy(&own.body).lines().any(has_failed) {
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
        problems.extend(expected.targets.iter().filter_map(|labels| target_problem(&found, labels)));
    }
    if !expected.alerts.is_empty() {
        let found = data("/api/v1/rules")?;
        problems.extend(expected.alerts.iter().find_map(|(group, name)| rule_problem(&found, group, name)));
        warnings.extend(other_copies(&found, expected));
    }
    if problems.is_empty() { Ok(Answer::Fine(warnings)) } else { Err(problems) }
}

fn target_problem(found: &Value, wanted: &[String; 3]) -> Option<String> {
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
    (target["health"] != "up").then(|| format!("{what} is down ({cause})"))
}

fn rule_problem(found: &Value, group: &str, name: &str) -> Option<String> {
    match rules(found).find(|(own, rule)| *own == group && rule["name"] == name) {
        None => Some(format!("it has not loaded the alert {name} of group {group}")),
        Some((_, rule)) if rule["health"] == "err" => {
            Some(format!("it cannot evaluate {name} ({})", word(&rule["lastError"])))
        }
        Some(_) => None,
    }
}

/// Files that have our alerts for all clusters.
fn other_copies(found: &Value, expected: &Expected) -> Vec<String> {
    let is_ours = |rule: &Value| expected.alerts.iter().any(|(_, name)| rule["name"] == **name);
    let groups = list(&found["groups"])
        .filter(|group| !word(&group["name"]).contains('/') && list(&group["rules"]).any(is_ours));
    let files: BTreeSet<&str> = groups.map(|group| word(&group["file"])).collect();
    files
        .iter()
        .map(|file| format!("has alerts of the same names in {file}, which would fire twice: remove them there"))
        .collect()
}

/// All rules of a file or an answer, each with the name of its group.
fn rules(groups: &Value) -> impl Iterator<Item = (&str, &Value)> {
    list(&groups["groups"]).flat_map(|group| list(&group["rules"]).map(|rule| (word(&group["name"]), rule)))
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn word(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}
