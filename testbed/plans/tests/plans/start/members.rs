//! What the facts of hosts allow, and in which order members restart.

use super::{HOSTS, at_first, fresh, holder, live, named, planned, refused, run, settle, steps, three, warned};
use crate::{call, facts};
use etcd_errors::Code;
use etcd_facts::Context;
use etcd_modules::EtcdPlan;
use proptest::prelude::*;
use serde_json::{Value, json};

#[test]
fn an_old_version_is_refused_and_a_new_one_is_a_warning() {
    let with = |version: &str| {
        HOSTS.map(|host| {
            let mut seen = fresh();
            seen["version"] = json!(version);
            (host, seen)
        })
    };
    refused(planned(three(), &with("3.3.25")), &[Code::VersionTooOld], &["etcd 3.3.25 on 10.0.0.1 is too old"]);
    assert_eq!(planned(three(), &with("3.9.0")).unwrap().warnings.len(), 3);
}

#[test]
fn problems_are_warnings_if_nothing_is_started() {
    let unreadable = json!({ "version": "3.6.14", "data": { "state": "unreadable", "reason": "x" } });
    let outcome = warned(three(), &[(HOSTS[0], unreadable)]);
    assert_eq!(outcome.warnings.len(), 1);
}

#[test]
fn only_members_that_serve_as_configured_are_settled() {
    type Harm = fn(&mut Value);
    let harms: [(&str, Harm); 8] = [
        ("serves as it should", |_| {}),
        ("does not serve", |seen| seen["serving"] = json!(false)),
        ("has something to pick up", |seen| seen["pending"] = json!(["log-level"])),
        ("is starting", |seen| seen["unit"]["active_state"] = json!("activating")),
        ("is not started at boot", |seen| seen["unit"]["unit_file_state"] = json!("disabled")),
        ("is not noted", |seen| seen["note"] = Value::Null),
        ("is noted with another mount point", |seen| seen["note"]["current"] = json!(false)),
        ("runs from an older unit", |seen| seen["unit"]["need_daemon_reload"] = json!(true)),
    ];
    let clusters = named(three()).unwrap();
    for (index, (what, harm)) in harms.into_iter().enumerate() {
        let mut observed = serde_json::Map::new();
        for (number, host) in HOSTS.iter().enumerate() {
            let mut seen = holder(number, true);
            settle(&mut seen);
            if number == 1 {
                harm(&mut seen);
            }
            observed.insert((*host).to_owned(), at_first(seen));
        }
        let outcome = run(json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true })).unwrap();
        assert_eq!(!super::has(&outcome, "inspect"), index == 0, "{what}");
    }
}

/// A run acts only if anything may change. What it cannot know counts as a change.
#[test]
fn a_run_without_changes_does_nothing() {
    type Harm = fn(&mut Value);
    let cases: [(&[&str], Harm, bool); 11] = [
        (&["all"], |_| {}, false),
        (&["all"], |seen| seen["configuration_changes"] = json!(["/etc/etcd/etcd.conf (log-level)"]), true),
        (&["all"], |seen| seen["configuration_changes"] = Value::Null, true),
        (&["all"], |seen| seen["configured"]["initial_cluster_token"] = json!("other"), true),
        (&["all"], |seen| seen["authentication_changes"] = json!(["create user app"]), true),
        (&["all"], |seen| seen["authentication_changes"] = Value::Null, true),
        (&["all"], |seen| seen["pending"] = json!(["log-level"]), true),
        (&["all"], |seen| seen["certificate_request"]["needed"] = json!(true), true),
        (&["etcd_conf"], |seen| seen["authentication_changes"] = Value::Null, false),
        (&["etcd_auth"], |seen| seen["configuration_changes"] = Value::Null, false),
        // Nothing has compared these files.
        (&["etcd_env"], |_| {}, true),
    ];
    let clusters = named(three()).unwrap();
    for (index, (tags, harm, acts)) in cases.into_iter().enumerate() {
        let mut observed = serde_json::Map::new();
        for (number, host) in HOSTS.iter().enumerate() {
            let mut seen = holder(number, true);
            settle(&mut seen);
            seen["configured"] = json!({ "initial_cluster_state": "existing", "initial_cluster_token": "etcd" });
            seen["configuration_changes"] = json!([]);
            seen["certificate_request"] = json!({ "needed": false, "error": null });
            if number == 0 {
                seen["authentication_changes"] = json!([]);
                harm(&mut seen);
            }
            observed.insert((*host).to_owned(), at_first(seen));
        }
        let starts = tags == ["all"] || tags.contains(&"etcd_launch");
        let outcome = run(json!({ "state": "start", "steps": steps(tags), "clusters": clusters, "observed": observed, "starts": starts })).unwrap();
        assert_eq!(etcd_plans::acts(&outcome.values.clone().into()), acts, "case {index}");
        if !acts {
            assert_eq!(outcome.values["table"], json!([]), "case {index}");
        }
    }
}

