//! Inventories with host names, and members without numbers.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

/// The second host is `db2`. It has these `interfaces`, and the name means `own` there, and `elsewhere` on the first host.
fn named(variable: &str, interfaces: &[&str], own: &[&str], elsewhere: &[&str], members: &Value) -> Run {
    let lookup = |addresses: &[&str], means: &[&str]| json!({ "addresses": addresses, "names": { "db2": means }, "members": members });
    let results = json!([[FIRST, lookup(&[FIRST], elsewhere)], [SECOND, lookup(interfaces, own)]]);
    let resolved = json!({ "asked": { "names": ["db2"], "hosts": HOSTS }, "results": results });
    Run::on("fresh").set_on(SECOND, json!({ variable: "db2" })).with(json!({ "resolves": true, "resolved": resolved }))
}

fn second(run: &Run) -> Value {
    run.inventory().accepted()["clusters"]["etcd"]["members"][1].take()
}

#[test]
fn all_hosts_of_the_cluster_resolve_a_name() {
    let run = Run::on("fresh").with(json!({ "resolves": true }));
    assert!(run.inventory().accepted()["unresolved"].is_null());
    let asked = run.set_on(SECOND, json!({ "ansible_host": "db2" })).limit(&[FIRST]).inventory().accepted();
    assert_eq!(asked["unresolved"], json!({ "names": ["db2"], "hosts": HOSTS }));
}

#[test_case(&["127.0.0.1", SECOND, "172.17.0.1"], &[SECOND], &[]; "known on its own host")]
#[test_case(&[SECOND, "172.17.0.1"], &["127.0.1.1"], &[SECOND]; "loopback there and known elsewhere")]
#[test_case(&["127.0.0.1", "fe80::1", SECOND], &["127.0.1.1"], &[]; "the only address of the host")]
#[test_case(&["2001:db8::2", SECOND], &["2001:db8::2", SECOND], &[]; "IPv4 before IPv6")]
fn the_address_of_a_name(interfaces: &[&str], own: &[&str], elsewhere: &[&str]) {
    assert_eq!(
        second(&named("ansible_host", interfaces, own, elsewhere, &json!({})))["peer_url"],
        "https://192.0.2.12:2380"
    );
}

#[test_case(&[SECOND, "10.0.0.2"], &[SECOND, "10.0.0.2"], "db2 is ambiguous (10.0.0.2 and 192.0.2.12)"; "two addresses")]
#[test_case(&[SECOND, "10.0.0.2"], &["127.0.1.1"], "its interfaces have 10.0.0.2 and 192.0.2.12"; "two interfaces")]
#[test_case(&[SECOND], &["203.0.113.2"], "behind NAT, set etcd_listen_address"; "not of the host")]
fn a_name_without_one_address(interfaces: &[&str], own: &[&str], cause: &str) {
    named("ansible_host", interfaces, own, &[], &json!({}))
        .inventory()
        .refused(&[Code::InvalidAddress], &[cause, "set etcd_address"]);
}

#[test]
fn a_member_keeps_its_address_when_its_host_gets_another_one() {
    let members = json!({ "etcd-2": "https://192.0.2.12:2380" });
    assert_eq!(
        second(&named("ansible_host", &["172.17.0.1", SECOND], &["127.0.1.1"], &[], &members))["address"],
        SECOND
    );
}

#[test]
fn a_name_in_urls_must_be_known_to_the_other_members() {
    let run = |elsewhere| named("etcd_address", &[SECOND], &["127.0.1.1"], elsewhere, &json!({}));
    run(&[]).inventory().refused(&[Code::InvalidAddress], &["db2 is unknown or loopback on 192.0.2.11"]);
    let member = second(&run(&[SECOND]));
    assert_eq!(member["client_url"], "https://db2:2379");
    assert_eq!(
        member["listen_client_urls"],
        json!(["https://192.0.2.12:2379", "https://127.0.0.1:2379", "https://127.0.1.1:2379"])
    );
    says(&member["cert_names"], &["db2", SECOND]);
}

#[test]
fn addresses_behind_nat_and_for_peers() {
    let addresses =
        json!({ "etcd_address": "203.0.113.2", "etcd_listen_address": SECOND, "etcd_peer_address": "10.0.0.2" });
    let member = second(&Run::on("fresh").set_on(SECOND, addresses));
    assert_eq!(
        [&member["client_url"], &member["listen_client_urls"][0]],
        ["https://203.0.113.2:2379", "https://192.0.2.12:2379"]
    );
    assert_eq!([&member["peer_url"], &member["listen_peer_url"]], ["https://10.0.0.2:2380"; 2]);
}

#[test]
fn members_without_numbers_are_named_after_their_hosts() {
    let run = Run::on("fresh").set(json!({ "etcd_seq": null })).set_on(FIRST, json!({ "etcd_name": "one" }));
    assert_eq!(
        run.inventory().accepted()["clusters"]["etcd"]["initial_cluster"],
        "192.0.2.12=https://192.0.2.12:2380,192.0.2.13=https://192.0.2.13:2380,one=https://192.0.2.11:2380"
    );
    run.converge().accepted();
}

#[test]
fn a_forgotten_number_is_named() {
    let plan = Run::on("fresh").set_on(SECOND, json!({ "etcd_seq": null })).converge().accepted();
    says(&plan["warnings"], &["etcd_seq is not set on 192.0.2.12"]);
}

#[test_case("a=b", "cannot be named \"a=b\""; "a character of initial-cluster")]
#[test_case("etcd-1", "would all be named etcd-1"; "that of another member")]
fn unusable_member_names(name: &str, cause: &str) {
    Run::on("fresh")
        .set_on(SECOND, json!({ "etcd_name": name }))
        .converge()
        .refused(&[Code::InvalidName], &[cause, "etcd_name"]);
}

#[test]
fn a_cluster_needs_no_group() {
    let run = Run::on("fresh").set(json!({ "etcd_cluster": "main" })).with(json!({ "groups": { "etcd": HOSTS } }));
    assert_eq!(run.limit(&[FIRST]).inventory().accepted()["clusters"]["main"]["hosts"], json!(HOSTS));
    run.converge().accepted();
}

#[test]
fn a_cluster_is_not_renamed_while_it_serves() {
    let run = Run::on("healthy").set(json!({ "etcd_cluster": "main" })).with(json!({ "groups": { "etcd": HOSTS } }));
    let run =
        HOSTS.iter().zip(1..).fold(run, |run, (host, n)| run.set_on(host, json!({ "etcd_name": format!("etcd-{n}") })));
    run.converge().refused(
        &[Code::ClusterRenamed],
        &["set etcd_cluster to etcd", "-l 192.0.2.11,192.0.2.12,192.0.2.13 -t etcd_stop"],
    );
}
