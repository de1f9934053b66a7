//! Mistakes in the inventory, which `etcd_inventory` refuses before any host is inspected.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

#[test_case(json!({ "listen-client-http-urls": "https://127.0.0.1:2383,https://0.0.0.0:2382" }), 2382; "for HTTP")]
#[test_case(json!({ "listen-client-http-urls": "https://0.0.0.0:2382", "listen-metrics-urls": "http://0.0.0.0:2381" }), 2381; "for metrics")]
fn scrape_targets_follow_separate_listeners(extra: Value, port: u16) {
    let inventory = Run::on("fresh").set(json!({ "etcd_config_extra": extra })).inventory().unwrap();
    let target = inventory.values["targets"][0]["content"].as_str().unwrap();
    assert!(target.contains(&format!("- {FIRST}:{port}\n")), "{target}");
}

#[test_case("fd00::1")]
#[test_case("fd00::"; "that ends with a colon")]
fn the_scrape_target_of_an_ipv6_member_is_yaml(address: &str) {
    let inventory = Run::on("fresh").set_on(FIRST, json!({ "etcd_address": address })).inventory().unwrap();
    let content = inventory.values["targets"][0]["content"].as_str().unwrap();
    let target = &etcd_config::file::parse(&format!("list:\n{content}")).unwrap()["list"][0];
    assert_eq!(json!([target["targets"], target["labels"]["ip"]]), json!([[format!("[{address}]:2379")], address]));
}

#[test]
fn a_number_that_is_none() {
    Run::on("fresh").set_on(SECOND, json!({ "etcd_seq": "two" })).converge().refused(
        &[Code::InvalidSeq],
        &["etcd_seq of 192.0.2.12 is \"two\"", "etcd_seq: 4", "Nothing was changed on any host"],
    );
}

#[test]
fn a_host_with_a_problem_does_not_make_the_number_of_members_even() {
    let failure = Run::on("fresh").set_on(SECOND, json!({ "etcd_seq": "two" })).inventory().unwrap_err();
    assert!(!failure.warnings.iter().any(|warning| warning.contains("odd number")), "{:?}", failure.warnings);
}

#[test]
fn all_problems_of_the_inventory_are_reported_at_once() {
    let run = Run::on("fresh").set_on(FIRST, json!({ "etcd_seq": 2 })).set_on(THIRD, json!({ "etcd_seq": "one" }));
    run.converge().refused(
        &[Code::InvalidSeq],
        &["etcd_seq is 2 on 192.0.2.11 and 192.0.2.12", "etcd_seq of 192.0.2.13 is \"one\", not a whole number"],
    );
}

#[test]
fn a_host_without_an_address() {
    Run::on("fresh").set_on("nameless", json!({ "etcd_seq": 4 })).converge().refused(
        &[Code::InvalidAddress, Code::SettingsDiffer],
        &["nameless has no usable address", "set etcd_address"],
    );
}

#[test_case("some where", "192.0.2.12 has no usable address (\"some where\" is not an IP address)"; "no name")]
#[test_case("127.0.0.1", "the address of 192.0.2.12 is 127.0.0.1, which other members cannot reach"; "loopback")]
#[test_case("fe80::12", "fe80::12 of 192.0.2.12 is a link-local address"; "link-local")]
#[test_case("[fe80::12%eth0]", "set etcd_address to a global or unique local address"; "link-local with a zone")]
#[test_case(FIRST, "would both listen on https://192.0.2.11:2379"; "that of another host")]
fn unusable_addresses(address: &str, message: &str) {
    Run::on("fresh")
        .set_on(SECOND, json!({ "etcd_address": address }))
        .converge()
        .refused(&[Code::InvalidAddress], &[message]);
}

#[test]
fn the_same_port_in_two_clusters() {
    let other = json!({ "etcd_seq": 1, "etcd_address": FIRST, "etcd_cluster": "other" });
    Run::on("healthy")
        .set_on("192.0.2.7", other)
        .converge()
        .refused(&[Code::InvalidAddress], &["would both listen on https://192.0.2.11:2379"]);
}

#[test]
fn a_mistyped_cluster_takes_no_host_out_of_its_group() {
    let run =
        Run::on("fresh").set_on(SECOND, json!({ "etcd_cluster": "etdc" })).with(json!({ "groups": { "etcd": HOSTS } }));
    run.converge().refused(&[Code::GroupMismatch], &["the inventory has no group etdc (did you mean etcd?)"]);
}

#[test]
fn one_port_for_clients_and_peers() {
    Run::on("fresh")
        .set(json!({ "etcd_port": "2380" }))
        .converge()
        .refused(&[Code::InvalidAddress], &["etcd_port and etcd_peer_port of", "are both 2380"]);
}