#[test]
fn an_interrupted_force_new_cluster_is_not_started() {
    let mut alone = holder(0, true);
    alone["data"]["alone"] = json!(true);
    let observed = |other: Value| [(HOSTS[0], alone.clone()), (HOSTS[1], other.clone()), (HOSTS[2], holder(2, true))];
    refused(
        planned(three(), &observed(holder(1, true))),
        &[Code::ForceNewClusterInterrupted],
        &[
            "force-new-cluster was interrupted or failed on 10.0.0.1 of cluster etcd",
            "-e etcd_recover_from=10.0.0.1",
            "use 10.0.0.2 or 10.0.0.3 instead",
        ],
    );
    let mut leads = holder(1, true);
    leads["cluster"] = live([true; 3]);
    refused(
        planned(three(), &observed(leads)),
        &[Code::ForceNewClusterInterrupted],
        &["force-new-cluster was interrupted", "to recreate it from the running members: ./etcd-recover.yml"],
    );
    // A member that serves is fine.
    settle(&mut alone);
    let mut others = [1, 2].map(|index| holder(index, true));
    others.iter_mut().for_each(settle);
    let [one, other] = others;
    planned(three(), &[(HOSTS[0], alone), (HOSTS[1], one), (HOSTS[2], other)]).unwrap();
}

#[test]
fn the_delegate_is_a_host_that_serves() {
    let mut serving = holder(1, true);
    settle(&mut serving);
    let observed = [(HOSTS[0], holder(0, true)), (HOSTS[1], serving)];
    assert_eq!(warned(three(), &observed).values["delegates"], json!({ "etcd": HOSTS[1] }));
    let fresh = HOSTS.map(|host| (host, fresh()));
    assert_eq!(planned(three(), &fresh).unwrap().values["delegates"], json!({}));
}

#[test]
fn unexpected_facts_are_refused() {
    refused(
        planned(three(), &[(HOSTS[0], json!({ "data": 7 }))]),
        &[Code::UnexpectedFacts],
        &["10.0.0.1 returned unexpected facts"],
    );
    // Nothing is taken for absent that was left out.
    let clusters = named(three()).unwrap();
    let whole = facts::whole(HOSTS[0], holder(0, true));
    for name in whole.as_object().unwrap().keys() {
        let mut facts = whole.clone();
        facts.as_object_mut().unwrap().remove(name);
        let observed = json!({ HOSTS[0]: { "etcd": facts } });
        let start = json!({ "state": "start", "steps": steps(&["all"]), "clusters": clusters, "observed": observed, "starts": true });
        refused(
            call::<EtcdPlan>(start, &Context::default()),
            &[Code::UnexpectedFacts],
            &["10.0.0.1 returned unexpected facts", name],
        );
    }
}

#[derive(Clone, Debug)]
struct Host {
    data: Option<bool>,
    in_play: bool,
    joins: bool,
}

fn host() -> impl Strategy<Value = Host> {
    (proptest::option::of(any::<bool>()), any::<bool>(), any::<bool>()).prop_map(|(data, in_play, joins)| Host {
        data,
        in_play,
        joins,
    })
}

