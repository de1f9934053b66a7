//! Tests of the module with real etcd servers.

use etcd_modules::EtcdPerf;
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};
use std::path::Path;

/// Calls the module like Ansible on the host of this member. Returns its result.
fn call(cluster: &Cluster, member: usize, dir: &Path, options: &Value) -> Value {
    let mut endpoints = cluster.endpoints();
    endpoints.rotate_left(member);
    let mut given = json!({
        "endpoints": endpoints, "ca_cert": cluster.pki().ca_cert(), "client_cert": cluster.pki().client().cert,
        "client_key": cluster.pki().client().key, "login_user": "root", "login_password": "Secret.1",
        "state_file": dir.join(member.to_string()).join("perf.prom"), "data_dir": dir, "seconds": 2,
    });
    given.as_object_mut().unwrap().extend(options.as_object().unwrap().clone());
    crate::module::run::<EtcdPerf>(given).unwrap().values.into()
}

fn operations(result: &Value) -> Vec<&str> {
    let timings = result["perf"]["known"]["timings"].as_array().unwrap();
    timings.iter().map(|timing| timing["operation"].as_str().unwrap()).collect()
}

#[test]
fn the_leader_writes_and_cleans_up_by_version() {
    let dir = tempfile::tempdir().unwrap();
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        let cluster = Cluster::start(version, 3, Options::auth("Secret.1"));
        let active = json!({ "mode": "active" });
        let results: Vec<Value> = (0..3).map(|member| call(&cluster, member, dir.path(), &active)).collect();
        let loads: Vec<&Value> = results.iter().map(|result| &result["load"]).filter(|load| !load.is_null()).collect();
        assert!(
            loads.len() == 1 && loads[0]["writes"].as_u64() > Some(0) && loads[0]["stopped"].is_null(),
            "{loads:?}"
        );
        let keys = cluster.etcdctl_as(Some("root:Secret.1"), &["get", "/quorum.etcd/perf", "--prefix", "--keys-only"]);
        assert_eq!(keys.unwrap().trim(), "");
        let measured = call(&cluster, 0, dir.path(), &json!({}));
        assert!(["fsync", "commit"].iter().all(|operation| operations(&measured).contains(operation)), "{measured:#}");
        let (leader, stopped) = (cluster.leader(), cluster.follower());
        cluster.member(stopped).stop();
        let refused = call(&cluster, leader, dir.path(), &active);
        assert!(refused["load"]["stopped"].as_str().unwrap().contains("does not serve"), "{refused:#}");
        assert!(call(&cluster, stopped, dir.path(), &active)["perf"]["unknown"].is_string());
    }
}
