//! The module against real etcd servers, compared with what etcdctl reports.

use etcd_testbed::{Cluster, Options, Tmpfs, Version, wait_for};
use etcd_trial::chance::Chance;
use etcd_trial::executable::{arguments, call, succeed};
use etcd_trial::filled::varied;
use serde_json::{Value, json};
use test_case::test_case;

fn usage(cluster: &Cluster, options: &Value) -> Value {
    succeed("etcd_usage", &arguments(cluster, None, options)).unwrap()["etcd"].take()
}

fn etcdctl(cluster: &Cluster, words: &[&str]) -> Value {
    serde_json::from_str(&cluster.etcdctl(&[words, &["--write-out=json"]].concat())).unwrap()
}

fn status(cluster: &Cluster) -> Value {
    etcdctl(cluster, &["endpoint", "status"])[0]["Status"].take()
}

fn number(value: &Value) -> i64 {
    value.as_i64().unwrap()
}

fn group<'a>(groups: &'a Value, name: &str) -> &'a Value {
    groups["largest"].as_array().unwrap().iter().find(|group| group["name"] == name).unwrap()
}

/// The length of what etcdctl prints in base64.
fn decoded(value: &Value) -> i64 {
    i64::try_from(value.as_str().unwrap_or_default().trim_end_matches('=').len() * 3 / 4).unwrap()
}

#[test_case(Version::V3_4)]
#[test_case(Version::V3_5)]
#[test_case(Version::V3_6)]
#[test_case(Version::V3_7)]
fn the_numbers_are_those_of_etcd_by_version(version: Version) {
    let cluster = Cluster::start(version, 1, Options::tls());
    varied(&cluster, None, &mut Chance::new(1)).unwrap();
    cluster.etcdctl(&["lease", "grant", "600"]);
    for _ in 0..40 {
        cluster.etcdctl(&["put", "/hot/key", &"secret".repeat(10_000)]);
    }
    let ranges = cluster.member(0).metric("etcd_mvcc_range_total").unwrap();
    let found = usage(&cluster, &json!({}));
    assert_eq!(cluster.member(0).metric("etcd_mvcc_range_total"), Some(ranges));
    assert!(!found.to_string().contains("secret"));

    let (reported, all) = (status(&cluster), etcdctl(&cluster, &["get", "--prefix", ""]));
    assert_eq!([&found["total_keys"], &found["revision"]], [&all["count"], &all["header"]["revision"]]);
    assert_eq!(found["size"], reported["dbSize"]);
    let sizes = all["kvs"].as_array().unwrap().iter().map(|one| decoded(&one["key"]) + decoded(&one["value"]));
    // What etcd and bbolt add to a key and its value.
    let added = 40..56;
    assert!(added.contains(&((number(&found["live"]) - sizes.clone().sum::<i64>()) / number(&all["count"]))));
    assert!(added.contains(&(number(&found["largest_keys"][0]["live"]) - sizes.max().unwrap())));
    let counted = etcdctl(&cluster, &["get", "--prefix", "/varied/", "--limit=1"]);
    assert_eq!(group(&found["prefixes"], "/varied/")["total_keys"], counted["count"]);
    let hot = &found["most_revisions"][0];
    assert_eq!(json!([hot["name"], hot["revisions"], hot["version"]]), json!(["/hot/key", 40, 40]));
    let (leases, lease) = (&found["leases"], &found["leases"]["largest"][0]);
    assert_eq!([&leases["total"], &leases["without_keys"], &leases["total_keys"], &lease["ttl"]], [2, 1, 1, 86_400]);
    assert!(cluster.etcdctl(&["lease", "timetolive", "--keys", lease["id"].as_str().unwrap()]).contains("/leased"));

    cluster.etcdctl(&["compact", "--physical", &found["revision"].to_string()]);
    // etcd counts pages as free only some commits later, or after a start.
    cluster.member(0).restart();
    let compacted = usage(&cluster, &json!({}));
    assert_eq!([&compacted["live"], &compacted["history"]], [&found["live"], &json!(0)]);
    let in_use = number(&compacted["size"]) - number(&compacted["free"]);
    assert!((number(&status(&cluster)["dbSizeInUse"]) - in_use).abs() <= 8 * 4096, "{in_use} {}", status(&cluster));
    cluster.etcdctl(&["defrag"]);
    let (estimate, real) = (number(&found["compacted_size"]), number(&status(&cluster)["dbSize"]));
    assert!((estimate - real).abs() < number(&found["size"]) / 20, "{estimate} {real}");
}

#[test]
fn a_file_is_verified_and_needs_no_server() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    for key in ["namespaces/kube-system", "minions/shop", "services/specs/shop/web", "example.com/widgets/shop/a"] {
        cluster.etcdctl(&["put", &format!("/registry/{key}"), "value"]);
    }
    let path = cluster.directory().join("saved.db");
    cluster.etcdctl(&["snapshot", "save", path.to_str().unwrap()]);
    let served = usage(&cluster, &json!({}));
    cluster.member(0).stop();
    let saved = usage(&cluster, &json!({ "path": path }));
    assert_eq!(saved["resources"], served["resources"]);
    assert_eq!(group(&saved["namespaces"], "shop")["total_keys"], 2);
    assert_eq!(group(&saved["resources"], "nodes")["total_keys"], 1);
    let mut bytes = std::fs::read(&path).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    std::fs::write(&path, bytes).unwrap();
    assert_eq!(call("etcd_usage", &json!({ "path": path })).unwrap()["trouble"], "wrong_hash");
}

#[test]
fn a_full_database_is_read_and_no_disk_is_filled() {
    let config = vec![("quota-backend-bytes", "1000000".to_owned())];
    let cluster = Cluster::start(Version::Debian, 1, Options { config, ..Options::auth("Root.Password") });
    wait_for("NOSPACE", || cluster.exceeds_quota("/app/large", &"x".repeat(100_000)));
    let dir = tempfile::tempdir().unwrap();
    let options = arguments(&cluster, Some("Root.Password"), &json!({ "scratch_dir": dir.path() }));
    let found = succeed("etcd_usage", &options).unwrap()["etcd"].take();
    assert_eq!(json!([found["nospace"], found["quota"]]), json!([true, 1_000_000]));
    assert_eq!(dir.path().read_dir().unwrap().count(), 0);
    let _small = Tmpfs::mount(dir.path(), "512k");
    let refused = call("etcd_usage", &options).unwrap();
    assert!(refused["msg"].as_str().unwrap().contains("must stay free for etcd"), "{refused}");
}
