//! The module against real etcd servers.

mod consumers;
mod enabling;
mod mixed;
mod record;
mod state;
mod trouble;

use ansible_protocol::{Module, read_arguments};
use etcd_access::auth::changes;
use etcd_errors::Failure;
use etcd_facts::Object;
use etcd_local::datadir::{self, DataDir};
use etcd_modules::EtcdAuth;
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};

/// The options with those of the connection, to all members.
fn connected(cluster: &Cluster, options: &Value) -> Object {
    let mut given = json!({ "endpoints": cluster.endpoints(), "timeout": 30, "_ansible_diff": true });
    if cluster.endpoints()[0].starts_with("https") {
        given["ca_cert"] = json!(cluster.pki().ca_cert());
        given["client_cert"] = json!(cluster.pki().client().cert);
        given["client_key"] = json!(cluster.pki().client().key);
    }
    given.as_object_mut().unwrap().extend(options.as_object().unwrap().clone());
    given.as_object().unwrap().clone()
}

/// What the module would change, as `etcd_info` finds out.
fn preview(cluster: &Cluster, options: &Value) -> Option<Vec<String>> {
    let DataDir::Member(identity) = datadir::observe(&cluster.member(0).data_dir(), None) else { return None };
    let look = |params| changes(&params, Some(identity.cluster_id)).map(|(preview, _)| preview);
    EtcdAuth::SPEC.preview(connected(cluster, options), look).map(|found| found.changes)
}

/// Calls the module like Ansible: through the option table, with all members as endpoints, and with masked output.
fn call(cluster: &Cluster, options: &Value) -> Result<Value, Failure> {
    let mut given = connected(cluster, options);
    given.insert("_ansible_diff".into(), true.into());
    let (_, masker) = read_arguments(&EtcdAuth::SPEC, given.clone());
    match crate::module::run::<EtcdAuth>(given) {
        Ok(outcome) => {
            let object = ansible_protocol::success_result(outcome, true);
            let mut masked = object.clone();
            masker.mask_object(&mut masked);
            assert_eq!(object, masked, "a secret is in the result");
            Ok(object.into())
        }
        Err(failure) => {
            let text = format!("{} {:?} {:?}", failure.msg, failure.details, failure.warnings);
            assert_eq!(masker.mask(&text), text, "a secret is in the failure");
            Err(failure)
        }
    }
}

/// The module's result; panics if it fails.
#[track_caller]
fn ok(cluster: &Cluster, options: &Value) -> Value {
    call(cluster, options).unwrap_or_else(|failure| panic!("{:?}: {failure}", failure.kind))
}

/// The changes that the module reports.
fn actions(result: &Value) -> Vec<&str> {
    result["actions"].as_array().unwrap().iter().filter_map(Value::as_str).collect()
}

/// Runs in check mode, then for real, then again: the second run does what was predicted, and the third changes
/// nothing.
#[track_caller]
fn converge(cluster: &Cluster, options: &Value) -> Value {
    let before = revisions(cluster);
    let mut checked = options.clone();
    checked["_ansible_check_mode"] = true.into();
    let predicted = ok(cluster, &checked);
    assert_eq!(preview(cluster, options).unwrap(), actions(&predicted));
    assert_eq!(revisions(cluster), before, "check mode wrote");
    let done = ok(cluster, options);
    assert_eq!(predicted["auth"], done["auth"]);
    assert_eq!(predicted["diff"], done["diff"]);
    assert_eq!(predicted["actions"], done["actions"]);
    assert_eq!(done["changed"], json!(!actions(&done).is_empty()));
    let after = revisions(cluster);
    let again = ok(cluster, options);
    assert_eq!((&again["changed"], actions(&again)), (&json!(false), vec![]));
    assert_eq!(again["auth"], done["auth"]);
    assert_eq!(again["diff"][0]["before"], again["diff"][0]["after"]);
    assert_eq!(revisions(cluster), after, "a run without changes wrote");
    done
}

/// The revisions of keys and of authentication on the first running member.
fn revisions(cluster: &Cluster) -> (Option<u64>, Option<u64>) {
    let member = cluster.members().iter().find(|member| member.pid().is_some()).unwrap();
    let metric = |name| member.metric(name).map(|value| value as u64);
    let auth = metric("etcd_debugging_auth_revision");
    assert!(auth.is_some(), "this etcd has no metric of the auth revision");
    (metric("etcd_debugging_mvcc_current_revision"), auth)
}

fn single(version: Version) -> Cluster {
    Cluster::start(version, 1, Options::tls())
}

fn can_log_in(cluster: &Cluster, user: &str, password: &str) -> bool {
    cluster.etcdctl_as(Some(&format!("{user}:{password}")), &["get", "/nothing"]).map_or_else(
        |error| {
            assert!(error.contains("permission denied") || error.contains("authentication failed"), "{error}");
            error.contains("permission denied")
        },
        |_| true,
    )
}
