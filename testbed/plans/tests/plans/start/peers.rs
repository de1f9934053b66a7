//! When members begin to require the peer name of each other.

use super::{HOSTS, fresh, holder, live, named, settle, three};
use crate::facts::clean;
use crate::{run, steps};
use etcd_facts::Outcome;
use serde_json::{Value, json};

const NAME: &str = "quorum-peer-etcd";

/// How far a member has come.
#[derive(Clone, Copy, PartialEq)]
enum Has {
    Nothing,
    Name,
    Requirement,
}

fn member(index: usize, has: Has) -> Value {
    let mut seen = holder(index, true);
    settle(&mut seen);
    seen["cluster"] = live([true; 3]);
    let names = if has == Has::Nothing { json!([]) } else { json!([NAME]) };
    seen["certificate"] = json!({ "valid": true, "subject_alt_names": names });
    seen["certificate_request"] = json!({ "needed": has == Has::Nothing, "error": null });
    let urls = json!([format!("https://{}:2380", HOSTS[index])]);
    let mut settings = json!({
        "name": format!("etcd-{}", index + 1), "token": "etcd", "state": "existing", "data_dir": "/data/etcd", "wal_dir": null,
        "listen_client_urls": [], "listen_peer_urls": urls, "advertise_client_urls": [], "advertise_peer_urls": urls,
        "peer_name": (has == Has::Requirement).then_some(NAME),
    });
    settings["holds"] =
        json!({ "state": "member", "member_id": seen["data"]["member_id"], "cluster_id": seen["data"]["cluster_id"] });
    seen["host"] = clean(HOSTS[index]);
    seen["host"]["configured"] = json!({ "known": settings });
    seen
}

/// Plans for the first hosts, with facts of the next ones from outside of the run.
fn plan(tag: &str, observed: &[Value], outside: &[Value]) -> Outcome {
    let by_host = |facts: &[Value], first: usize| -> Value {
        HOSTS[first..].iter().copied().zip(facts.iter().cloned()).collect()
    };
    run(json!({
        "state": "start", "steps": steps(&[tag]), "starts": tag == "all", "clusters": named(three()).unwrap(),
        "observed": by_host(observed, 0), "outside": by_host(outside, observed.len()),
    }))
    .unwrap()
}

fn restriction(outcome: &Outcome) -> &Value {
    &outcome.values["hosts"][HOSTS[0]]["restriction"]
}

#[test]
fn a_new_cluster_requires_it_from_its_first_start() {
    let mut host = fresh();
    host["certificate_request"] = json!({ "needed": true, "error": null });
    let outcome = plan("all", &[host.clone(), host.clone(), host], &[]);
    assert_eq!(restriction(&outcome)["name"], NAME);
    assert_eq!(restriction(&outcome)["awaits"], json!([]));
}

#[test]
fn certificates_come_first() {
    let members = [member(0, Has::Name), member(1, Has::Nothing), member(2, Has::Nothing)];
    assert_eq!(restriction(&plan("all", &members, &[]))["awaits"], json!(HOSTS[1..]));
    assert_eq!(restriction(&plan("etcd_conf", &members, &[]))["name"], "");
}

#[test]
fn a_limited_run_asks_the_others_for_their_certificates() {
    let own = [member(0, Has::Name)];
    assert_eq!(
        super::waves(&plan("all", &[super::at_first(own[0].clone())], &[]), "inspect_others")[0],
        json!(HOSTS[1..])
    );
    assert_eq!(restriction(&plan("all", &own, &[member(1, Has::Name), member(2, Has::Name)]))["begins"], true);
    assert_eq!(restriction(&plan("all", &own, &[member(1, Has::Requirement)]))["begins"], true);
    for outside in [vec![member(1, Has::Name)], vec![member(1, Has::Name), member(2, Has::Nothing)]] {
        let outcome = plan("all", &own, &outside);
        assert_eq!(restriction(&outcome)["begins"], false);
        assert!(outcome.warnings.concat().contains("the certificate of 10.0.0.3 may lack"), "{:?}", outcome.warnings);
    }
    let done = plan("all", &[super::at_first(member(0, Has::Requirement))], &[]);
    assert!(!super::has(&done, "plan_again"));
    assert_eq!(restriction(&done)["name"], NAME);
}

#[test]
fn no_member_is_cut_off() {
    let stranger = |seen: &mut Value| {
        let other = json!({ "id": "9", "name": "x", "peer_urls": ["https://10.0.0.9:2380"], "started": true });
        seen["cluster"]["members"].as_array_mut().unwrap().push(other);
    };
    let other_file = |seen: &mut Value| seen["pending"] = json!(["peer-transport-security.cert-file"]);
    let next_file = |seen: &mut Value| seen["changes_peer_certificate"] = json!(true);
    for change in [stranger, other_file, next_file] {
        let mut members = [0, 1, 2].map(|index| member(index, Has::Name));
        members.iter_mut().for_each(change);
        assert_eq!(restriction(&plan("all", &members, &[]))["begins"], false);
    }
}

#[test]
fn other_certificates_for_peers_take_a_further_round() {
    let mut members = [0, 1, 2].map(|index| member(index, Has::Name));
    assert_eq!(plan("all", &members, &[]).values["next_round"], Value::Null);
    members.iter_mut().for_each(|seen| seen["changes_peer_certificate"] = json!(true));
    let outcome = plan("all", &members, &[]);
    assert_eq!(outcome.values["next_round"]["number"], 1);
    assert!(!outcome.warnings.concat().contains("may lack"), "{:?}", outcome.warnings);
    // Without restarts, the next round would find the same.
    let outcome = plan("etcd_conf", &members, &[]);
    assert_eq!(outcome.values["next_round"], Value::Null);
    assert!(outcome.warnings.concat().contains("may lack"), "{:?}", outcome.warnings);
}
