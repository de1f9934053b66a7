//! Clusters whose hosts have got other addresses.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS};
use etcd_errors::Code;
use serde_json::{Value, json};

fn new_address(host: &str) -> String {
    host.replace("192.0.2.", "198.51.100.")
}

/// A cluster of these hosts that is down, because they have other addresses. The inventory has the new ones.
fn renumbered(hosts: &[&str]) -> Run {
    let mut run = crate::advice::situation("healthy").edit(|host, facts| {
        (facts["serving"], facts["cluster"]) = (json!(false), Value::Null);
        facts["cluster_error"] = json!({ "kind": "unreachable", "reason": "connection refused" });
        facts["unit"]["active_state"] = json!("failed");
        facts["host"]["processes"]["known"] = json!([]);
        facts["host"]["addresses"]["known"] = json!([new_address(host)]);
        let is_kept = |listed: &Value| hosts.iter().any(|host| listed["peer_urls"].to_string().contains(host));
        facts["host"]["members"]["known"].as_array_mut().unwrap().retain(is_kept);
    });
    run.hosts.retain(|host, _| hosts.contains(&host.as_str()));
    hosts.iter().fold(run, |run, host| run.set_on(host, json!({ "etcd_address": new_address(host) })))
}

#[test]
fn the_only_member_moves_with_its_data() {
    let run = renumbered(&[FIRST]);
    assert!(crate::steps::of(&run.converge().accepted()["steps"], FIRST).contains(&"move_member"));
    says(&run.status().accepted()["report"], &["was at https://192.0.2.11:2380", "./etcd.yml -l etcd moves it there"]);
}

#[test]
fn a_recovery_brings_back_members_that_have_all_moved() {
    let plan = renumbered(&HOSTS).recover().accepted();
    assert_eq!(crate::steps::in_role("etcd_recover", &plan["steps"], FIRST), ["pause", "readdress", "stop", "salvage"]);
}

#[test]
fn a_recovery_moves_members_to_another_port_only_on_request() {
    let run = crate::advice::situation("stopped").set(json!({ "etcd_peer_port": 2480 }));
    run.recover().refused(&[Code::AddressChanged], &["./etcd-recover.yml -l etcd -e etcd_force=salvage"]);
    run.tags(&["etcd_config"]).converge().refused(&[Code::AddressChanged], &["-e etcd_force=salvage"]);

    let forced = run.force("salvage");
    assert_eq!(etcd_plans::hosts_of(&forced.recover().accepted(), "readdress"), json!(HOSTS));
    forced.tags(&["etcd_config"]).converge().accepted();
}

#[test]
fn several_members_get_their_addresses_before_a_restore() {
    let run = renumbered(&HOSTS);
    run.converge().refused(&[Code::AddressChanged], &["the inventory moves members", "./etcd-recover.yml -l etcd"]);
    run.tags(&["etcd_config"]).converge().accepted();
    run.restore("good").refused(
        &[Code::AddressNotConfigured],
        &["192.0.2.11 is configured for https://192.0.2.11:2380", "-t etcd_config"],
    );
}

#[test]
fn a_database_with_the_former_peer_url_does_not_hold_up_a_member_that_has_moved() {
    let run = Run::on("healthy").edit(|_, facts| {
        let listed = facts["host"]["members"].to_string();
        assert!(listed.contains(".13:2380"), "{listed}");
        facts["host"]["members"] = serde_json::from_str(&listed.replace(".13:2380", ".13:2480")).unwrap();
    });
    assert_eq!(run.converge().accepted()["steps"], json!([]));
    run.tags(&["etcd_conf"]).converge().accepted();
}

/// The text of these facts with other addresses in the peer URLs of these hosts.
fn with_old_urls(facts: &Value, hosts: &[&str]) -> Value {
    let moved =
        |text: String, host: &&str| text.replace(&format!("{host}:2380"), &format!("{}:2380", new_address(host)));
    serde_json::from_str(&hosts.iter().fold(facts.to_string(), moved)).unwrap()
}

#[test]
fn a_recovery_changes_the_peer_url_of_a_pod_whose_node_has_moved() {
    let run = crate::advice::situation("kubeadm/healthy")
        .edit(|_, facts| facts["cluster"] = with_old_urls(&facts["cluster"], &[FIRST]));

    let plan = run.recover().accepted();
    assert_eq!(crate::steps::in_role("etcd_recover", &plan["steps"], FIRST), ["pause", "move_member"]);
    says(&plan["report"], &["has the peer URL https://198.51.100.11:2380", "no other host reaches"]);
}

#[test]
fn pods_that_have_all_moved_are_salvaged() {
    let run = crate::advice::situation("kubeadm/healthy").edit(|_, facts| {
        (facts["serving"], facts["cluster"]) = (json!(false), Value::Null);
        facts["cluster_error"] = json!({ "kind": "no_leader", "reason": "no leader" });
        facts["host"]["members"] = with_old_urls(&facts["host"]["members"], &HOSTS);
    });

    run.recover().refused(&[Code::AddressChanged], &["look for each other", "-e etcd_force=salvage"]);
    assert!(
        crate::steps::in_role("etcd_recover", &run.force("salvage").recover().accepted()["steps"], FIRST)
            .contains(&"salvage")
    );
}