proptest! {
    /// Whatever the facts are, no accepted run creates a second cluster: a host without data creates one only together with all hosts of
    /// its cluster, none of which ever had a leader, or as an initial member that the running cluster waits for.
    #[test]
    fn no_second_cluster(hosts in proptest::collection::vec(host(), 3), running in any::<bool>()) {
        let holders = hosts.iter().filter(|host| host.data == Some(true)).count();
        let is_live = running && holders >= 2;
        let started: Vec<bool> = hosts.iter().map(|host| host.data.is_some()).collect();
        let mut inventory = three();
        inventory["play_hosts"] = (0..3).filter(|i| hosts[*i].in_play).map(|i| HOSTS[i]).collect::<Vec<_>>().into();
        let mut observed = Vec::new();
        for (index, host) in hosts.iter().enumerate() {
            if host.joins {
                inventory["hosts"][HOSTS[index]]["etcd_init"] = json!("existing");
            }
            let mut seen = host.data.map_or_else(fresh, |had_leader| holder(index, had_leader));
            if is_live && host.data.is_some() {
                seen["cluster"] = live([started[0], started[1], started[2]]);
                settle(&mut seen);
            }
            if host.in_play {
                observed.push((HOSTS[index], seen));
            }
        }
        let Ok(outcome) = planned(inventory, &observed) else { return Ok(()) };
        for (index, host) in hosts.iter().enumerate().filter(|(_, host)| host.in_play && host.data.is_none()) {
            let seen_live = is_live && hosts.iter().any(|host| host.in_play && host.data.is_some());
            let host_plan = &outcome.values["hosts"][HOSTS[index]];
            prop_assert_eq!(&host_plan["founds"], &json!(!host.joins));
            prop_assert_eq!(host_plan["joins"]["starts"] == true, host.joins);
            if host.joins {
                prop_assert!(seen_live, "there is a cluster to join");
                prop_assert_eq!(&host_plan["initial_cluster_state"], &json!("existing"));
            }
            let founders = || (0..3).filter(|i| hosts[*i].in_play && hosts[*i].data.is_none() && !hosts[*i].joins);
            let is_first = founders().count() > 1 && founders().next() == Some(index);
            prop_assert_eq!(super::takes(&outcome, "start_first", HOSTS[index]), is_first);
            if !seen_live {
                prop_assert!(hosts.iter().all(|host| host.in_play));
                prop_assert!(hosts.iter().all(|host| host.data != Some(true)));
            }
        }
    }

    /// One wave restarts at most one member of each cluster, followers before the leader, and only those that need it.
    #[test]
    fn waves_keep_to_one_member_of_each_cluster(needed in proptest::collection::vec(any::<bool>(), 3), leader in 0usize..3) {
        let restarts: serde_json::Map<String, Value> = (0..3)
            .map(|index| (HOSTS[index].to_owned(), json!({
                "restart_needed": if needed[index] { vec!["log-level"] } else { vec![] }, "is_leader": index == leader })))
            .collect();
        let clusters = named(three()).unwrap();
        let outcome = run(json!({ "state": "restart", "clusters": clusters, "restarts": restarts })).unwrap();
        let waves = outcome.values["waves"].as_object().unwrap();
        let mut numbers: Vec<u64> = waves.values().map(|wave| wave.as_u64().unwrap()).collect();
        numbers.sort_unstable();
        prop_assert_eq!(&numbers, &(0..numbers.len() as u64).collect::<Vec<_>>());
        prop_assert_eq!(waves.len(), needed.iter().filter(|needed| **needed).count());
        if let Some(last) = waves.get(HOSTS[leader]) {
            prop_assert_eq!(last.as_u64(), numbers.last().copied());
        }
    }
}

#[test]
fn a_host_without_systemd_is_refused_before_anything_is_installed() {
    let mut odd = fresh();
    odd["unit"] = json!({ "load_state": "unknown", "error": "cannot run systemctl: No such file or directory" });
    let observed = [(HOSTS[0], fresh()), (HOSTS[1], odd), (HOSTS[2], fresh())];
    refused(planned(three(), &observed), &[Code::NoSystemd], &["10.0.0.2 cannot run a member", "cannot run systemctl"]);
}

#[test]
fn a_restart_that_interrupts_the_cluster_is_named() {
    let warns = |count: usize, needed: &[&str]| {
        let hosts: Vec<_> = (0..count).map(|index| (HOSTS[index], json!({ "etcd_seq": index + 1 }))).collect();
        let clusters = named(super::inventory(&hosts)).unwrap();
        let restarts = json!({ HOSTS[0]: { "restart_needed": needed, "is_leader": false } });
        let outcome = run(json!({ "state": "restart", "clusters": clusters, "restarts": restarts })).unwrap();
        outcome.warnings.iter().any(|warning| warning.contains("does not serve while one restarts"))
    };
    assert_eq!(
        [warns(1, &["unit"]), warns(2, &["unit"]), warns(3, &["unit"]), warns(1, &[])],
        [true, true, false, false]
    );
}
