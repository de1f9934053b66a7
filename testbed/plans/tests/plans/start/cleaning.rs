//! `etcd_clean`, and the tags that remove an instance.

use super::{HOSTS, at_first, fresh, holder, named, planned, refused, run, settle, steps, three};
use etcd_errors::Code;
use serde_json::{Value, json};

#[test]
fn etcd_clean_replaces_only_unprotected_clusters() {
    let with = |variables: Value, play: &[&str]| {
        let mut inventory = three();
        for host in HOSTS {
            inventory["hosts"][host].as_object_mut().unwrap().extend(variables.as_object().unwrap().clone());
        }
        inventory["play_hosts"] = json!(play);
        let clusters = named(inventory)?;
        let observed: serde_json::Map<String, Value> = play
            .iter()
            .enumerate()
            .map(|(index, host)| {
                let mut seen = at_first(holder(index, true));
                settle(&mut seen);
                ((*host).to_owned(), seen)
            })
            .collect();
        run(
            json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true }),
        )
    };
    assert!(!super::has(&with(json!({}), &HOSTS).unwrap(), "clean"));
    let cleaned = with(json!({ "etcd_clean": "yes" }), &HOSTS).unwrap();
    assert!(super::has(&cleaned, "clean") && super::has(&cleaned, "inspect"));
    refused(
        with(json!({ "etcd_clean": true }), &HOSTS[..2]),
        &[Code::PartialClean],
        &["10.0.0.3 is unreachable or left out by -l"],
    );
    refused(
        with(json!({ "etcd_clean": true, "etcd_safeguard": true }), &HOSTS),
        &[Code::CleanForbidden],
        &["etcd_clean is true and so is etcd_safeguard", "on 10.0.0.1, 10.0.0.2, 10.0.0.3", "-e etcd_safeguard=false"],
    );
    let mut guarded = three();
    for host in HOSTS {
        guarded["hosts"][host]["etcd_clean"] = json!(true);
    }
    guarded["hosts"][HOSTS[1]]["etcd_safeguard"] = json!(true);
    let observed: Vec<(&str, Value)> =
        HOSTS.iter().enumerate().map(|(index, host)| (*host, holder(index, true))).collect();
    refused(planned(guarded, &observed), &[Code::CleanForbidden], &["etcd_clean is true and so is etcd_safeguard"]);
    refused(
        with(json!({ "etcd_clean": false }), &HOSTS),
        &[Code::CleanForbidden],
        &["etcd_clean is false", "leave etcd_clean unset"],
    );
    // Without an existing cluster there is nothing to replace.
    let mut inventory = three();
    inventory["hosts"][HOSTS[0]]["etcd_clean"] = json!(true);
    refused(
        planned(inventory.clone(), &[]),
        &[Code::SettingsDiffer],
        &["etcd_clean is unset and true in cluster etcd", "as a whole"],
    );
    for host in HOSTS {
        inventory["hosts"][host]["etcd_clean"] = json!(true);
    }
    assert!(planned(inventory, &HOSTS.map(|host| (host, fresh()))).is_ok());
}

#[test]
fn one_cluster_is_not_replaced_while_another_one_is_kept() {
    for kept in [false, true] {
        let mut inventory = three();
        for host in HOSTS {
            inventory["hosts"][host]["etcd_clean"] = json!(true);
        }
        inventory["groups"]["beta"] = json!(["10.0.1.1"]);
        inventory["hosts"]["10.0.1.1"] = json!({ "etcd_cluster": "beta", "etcd_seq": 1 });
        inventory["play_hosts"].as_array_mut().unwrap().push(json!("10.0.1.1"));
        let clusters = named(inventory).unwrap();
        let mut observed: serde_json::Map<String, Value> =
            HOSTS.iter().enumerate().map(|(index, host)| ((*host).to_owned(), at_first(holder(index, true)))).collect();
        observed.insert("10.0.1.1".into(), at_first(if kept { holder(0, true) } else { fresh() }));
        let outcome = run(
            json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true }),
        );
        if kept {
            refused(
                outcome,
                &[Code::PartialClean],
                &["etcd_clean is true for cluster etcd", "not for beta", "./etcd.yml -l etcd"],
            );
        } else {
            assert!(super::has(&outcome.unwrap(), "clean"));
        }
    }
}

#[test]
fn tags_that_remove_cannot_be_combined() {
    for (tags, accepted) in [("etcd_clean", true), ("etcd_clean,etcd_purge", true), ("all,etcd_clean", false)] {
        let mut inventory = three();
        inventory["run_tags"] = tags.split(',').collect();
        let outcome = run(inventory);
        if accepted {
            assert!(outcome.is_ok(), "{tags}");
        } else {
            refused(
                outcome,
                &[Code::ConflictingTags],
                &["etcd_clean removes members and clusters, and cannot be combined with all", "-e etcd_clean=true"],
            );
        }
    }
}
