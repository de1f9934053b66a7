//! The alerts for Prometheus: etcd and the scheduled jobs export every metric that they need. The journey `monitoring` checks those that
//! need peers, node_exporter or systemd, and the panels.

use crate::support::{call, quorum_etcd};
use etcd_testbed::{Cluster, Member, Options, Version};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

const RULES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../collection/extensions/prometheus/etcd.yml");

/// The metrics that an expression names: what has an underscore, and is neither a label nor a function.
fn metrics(expression: &str) -> Vec<String> {
    let mut rest: String = expression.split('"').step_by(2).collect();
    for (begin, end) in [("{", '}'), ("by (", ')'), ("on (", ')'), ("without (", ')'), ("group_left (", ')')] {
        while let Some(at) = rest.find(begin) {
            let length = rest[at..].find(end).unwrap();
            rest.replace_range(at..=at + length, " ");
        }
    }
    let words = rest.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let names = words.filter(|word| word.contains('_') && !rest.contains(&format!("{word}(")));
    names.map(ToOwned::to_owned).collect()
}

/// The metrics of all alerts.
fn needed() -> BTreeSet<String> {
    let rules: Value = serde_saphyr::from_str(&fs::read_to_string(RULES).unwrap()).unwrap();
    let groups = rules["groups"].as_array().unwrap().iter();
    let rules = groups.flat_map(|group| group["rules"].as_array().unwrap());
    let needs_hosts =
        |name: &String| ["etcd_status_", "etcd_network_peer_", "node_"].iter().any(|start| name.starts_with(start));
    rules.flat_map(|rule| metrics(rule["expr"].as_str().unwrap())).filter(|name| !needs_hosts(name)).collect()
}

/// The names of the metrics with a value.
fn exported(text: &str) -> impl Iterator<Item = String> {
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    lines.filter_map(|line| line.split(['{', ' ']).next().map(ToOwned::to_owned))
}

/// What a backup, a restore drill and a defragmentation of this member write.
fn written(member: &Member, directory: &Path) -> BTreeSet<String> {
    let shared = json!({ "cluster": "main", "member": member.name(), "endpoints": [member.client_url()], "metrics_dir": directory });
    let with = |more: Value| {
        let mut options = shared.clone();
        options.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        options
    };
    let config = directory.join("backup.json");
    let options = with(json!({ "dir": directory.join("backups"), "status_dir": directory, "keep": 1 }));
    fs::write(&config, options.to_string()).unwrap();
    for drill in [None, Some("--drill")] {
        let config = config.to_str().unwrap();
        // Whether the drill finds etcd's tools does not matter here: a failure is what the metrics are for.
        quorum_etcd(["etcd-backup", "--config", config]).args(drill).output().unwrap();
    }
    call("etcd_maintenance", &with(json!({ "defragment": true })));
    let files = fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    let files = files.filter(|file| file.extension().is_some_and(|end| end == "prom"));
    files.flat_map(|file| exported(&fs::read_to_string(file).unwrap()).collect::<Vec<_>>()).collect()
}

#[test]
fn every_metric_of_an_alert_exists_by_version() {
    let needed = needed();
    let mut ours = BTreeSet::new();
    for version in [Version::V3_5, Version::V3_6, Version::V3_7] {
        let cluster = Cluster::start(version, 1, Options::default());
        if ours.is_empty() {
            ours = written(cluster.member(0), tempfile::tempdir().unwrap().path());
        }
        let etcd: BTreeSet<String> = exported(&cluster.member(0).metrics().unwrap()).collect();
        let missing: Vec<&String> =
            needed.iter().filter(|name| !etcd.contains(*name) && !ours.contains(*name)).collect();
        assert_eq!(missing, [""; 0], "with etcd {}", version.series());
    }
}
