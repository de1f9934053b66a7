//! The modules `etcd_kv` and `etcd3` against real etcd servers.

use etcd_testbed::{Cluster, Options, Version, wait_for};
use etcd_trial::executable::{arguments, call};
use serde_json::{Value, json};
use std::sync::atomic::{AtomicBool, Ordering};
use test_case::test_case;

fn kv(cluster: &Cluster, options: &Value) -> Value {
    call("etcd_kv", &arguments(cluster, None, options)).unwrap()
}

/// Keys and values, as etcdctl prints them.
fn stored(cluster: &Cluster) -> String {
    cluster.etcdctl(&["get", "--prefix", "/"]).trim().replace('\n', " ")
}

fn numbered(count: usize, value: &str) -> Value {
    (0..count).map(|number| (format!("/n/{number}"), value)).collect()
}

fn limited(limits: &[(&'static str, usize)]) -> Cluster {
    let config = limits.iter().map(|(name, limit)| (*name, limit.to_string())).collect();
    Cluster::start(Version::Debian, 1, Options { config, ..Options::default() })
}

#[test]
fn a_prefix_gets_exactly_its_keys_as_check_mode_predicts_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = &Cluster::start(version, 1, Options::tls());
        for key in ["/app/same", "/app/other", "/app/extra", "/apple"] {
            cluster.etcdctl(&["put", key, "old"]);
        }
        let keys = json!({ "same": "old", "other": { "a": [1, true] }, "new": "" });
        let mut task = json!({ "prefix": "/app/", "keys": keys, "exclusive": true, "_ansible_diff": true, "_ansible_check_mode": true });
        let (before, predicted) = (stored(cluster), kv(cluster, &task));
        assert_eq!(stored(cluster), before);
        let names = ["created", "updated", "deleted"].map(|kind| &predicted[kind]);
        assert_eq!(json!(names), json!([["/app/new"], ["/app/other"], ["/app/extra"]]), "{predicted}");
        assert_eq!(predicted["diff"][1]["before"], "old\n");
        task["_ansible_check_mode"] = json!(false);
        assert_eq!(kv(cluster, &task), predicted);
        assert_eq!(stored(cluster), r#"/app/new  /app/other {"a":[1,true]} /app/same old /apple old"#);
        assert_eq!(kv(cluster, &task)["changed"], false);

        kv(cluster, &json!({ "keys": { "/apple": "new", "/pear": 2 }, "create_only": true }));
        assert_eq!(kv(cluster, &json!({ "keys": [], "state": "absent" }))["changed"], false);
        kv(cluster, &json!({ "prefix": "/app/", "state": "absent" }));
        assert_eq!(stored(cluster), "/apple old /pear 2");
    }
}

#[test]
fn binary_and_secret_values_are_stored_and_not_shown() {
    let cluster = &limited(&[]);
    cluster.etcdctl(&["put", "/token", "hidden-1"]);
    let task =
        json!({ "key": "/token", "value": "hidden-2", "secret": true, "_ansible_diff": true, "_ansible_verbosity": 4 });
    let result = kv(cluster, &task);
    assert!(
        result["diff"][0]["before"] != result["diff"][0]["after"] && !result.to_string().contains("hidden"),
        "{result}"
    );
    assert_eq!(stored(cluster), "/token hidden-2");

    kv(cluster, &json!({ "key": "/bytes", "value": "AP8K\n", "encoding": "base64" }));
    assert!(cluster.etcdctl(&["get", "/bytes", "--hex"]).contains(r"\x00\xff\x0a"));
    assert!(kv(cluster, &json!({ "prefix": "", "state": "read" }))["msg"].to_string().contains("/bytes is not UTF-8"));
    let read = kv(cluster, &json!({ "keys": ["/bytes", "/none"], "state": "read", "encoding": "base64" }));
    assert_eq!(read["entries"], json!({ "/bytes": "AP8K" }));
}

#[test]
fn leases_and_the_safeguard_protect_keys() {
    let cluster = &limited(&[]);
    let lease = cluster.etcdctl(&["lease", "grant", "600"]);
    cluster.etcdctl(&["put", "/lock", "held", "--lease", lease.split(' ').nth(1).unwrap()]);
    cluster.etcdctl(&["put", "/quorum.etcd/own", "1"]);
    cluster.etcdctl(&["put", "/a", "1"]);
    for (task, code) in [
        (json!({ "keys": { "/b": 1, "/lock": "mine" } }), "key_leased"),
        (json!({ "prefix": "/", "state": "absent", "safeguard": true }), "prefix_safeguard"),
        (json!({ "prefix": "/", "keys": { "b": 1 }, "exclusive": true, "safeguard": true }), "prefix_safeguard"),
    ] {
        assert_eq!(kv(cluster, &task)["refusals"][0]["code"], code);
        assert_eq!(stored(cluster), "/a 1 /lock held /quorum.etcd/own 1");
    }
    assert_eq!(kv(cluster, &json!({ "prefix": "/", "state": "absent" }))["leased"], json!(["/lock"]));
    assert_eq!(kv(cluster, &json!({ "key": "/lock", "state": "absent", "safeguard": true }))["changed"], true);
    assert_eq!(stored(cluster), "/quorum.etcd/own 1");
}

#[test_case("/registry"; "as kubeadm has it")]
#[test_case("/site-a"; "with another prefix")]
fn a_prefix_that_contains_kubernetes_is_deleted_only_without_the_safeguard(root: &str) {
    let cluster = &limited(&[]);
    for path in ["namespaces/kube-system", "events/default/a"] {
        cluster.etcdctl(&["put", &format!("{root}/{path}"), "1"]);
    }
    let before = stored(cluster);
    for task in
        [json!({ "prefix": "/", "keys": { "a": 1 }, "exclusive": true }), json!({ "prefix": root, "state": "absent" })]
    {
        let result = kv(cluster, &task);
        assert_eq!(result["refusals"][0]["code"], "prefix_safeguard");
        assert!(result["msg"].as_str().unwrap().contains("objects of Kubernetes"), "{result:#}");
        assert_eq!(stored(cluster), before);
    }
    kv(cluster, &json!({ "prefix": format!("{root}/events/"), "state": "absent" }));
    assert_eq!(stored(cluster), format!("{root}/namespaces/kube-system 1"));
    kv(cluster, &json!({ "prefix": "/", "state": "absent", "safeguard": false }));
    assert_eq!(stored(cluster), "");
}

#[test]
fn ten_thousand_keys_keep_to_the_limits_of_the_cluster() {
    let cluster = &limited(&[("max-txn-ops", 60), ("max-request-bytes", 20_000), ("quota-backend-bytes", 8 << 20)]);
    for (keys, code) in [
        (json!({ "/a": 1, "/large": "x".repeat(30_000) }), "key_too_large"),
        (numbered(900, &"x".repeat(10_000)), "no_room_for_keys"),
    ] {
        assert_eq!(kv(cluster, &json!({ "keys": keys }))["refusals"][0]["code"], code);
        assert_eq!(stored(cluster) + &cluster.etcdctl(&["alarm", "list"]), "");
    }
    let task = json!({ "keys": numbered(10_000, "value") });
    assert_eq!(kv(cluster, &task)["created"].as_array().unwrap().len(), 10_000);
    assert_eq!(stored(cluster).matches("value").count(), 10_000);
    assert_eq!(kv(cluster, &task)["changed"], false);
}

#[test]
fn a_full_cluster_still_deletes() {
    let cluster = &limited(&[("quota-backend-bytes", 200_000)]);
    wait_for("the alarm", || cluster.etcdctl_as(None, &["put", "/a", &"x".repeat(50_000)]).is_err());
    let result = kv(cluster, &json!({ "prefix": "/", "state": "absent" }));
    assert_eq!(stored(cluster), "", "{result}");
}

#[test]
fn a_user_needs_only_the_permission_for_its_keys_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_5, Version::V3_6, Version::V3_7]) {
        let cluster = &Cluster::start(version, 1, Options::auth("secret"));
        for command in [
            "role add app",
            "role grant-permission app --prefix readwrite /app/",
            "user add app:pw",
            "user grant-role app app",
        ] {
            cluster.etcdctl(&Vec::from_iter(command.split(' ')));
        }
        let mut task =
            json!({ "login_user": "app", "login_password": "pw", "key": "/app/a", "value": "x".repeat(2000) });
        let result = kv(cluster, &task);
        assert_eq!(result["created"], json!(["/app/a"]), "{result}");
        task["key"] = json!("/other");
        assert!(kv(cluster, &task)["msg"].to_string().contains("cannot read /other"));
        cluster.etcdctl(&["put", "/app/url", "app:pw@db"]);
        (task["key"], task["state"]) = (json!("/app/url"), json!("read"));
        assert!(kv(cluster, &task)["msg"].to_string().contains("/app/url contains login_password"));
    }
}

