//! The module against real etcd servers.

mod namespace;

use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::executable::{arguments, call, succeed};
use serde_json::{Value, json};
use std::sync::atomic::{AtomicBool, Ordering};
use test_case::test_case;

fn revision(cluster: &Cluster) -> i64 {
    serde_json::from_str::<Value>(&cluster.etcdctl(&["get", "none", "--write-out=json"])).unwrap()["header"]["revision"]
        .as_i64()
        .unwrap()
}

fn save(cluster: &Cluster, name: &str) -> Value {
    let path = json!(cluster.directory().join(name));
    succeed("etcd_snapshot", &arguments(cluster, None, &json!({ "path": path }))).unwrap();
    path
}

fn put_back(cluster: &Cluster, source: &Value, more: &Value) -> Value {
    let mut options = json!({ "prefix": "/app/" });
    options
        .as_object_mut()
        .unwrap()
        .extend([source, more].into_iter().flat_map(|more| more.as_object().cloned().unwrap()));
    call("etcd_keys", &arguments(cluster, None, &options)).unwrap()
}

#[test]
fn keys_of_another_history_are_refused() {
    let [own, other] = [Version::Debian; 2].map(|version| Cluster::start(version, 1, Options::default()));
    let history = json!({ "cluster_id": "0000000f" }).to_string();
    other.etcdctl(&["put", "/app/a", "1"]);
    other.etcdctl(&["put", "/quorum.etcd/backup/history", &history]);
    let source = json!({ "path": save(&other, "other.db"), "same_history": true });
    let refused = put_back(&own, &source, &json!({}));
    assert_eq!(refused["refusals"][0]["code"], "foreign_snapshot", "{refused}");
    assert_eq!(own.etcdctl(&["get", "/app/a"]), "");
    // As after a restore from that cluster.
    own.etcdctl(&["put", "/quorum.etcd/backup/history", &history]);
    assert_eq!(put_back(&own, &source, &json!({}))["differences"]["created"], json!(["/app/a"]));
}

#[test_case(Version::V3_4, true; "from a snapshot of 3.4")]
#[test_case(Version::V3_7, true; "from a snapshot of 3.7")]
#[test_case(Version::V3_5, false; "from a revision")]
fn only_missing_keys_return_unless_more_is_asked_for_by_version(version: Version, from_file: bool) {
    let cluster = Cluster::start(version, 1, Options::tls());
    let lease = cluster.etcdctl(&["lease", "grant", "600"]).split(' ').nth(1).unwrap().to_owned();
    for key in ["/app/lost", "/app/changed", "/app/same", "/app/gone", "/app0"] {
        cluster.etcdctl(&["put", key, "secret-then"]);
    }
    cluster.etcdctl(&["put", "/app/lock", "held", "--lease", &lease]);
    cluster.etcdctl(&["del", "/app/gone"]);
    let before = save(&cluster, "before.db");
    let source = if from_file { json!({ "path": before }) } else { json!({ "revision": revision(&cluster) }) };
    for words in [
        &["del", "/app/lost"][..],
        &["del", "/app/lock"],
        &["del", "/app0"],
        &["put", "/app/changed", "secret-now"],
        &["put", "/app/new", "secret-now"],
    ] {
        cluster.etcdctl(words);
    }
    let compared =
        json!({ "state": "compared", "path": before, "other": save(&cluster, "after.db"), "key_prefix": "/app/" });
    let compared = succeed("etcd_snapshot", &compared).unwrap()["differences"].take();
    assert_eq!(
        compared.as_array().unwrap().iter().map(|one| &one["key"]).collect::<Vec<_>>(),
        ["/app/changed", "/app/lock", "/app/lost", "/app/new"]
    );
    let listed = succeed(
        "etcd_snapshot",
        &json!({ "state": "listed", "path": before, "key_prefix": "/app/lo", "show_values": true }),
    )
    .unwrap();
    assert_eq!(
        [&listed["entries"][0]["leased"], &listed["entries"][1]["value"]],
        [&json!(true), &json!("secret-then")]
    );

    let untouched = revision(&cluster);
    let predicted = put_back(&cluster, &source, &json!({ "_ansible_check_mode": true }));
    assert!(revision(&cluster) == untouched && !format!("{predicted}{compared}").contains("secret-"), "{predicted}");
    let done = put_back(&cluster, &source, &json!({ "show_values": true }));
    let expected = json!({ "created": ["/app/lost"], "overwritten": [], "deleted": [], "conflicting": [], "too_large": [], "changed_later": [], "unproven": [], "leased": ["/app/lock"], "differing": ["/app/changed"], "extra": ["/app/new"] });
    assert_eq!([&predicted["differences"], &done["differences"]], [&expected; 2]);
    assert!(done["report"].to_string().contains("/app/changed  then: secret-then  now: secret-now"), "{done}");
    assert_eq!(put_back(&cluster, &source, &json!({}))["changed"], false);
    assert_eq!(put_back(&cluster, &source, &json!({ "overwrite": true, "delete": true }))["changed"], true);
    let all = cluster.etcdctl(&["get", "--prefix", "/"]);
    assert_eq!(
        all.split_whitespace().collect::<Vec<_>>().join(" "),
        "/app/changed secret-then /app/lost secret-then /app/same secret-then"
    );
}

