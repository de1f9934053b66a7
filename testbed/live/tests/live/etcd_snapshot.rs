//! Tests of the module with real etcd servers.

/// Snapshots after a power failure.
mod durable;
/// Interrupted runs.
mod interrupted;
/// Expired snapshots.
mod kept;
/// Saving a stopped member.
mod replayed;
/// Restoring data directories.
pub(crate) mod restored;
/// Saving, with all versions of etcd.
mod saved;
/// Refusals.
mod trouble;
/// Restoring a cluster without keys.
mod without_keys;

use etcd_errors::Failure;
use etcd_modules::EtcdSnapshot;
use etcd_testbed::Cluster;
use serde_json::{Value, json};
use std::path::Path;

/// Calls the module like Ansible.
fn run(options: &Value) -> Result<Value, Failure> {
    crate::module::run::<EtcdSnapshot>(options.clone())
        .map(|outcome| ansible_protocol::success_result(outcome, true).into())
}

/// Calls the module with all members of the cluster as endpoints.
fn call(cluster: &Cluster, options: &Value) -> Result<Value, Failure> {
    let mut given = json!({ "endpoints": cluster.endpoints(), "_ansible_diff": true });
    if cluster.endpoints()[0].starts_with("https") {
        given["ca_cert"] = json!(cluster.pki().ca_cert());
        given["client_cert"] = json!(cluster.pki().client().cert);
        given["client_key"] = json!(cluster.pki().client().key);
    }
    given.as_object_mut().unwrap().extend(options.as_object().unwrap().clone());
    run(&given)
}

/// The module's result; panics if it fails.
#[track_caller]
fn ok(cluster: &Cluster, options: &Value) -> Value {
    call(cluster, options).unwrap_or_else(|failure| panic!("{:?}: {failure}", failure.kind))
}

fn verify(path: &Path) -> Result<Value, Failure> {
    run(&json!({ "state": "verified", "path": path }))
}

/// The sorted names of all files in the directory.
fn names(dir: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(dir).unwrap();
    let mut names: Vec<String> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}