#[test]
fn a_write_of_another_client_is_never_lost_unnoticed() {
    let (cluster, is_over) = (&limited(&[]), AtomicBool::new(false));
    let same = json!({ "keys": numbered(200, "same") });
    let results = std::thread::scope(|scope| {
        [(); 3].map(|()| scope.spawn(|| kv(cluster, &same))).map(|task| task.join().unwrap())
    });
    assert_eq!(results.iter().map(|result| result["created"].as_array().unwrap().len()).sum::<usize>(), 200);

    let refused = std::thread::scope(|scope| {
        scope.spawn(|| {
            while !is_over.load(Ordering::Relaxed) {
                cluster.etcdctl(&["put", "/n/999", "theirs"]);
            }
        });
        let mut results = (0..50).map(|round| kv(cluster, &json!({ "keys": numbered(1000, &round.to_string()) })));
        let refused = results.find(|result| result["failed"] == true);
        is_over.store(true, Ordering::Relaxed);
        refused.unwrap()
    });
    assert_eq!((&refused["refusals"][0]["code"], &refused["changed"]), (&json!("key_changed"), &json!(true)));
    assert!(stored(cluster).ends_with("/n/999 theirs"));
}

#[test_case(&json!({ "prefix": "", "state": "absent" }), "all keys of the cluster"; "an empty prefix")]
#[test_case(&json!({ "keys": {}, "exclusive": true }), "set prefix"; "exclusive without one")]
#[test_case(&json!({ "prefix": "/a/", "keys": null, "exclusive": true }), "needs key and value"; "no keys")]
#[test_case(&json!({ "prefix": "/a/", "key": "b", "state": "absent" }), "use it alone"; "a prefix and a key")]
#[test_case(&json!({ "keys": { "/a": null } }), "/a has no value"; "null")]
#[test_case(&json!({ "keys": { "/{{ host }}": 1 } }), "put that part into prefix"; "a template")]
#[test_case(&json!({ "keys": "hidden" }), "must be a dict"; "a string")]
#[test_case(&json!({ "key": "/a", "value": "hidden!", "encoding": "base64" }), "not base64"; "not base64")]
#[test_case(&json!({ "key": "/quorum.etcd/turn", "value": 1 }), "use another key"; "a key of the collection")]
fn wrong_options_are_refused_before_a_connection(task: &Value, cause: &str) {
    let said = call("etcd_kv", task).unwrap().to_string();
    assert!(said.contains(cause) && said.contains("invalid_option") && !said.contains("hidden"), "{said}");
}

