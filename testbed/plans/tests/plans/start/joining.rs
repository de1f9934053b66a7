//! Hosts that join a running cluster.

use super::{HOSTS, at_first, fresh, holder, live, named, planned, refused, run, settle, steps, three};
use etcd_errors::{Code, Failure};
use etcd_facts::Outcome;
use serde_json::{Value, json};

/// Three members of a running cluster, and two hosts that are not.
fn five(joins: Value) -> Value {
    let mut inventory = three();
    inventory["groups"]["etcd"] = json!([HOSTS[0], HOSTS[1], HOSTS[2], "10.0.0.4", "10.0.0.5"]);
    inventory["hosts"]["10.0.0.4"] = json!({ "etcd_seq": 4 });
    inventory["hosts"]["10.0.0.5"] = json!({ "etcd_seq": 5 });
    for (host, value) in joins.as_object().into_iter().flatten() {
        inventory["hosts"]["10.0.0.4"][host] = value.clone();
        inventory["hosts"]["10.0.0.5"][host] = value.clone();
    }
    inventory["play_hosts"] = json!(["10.0.0.4", "10.0.0.5"]);
    inventory
}

/// The plan of a run on joining hosts, after a query of a member outside of it.
fn joined(inventory: Value, observed: &[(&str, Value)], live: Option<Value>) -> Result<Outcome, Failure> {
    let clusters = named(inventory)?;
    let observed: serde_json::Map<String, Value> =
        observed.iter().map(|(host, value)| ((*host).to_owned(), value.clone())).collect();
    let first: serde_json::Map<String, Value> =
        observed.iter().map(|(host, value)| (host.clone(), at_first(value.clone()))).collect();
    let outcome = run(
        json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": first, "starts": true }),
    )?;
    let asked = super::waves(&outcome, "inspect_others")[0].clone();
    assert!(HOSTS.iter().all(|host| asked.as_array().unwrap().contains(&json!(host))), "{asked}");
    let outside = live.map_or_else(
        || json!({}),
        |live| {
            let mut up = holder(0, true);
            up["cluster"] = live;
            up["schedules"] = json!({
                "/etc/etcd/backup.json": r#"{"member": "etcd-1", "dir": "/srv/backups"}"#,
                "/etc/systemd/system/etcd-backup.timer": "[Timer]\nOnCalendar=daily\n",
            });
            // It runs a release from an archive.
            up["binary"] = json!("/usr/local/bin/etcd");
            json!({ HOSTS[0]: up })
        },
    );
    run(
        json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "outside": outside, "starts": true }),
    )
}

#[test]
fn a_host_joins_only_with_room_for_the_database_and_the_wal() {
    let with = |space: Value| {
        let (mut host, mut cluster) = (fresh(), live([true; 3]));
        host["space"] = space;
        cluster["members"][1]["status"] = json!({ "db_size": 500_000_000 });
        joined(five(json!({ "etcd_init": "existing" })), &[("10.0.0.4", host), ("10.0.0.5", fresh())], Some(cluster))
    };
    let small = with(json!({ "data": 600_000_000, "wal": null }));
    refused(
        small,
        &[Code::NoSpace],
        &["/data/etcd on 10.0.0.4 has too little space for a new member", "free at least 28 MB"],
    );
    assert_eq!(super::waves(&with(json!({ "data": 628_000_000, "wal": null })).unwrap(), "join")[0][0], "10.0.0.4");
}

#[test]
fn new_hosts_join_one_by_one() {
    let observed = [("10.0.0.4", fresh()), ("10.0.0.5", fresh())];
    let outcome = joined(five(json!({ "etcd_init": "existing" })), &observed, Some(live([true; 3]))).unwrap();
    assert_eq!(super::waves(&outcome, "join"), json!([["10.0.0.4"], ["10.0.0.5"]]));
    let three = "etcd-1=https://10.0.0.1:2380,etcd-2=https://10.0.0.2:2380,etcd-3=https://10.0.0.3:2380";
    let four = format!("{three},etcd-4=https://10.0.0.4:2380");
    let host_plans = &outcome.values["hosts"];
    assert_eq!(host_plans["10.0.0.4"]["initial_cluster"], four);
    assert_eq!(host_plans["10.0.0.5"]["initial_cluster"], format!("{four},etcd-5=https://10.0.0.5:2380"));
    assert_eq!(outcome.values["other_members"], neighbours());
}

#[test]
fn a_permanent_learner_is_no_endpoint() {
    let mut inventory = five(json!({ "etcd_init": "existing" }));
    inventory["hosts"]["10.0.0.5"]["etcd_learner"] = json!(true);
    let outcome = joined(inventory, &[("10.0.0.4", fresh()), ("10.0.0.5", fresh())], Some(live([true; 3]))).unwrap();
    let closing = outcome.values["closing"].to_string();
    assert!(closing.contains("etcd-4, etcd-5"), "{closing}");
    assert!(closing.contains("https://10.0.0.4:2379") && !closing.contains("https://10.0.0.5:2379"), "{closing}");
}

