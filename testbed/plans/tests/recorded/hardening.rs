//! TLS and authentication that a cluster gets, or would lose; the rotation of its CA.

use crate::run::Run;
use crate::steps::of;
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND, THIRD};
use etcd_errors::Code;
use serde_json::{Value, json};
use test_case::test_case;

/// A healthy cluster, with http in place of https.
pub(crate) fn plain() -> Run {
    Run::on("healthy").edit(|_, facts| {
        *facts = serde_json::from_str(
            &facts.to_string().replace("https://", "http://").replace("\"quorum-peer-etcd\"}", "null}"),
        )
        .unwrap();
        facts["certificate"].take();
        facts["certificate_request"] = json!({ "needed": true, "error": null });
    })
}

#[test]
fn a_new_cluster_without_tls_and_authentication() {
    let plan = Run::on("fresh").set(json!({ "etcd_tls": false, "etcd_authentication": false })).converge().accepted();
    says(&plan["warnings"], &["cluster etcd has no TLS", "cluster etcd has no authentication"]);
    let steps = of(&plan["steps"], FIRST).join(" ");
    assert!(steps.contains("start") && !steps.contains("certificate") && !steps.contains("authenticate"), "{steps}");
}

#[test_case(true, true, true => true)]
#[test_case(false, true, true => false)]
#[test_case(true, false, true => false)]
#[test_case(true, true, false => false)]
fn a_setting_that_breaks_gateway_clients_causes_a_warning(
    reads_names: bool,
    authenticates: bool,
    gateway: bool,
) -> bool {
    let extra =
        json!({ "client-transport-security": { "client-cert-auth": reads_names }, "enable-grpc-gateway": gateway });
    let run = Run::on("fresh").set(json!({ "etcd_authentication": authenticates, "etcd_config_extra": extra }));
    run.converge().accepted()["warnings"].to_string().contains("rejects gateway requests whose certificate has a CN")
}

#[test]
fn no_variable_weakens_a_cluster() {
    let run = Run::on("healthy");
    run.set(json!({ "etcd_tls": false })).converge().refused(&[Code::Weakens], &["remove etcd_tls from the inventory"]);
    let both = run.set(json!({ "etcd_plain_clients": true }));
    both.converge().refused(&[Code::Weakens], &["serve only TLS", "-e etcd_force=weaken"]);
    both.force("weaken").converge().accepted();
    let logins = json!({ "known": { "enabled": true, "accepted": true, "has_root": true, "empty_password": [] } });
    let open = run.set(json!({ "etcd_authentication": false })).edit(|_, facts| facts["logins"] = logins.clone());
    open.converge().refused(&[Code::Weakens], &["etcdctl auth disable"]);
}

fn joining() -> Run {
    Run::on("new_host").limit(&[THIRD]).set(json!({ "etcd_init": "existing" }))
}

#[test_case(json!({ "client-transport-security": { "client-cert-auth": true } }), json!({}), "lack client-cert-auth"; "clients")]
#[test_case(json!({}), json!({ "peer-transport-security": { "client-cert-auth": false } }), "client-cert-auth for peers"; "peers")]
#[test_case(json!({}), json!({ "client-transport-security": { "trusted-ca-file": null } }), "without a certificate"; "no CA")]
#[test_case(json!({ "tls-min-version": "TLS1.3" }), json!({}), "accept TLS 1.2"; "TLS versions")]
#[test_case(json!({ "listen-metrics-urls": "http://127.0.0.1:2381" }), json!({ "listen-metrics-urls": "http://0.0.0.0:2381" }), "its metrics"; "metrics")]
fn a_new_member_is_no_more_open_than_the_others(others: Value, own: Value, effect: &str) {
    let run = joining().set(json!({ "etcd_config_extra": others }));
    run.converge().accepted();
    let run = run.set_on(THIRD, json!({ "etcd_config_extra": own }));
    run.converge().refused(&[Code::Weakens], &["192.0.2.13 would", effect, "-e etcd_force=weaken"]);
    run.force("weaken").converge().accepted();
}

/// Adoption used to write `etcd_plain_clients` for such members.
#[test]
fn http_on_loopback_opens_no_new_member() {
    let run = [FIRST, SECOND].into_iter().fold(joining(), |run, host| {
        let urls = format!("http://127.0.0.1:2379,https://{host}:2379");
        run.set_on(host, json!({ "etcd_config_extra": { "listen-client-urls": urls } }))
    });
    run.set(json!({ "etcd_plain_clients": true }))
        .converge()
        .refused(&[Code::Weakens], &["serve clients with http at its address", "remove etcd_plain_clients"]);
    run.converge().accepted();
}

#[test]
fn members_outside_of_the_run_count_as_they_are_configured() {
    let run = joining().edit(|_, facts| {
        if let Some(configured) = facts["host"]["configured"].get_mut("known").filter(|known| known.is_object()) {
            configured["openings"] = json!([]);
        }
    });
    run.converge().refused(&[Code::Weakens], &["accept TLS 1.2"]);
}

