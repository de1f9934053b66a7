//! Clusters and members as `etcd_inventory` names them, and what is wrong with an inventory.

use super::{HOSTS, inventory, refused, run, three};
use etcd_errors::Code;
use serde_json::{Value, json};

#[test]
fn names_members_and_urls() {
    let outcome = run(three()).unwrap();
    assert_eq!(
        outcome.values["clusters"]["etcd"]["initial_cluster"],
        "etcd-1=https://10.0.0.1:2380,etcd-2=https://10.0.0.2:2380,etcd-3=https://10.0.0.3:2380"
    );
    assert_eq!(
        outcome.values["hosts"]["10.0.0.2"]["endpoints"],
        json!(["https://10.0.0.2:2379", "https://10.0.0.1:2379", "https://10.0.0.3:2379"])
    );
    assert!(outcome.warnings.is_empty());
}

#[test]
fn every_problem_is_in_one_message() {
    let result = run(json!({
        "groups": { "etcd": ["a", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5"] },
        "hosts": { "a": {"etcd_seq": 1}, "10.0.0.2": {"etcd_seq": "two"}, "10.0.0.3": {"etcd_seq": "x", "etcd_init": "exsting"}, "10.0.0.4": {"etcd_seq": 1, "etcd_port": 99999},
                   "10.0.0.5": {"etcd_seq": 1, "etcd_cluster": "etcdd"} },
        "play_hosts": ["a", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5"],
    }));
    refused(
        result,
        &[Code::GroupMismatch, Code::InvalidAddress, Code::InvalidSeq, Code::InvalidVariable],
        &[
            "a has no usable address",
            "etcd_seq of 10.0.0.2 is \"two\", not a whole number: write 10.0.0.2: { etcd_seq: 2 }",
            "etcd_seq of 10.0.0.3 is \"x\", not a whole number: write 10.0.0.3: { etcd_seq: 3 }",
            "did you mean existing?",
            "etcd_port of 10.0.0.4 is 99999",
            "the inventory has no group etcdd (did you mean etcd?)",
        ],
    );
}

#[test]
fn two_members_cannot_share_a_number_or_an_address() {
    let hosts =
        inventory(&[("10.0.0.1", json!({"etcd_seq": 1})), ("b", json!({"etcd_seq": "1", "etcd_address": "10.0.0.1"}))]);
    refused(
        run(hosts),
        &[Code::InvalidAddress, Code::InvalidSeq],
        &["etcd_seq is 1 on 10.0.0.1 and b", "10.0.0.1 and b would both listen on https://10.0.0.1:2379"],
    );
}

#[test]
fn members_need_addresses_and_ports_that_they_can_use() {
    let hosts = inventory(&[
        ("a", json!({ "etcd_seq": 1, "etcd_address": "some where" })),
        ("b", json!({ "etcd_seq": 2, "etcd_address": "127.0.0.1" })),
        ("10.0.0.3", json!({ "etcd_seq": 3, "etcd_port": 2380 })),
    ]);
    refused(
        run(hosts),
        &[Code::InvalidAddress],
        &[
            "a has no usable address (\"some where\" is not an IP address)",
            "the address of b is 127.0.0.1, which other members cannot reach",
            "etcd_port and etcd_peer_port of 10.0.0.3 are both 2380",
        ],
    );
}

#[test]
fn unknown_keys_are_refused_before_any_change() {
    let extra =
        json!({ "quota-backend-byte": 1, "peer-transport-security": { "cert": "x" }, "snapshot-count": "many" });
    let hosts = inventory(&[
        (HOSTS[0], json!({ "etcd_seq": 1, "etcd_config_extra": extra })),
        (HOSTS[1], json!({ "etcd_seq": 2 })),
    ]);
    refused(
        run(hosts),
        &[Code::InvalidConfig],
        &[
            "etcd_config_extra of 10.0.0.1: quota-backend-byte is unknown",
            "did you mean quota-backend-bytes?",
            "peer-transport-security.cert is unknown",
            "snapshot-count",
        ],
    );
}

/// An inventory of three hosts with these secrets on each, and the arguments of role etcd.
fn with_secrets(secrets: &Value) -> Value {
    let mut inventory = three();
    for host in HOSTS {
        inventory["secrets"][host] = json!({});
        for (name, value) in secrets.as_object().unwrap() {
            let hex: String = value.to_string().bytes().map(|byte| format!("{byte:02x}")).collect();
            inventory["secrets"][host][name] = hex.into();
        }
    }
    inventory["configures"] = true.into();
    inventory
}

#[test]
fn lists_are_checked_before_any_change() {
    let mut inventory = with_secrets(&json!({ "etcd_users": {} }));
    inventory["hosts"][HOSTS[0]]["etcd_roles"] = json!("all");
    refused(
        run(inventory),
        &[Code::InvalidAccounts, Code::InvalidVariable],
        &["etcd_roles of 10.0.0.1 is not a list", "etcd_users of 10.0.0.1, 10.0.0.2, 10.0.0.3 is not a list"],
    );
}

#[test]
fn unusable_passwords_are_refused_and_never_shown() {
    let long = "long".repeat(32);
    let secrets = json!({
        "etcd_root_password": "Secret.1\n",
        "etcd_root_password_previous": long,
        "etcd_users": [{ "name": "app", "password": long }, { "name": "ops", "password": " Secret.2" }, { "name": "ok", "password": "Secret.3" }],
    });
    let result = run(with_secrets(&secrets));
    let msg = result.as_ref().unwrap_err().msg.clone();
    assert!(!msg.contains("Secret.") && !msg.contains("longlong") && !msg.contains("user ok"), "{msg}");
    refused(
        result,
        &[Code::InvalidAccounts, Code::InvalidPassword],
        &[
            "4 problems: ",
            "etcd_root_password of 10.0.0.1, 10.0.0.2, 10.0.0.3 ends with a newline",
            "etcd_root_password_previous of 10.0.0.1, 10.0.0.2, 10.0.0.3 has 128 bytes",
            "the password of etcd_users[0] (app) has 128 bytes in UTF-8, and etcd takes 72",
            "the password of etcd_users[1] (ops) has white space at its beginning",
        ],
    );
    // For a removal or a backup, they are only warnings.
    let mut other = with_secrets(&secrets);
    other["configures"] = false.into();
    assert_eq!(run(other).unwrap().warnings.len(), 4);
}

#[test]
fn variables_that_cannot_be_rendered_are_reported_once() {
    let marker = |reason: &str, template: Option<&str>| json!({ "unreadable": reason, "template": template });
    let facts = "{{ ansible_facts['ens192'].ipv4.address }}";
    let mut inventory = with_secrets(&json!({ "etcd_root_password": marker("no vault secrets found", None) }));
    for host in &HOSTS[..2] {
        inventory["hosts"][host]["etcd_address"] = marker("no attribute 'ens192'", Some(facts));
    }
    inventory["hosts"][HOSTS[2]]["etcd_timeout"] = marker("'patience' is undefined", Some("{{ patience }}"));
    refused(
        run(inventory),
        &[Code::UnrenderedVariable],
        &[
            "3 problems: ",
            "etcd_address, {{ ansible_facts['ens192'].ipv4.address }}, of 10.0.0.1, 10.0.0.2 cannot be rendered: no attribute 'ens192'; facts exist only for hosts that can be reached",
            "etcd_timeout, {{ patience }}, of 10.0.0.3 cannot be rendered: 'patience' is undefined",
            "etcd_root_password of 10.0.0.1, 10.0.0.2, 10.0.0.3 cannot be rendered: no vault secrets found",
        ],
    );
}

#[test]
fn etcd_config_extra_can_set_the_token() {
    let with = |token: &str| {
        inventory(&[(HOSTS[0], json!({ "etcd_seq": 1, "etcd_config_extra": { "initial-cluster-token": token } }))])
    };
    assert_eq!(run(with("blue")).unwrap().values["clusters"]["etcd"]["token"], "blue");
}

#[test]
fn a_password_that_is_part_of_names_is_refused() {
    let with = |password: &str| run(with_secrets(&json!({ "etcd_root_password": password })));
    for common in ["etcd", "10.0.0.2", "/usr/bin", ""] {
        refused(with(common), &[Code::CommonPassword], &[]);
    }
    assert!(with("Etcd.Root").is_ok());
    // Also the path of a snapshot, which a later task reads.
    let mut named = with_secrets(&json!({ "etcd_root_password": "backups" }));
    named["file"] = json!({ "named": "/srv/backups/it.db", "hosts": HOSTS, "directory": "/" });
    refused(run(named), &[Code::CommonPassword], &[]);
}

#[test]
fn an_even_number_of_members_and_the_public_password_are_warnings() {
    let mut hosts = inventory(&[("10.0.0.1", json!({"etcd_seq": 1})), ("::2", json!({"etcd_seq": 2}))]);
    let public = &with_secrets(&json!({ "etcd_root_password": "Etcd.Root" }))["secrets"][HOSTS[0]];
    hosts["secrets"] = json!({ "10.0.0.1": public, "::2": public });
    let outcome = run(hosts).unwrap();
    assert_eq!(outcome.warnings.len(), 2);
    assert_eq!(outcome.values["hosts"]["::2"]["client_url"], "https://[::2]:2379");
}

#[test]
fn some_settings_must_be_the_same_on_all_members() {
    for (variable, value) in [
        ("etcd_heartbeat_interval", json!(200)),
        ("etcd_election_timeout", json!(5000)),
        ("etcd_config_extra", json!({ "initial-cluster-token": "other" })),
    ] {
        let mut inventory = three();
        inventory["hosts"][HOSTS[1]][variable] = value;
        refused(run(inventory), &[Code::SettingsDiffer], &["in cluster etcd: all members need the same"]);
    }
}

#[test]
fn facts_are_gathered_only_for_a_variable_that_may_need_them() {
    let with = |reason: &str| {
        let mut inventory = three();
        inventory["gathers"] = json!(true);
        inventory["hosts"][HOSTS[0]]["etcd_address"] = json!({ "unreadable": reason, "template": "{{ own }}" });
        run(inventory)
    };

    let asked = with("'ansible_default_ipv4' is undefined").unwrap();
    assert_eq!(asked.values["unresolved"], json!({ "facts": true, "hosts": HOSTS[..3], "names": [] }));
    refused(with("'own' is undefined"), &[Code::UnrenderedVariable], &["'own' is undefined"]);
}
