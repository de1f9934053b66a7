//! Members brought to their desired state.

/// Certificate authorities.
mod certificates;
/// Clusters that `etcd_clean` or a tag removes.
mod cleaning;
/// Problems with the hosts themselves.
mod foreign;
/// Hosts without data, with and without running clusters.
mod founding;
/// Hosts that join a running cluster.
mod joining;
/// Checks of the members; and there is never a second cluster.
mod members;
/// Checks of the inventory alone.
mod naming;
/// Which member a host is, or was, and the token of its cluster.
mod own;
/// A root password that etcd does not have yet.
mod passwords;
/// The name that members require of each other.
mod peers;
/// Which release of etcd hosts have and get.
mod releases;

use crate::{refused, run, run_in, steps};
use etcd_errors::Failure;
use etcd_facts::{Context, Outcome};
use etcd_local::datadir::{founding_cluster_id, founding_member_id};
use serde_json::{Value, json};

/// The same, in check mode.
fn previewed(arguments: Value) -> Outcome {
    run_in(arguments, &Context { check_mode: true, ..Context::default() }).unwrap()
}

/// The hosts of each step with this name.
fn waves(outcome: &Outcome, name: &str) -> Value {
    let steps = outcome.values["steps"].as_array().unwrap().iter();
    steps.filter(|step| step["name"] == name).map(|step| step["hosts"].clone()).collect()
}

fn has(outcome: &Outcome, name: &str) -> bool {
    waves(outcome, name) != json!([])
}

fn takes(outcome: &Outcome, name: &str, host: &str) -> bool {
    waves(outcome, name).as_array().unwrap().iter().any(|hosts| hosts.as_array().unwrap().contains(&json!(host)))
}

fn installs(outcome: &Outcome) -> bool {
    has(outcome, "install_packages") || has(outcome, "install_archive")
}

const HOSTS: [&str; 3] = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];

fn inventory(hosts: &[(&str, Value)]) -> Value {
    let names: Vec<&str> = hosts.iter().map(|(name, _)| *name).collect();
    let variables: serde_json::Map<String, Value> =
        hosts.iter().map(|(name, variables)| ((*name).to_owned(), variables.clone())).collect();
    json!({ "groups": { "etcd": names }, "hosts": variables, "play_hosts": names })
}

fn three() -> Value {
    inventory(&[
        (HOSTS[0], json!({"etcd_seq": 1})),
        (HOSTS[1], json!({"etcd_seq": 2})),
        (HOSTS[2], json!({"etcd_seq": 3})),
    ])
}

fn member_id(index: usize) -> u64 {
    founding_member_id(&[format!("https://{}:2380", HOSTS[index])], "etcd")
}

fn cluster_id() -> String {
    format!("{:x}", founding_cluster_id(&[member_id(0), member_id(1), member_id(2)]))
}

fn fresh() -> Value {
    json!({ "version": "3.6.14", "data": { "state": "absent" }, "cluster": null, "cluster_error": {}, "answering": [] })
}

fn holder(index: usize, had_leader: bool) -> Value {
    json!({ "version": "3.6.14", "cluster": null, "cluster_error": {}, "answering": [],
            "data": { "state": "member", "member_id": format!("{:x}", member_id(index)), "cluster_id": cluster_id(), "had_leader": had_leader } })
}

fn live(started: [bool; 3]) -> Value {
    let members: Vec<Value> = (0..3)
        .map(|index| {
            json!({ "id": format!("{:x}", member_id(index)), "name": format!("etcd-{}", index + 1),
                    "peer_urls": [format!("https://{}:2380", HOSTS[index])], "started": started[index] })
        })
        .collect();
    json!({ "id": cluster_id(), "leader": format!("{:x}", member_id(0)), "members": members })
}

/// The facts of a member that serves as configured.
fn settle(seen: &mut Value) {
    seen["serving"] = json!(true);
    seen["unit"] = json!({ "active_state": "active", "unit_file_state": "enabled", "need_daemon_reload": false });
    seen["pending"] = json!([]);
    seen["note"] =
        json!({ "member_id": seen["data"]["member_id"], "cluster_id": seen["data"]["cluster_id"], "current": true });
}

/// The facts that `etcd_info` returns without a query of the cluster.
fn at_first(mut seen: Value) -> Value {
    seen["cluster"] = Value::Null;
    seen["cluster_error"] = Value::Null;
    seen["answering"] = json!([]);
    seen
}

thread_local! {
    /// A certificate authority for all inventories of a test.
    pub(crate) static PKI: tempfile::TempDir = {
        let pki = tempfile::tempdir().unwrap();
        certificates::make(pki.path());
        pki
    };
}

/// The clusters of an inventory with a certificate authority.
fn named(mut inventory: Value) -> Result<Value, Failure> {
    inventory["pki_dir"] = PKI.with(|pki| json!(pki.path()));
    Ok(run(inventory)?.values["clusters"].clone())
}

/// The calls of a run that starts members: first with the facts of the hosts, and if these are not enough, with those of their
/// clusters.
fn planned(inventory: Value, observed: &[(&str, Value)]) -> Result<Outcome, Failure> {
    // Hosts that create a cluster query it at once.
    let founds = |host: &str, seen: &Value| {
        let variables = &inventory["hosts"][host];
        let joins = variables["etcd_init"] == "existing" || variables["etcd_force"] == "foreign";
        seen["data"]["state"] == "absent" && !joins
    };
    let first = observed
        .iter()
        .map(|(host, seen)| (*host, if founds(host, seen) { seen.clone() } else { at_first(seen.clone()) }));
    let first: Vec<(&str, Value)> = first.collect();
    let clusters = named(inventory)?;
    let plan = |observed: &[(&str, Value)]| {
        let observed: serde_json::Map<String, Value> =
            observed.iter().map(|(host, value)| ((*host).to_owned(), value.clone())).collect();
        run(
            json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true }),
        )
    };
    let first = plan(&first)?;
    if !has(&first, "inspect") {
        return Ok(first);
    }
    assert!(first.warnings.is_empty(), "reported twice: {:?}", first.warnings);
    let second = plan(observed)?;
    assert!(!has(&second, "inspect"));
    Ok(second)
}

/// The calls of a run that starts none.
fn warned(inventory: Value, observed: &[(&str, Value)]) -> Outcome {
    let clusters = named(inventory).unwrap();
    let observed: serde_json::Map<String, Value> =
        observed.iter().map(|(host, value)| ((*host).to_owned(), at_first(value.clone()))).collect();
    run(json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed })).unwrap()
}