#[test]
fn a_source_without_the_keys_changes_nothing() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    cluster.etcdctl(&["put", "/other", "value"]);
    cluster.etcdctl(&["put", "/app/new", "value"]);
    cluster.etcdctl(&["compact", "2"]);
    for (at, cause) in
        [(1, "has compacted it away"), (2, "has no key that begins with /app/"), (99, "has not reached it")]
    {
        let result = put_back(&cluster, &json!({ "revision": at }), &json!({ "delete": true }));
        assert!(result["msg"].as_str().unwrap().contains(cause), "{result}");
    }
    assert_eq!(revision(&cluster), 3);
}

fn restart_with(cluster: &Cluster, key: &str, value: &str) {
    cluster.member(0).configure(key, value);
    cluster.member(0).restart();
}

/// The number that follows these words in the message.
fn advised(result: &Value, words: &str) -> String {
    let rest = result["msg"].as_str().and_then(|msg| msg.split_once(words)).unwrap_or_else(|| panic!("{result}")).1;
    rest.split(' ').next().unwrap().to_owned()
}

#[test_case(Version::V3_4; "3.4, which checks no nested transaction")]
#[test_case(Version::V3_7; "3.7")]
fn keys_that_would_exceed_the_quota_are_refused_until_it_is_raised_by_version(version: Version) {
    let config = vec![("quota-backend-bytes", "20000000".to_owned())];
    let cluster = Cluster::start(version, 1, Options { config, ..Options::tls() });
    for number in 0..30 {
        cluster.etcdctl_reading(&"x".repeat(400_000), &["put", &format!("/app/{number}")]).unwrap();
    }
    let source = json!({ "revision": revision(&cluster) });
    cluster.etcdctl(&["del", "--prefix", "/app/"]);
    let predicted = put_back(&cluster, &source, &json!({ "_ansible_check_mode": true }));
    let refused = put_back(&cluster, &source, &json!({}));
    assert_eq!([&predicted["refusals"][0]["code"], &refused["refusals"][0]["code"]], ["no_room_for_keys"; 2]);
    assert_eq!(revision(&cluster), 32);

    restart_with(&cluster, "quota-backend-bytes", &advised(&refused, "raise etcd_quota_backend_bytes to "));
    let done = put_back(&cluster, &source, &json!({}));
    assert_eq!(done["differences"]["created"].as_array().map(Vec::len), Some(30), "{done}");
    cluster.etcdctl(&["put", "/other", "client"]);
}

#[test]
fn what_a_client_could_write_returns_and_no_key_blocks_the_others() {
    let config = vec![("max-request-bytes", "100000".to_owned()), ("max-txn-ops", "3".to_owned())];
    let cluster = Cluster::start(Version::Debian, 1, Options { config, ..Options::tls() });
    let sizes: Vec<usize> = (99_900..100_000).collect();
    let put = |size: usize| cluster.etcdctl_reading(&"x".repeat(size), &["put", "/app/0"]).is_ok();
    let largest = sizes[sizes.partition_point(|size| put(*size)) - 1];
    assert!(put(largest) && !put(largest + 1));
    for number in 1..9 {
        cluster.etcdctl(&["put", &format!("/app/{number}"), "small"]);
    }
    let (source, saved) = (json!({ "revision": revision(&cluster) }), cluster.etcdctl(&["get", "--prefix", "/app/"]));
    let both = || [true, false].map(|check| put_back(&cluster, &source, &json!({ "_ansible_check_mode": check })));
    cluster.etcdctl(&["del", "--prefix", "/app/"]);
    assert!(both().iter().all(|result| result["failed"] != true && result["differences"]["created"][0] == "/app/0"));
    assert!(cluster.etcdctl(&["get", "--prefix", "/app/"]) == saved);

    cluster.etcdctl(&["del", "--prefix", "/app/"]);
    restart_with(&cluster, "max-request-bytes", "99999");
    let [predicted, failed] = both();
    assert_eq!(predicted["differences"], failed["differences"]);
    assert_eq!([&failed["failed"], &failed["changed"], &predicted["failed"]], [true; 3]);
    assert!(failed["msg"].as_str().unwrap().contains("as large as /app/0; all other keys were written"), "{failed}");
    assert_eq!(cluster.etcdctl(&["get", "--prefix", "/app/", "--keys-only"]).split_whitespace().count(), 8);

    restart_with(&cluster, "max-request-bytes", &advised(&failed, "set max-request-bytes: "));
    assert_eq!(put_back(&cluster, &source, &json!({}))["differences"]["created"], json!(["/app/0"]));
}

