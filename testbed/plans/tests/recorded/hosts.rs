//! Other etcd instances, drop-ins, disks and installations that keep a host from running its member.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND};
use etcd_errors::Code;
use serde_json::json;

#[test]
fn all_problems_of_all_hosts_are_reported_at_once() {
    // This run would only write files.
    let run = Run::on("foreign").set_on(FIRST, json!({ "etcd_address": "198.51.100.1" })).tags(&["etcd_conf"]);
    run.converge().refused(&[Code::AddressMissing, Code::DropIn, Code::ForeignInstance, Code::WalOnMountPoint], &[
        "etcd.service.d/own.conf on 192.0.2.11 changes how etcd runs (User=root)",
        "no interface of 192.0.2.11 has the address 198.51.100.1, so etcd cannot listen on it; it has 192.0.2.11",
        "192.0.2.12 runs another etcd instance: unit etcd.service, name etcd-2, data directory /var/lib/etcd/default",
        "(a member's data with 1 key)",
        "systemctl disable --now etcd",
        "192.0.2.13 runs another etcd instance: unit hand.service, name hand, data directory /var/lib/etcd/hand",
        "wal-dir of 192.0.2.13 is /wal, which is itself a mount point",
    ]);
}

#[test]
fn force_stops_another_instance_only_if_it_has_no_keys() {
    let cause = "192.0.2.12 runs another etcd instance";
    Run::on("foreign").force("foreign").converge().refused(
        &[Code::DataInMemory, Code::DropIn, Code::ForeignInstance, Code::WalOnMountPoint],
        &[cause, "snapshot save FILE"],
    );
    let run = Run::on("foreign_without_keys");
    run.converge().refused(&[Code::ForeignInstance], &[cause, "-e etcd_force=foreign"]);
    assert_eq!(run.force("foreign").converge().accepted()["hosts"][SECOND]["replaces"], json!(["etcd.service"]));
}

#[test]
fn a_recovery_refuses_another_instance() {
    Run::on("foreign").recover().refused(
        &[Code::DataInMemory, Code::DropIn, Code::ForeignInstance],
        &["192.0.2.12 runs another etcd instance"],
    );
}

#[test]
fn a_second_cluster_on_the_same_machines() {
    Run::on("second_cluster").converge().refused(
        &[Code::ForeignInstance, Code::SecondCluster],
        &["192.0.2.11 runs another etcd instance: unit etcd.service, name etcd-1, data directory /data/etcd"],
    );
    Run::on("second_cluster_stopped").tags(&["etcd_conf"]).converge().refused(
        &[Code::ForeignInstance, Code::FormerMember],
        &["another etcd instance is configured on 192.0.2.11: name etcd-1, data directory /data/etcd"],
    );
}

#[test]
fn one_machine_under_two_names_of_the_inventory() {
    let twin = json!({ "etcd_seq": 4, "ansible_host": FIRST, "etcd_port": 3379, "etcd_peer_port": 3380 });
    let mut run = Run::on("fresh").set_on("twin", twin).set(json!({ "etcd_election_timeout": 5000 }));
    let same = run.recording.results[FIRST].clone();
    run.recording.results.insert("twin".to_owned(), same);
    run.converge().refused(&[Code::SameMachine], &["192.0.2.11 and twin are the same machine", "correct ansible_host"]);
}

#[test]
fn a_cluster_that_uses_http() {
    let cause = "the members of cluster etcd on 192.0.2.11, 192.0.2.12, 192.0.2.13 use http (http://192.0.2.11:2380";
    Run::on("http")
        .converge()
        .refused(&[Code::PlainHttp], &[cause, "process", "have an inventory written", "./etcd-adopt.yml -l etcd"]);
    Run::on("http_stopped").recover().refused(&[Code::PlainHttp], &[cause]);
}

#[test]
fn a_login_without_root() {
    Run::on("without_root")
        .converge()
        .refused(&[Code::NotRoot], &["192.0.2.11 was inspected as user 1000", "run as root", "become: true"]);
}

