//! A namespace of Kubernetes, with its objects in JSON.

use super::{put_back, revision, save};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};
use test_case::test_case;

/// The objects of the namespace, each with its owner, in the order in which they have to return.
const SHOP: [(&str, Option<&str>); 7] = [
    ("namespaces/shop", None),
    ("persistentvolumeclaims/shop/data", None),
    ("example.com/widgets/shop/one", None),
    ("deployments/shop/web", Some("example.com/widgets/shop/one")),
    ("pods/shop/web", Some("deployments/shop/web")),
    ("services/endpoints/shop/web", Some("pods/shop/web")),
    ("services/specs/shop/web", Some("services/endpoints/shop/web")),
];
const OTHERS: [&str; 8] = [
    "health",
    "namespaces/shop2",
    "pods/shop2/shop",
    "pods/shop-a/web",
    "minions/shop",
    "services/specs/default/shop",
    "example.com/shop/one",
    "example.com/gadgets/shop",
];

fn put(cluster: &Cluster, key: &str, metadata: &Value) {
    cluster.etcdctl(&["put", key, &json!({ "metadata": metadata, "spec": { "volumeName": "disk" } }).to_string()]);
}

#[test_case(Version::V3_4, "", false; "from a revision")]
#[test_case(Version::V3_7, "/site.a/k8s", true; "from a snapshot, with another prefix")]
fn its_objects_return_owners_first_and_nothing_else_by_version(version: Version, prefix: &str, from_file: bool) {
    // Each key gets a revision of its own.
    let config = vec![("max-txn-ops", "1".to_owned())];
    let cluster = Cluster::start(version, 1, Options { config, ..Options::default() });
    let root = if prefix.is_empty() { "/registry" } else { prefix };
    for (key, owner) in SHOP.into_iter().rev().chain(OTHERS.map(|key| (key, None))) {
        let owners = Vec::from_iter(owner.map(|uid| json!({ "uid": uid })));
        put(&cluster, &format!("{root}/{key}"), &json!({ "uid": key, "ownerReferences": owners }));
    }
    let source =
        if from_file { json!({ "path": save(&cluster, "a.db") }) } else { json!({ "revision": revision(&cluster) }) };
    cluster.etcdctl(&["del", "--prefix", "/"]);
    let mut options = json!({ "prefix": prefix, "namespace": "shop" });
    let report = put_back(&cluster, &source, &options).to_string();
    for note in ["widgets.example.com: the CustomResourceDefinition is", "disk: the PersistentVolume is", "node ports"]
    {
        assert!(report.contains(note), "{report}");
    }
    let written = cluster.etcdctl(&["get", "--prefix", "/", "--keys-only", "--sort-by=MODIFY"]);
    assert_eq!(Vec::from_iter(written.split_whitespace()), SHOP.map(|(key, _)| format!("{root}/{key}")));

    for key in OTHERS.into_iter().chain(["new.io/things/shop/new"]) {
        cluster.etcdctl(&["put", &format!("{root}/{key}"), "new"]);
    }
    options["delete"] = true.into();
    let differences = put_back(&cluster, &source, &options)["differences"].take();
    assert_eq!(differences["deleted"], json!([format!("{root}/new.io/things/shop/new")]));
    assert_eq!(put_back(&cluster, &source, &options)["changed"], false);
}

#[test]
fn a_namespace_that_is_terminating_or_unknown_is_refused() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    put(&cluster, "/registry/namespaces/shop", &json!({ "uid": "a" }));
    put(&cluster, "/registry/namespaces/shop", &json!({ "uid": "a", "deletionTimestamp": "2026-01-02T03:04:05Z" }));
    for (namespace, at, cause) in [
        ("shop", 2, "is still Terminating"),
        ("shop", 3, "is already Terminating in revision 3"),
        ("sho", 2, "has no namespace sho"),
        ("shop/", 2, "is not the name of a namespace"),
    ] {
        let options = json!({ "prefix": "", "namespace": namespace, "overwrite": true });
        let result = put_back(&cluster, &json!({ "revision": at }), &options);
        assert!(result["msg"].as_str().unwrap().contains(cause), "{result}");
    }
    assert_eq!(revision(&cluster), 3);
}

#[test]
fn a_claim_keeps_its_volume() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let claim = "/registry/persistentvolumeclaims/shop/data";
    put(&cluster, "/registry/namespaces/shop", &json!({ "uid": "a" }));
    for metadata in [json!({ "uid": "old" }), json!({ "uid": "new" }), json!({ "uid": "new", "labels": {} })] {
        put(&cluster, claim, &metadata);
    }
    let options = json!({ "prefix": "", "namespace": "shop", "overwrite": true, "delete": true });
    for at in [2, 3] {
        let result = put_back(&cluster, &json!({ "revision": at }), &options);
        assert!(result["msg"].as_str().unwrap().contains("could then delete their volumes"), "{result}");
    }
    assert_eq!(revision(&cluster), 5);
    assert_eq!(put_back(&cluster, &json!({ "revision": 4 }), &options)["differences"]["overwritten"], json!([claim]));
}
