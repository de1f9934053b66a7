//! The first file: table of contents, hosts that could not be asked, and the findings in the logs of all members.

use crate::diagnose::DiagnoseRequest;
use crate::diagnose::log::{BEFORE, SINCE};
use crate::diagnose::parts::PARTS;
use crate::diagnose::patterns::PATTERNS;
use etcd_facts::Urgency;
use itertools::Itertools;
use serde_json::Value;

/// A host, and what the tasks returned for it: null if it is not in the run.
pub(crate) struct Host<'a> {
    pub(crate) name: &'a str,
    pub(crate) member: &'a str,
    /// From this module.
    pub(crate) collected: &'a Value,
    /// From `etcd_info`.
    pub(crate) observed: &'a Value,
}

/// The hosts of a cluster.
pub(crate) fn hosts<'a>(cluster: &'a Value, params: &'a DiagnoseRequest) -> Vec<Host<'a>> {
    let members = cluster["members"].as_array().into_iter().flatten();
    let host = |member: &'a Value| {
        let name = member["host"].as_str()?;
        let (collected, observed) = (&params.collected[name], &params.observed[name]);
        Some(Host { name, member: member["name"].as_str()?, collected, observed })
    };
    members.filter_map(host).collect()
}

impl Host<'_> {
    /// The files that `etcd_info` has the content of.
    pub(crate) fn reports(&self) -> impl Iterator<Item = (&'static str, String)> {
        let mut facts = self.observed["etcd"].clone();
        // Command lines and drop-ins may have secrets.
        for place in ["/host/processes", "/host/drop_ins"] {
            let _ = facts.pointer_mut(place).map(Value::take);
        }
        let text = |name: &str| self.observed[name].as_str().unwrap_or_default().to_owned();
        let facts = if facts.is_null() { String::new() } else { format!("{facts:#}\n") };
        let files = [("info.json", facts), ("hash.txt", text("hash")), ("metrics.txt", text("metrics"))];
        files.into_iter().filter(|(_, text)| !text.is_empty())
    }

    /// Whether etcd runs and serves, or why that is unknown.
    fn state(&self) -> String {
        let cause = |result: &Value| result["msg"].as_str().unwrap_or_default().split_whitespace().join(" ");
        let Some(summary) = self.collected["summary"].as_str() else {
            return match (&self.collected["unreachable"], self.collected) {
                (_, Value::Null) => "is not in this run".to_owned(),
                (Value::Bool(true), _) => format!("cannot be reached over SSH: {}", cause(self.collected)),
                _ => format!("cannot be inspected: {}", cause(self.collected)),
            };
        };
        let etcd = &self.observed["etcd"];
        let serves = match &etcd["serving"] {
            Value::Bool(true) => "it serves".to_owned(),
            Value::Bool(false) => {
                let reason = [&etcd["cluster_error"]["reason"], &etcd["cluster"]["local_member"]["error"]["reason"]];
                format!("it does not serve: {}", reason.into_iter().find_map(Value::as_str).unwrap_or("it is down"))
            }
            _ => cause(self.observed),
        };
        format!("{summary}; {serves}")
    }
}

/// The text of the file, and its most important lines.
pub(crate) fn readme(title: &str, hosts: &[Host<'_>]) -> (String, Vec<String>) {
    let mut headlines = Vec::new();
    let mut text = format!("{title}\n\nHOSTS\n");
    for host in hosts {
        let line = format!("{} ({}): {}", host.name, host.member, host.state());
        text.extend([line.as_str(), "\n"]);
        headlines.push(line);
    }
    text.push_str("\nFINDINGS IN THE LOGS, the most urgent first\n");
    for pattern in PATTERNS.iter().sorted_by_key(|pattern| pattern.urgency) {
        let found = hosts.iter().filter_map(|host| {
            let mut findings = host.collected["findings"].as_array()?.iter();
            Some((host.name, findings.find(|finding| finding["pattern"] == pattern.name)?))
        });
        let found: Vec<(&str, &Value)> = found.collect();
        if found.is_empty() {
            continue;
        }
        let line = format!("{}: {}. Next: {}", pattern.urgency, pattern.meaning, (pattern.next)());
        text.extend([line.as_str(), "\n"]);
        for (host, finding) in found {
            let word = |name: &str| finding[name].as_str().unwrap_or_default();
            let (count, first, last, example) = (&finding["count"], word("first"), word("last"), word("example"));
            text.push_str(&format!("  {host}: count {count}, {first} to {last}\n    {example}\n"));
        }
        if pattern.urgency != Urgency::Note {
            headlines.push(line);
        }
    }
    text.push_str("\nFILES of each host\n");
    let others = [
        (SINCE, "the log since the last start, at most 20 MB"),
        (BEFORE, "the end of the log before that"),
        ("info.json", "the host and its data, and the cluster as this host sees it"),
        ("hash.txt", "the hash of the member's data, which is the same on all members at the same revision"),
        ("metrics.txt", "the member's metrics"),
    ];
    for (file, content) in others.into_iter().chain(PARTS.iter().map(|(file, content, _)| (*file, *content))) {
        text.push_str(&format!("{file}: {content}\n"));
    }
    text.push_str(
        "\nStored values, passwords, tokens and private keys are removed. The logs have names of keys that clients have asked for.\n",
    );
    (text, headlines)
}