#[test]
fn drop_ins_may_limit_memory_but_not_change_the_command() {
    let run = Run::on("drop_ins");
    run.converge().refused(
        &[Code::DropIn],
        &["etcd.service.d/own.conf on 192.0.2.12 changes how etcd runs (ExecStart=, ExecStart=/usr/bin/etcd)"],
    );
    let plan = run.limit(&[FIRST]).converge().accepted();
    says(
        &plan["warnings"],
        &["etcd.service on 192.0.2.11 has drop-ins, which stay in effect: /etc/systemd/system/etcd.service.d/own.conf"],
    );
}

#[test]
fn a_member_whose_files_are_beneath_a_mount() {
    Run::on("beneath_a_mount").converge().refused(
        &[Code::DiskNotMounted],
        &[
            "etcd on 192.0.2.13 (process",
            "uses files that are no longer in /data/etcd, because /data/etcd was mounted over them",
        ],
    );
}

#[test]
fn nothing_is_written_to_the_mount_point_of_a_missing_disk() {
    Run::on("disk_of_fstab_missing").tags(&["etcd_conf"]).converge().refused(
        &[Code::DiskNotMounted],
        &["/data/etcd of 192.0.2.13 should be mounted and is not", "mount /data/etcd"],
    );
}

#[test]
fn data_under_a_missing_mount_is_not_started_recovered_or_restored() {
    let run = Run::on("disk_missing");
    for result in [run.converge(), run.recover(), run.restore("good")] {
        result.refused(
            &[Code::DiskNotMounted],
            &["/data of 192.0.2.12 should be mounted and is not", "mount /data", "rm /etc/etcd/member.json"],
        );
    }
}

#[test]
fn an_old_etcd_is_refused_and_a_newer_one_is_a_warning() {
    let run = Run::on("other_versions");
    run.converge().refused(
        &[Code::VersionTooOld, Code::MixedPasswords],
        &["etcd 3.3.27 on 192.0.2.11 is too old: install 3.4 or newer first"],
    );
    let plan = run.limit(&[SECOND]).tags(&["etcd_assert"]).converge().accepted();
    says(&plan["warnings"], &["etcd 3.99.1 on 192.0.2.12 is newer than 3.7, the newest this release knows"]);
}

#[test]
fn no_etcd_and_no_installation_method() {
    Run::on("other_versions").set(json!({ "etcd_install_method": "none" })).converge().refused(
        &[Code::ExecutableMissing, Code::VersionTooOld, Code::MixedPasswords],
        &["192.0.2.13 has no etcd", "set etcd_install_method to package or archive"],
    );
}

#[test]
fn no_cluster_takes_the_place_of_a_stopped_member() {
    let parts = ["192.0.2.12 has an etcd member that is down: unit etcd.service", "/var/lib/etcd/default (1 key)"];
    let run = Run::on("foreign_stopped");
    for result in [run.converge(), run.force("foreign").converge(), run.recover()] {
        result.refused(&[Code::ForeignInstance], &parts);
    }

    let unused = run
        .edit(|_, facts| facts.pointer_mut("/host/stopped/0/keys/known").into_iter().for_each(|keys| *keys = 0.into()));
    unused.converge().accepted();
}

#[test]
fn no_member_starts_with_a_series_that_a_package_has_put_under_it() {
    let replaced = |situation| Run::on(situation).edit(|_, facts| facts["host"]["replaced_release"] = "3.4.23".into());
    replaced("member_down").converge().refused(&[Code::ReleaseChanged], &["install 3.4.23 there again"]);
    says(&replaced("healthy").converge().accepted()["warnings"], &["has been installed over that"]);

    let record = json!({ "cluster": "etcd", "phase": "restored", "token": "t", "cluster_id": "cc", "initial_cluster": "",
        "snapshot": "/b/x.db", "sha256": "00", "time": "T", "former": "member" });
    let restored = replaced("member_down").edit(|_, facts| facts["restore"] = record.clone());
    restored.converge().refused(&[Code::ReleaseChanged], &["install 3.4.23 there again"]);
}

#[test]
fn an_old_systemd_is_named() {
    let run = Run::on("fresh").edit(|_, facts| facts["host"]["old_systemd"] = 219.into());
    run.converge().refused(&[Code::NoSystemd], &["has systemd 219", "need 239"]);
}
