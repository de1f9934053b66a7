//! Disks, releases and certificates with which a new cluster would lose data, or let others in.

use crate::run::Run;
use crate::verdict::Verdict;
use crate::{FIRST, SECOND};
use etcd_advice::Code;
use serde_json::{Value, json};
use test_case::test_case;

/// The second host has this directory on a file system of this type.
fn in_memory(situation: &str, directory: &str, kind: &str) -> Run {
    Run::on(situation).edit(|host, facts| {
        if host == SECOND {
            facts["host"]["paths"]["in_memory"] = json!([[directory, kind]]);
        }
    })
}

#[test]
fn a_new_member_keeps_no_data_in_memory() {
    let data = in_memory("fresh", "/data/etcd", "tmpfs");
    data.converge().refused(&[Code::DataInMemory], &["/data/etcd on 192.0.2.12", "type tmpfs", "etcd_data: "]);
    in_memory("fresh", "/wal/etcd", "ramfs").converge().refused(&[Code::DataInMemory], &["type ramfs", "wal-dir: "]);
}

#[test]
fn a_member_with_data_in_memory_stays_but_is_not_created_again() {
    let run = in_memory("healthy", "/data/etcd", "tmpfs");
    run.converge().accepted();
    run.force("in_use").remove().accepted();
    run.set(json!({ "etcd_clean": true })).converge().refused(&[Code::DataInMemory], &["/data/etcd on 192.0.2.12"]);
}

/// All hosts have this release in place of the recorded one.
fn with_release(situation: &str, release: &str) -> Run {
    Run::on(situation).edit(|_, facts| {
        *facts = serde_json::from_str(&facts.to_string().replace("3.5.16", release)).unwrap();
    })
}

#[test]
fn no_cluster_is_created_with_a_release_that_loses_data() {
    let archive =
        json!({ "etcd_install_method": "archive", "etcd_archive": "https://example.com/etcd-v{version}.tar.gz" });
    let cause = "with etcd 3.5.2, which can leave members with different data";
    let installed = with_release("fresh", "3.5.2");
    installed.force("release").converge().refused(&[Code::DefectiveRelease], &[cause, "-e etcd_version=3.5.23"]);
    installed.set(archive.clone()).set(json!({ "etcd_version": "3.5.23" })).converge().accepted();

    let requested = Run::on("fresh").set(archive).set(json!({ "etcd_version": "3.5.2" }));
    requested.converge().refused(&[Code::DefectiveRelease], &[cause]);
}

#[test_case("fresh", "3.4.23", json!({}); "Debian 12")]
#[test_case("fresh", "3.5.16", json!({ "etcd_version": "3.5" }); "Debian 13")]
#[test_case("healthy", "3.5.2", json!({}); "a cluster that exists")]
fn other_releases_and_existing_clusters_are_accepted(situation: &str, release: &str, variables: Value) {
    with_release(situation, release).set(variables).converge().accepted();
}

fn with_own_certificates(situation: &str) -> Run {
    Run::on(situation).set(json!({
        "etcd_cert_method": "files", "etcd_cert_remote_src": true,
        "etcd_cert_file": "/pki/etcd.crt", "etcd_key_file": "/pki/etcd.key", "etcd_ca_file": "/pki/ca.crt",
    }))
}

#[test_case("fresh", json!({}); "a new cluster")]
#[test_case("healthy", json!({}); "a cluster that exists")]
#[test_case("fresh", json!({ "etcd_peer_cert_file": "/pki/peer.crt", "etcd_peer_key_file": "/pki/peer.key" }); "other files of the same CA")]
fn own_certificates_need_a_name_for_peers(situation: &str, variables: Value) {
    let refused = with_own_certificates(situation).set(variables).converge();
    refused.refused(&[Code::OpenPeerPort], &[FIRST, "allowed-cn: [", "allowed-hostname: []"]);
}

#[test_case(json!({ "etcd_config_extra": { "peer-transport-security": { "allowed-cn": ["etcd"] } } }); "a name")]
#[test_case(json!({ "etcd_config_extra": { "peer-transport-security": { "allowed-hostname": [] } } }); "any name")]
#[test_case(json!({ "etcd_peer_cert_file": "/p.crt", "etcd_peer_key_file": "/p.key", "etcd_peer_ca_file": "/peers.crt" }); "another CA")]
fn the_inventory_may_say_which_peers_pass(variables: Value) {
    with_own_certificates("fresh").set(variables).converge().accepted();
}