#[test]
fn a_move_to_tls_begins_with_certificates_alone() {
    plain().converge().refused(&[Code::PlainHttp], &["set etcd_tls: false", "set etcd_plain_clients: true"]);
    plain().set(json!({ "etcd_tls": false })).converge().accepted();
    let run = plain().set(json!({ "etcd_plain_clients": true }));
    let first = run.converge().accepted();
    assert_eq!(first["steps"], json!([{ "name": "next_round", "hosts": [] }]));
    assert_eq!(first["next_round"]["plain_peers"], json!(HOSTS));
    let second = run.with(json!({ "plain_peers": HOSTS })).converge().accepted();
    assert_eq!(of(&second["steps"], FIRST), ["request_certificate", "install_certificate"]);
    assert_eq!(second["next_round"]["plain_peers"], json!(HOSTS));
}

#[test]
fn a_database_that_still_has_http_is_no_unfinished_move() {
    let run = Run::on("healthy").edit(|_, facts| {
        facts["host"]["members"] =
            serde_json::from_str(&facts["host"]["members"].to_string().replace("https", "http")).unwrap();
    });
    assert_eq!(run.converge().accepted()["steps"], json!([]));
    assert!(
        run.set(json!({ "etcd_plain_clients": true })).force("weaken").converge().accepted()["next_round"].is_null()
    );
    run.set(json!({ "etcd_plain_clients": true })).force("weaken").tags(&["etcd_ca_rotate"]).converge().accepted();
}

#[test]
fn a_move_to_tls_needs_all_hosts() {
    let run = plain().set(json!({ "etcd_plain_clients": true })).limit(&[FIRST]);
    run.converge().refused(&[Code::MigrationIncomplete], &["left out by -l", "./etcd.yml -l etcd"]);
}

#[test]
fn authentication_does_not_lock_a_known_client_out() {
    let usage = Run::on("in_use").recording.result(FIRST, "usage")["etcd"]["cluster"]["usage"].take();
    let run = Run::on("healthy").edit(|_, facts| {
        facts["authentication_changes"] = json!(["enable authentication"]);
        facts["authentication_effects"]["enables"] = json!(true);
        if let Some(live) = facts["cluster"].as_object_mut() {
            live.extend([("auth".to_owned(), Value::from("off")), ("usage".to_owned(), usage.clone())]);
        }
    });
    run.converge().refused(
        &[Code::ClientsLockedOut],
        &["Patroni cluster pg-main in /service", "etcd_consumers", "-e etcd_force=in_use"],
    );
    run.force("in_use").converge().accepted();
    let with_user = |prefix: &str| {
        run.set(
            json!({ "etcd_consumers": [{ "name": "pg", "user": { "password": "Secret", "readwrite": [prefix] } }] }),
        )
    };
    with_user("/service/other/").converge().refused(&[Code::ClientsLockedOut], &["pg-main"]);
    let plan = with_user("/service/pg-main/").converge().accepted();
    assert_eq!(of(&plan["steps"], FIRST)[..2], ["prepare_consumers", "authenticate"]);
}

#[test]
fn a_rotation_needs_all_hosts_and_our_ca() {
    let run = Run::on("healthy").tags(&["etcd_ca_rotate"]);
    run.limit(&[FIRST])
        .converge()
        .refused(&[Code::RotationUnsafe], &["leaves out 192.0.2.12", "./etcd.yml -t etcd_ca_rotate"]);
    let command =
        json!({ "etcd_cert_method": "command", "etcd_cert_command": "sign", "etcd_ca_file": run.path("ca/ca.crt") });
    run.set(command).converge().refused(&[Code::RotationUnsafe], &["with both CAs in etcd_ca_file"]);
    let plan = run.converge().accepted();
    assert_eq!((of(&plan["steps"], FIRST), &plan["next_round"]["number"]), (vec!["rotate_ca"], &json!(1)));
}

#[test]
fn a_rotation_spares_the_clients_of_a_former_installer() {
    // The CA of the recordings is not one that the collection has created.
    let run = Run::on("healthy").tags(&["etcd_ca_rotate"]);
    let warnings = run.converge().accepted()["warnings"].to_string();
    assert!(warnings.contains("need new ones after the rotation"), "{warnings}");

    let adopted = run.edit(|host, facts| facts["host"]["taken_over"] = json!(host == FIRST));
    adopted.converge().refused(&[Code::RotationUnsafe], &["the CA of its former installer", "-e etcd_force=in_use"]);
    assert_eq!(of(&adopted.force("in_use").converge().accepted()["steps"], FIRST), ["rotate_ca"]);
}

#[test]
fn a_method_needs_its_variables() {
    let run = Run::on("fresh").set(json!({ "etcd_cert_method": "files", "etcd_key_file": "/none/key" }));
    run.converge().refused(&[Code::InvalidVariable], &["set etcd_cert_file and etcd_ca_file too"]);
    let run = run.set(json!({ "etcd_cert_file": "/none/crt", "etcd_ca_file": "/none/ca" }));
    run.converge().refused(&[Code::CertificateFailed], &["etcd_cert_file of 192.0.2.11", "cannot read /none/crt"]);
}
