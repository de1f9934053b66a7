//! Inventories as people type them: other notations, no values, and settings without an effect.

use crate::FIRST;
use crate::run::Run;
use crate::verdict::{Verdict, says};
use etcd_errors::Code;
use etcd_variables::{Read, read_as};
use serde_json::{Value, json};
use test_case::test_case;

/// What the inventory gives the tasks, without the variables themselves.
fn derived(run: &Run) -> Value {
    let mut result = run.inventory().accepted();
    result["hosts"].as_object_mut().unwrap().values_mut().for_each(|host| drop(host["parsed"].take()));
    result
}

#[test_case("etcd_version", json!("v3.5.16"), json!("3.5.16"))]
#[test_case("etcd_quota_backend_bytes", json!("4GB"), json!(4u64 << 30))]
#[test_case("etcd_election_timeout", json!("2s"), json!(2000))]
#[test_case("etcd_cert_validity", json!("2y"), json!(730))]
#[test_case("etcd_cert_names", json!("a.example,b.example"), json!(["a.example", "b.example"]))]
#[test_case("etcd_config_extra", json!(r#"{"enable-pprof": true}"#), json!({"enable-pprof": true}))]
#[test_case("etcd_consumers", json!(r#"[{"name": "a", "user": {"password": "pw.12345"}}]"#), json!([{"name": "a", "user": {"password": "pw.12345"}}]))]
fn another_notation_gives_the_same_result(name: &str, typed: Value, plain: Value) {
    let run = Run::on("fresh");
    assert_eq!(derived(&run.set(json!({ name: typed }))), derived(&run.set(json!({ name: plain }))));
}

#[test]
fn every_variable_without_a_value_has_its_default() {
    let run = Run::on("fresh");
    let expected = derived(&run);
    for variable in read_as(&[Read::Role, Read::Host, Read::Play, Read::Secret]) {
        let name = variable.name;
        if run.hosts[FIRST].get(name).is_none() {
            assert_eq!(derived(&run.set(json!({ name: null }))), expected, "{name}");
        }
    }
}

#[test_case(json!({"etcd_users": [{"name": "app", "password": "secret123", "role": ["x"]}]}), "etcd_users[0].role is unknown, did you mean roles?"; "an unknown key")]
#[test_case(json!({"etcd_users": ["app:secret123"]}), "etcd_users element 0 must be a dict"; "a string")]
#[test_case(json!({"etcd_users": [{"password": "secret123"}]}), "etcd_users[0].name is required"; "no name")]
#[test_case(json!({"etcd_users": [{"name": "root", "password": "secret123"}]}), "etcd_users[0] is root"; "root")]
#[test_case(json!({"etcd_roles": [{"name": "a", "permissions": [{"permission": "rw", "key": "/a"}]}]}), "etcd_roles[0].permissions[0].permission must be one of"; "a permission")]
fn users_and_roles_are_checked_before_any_host(variables: Value, message: &str) {
    let refusal = Run::on("fresh")
        .set(variables)
        .converge()
        .refused(&[Code::InvalidAccounts], &[message, "Nothing was changed on any host"]);
    assert!(!refusal.contains("secret123"), "{refusal}");
}

#[test_case(json!({"name": "app", "password": "secret123", "roles": ["x"]}), "the role x, which does not exist: add it to etcd_roles"; "a missing role")]
#[test_case(json!({"name": "app"}), "user app does not exist yet: set password"; "no password")]
fn no_cluster_is_created_whose_authentication_would_stay_off(user: Value, message: &str) {
    let users = json!({ "etcd_users": [user] });
    Run::on("fresh").set(users.clone()).converge().refused(&[Code::IncompleteAccounts], &[message]);
    Run::on("healthy")
        .set(users.clone())
        .set(json!({ "etcd_clean": true }))
        .converge()
        .refused(&[Code::IncompleteAccounts], &[message]);
    // A running cluster may have them.
    Run::on("healthy").set(users).converge().accepted();
}

#[test]
fn users_that_only_the_play_sets_are_checked() {
    let digits: Vec<String> = r#"[{"nmae": "app"}]"#.bytes().map(|byte| format!("{byte:02x}")).collect();
    let run = Run::on("fresh").with(json!({ "play_secrets": { FIRST: { "etcd_users": digits.concat() } } }));
    run.converge().refused(&[Code::InvalidAccounts], &["etcd_users[0].nmae is unknown"]);
}

#[test_case(json!({"etcd_quota_backend_bytes": 8}); "the variable")]
#[test_case(json!({"etcd_config_extra": {"quota-backend-bytes": "8"}}); "the key")]
fn a_quota_without_its_unit(variables: Value) {
    Run::on("fresh")
        .set(variables)
        .converge()
        .refused(&[Code::QuotaTooSmall], &["is 8 bytes, so etcd would refuse every write", "as in 8GB"]);
    Run::on("fresh").set(json!({ "etcd_quota_backend_bytes": "8GB" })).converge().accepted();
}

#[test_case(json!({"etcd_data": "/srv/etcd  # fast disk"}), "including \"# fast disk\", because a line below [GROUP:vars]"; "a comment in a path")]
#[test_case(json!({"etcd_root_password": 342_391}), "is read as a number"; "an octal password")]
#[test_case(json!({"etcd_users": [{"name": "a", "password": true}]}), "the password in etcd_users[0] of"; "a boolean password")]
#[test_case(json!({"etcd_archive": "/srv/etcd.tgz"}), "has no effect, because etcd_install_method is not archive"; "an unused archive")]
#[test_case(json!({"etcd_targets_dir": "/srv/targets"}), "no hosts in the group infra"; "no monitoring hosts")]
#[test_case(json!({"etcd_config_extra": {"election-timeout": 2000}}), "has no effect, because etcd_config_extra has election-timeout"; "a key instead of its variable")]
fn what_works_differently_than_meant_is_a_warning(variables: Value, message: &str) {
    let result = Run::on("fresh").set(variables).inventory().accepted();
    says(&result["warnings"], &[message]);
    assert!(!result["warnings"].to_string().contains("342391"));
}
