//! A restore saves the keys of the v2 API. The member itself says which ones it had.

use super::{options, restore, save, with};
use etcd_testbed::{Cluster, Options, Version, wait_for};
use serde_json::{Value, json};
use std::os::unix::fs::MetadataExt;
use std::process::Command;
use test_case::test_case;

/// The answer to a request, also to one that etcd refuses.
fn ask(cluster: &Cluster, method: &str, path: &str) -> Value {
    let url = format!("{}/v2/keys{path}", cluster.member(0).client_url());
    let output = Command::new("curl").args(["--silent", "--noproxy", "*", "--request", method, &url]).output().unwrap();
    serde_json::from_slice(&output.stdout).unwrap()
}

/// The keys below a node of an answer, each with its value and whether it expires.
fn flatten(node: &Value) -> Vec<String> {
    let children = node["nodes"].as_array().into_iter().flatten();
    children.flat_map(|child| [describe(child)].into_iter().chain(flatten(child))).collect()
}

fn describe(key: &Value) -> String {
    format!("{} {} {} {}", key["key"], key["value"], key["dir"], key["expiration"].is_string())
}

fn change_keys(cluster: &Cluster, top: &str) {
    let index = ask(cluster, "PUT", &format!("/{top}/leader?value=pg-1&ttl=3600"))["node"]["modifiedIndex"].clone();
    for (method, path) in [
        ("PUT", &*format!("leader?value=pg-2&prevIndex={index}")),
        ("PUT", &format!("leader?value=late&prevIndex={index}")),
        ("PUT", "leader?value=second&prevExist=false"),
        ("PUT", "leader?refresh=true&ttl=3600&prevValue=pg-2"),
        ("PUT", "leader/below-a-value?value=x"),
        ("PUT", "missing?value=x&prevExist=true"),
        ("PUT", "members/a?value=%C3%A4%0A"),
        ("PUT", "members/b?value="),
        ("PUT", "members?value=over-a-directory"),
        ("DELETE", "members?dir=true"),
        ("DELETE", "members/a?prevValue=other"),
        ("PUT", "empty?dir=true"),
        ("PUT", "gone/deep/key?value=x"),
        ("DELETE", "gone?recursive=true"),
        ("POST", "queue?value=first"),
    ] {
        ask(cluster, method, &format!("/{top}/{path}"));
    }
}

#[test_case("100000"; "only in the log")]
#[test_case("13"; "also in a raft snapshot")]
fn the_keys_of_the_replaced_data_are_saved_by_version(snapshot_count: &str) {
    for version in [Version::V3_4, Version::Debian] {
        let config = vec![("enable-v2", "true".to_owned()), ("snapshot-count", snapshot_count.to_owned())];
        let cluster = Cluster::start(version, 1, Options { config, ..Options::default() });
        cluster.etcdctl(&["put", "v3", "1"]);
        let (member, file) = (cluster.member(0), save(&cluster));

        change_keys(&cluster, "before");
        ask(&cluster, "PUT", "/lock?value=x&ttl=1");
        wait_for("the end of the lock", || ask(&cluster, "GET", "/lock")["errorCode"] == 100);
        let added = cluster.etcdctl(&["member", "add", "other", "--learner", "--peer-urls", "http://127.0.0.1:1"]);
        cluster.etcdctl(&["member", "remove", added.split_whitespace().nth(1).unwrap()]);
        member.restart();
        change_keys(&cluster, "after");
        let mut served = flatten(&ask(&cluster, "GET", "/?recursive=true")["node"]);
        served.sort();
        member.kill();

        let done = restore(&with(&options(&cluster, member, &file), &json!({ "rename_time": "20260102T030405Z" })));
        let path = format!("{}.v2store.20260102T030405Z.json", member.data_dir().display());
        assert!(done["warnings"].to_string().ends_with(&format!("saved to {path}\"]")), "{done}");
        let saved: Value = serde_json::from_slice(&std::fs::read(&path).unwrap()).unwrap();
        let mut saved = Vec::from_iter(saved["keys"].as_array().unwrap().iter().map(describe));
        saved.sort();
        assert_eq!((served.len(), saved), (16, served), "{version:?}");
        assert_eq!(std::fs::metadata(&path).unwrap().mode() & 0o777, 0o600);
    }
}
