//! Hosts without data, with and without a running cluster.

use super::{HOSTS, fresh, holder, live, named, planned, refused, run, settle, steps, three, warned};
use etcd_errors::Code;
use serde_json::{Value, json};

#[test]
fn the_table_has_a_reason_for_each_step() {
    let mut serving = holder(0, true);
    settle(&mut serving);
    let mut stopped = holder(1, true);
    stopped["unit"]["active_state"] = json!("failed");
    let mut changed = holder(2, true);
    settle(&mut changed);
    changed["pending"] = json!(["election-timeout"]);
    let seen = [(HOSTS[0], serving), (HOSTS[1], stopped), (HOSTS[2], changed)].map(|(host, mut seen)| {
        seen["cluster"] = live([true; 3]);
        (host, seen)
    });
    let outcome = planned(three(), &seen).unwrap();
    let table = outcome.values["table"].as_array().unwrap();
    let of =
        |host: &str| table.iter().filter_map(Value::as_str).find(|row| row.starts_with(host) && row.contains("member"));
    assert_eq!(of(HOSTS[0]), None);
    assert!(of(HOSTS[1]).unwrap().ends_with("is failed"), "{table:?}");
    // Restarts are planned once all files are known.
    assert_eq!(of(HOSTS[2]), None);
}

#[test]
fn a_new_host_beside_a_running_cluster_is_refused() {
    let mut inventory = three();
    inventory["groups"]["etcd"] = json!([HOSTS[0], HOSTS[1], HOSTS[2], "10.0.0.4"]);
    inventory["hosts"]["10.0.0.4"] = json!({ "etcd_seq": 4 });
    inventory["play_hosts"] = json!([HOSTS[0], "10.0.0.4"]);
    let mut up = holder(0, true);
    up["cluster"] = live([true; 3]);
    refused(
        planned(inventory, &[(HOSTS[0], up), ("10.0.0.4", fresh())]),
        &[Code::SecondCluster],
        &["./etcd.yml -l 10.0.0.4 -e etcd_init=existing", "./etcd-rm.yml"],
    );
}

#[test]
fn an_initial_member_that_never_started_is_started() {
    let mut up = holder(0, true);
    up["cluster"] = live([true, true, false]);
    let observed = [(HOSTS[0], up), (HOSTS[1], holder(1, true)), (HOSTS[2], fresh())];
    let outcome = planned(three(), &observed).unwrap();
    assert_eq!(outcome.values["hosts"][HOSTS[2]]["initial_cluster_state"], "new");
    assert_eq!(outcome.values["hosts"][HOSTS[0]]["initial_cluster_state"], "existing");
}

#[test]
fn an_interrupted_creation_continues_unless_the_cluster_was_in_use() {
    let observed = |had_leader| [(HOSTS[0], holder(0, had_leader)), (HOSTS[1], fresh()), (HOSTS[2], fresh())];
    assert!(planned(three(), &observed(false)).is_ok());
    refused(planned(three(), &observed(true)), &[Code::PartialData], &["./etcd-recover.yml"]);
}

/// With `serial`, hosts of later batches have no facts yet.
#[test]
fn a_stopped_cluster_needs_a_quorum_in_the_first_batch() {
    let planned = |seen: &[(usize, Value)]| {
        let clusters = named(three()).unwrap();
        let observed: serde_json::Map<String, Value> =
            seen.iter().map(|(index, value)| (HOSTS[*index].to_owned(), value.clone())).collect();
        let later: Vec<&str> = HOSTS.into_iter().filter(|host| !observed.contains_key(*host)).collect();
        run(
            json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true, "batched": later }),
        )
    };
    let serial = ["with serial", "before it begins on", "remove serial from the play"];
    refused(planned(&[(0, holder(0, true))]), &[Code::SerialBatches], &serial);
    refused(planned(&[(0, fresh())]), &[Code::SerialBatches], &serial);
    refused(planned(&[(0, fresh()), (1, fresh())]), &[Code::SerialBatches], &serial);
    assert!(planned(&[(0, holder(0, true)), (1, holder(1, true))]).is_ok(), "two of three are a quorum");
    let mut settled = holder(0, true);
    settle(&mut settled);
    assert!(planned(&[(0, settled)]).is_ok());
    let mut beside_others = holder(0, true);
    beside_others["cluster"] = live([true; 3]);
    assert!(planned(&[(0, beside_others)]).is_ok());
}

#[test]
fn data_of_another_cluster_is_refused() {
    let mut foreign = holder(1, true);
    foreign["data"]["cluster_id"] = json!("abc");
    let observed = [(HOSTS[0], holder(0, true)), (HOSTS[1], foreign), (HOSTS[2], holder(2, true))];
    refused(
        planned(three(), &observed),
        &[Code::ForeignData],
        &["/data/etcd of 10.0.0.2 holds the data of another cluster (abc", "left unchanged"],
    );
}

#[test]
fn a_configuration_beside_used_data_never_creates_a_cluster() {
    for (had_leader, state) in [(true, "existing"), (false, "new")] {
        let outcome = warned(three(), &[(HOSTS[0], holder(0, had_leader)), (HOSTS[1], fresh())]);
        assert_eq!(outcome.values["hosts"][HOSTS[1]]["initial_cluster_state"], state);
    }
}