#[test_case("etcd_port", json!("http"), "is \"http\""; "port")]
#[test_case("etcd_heartbeat_interval", json!("fast"), "of 192.0.2.11, 192.0.2.12, 192.0.2.13 is \"fast\", but must be a whole number, 1 or more"; "number")]
#[test_case("etcd_install_method", json!("pakage"), "did you mean package?"; "installation method")]
#[test_case("etcd_install_method", json!("archive"), "set etcd_archive to the path or URL of a release archive"; "no archive")]
#[test_case("etcd_force", json!("restrat"), "did you mean restart?"; "force")]
#[test_case("etcd_init", json!("exisiting"), "existing"; "init")]
#[test_case("etcd_users", json!(7), "of 192.0.2.11, 192.0.2.12, 192.0.2.13 is not a list"; "list")]
#[test_case("etcd_cert_names", json!(["a b"]), "has \"a b\", which is neither an IP address nor a host name"; "certificate name")]
fn invalid_values_of_variables(name: &str, value: Value, message: &str) {
    let code = if name == "etcd_users" { Code::InvalidAccounts } else { Code::InvalidVariable };
    Run::on("fresh").set(json!({ name: value })).converge().refused(&[code], &[name, message]);
}

#[test]
fn different_election_timeouts() {
    Run::on("fresh").set_on(SECOND, json!({ "etcd_election_timeout": 1000 })).converge().refused(
        &[Code::SettingsDiffer],
        &["etcd_election_timeout is", "in cluster etcd", "all members need the same"],
    );
}

#[test]
fn applications_that_could_not_connect() {
    let consumers = json!([
        { "name": "a", "user": {} },
        { "name": "b", "hosts": ["x"], "endpoints": { "path": "c" } },
        { "name": "c", "hots": ["x"] },
        { "name": "d", "hosts": ["x"], "user": {}, "certificate": { "directory": "/d", "cn": "name" } },
    ]);
    Run::on("fresh").set(json!({ "etcd_consumers": consumers })).converge().refused(
        &[Code::InvalidConsumer],
        &[
            "etcd_consumers[0] (a) of cluster etcd: its user needs a password",
            "etcd_consumers[1] (b) of cluster etcd: endpoints.path is not an absolute path",
            "consumer.hots",
            "etcd_consumers[3] (d) of cluster etcd: its user has no password",
            "etcd reads names in certificates only with client-cert-auth",
        ],
    );
}

#[test]
fn a_key_that_is_derived_from_a_variable() {
    Run::on("fresh")
        .set(json!({ "etcd_config_extra": { "data-dir": "/var/lib/etcd" } }))
        .converge()
        .refused(&[Code::InvalidConfig], &["data-dir is derived from etcd_data"]);
}

#[test]
fn a_variable_that_is_set_only_for_the_play() {
    let run = Run::on("fresh").with(json!({ "play": { "etcd_port": 3379 } }));
    run.converge().refused(&[Code::PlayVariable], &["etcd_port is 3379 for the play, and not set in the inventory"]);
    run.set(json!({ "etcd_port": 3379 })).converge().accepted();
}

#[test]
fn a_root_password_that_is_part_of_names() {
    Run::on("fresh").set(json!({ "etcd_root_password": "etcd" })).converge().refused(&[Code::CommonPassword], &[]);
}

#[test]
fn passwords_that_etcd_rejects_or_reads_differently() {
    let long = "x".repeat(80);
    let users = json!([{ "name": "app", "password": long }]);
    let run = Run::on("fresh").set(json!({ "etcd_root_password": "Secret.Root\n", "etcd_users": users }));
    let message = run.converge().refused(
        &[Code::InvalidAccounts, Code::InvalidPassword],
        &[
            "2 problems: etcd_root_password of 192.0.2.11, 192.0.2.12, 192.0.2.13 ends with a newline",
            "the password of etcd_users[0] (app) has 80 bytes in UTF-8",
            "(on 192.0.2.11, 192.0.2.12, 192.0.2.13)",
            "etcd takes 72",
        ],
    );
    assert!(!message.contains("Secret.Root") && !message.contains(&long), "{message}");
}

#[test]
fn variables_that_need_facts() {
    let unreadable = json!({ "unreadable": "it is undefined", "template": "{{ ansible_facts['hostname'] }}" });
    let run = Run::on("fresh").set(json!({ "etcd_address": unreadable, "etcd_targets_dir": unreadable }));
    run.converge().refused(
        &[Code::UnrenderedVariable],
        &[
            "etcd_address",
            "etcd_targets_dir",
            "of 192.0.2.11, 192.0.2.12, 192.0.2.13 cannot be rendered",
            "set the value itself for these hosts",
        ],
    );
}

#[test_case("free")]
#[test_case("ansible.builtin.host_pinned")]
fn strategies_in_which_hosts_do_not_wait(strategy: &str) {
    let cause = format!("the play has strategy {strategy}, in which hosts do not wait for each other");
    let run = Run::on("healthy");
    run.with(json!({ "_ansible_strategy": strategy }))
        .converge()
        .refused(&[Code::UnsafeStrategy], &[&cause, "strategy: ansible.builtin.linear"]);
    run.with(json!({ "_ansible_strategy": "ansible.builtin.linear" })).converge().accepted();
}

#[test]
fn the_public_password_and_an_even_number_of_members_are_warnings() {
    let run = Run::on("fresh").set_on("192.0.2.14", json!({ "etcd_seq": 4, "etcd_election_timeout": 5000 }));
    let run = run.set(json!({ "etcd_root_password": "Etcd.Root" }));
    let plan = run.limit(&HOSTS).tags(&["etcd_assert"]).converge().accepted();
    says(
        &plan["warnings"],
        &[
            "cluster etcd has the root password Etcd.Root in the inventory",
            "cluster etcd has 4 members: it survives the loss of 1, no more than with 3",
        ],
    );
}