#[test]
fn etcd3_returns_the_old_value() {
    let cluster = &limited(&[]);
    let endpoint = cluster.endpoints().remove(0);
    let (host, port) = endpoint.trim_start_matches("http://").split_once(':').unwrap();
    for (state, value, changed, old, then) in [
        ("present", "None", true, "None", "/a None"),
        ("present", "1", true, "None", "/a 1"),
        ("present", "1", false, "1", "/a 1"),
        ("absent", "any", true, "1", ""),
        ("absent", "any", false, "None", ""),
    ] {
        let result = call("etcd3", &json!({ "host": host, "port": port, "key": "/a", "value": value, "state": state }));
        assert_eq!(result.unwrap(), json!({ "key": "/a", "old_value": old, "changed": changed }));
        assert_eq!(stored(cluster), then);
    }
}

#[test]
fn etcd3_refuses_an_empty_key_before_it_connects() {
    let result =
        call("etcd3", &json!({ "host": "127.0.0.1", "port": 1, "key": "", "value": "", "state": "absent" })).unwrap();
    assert!(result["msg"].as_str().unwrap().starts_with("a key is empty"), "{result}");
}

#[test]
fn etcd3_names_the_option_that_turns_tls_on() {
    let cluster = &Cluster::start(Version::Debian, 1, Options::tls());
    let endpoint = cluster.endpoints().remove(0);
    let (host, port) = endpoint.trim_start_matches("https://").split_once(':').unwrap();
    let task = json!({ "host": host, "port": port, "key": "/a", "value": "", "state": "present", "timeout": 3, "_ansible_in_role": false });
    let result = call("etcd3", &task).unwrap();
    assert!(result["msg"].as_str().unwrap().contains("may use https on this port: check ca_cert"), "{result}");
}

#[test]
fn no_number_loses_digits() {
    let cluster = &limited(&[]);
    kv(cluster, &json!({ "keys": { "/a": u64::MAX, "/b": [i64::MIN, 0.1] } }));
    for value in [json!(18_446_744_073_709_551_617.0), json!({ "ids": [-1e30] })] {
        let result = kv(cluster, &json!({ "keys": { "/a": 1, "/b": value } }));
        assert!(result["msg"].as_str().unwrap().contains("/b has a number beyond 64 bits"), "{result}");
    }
    assert_eq!(stored(cluster), "/a 18446744073709551615 /b [-9223372036854775808,0.1]");
}
