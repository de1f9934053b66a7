//! Disks, releases and certificates with which a new cluster would lose data, or let others in.

use crate::run::{Run, call};
use crate::verdict::{Verdict, says};
use crate::{FIRST, HOSTS, SECOND};
use etcd_errors::Code;
use etcd_modules::EtcdCert;
use serde_json::{Value, json};
use std::fs;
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

#[test_case("fresh", "release with -e etcd_version=3.5.23"; "a new cluster")]
#[test_case("healthy", "./etcd-upgrade.yml -l etcd -e etcd_version=3.5.23"; "a cluster that exists")]
fn a_release_that_checks_no_peer_names_needs_consent(situation: &str, remedy: &str) {
    let run = with_release(situation, "3.5.14");
    run.converge().refused(&[Code::OpenPeerPort], &["etcd 3.5.14 cannot check", remedy, "allowed-hostname: []"]);
    run.set(json!({ "etcd_config_extra": { "peer-transport-security": { "allowed-hostname": [] } } }))
        .converge()
        .accepted();
}

/// A run with this inventory, whose hosts are in this network.
fn of_inventory(run: &Run, file: &str, network: &str) -> Run {
    let run = run.set(json!({ "etcd_root_password": "Of.The.Inventory" })).with(json!({ "inventory_sources": [file] }));
    let machine = |host: &str| json!({ "ansible_host": host.replace("192.0.2", network), "etcd_address": host });
    HOSTS.iter().fold(run, |run, host| run.set_on(host, machine(host))).begin()
}

#[test]
fn two_inventories_do_not_share_a_name_and_a_ca() {
    let project = Run::on("fresh");
    let staging = of_inventory(&project, "/project/staging.yml", "198.51.100");
    let production = of_inventory(&project, "/project/production.yml", "203.0.113");
    staging.converge().accepted();

    let (note, own_dir) = (project.path("ca/.etcd.cluster"), project.path("other"));
    let parts = [
        "198.51.100.11",
        "inventory project/staging.yml",
        "etcd_pki_dir: \"{{ inventory_dir }}/",
        &format!("rm {}", note.display()),
    ];
    production.converge().refused(&[Code::OpenPeerPort], &parts);
    says(&production.with(json!({ "role": "etcd_backup" })).inventory().accepted()["warnings"], &parts);
    production.set(json!({ "etcd_pki_dir": own_dir })).converge().accepted();

    // The inventory is renamed, and later gets new hosts after the loss of a site.
    of_inventory(&project, "/project/test.yml", "198.51.100").converge().accepted();
    let moved = of_inventory(&project, "/project/test.yml", "198.18.0");
    moved.converge().accepted();

    moved.limit(&[FIRST]).with(json!({ "removes": true })).inventory().accepted();
    production.converge().refused(&[Code::OpenPeerPort], &["198.18.0.11"]);
    moved.with(json!({ "removes": true })).inventory().accepted();
    production.converge().accepted();
}

#[test]
fn a_new_ca_notes_its_first_cluster() {
    let project = Run::on("fresh");
    fs::remove_dir_all(project.path("ca")).unwrap();
    let staging = of_inventory(&project, "/project/staging.yml", "198.51.100");
    let inventory = staging.with(json!({ "configures": true })).inventory().accepted();
    assert!(!project.path("ca").exists());

    let options =
        json!({ "state": "authority", "ca_dirs": inventory["missing_authorities"], "claims": inventory["claims"] });
    call::<EtcdCert>(options).accepted();
    of_inventory(&project, "/project/production.yml", "203.0.113").converge().refused(&[Code::OpenPeerPort], &[]);
}
