//! Restoring snapshots whose revision no record has: of a cluster that never had a key, or whose last deletions are compacted.

use super::restored::tool;
use super::{ok, run};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};
use test_case::test_case;

const BUMP: i64 = 10;

#[test_case(&[], 1; "no key ever")]
#[test_case(&["put a 1", "del a", "compact --physical 3"], 3; "no key left")]
#[test_case(&["put a 1", "put b 1", "del b", "compact --physical 4"], 4; "a compacted deletion")]
fn the_bump_counts_from_the_revision_of_the_snapshot_by_version(commands: &[&str], revision: i64) {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let saved = Cluster::start(version, 1, Options::default());
        for command in commands {
            saved.etcdctl(&Vec::from_iter(command.split(' ')));
        }
        let path = saved.directory().join("saved.db");
        assert_eq!(ok(&saved, &json!({ "path": path }))["snapshot"]["revision"], revision);

        let cluster = Cluster::start(version, 1, Options { only: Some(0), ..Options::default() });
        let member = cluster.member(0);
        let options = json!({
            "state": "restored", "path": path, "data_dir": member.data_dir(), "name": member.name(), "bump_revision": BUMP,
            "initial_cluster": member.initial_cluster(), "initial_cluster_token": "again", "tool": tool(version),
        });
        assert_eq!(run(&options).unwrap()["restored"]["revision"], revision + BUMP, "{version:?}");
        assert_eq!(run(&options).unwrap()["changed"], false);

        member.start();
        let answer: Value = serde_json::from_str(&cluster.etcdctl(&["get", "a", "--write-out", "json"])).unwrap();
        assert_eq!(answer["header"]["revision"], revision + BUMP, "{version:?}");
    }
}