/// The writer creates keys of the same names meanwhile, from the last one down.
#[test]
fn ten_thousand_keys_return_and_no_concurrent_write_is_overwritten() {
    let cluster = Cluster::start(Version::Debian, 1, Options::tls());
    etcd_trial::filled::small(&cluster, None, 10_000, &mut etcd_trial::chance::Chance::new(1)).unwrap();
    let read =
        || cluster.etcdctl(&["get", "--prefix", "/", "--write-out=json"]).parse::<Value>().unwrap()["kvs"].take();
    let (saved, source) = (read(), json!({ "prefix": "/", "path": save(&cluster, "saved.db") }));
    let names = cluster.etcdctl(&["get", "--prefix", "/", "--keys-only"]);
    cluster.etcdctl(&["del", "--prefix", "/"]);
    let has_ended = AtomicBool::new(false);
    let (written, result) = std::thread::scope(|scope| {
        let due = || names.split_whitespace().rev().take_while(|_| !has_ended.load(Ordering::Relaxed));
        let cluster = &cluster;
        let writer = scope.spawn(move || due().inspect(|key| drop(cluster.etcdctl(&["put", key, "newer"]))).count());
        let result = put_back(cluster, &source, &json!({}));
        has_ended.store(true, Ordering::Relaxed);
        (writer.join().unwrap(), result)
    });
    let (now, kept) = (read(), 10_000 - written);
    assert!(written > 0 && result["changed"] == true, "{written} {}", result["msg"]);
    assert_eq!(now.as_array().unwrap().len(), 10_000);
    // In base64.
    assert!((0..10_000).all(
        |index| now[index]["value"] == if index < kept { saved[index]["value"].clone() } else { json!("bmV3ZXI=") }
    ));
}

#[test]
fn an_undo_brings_back_only_the_keys_of_its_row() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    for key in ["/users/1", "/users/10", "/users/2", "other"] {
        cluster.etcdctl(&["put", key, "then"]);
    }
    let (before, path) = (revision(&cluster), save(&cluster, "before.db"));
    cluster.etcdctl(&["del", "/users/1"]);
    cluster.etcdctl(&["put", "/users/2", "changed within the row"]);
    cluster.etcdctl(&["del", "other"]);
    let (last, until_path) = (revision(&cluster), save(&cluster, "last.db"));
    cluster.etcdctl(&["del", "", "--prefix"]);

    let all = json!({ "prefix": "" });
    let undo = |source: Value| {
        let result = put_back(&cluster, &source, &all);
        let keys = cluster.etcdctl(&["get", "", "--prefix", "--keys-only"]);
        cluster.etcdctl(&["del", "", "--prefix"]);
        assert_eq!(result["differences"]["created"], json!(Vec::from_iter(keys.split_whitespace())), "{result}");
        result["differences"]["created"].clone()
    };
    assert_eq!(undo(json!({ "revision": before, "until_revision": last })), json!(["/users/1", "other"]));
    assert_eq!(undo(json!({ "revision": before, "key": "/users/1" })), json!(["/users/1"]));

    // A compaction keeps the deletions of its own revision, and those of `undo` would count as second ones.
    cluster.etcdctl(&["put", "unrelated", ""]);
    cluster.etcdctl(&["del", "unrelated"]);
    cluster.etcdctl(&["compact", "--physical", &revision(&cluster).to_string()]);
    let recorded = json!([{
        "events": [], "deletions": [], "left_out": 0, "routine": 0,
        "later": { "after": last, "last": revision(&cluster), "digests": [] },
    }]);
    assert_eq!(
        undo(json!({ "path": path, "until_revision": last, "until_path": until_path, "recorded": recorded })),
        json!(["/users/1", "other"])
    );
    let mistyped = put_back(&cluster, &json!({ "path": path, "key": ["/users/1", "/users/"] }), &all);
    assert_eq!(mistyped["refusals"][0]["code"], "keys_not_found", "{mistyped}");
}

#[test]
fn an_undo_leaves_a_key_of_its_row_that_was_deleted_again() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    for key in ["/users/1", "/users/2"] {
        cluster.etcdctl(&["put", key, "then"]);
    }
    let (before, path) = (revision(&cluster), save(&cluster, "before.db"));
    cluster.etcdctl(&["del", "/users/", "--prefix"]);
    let until_path = save(&cluster, "last.db");
    cluster.etcdctl(&["put", "/users/2", "again"]);
    cluster.etcdctl(&["del", "/users/2"]);

    let row = json!({ "prefix": "/users/", "until_revision": before + 1 });
    let report = put_back(&cluster, &json!({ "revision": before }), &row)["report"].to_string();
    assert_eq!(cluster.etcdctl(&["get", "/users/", "--prefix", "--keys-only"]).trim(), "/users/1");
    assert!(report.contains(r#"left as they are:","  /users/2""#) && !report.contains("NOTE"), "{report}");

    cluster.etcdctl(&["compact", "--physical", &revision(&cluster).to_string()]);
    let refused = put_back(&cluster, &json!({ "path": path, "until_path": until_path }), &row);
    assert!(refused["msg"].as_str().unwrap().contains("because the cluster is compacted"), "{refused}");
    assert_eq!(refused["differences"]["unproven"], json!(["/users/2"]));
    assert_eq!(cluster.etcdctl(&["get", "/users/2"]), "");
}