#[test]
fn a_cluster_keeps_its_endpoints_if_etcd_learner_is_set_for_all_hosts() {
    let mut inventory = five(json!({ "etcd_init": "existing" }));
    for host in inventory["hosts"].as_object_mut().unwrap().values_mut() {
        host["etcd_learner"] = json!(true);
    }
    inventory["play_hosts"] = json!(["10.0.0.4"]);
    let voters = "https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379";

    let outcome = joined(inventory, &[("10.0.0.4", fresh())], Some(live([true; 3]))).unwrap();
    let closing = outcome.values["closing"].to_string();
    assert!(closing.contains(&format!("its endpoints are {voters}")), "{closing}");
}

#[test]
fn hosts_that_join_get_the_scheduled_jobs_of_a_member() {
    let (mut new, mut former) = (fresh(), fresh());
    new["backups"] = Value::Null;
    former["schedules"] = json!({ "/etc/etcd/backup.json": r#"{"dir": "/own"}"# });
    let observed = [("10.0.0.4", new), ("10.0.0.5", former)];
    let outcome = joined(five(json!({ "etcd_init": "existing" })), &observed, Some(live([true; 3]))).unwrap();
    assert_eq!(outcome.warnings, [""; 0]);
    for host in ["10.0.0.4", "10.0.0.5"] {
        let inherited = &outcome.values["hosts"][host]["inherited"];
        assert_eq!(inherited["/etc/systemd/system/etcd-backup.timer"], "[Timer]\nOnCalendar=daily\n");
    }
    assert_eq!(outcome.values["table"].to_string().matches("install etcd-backup.timer").count(), 2);
}

#[test]
fn a_host_that_joins_gets_the_default_jobs_without_a_line_in_the_summary() {
    let mut new = fresh();
    new["job_differences"] = json!([["backup", "missing"], ["drill", "missing"]]);
    let observed = [("10.0.0.4", new), ("10.0.0.5", fresh())];
    let outcome = joined(five(json!({ "etcd_init": "existing" })), &observed, Some(live([true; 3]))).unwrap();
    assert!(outcome.values["hosts"]["10.0.0.4"]["inherited"].is_object());
    assert!(!outcome.values["summary"].to_string().contains("etcd-drill.timer"));
}

#[test]
fn a_host_joins_only_with_a_release_of_the_clusters_series() {
    let mut cluster = live([true; 3]);
    for member in cluster["members"].as_array_mut().unwrap() {
        member["status"] = json!({ "version": "3.6.17" });
    }
    let join = |version: Value, variables: Value| {
        let mut inventory = five(json!({ "etcd_init": "existing" }));
        inventory["hosts"]["10.0.0.4"].as_object_mut().unwrap().extend(variables.as_object().unwrap().clone());
        let mut seen = fresh();
        seen["version"] = version;
        joined(inventory, &[("10.0.0.4", seen)], Some(cluster.clone()))
    };
    assert!(join(json!("3.6.14"), json!({})).is_ok());
    let way = "-e etcd_version=3.6.17 -e etcd_install_method=archive -e etcd_archive=https://";
    refused(
        join(json!("3.5.16"), json!({})),
        &[Code::SeriesMismatch],
        &["10.0.0.4 has etcd 3.5.16", "etcd_version is not set", way],
    );
    refused(join(Value::Null, json!({})), &[Code::SeriesMismatch], &["10.0.0.4 has no etcd", way]);
    refused(
        join(json!("3.6.14"), json!({ "etcd_version": "3.5" })),
        &[Code::SeriesMismatch],
        &["etcd_version is \"3.5\"", way],
    );
    let archive = json!({ "etcd_version": "3.6.17", "etcd_install_method": "archive", "etcd_archive": "/etcd.tar.gz" });
    assert!(super::installs(&join(json!("3.5.16"), archive).unwrap()));
}

#[test]
fn the_name_of_another_member_is_refused() {
    let mut cluster = live([true; 3]);
    cluster["members"].as_array_mut().unwrap().push(json!({ "id": "4", "name": "etcd-4", "started": true,
                                                            "peer_urls": ["https://10.0.0.44:2380"] }));
    let observed = [("10.0.0.4", fresh()), ("10.0.0.5", fresh())];
    refused(
        joined(five(json!({ "etcd_init": "existing" })), &observed, Some(cluster)),
        &[Code::NameTaken],
        &["etcd-4 (4) of cluster etcd is already a member at https://10.0.0.44:2380", "etcd_rm_members\": [\"4\"]"],
    );
}

#[test]
fn no_host_joins_without_a_running_cluster() {
    let observed = [("10.0.0.4", fresh()), ("10.0.0.5", fresh())];
    refused(
        joined(five(json!({ "etcd_init": "existing" })), &observed, None),
        &[Code::NoClusterToJoin],
        &["10.0.0.4, 10.0.0.5: etcd_init is existing, but no running cluster etcd can be reached"],
    );
}

#[test]
fn a_host_with_data_of_a_removed_member_joins() {
    let mut stale = holder(0, true);
    stale["data"]["member_id"] = json!("dead");
    let observed = [("10.0.0.4", stale.clone()), ("10.0.0.5", fresh())];
    let outcome = joined(five(json!({ "etcd_init": "existing" })), &observed, Some(live([true; 3]))).unwrap();
    let joins = |host: &str| outcome.values["hosts"][host]["joins"].clone();
    assert_eq!(joins("10.0.0.4"), json!({ "wave": 0, "starts": true, "stale": true }));
    assert_eq!(joins("10.0.0.5")["stale"], false);
    // Data of another cluster is refused.
    stale["data"]["cluster_id"] = json!("abc");
    refused(
        joined(five(json!({ "etcd_init": "existing" })), &[("10.0.0.4", stale)], Some(live([true; 3]))),
        &[Code::ForeignData],
        &["/data/etcd of 10.0.0.4 holds the data of another cluster"],
    );
}

#[test]
fn learners_are_promoted_unless_they_are_permanent() {
    let mut cluster = live([true; 3]);
    cluster["members"]
        .as_array_mut()
        .unwrap()
        .push(json!({ "id": "4", "name": "etcd-4", "started": true, "is_learner": true,
                                                            "peer_urls": ["https://10.0.0.4:2380"] }));
    let mut learner = holder(0, true);
    learner["data"]["member_id"] = json!("4");
    for (learns, waves) in [(false, json!([["10.0.0.4"]])), (true, json!([]))] {
        let mut inventory = five(json!({ "etcd_init": "existing", "etcd_learner": learns }));
        inventory["play_hosts"] = json!(["10.0.0.4"]);
        let outcome = joined(inventory, &[("10.0.0.4", learner.clone())], Some(cluster.clone())).unwrap();
        assert_eq!(super::waves(&outcome, "join"), waves);
        assert_ne!(outcome.values["hosts"]["10.0.0.4"]["joins"]["starts"], true);
        assert_eq!(outcome.values["other_members"], neighbours());
    }
}

/// The members outside of the run.
fn neighbours() -> Value {
    json!(HOSTS.map(|host| json!({ "host": host, "cluster": "etcd" })))
}

#[test]
fn the_next_run_finishes_an_interrupted_join() {
    let mut cluster = live([true; 3]);
    cluster["members"].as_array_mut().unwrap().push(json!({ "id": "4", "name": "etcd-4", "started": true,
                                                            "peer_urls": ["https://10.0.0.4:2380"] }));
    let mut inventory = five(json!({ "etcd_init": "existing" }));
    inventory["play_hosts"] = json!(["10.0.0.4"]);
    let clusters = named(inventory).unwrap();
    let mut member = holder(0, true);
    member["data"]["member_id"] = json!("4");
    settle(&mut member);
    let first = json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": { "10.0.0.4": at_first(member.clone()) }, "starts": true });
    assert!(super::has(&run(first).unwrap(), "inspect"));
    member["cluster"] = cluster;
    let outcome = run(json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": { "10.0.0.4": member }, "starts": true })).unwrap();
    assert!(!super::has(&outcome, "inspect"));
    assert_eq!(super::waves(&outcome, "join"), json!([]));
    assert_eq!(outcome.values["other_members"], neighbours());
}

#[test]
fn two_hosts_never_run_the_same_member() {
    let mut copy = holder(0, true);
    copy["data"]["member_id"] = live([true; 3])["members"][1]["id"].clone();
    refused(
        joined(five(json!({ "etcd_init": "existing" })), &[("10.0.0.4", copy)], Some(live([true; 3]))),
        &[Code::AddressChanged, Code::ForeignData],
        &["/data/etcd of 10.0.0.4 holds the data of member", "which is that of 10.0.0.2", "mv /data/etcd"],
    );
    let mut twin = holder(1, true);
    twin["data"]["member_id"] = holder(0, true)["data"]["member_id"].clone();
    refused(
        planned(three(), &[(HOSTS[0], holder(0, true)), (HOSTS[1], twin), (HOSTS[2], holder(2, true))]),
        &[Code::ForeignData],
        &["/data/etcd of 10.0.0.1 holds the data of member", "which is that of 10.0.0.2"],
    );
}

#[test]
fn a_cluster_has_one_permanent_learner() {
    let inventory = five(json!({ "etcd_init": "existing", "etcd_learner": "yes" }));
    let observed = [("10.0.0.4", fresh()), ("10.0.0.5", fresh())];
    refused(
        joined(inventory, &observed, Some(live([true; 3]))),
        &[Code::SeveralLearners],
        &["etcd_learner is true for 10.0.0.4 and 10.0.0.5"],
    );
}

#[test]
fn only_a_permanent_learner_is_settled() {
    for learns in [false, true] {
        let mut inventory = three();
        inventory["hosts"][HOSTS[0]]["etcd_learner"] = json!(learns);
        let clusters = named(inventory).unwrap();
        let mut seen = at_first(holder(0, true));
        settle(&mut seen);
        seen["learner"] = json!(true);
        let outcome = run(json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": { HOSTS[0]: seen }, "starts": true })).unwrap();
        assert_eq!(!super::has(&outcome, "inspect"), learns);
    }
}
