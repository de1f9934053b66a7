//! Files of others, directories on the way or changed in the inventory, and what hardened hosts forbid.

use crate::run::Run;
use crate::verdict::{Verdict, says};
use crate::{FIRST, SECOND};
use etcd_errors::Code;
use serde_json::{Value, json};

/// The second host has these findings of one kind.
fn with(run: &Run, kind: &str, found: &Value) -> Run {
    run.edit(|host, facts| {
        if host == SECOND {
            facts["host"]["paths"] = json!({ "foreign": [], "closed": [], "exposed": [] });
            facts["host"]["paths"][kind] = found.clone();
        }
    })
}

fn foreign(situation: &str, part: &str, path: &str, found: &str) -> Run {
    with(&Run::on(situation), "foreign", &json!([[part, { "path": path, "found": found }]]))
}

fn obstructed(situation: &str, kind: &str, part: &str, path: &str) -> Run {
    with(
        &Run::on(situation),
        kind,
        &json!([[part, { "path": path, "uid": 105, "mode": 0o750, "to": format!("{path}/x") }]]),
    )
}

fn from_archive(run: &Run) -> Run {
    let archive = "https://example.com/etcd-v{version}.tar.gz";
    run.set(json!({ "etcd_install_method": "archive", "etcd_archive": archive, "etcd_version": "3.5.36" }))
}

#[test]
fn a_unit_of_others_stops_only_the_run_that_would_replace_it() {
    let run = foreign("healthy", "backup", "/etc/systemd/system/etcd-backup.timer", "file");
    run.backup().refused(
        &[Code::ForeignFile],
        &[
            "192.0.2.12 has /etc/systemd/system/etcd-backup.timer, and quorum.etcd has not written it",
            "-e etcd_force=overwrite",
        ],
    );
    run.force("overwrite").backup().accepted();
    run.converge().accepted();
    run.force("in_use").remove().accepted();
}

#[test]
fn the_files_of_a_member_are_checked_before_it_is_created_or_removed() {
    let run = foreign("fresh", "environment", "/etc/profile.d/etcdctl.sh", "file");
    run.converge().refused(&[Code::ForeignFile], &["/etc/profile.d/etcdctl.sh"]);
    assert_eq!(run.force("overwrite").converge().accepted()["hosts"][SECOND]["foreign_files"], "backup");
    let run = foreign("healthy", "unit", "/etc/systemd/system/etcd.service", "file");
    run.force("in_use").remove().refused(&[Code::ForeignFile], &["/etc/systemd/system/etcd.service"]);
}

#[test]
fn another_release_replaces_only_the_executables_of_the_member() {
    let path = "/usr/local/bin/etcdctl";
    let beside = |run: Run| run.edit(|_, facts| facts["binary"] = json!("/usr/local/bin/etcd"));
    from_archive(&foreign("fresh", "release", path, "file")).converge().refused(&[Code::ForeignFile], &[path]);
    from_archive(&foreign("healthy", "release", path, "program")).upgrade().refused(&[Code::ForeignFile], &[path]);
    from_archive(&beside(foreign("healthy", "release", path, "file"))).upgrade().refused(&[Code::ForeignFile], &[path]);
    from_archive(&beside(foreign("healthy", "release", path, "program"))).upgrade().accepted();
}

#[test]
fn programs_of_root_are_not_installed_where_another_user_can_change_them() {
    let run = obstructed("healthy", "exposed", "release", "/opt/etcd");
    let remedy = "chown root:root /opt/etcd && chmod 755 /opt/etcd";
    from_archive(&run)
        .upgrade()
        .refused(&[Code::ExposedProgram], &["/opt/etcd on 192.0.2.12 (owner 105, mode 0750)", remedy]);
    run.backup().accepted();
    let installed = run.edit(|_, facts| facts["binary"] = json!("/usr/local/bin/etcd"));
    says(&installed.converge().accepted()["warnings"], &[remedy]);
    let run = obstructed("healthy", "exposed", "program", "/usr/local/bin");
    run.backup().refused(&[Code::ExposedProgram], &["/usr/local/bin on 192.0.2.12"]);
}

#[test]
fn no_member_starts_or_stops_behind_a_closed_directory() {
    let run = obstructed("healthy", "closed", "unit", "/data");
    let fresh = obstructed("fresh", "closed", "unit", "/data");
    for result in
        [fresh.converge(), run.converge(), from_archive(&run).upgrade(), run.force("in_use").maintain("etcd_stop")]
    {
        result.refused(&[Code::ClosedDirectory], &["user etcd cannot enter /data on 192.0.2.12", "chmod a+x /data"]);
    }
}

#[test]
fn another_data_directory_is_a_changed_setting() {
    let run = Run::on("healthy").set(json!({ "etcd_data": "/srv/etcd" })).limit(&[FIRST]).edit(|_, facts| {
        facts["data"]["state"] = json!("absent");
        facts["data"]["member_id"] = Value::Null;
        facts["host"]["processes"]["known"][0]["place"] = json!("elsewhere");
    });
    let stopped = run.edit(|_, facts| facts["host"]["processes"]["known"] = json!([]));
    for run in [run, stopped] {
        run.converge().refused(&[Code::DirectoryChanged], &[
            "etcd_data of 192.0.2.11 has changed from /data/etcd to /srv/etcd",
            "systemctl stop etcd && install -d /srv/etcd && mv -T /data/etcd/member /srv/etcd/member; then ./etcd.yml -l 192.0.2.11",
        ]);
    }
}

/// A ufw with these open ports, and these rules of earlier runs.
fn ufw(open: &Value, marked: &Value) -> Value {
    let zone = json!({ "name": null, "addresses": [], "open": open, "rules": marked });
    json!({ "kind": "ufw", "default": zone, "bound": [], "marked": marked })
}

#[test]
fn a_closed_port_is_named_or_opened() {
    let firewall = ufw(&json!([[22, 22], [2380, 2380]]), &json!([]));
    let [fresh, healthy] =
        ["fresh", "healthy"].map(|name| Run::on(name).edit(|_, facts| facts["host"]["firewall"] = firewall.clone()));
    let parts = ["ufw on 192.0.2.12 closes port 2379 for clients:", "-e etcd_firewall=true", "ufw allow 2379/tcp"];
    fresh.converge().refused(&[Code::PortClosed], &parts);
    says(&healthy.converge().accepted()["warnings"], &parts);
    let plan = fresh.set(json!({ "etcd_firewall": true })).converge().accepted();
    let peers = ["192.0.2.11", "192.0.2.13"];
    assert_eq!(
        plan["firewalls"][1],
        json!({ "host": SECOND, "state": "present", "address": SECOND, "client_port": 2379, "peer_port": 2380, "peers": peers })
    );
    assert!(plan["steps"].as_array().unwrap().iter().any(|step| step["name"] == "open_firewall"), "{plan}");
}

#[test]
fn the_rule_for_a_former_member_is_removed() {
    let rules =
        ["192.0.2.11", "192.0.2.12", "192.0.2.13", "192.0.2.14"].map(|peer| json!({ "port": 2380, "source": peer }));
    let marked = json!([&rules[..], &[json!({ "port": 2379, "source": null })]].concat());
    let run = Run::on("healthy").edit(|_, facts| facts["host"]["firewall"] = ufw(&json!([[2379, 2380]]), &marked));
    assert_eq!(run.converge().accepted()["firewalls"], json!([]));
    let plan = run.set(json!({ "etcd_firewall": true })).converge().accepted();
    let states = Vec::from_iter(plan["firewalls"].as_array().unwrap().iter().map(|change| &change["state"]));
    assert_eq!(states, ["pruned"; 3]);
}

#[test]
fn no_member_restarts_if_fapolicyd_would_stop_it() {
    let untrusted = json!({ "paths": [["unit", "/usr/local/bin/quorum-etcd"]], "in_sandbox": false });
    let run = Run::on("healthy").edit(|_, facts| facts["host"]["untrusted"] = untrusted.clone());
    run.converge().accepted();
    run.set(json!({ "etcd_sandbox": false }))
        .converge()
        .refused(&[Code::UntrustedProgram], &["'allow perm=execute all : path=/usr/local/bin/quorum-etcd' >>"]);
}

#[test]
fn no_restore_begins_if_fapolicyd_denies_its_tools() {
    let untrusted = json!({ "paths": [["unit", "/opt/etcd/3.6.17/etcd"]], "in_sandbox": false });
    let run = Run::on("healthy").edit(|_, facts| facts["host"]["untrusted"] = untrusted.clone());
    run.converge().accepted();
    run.restore("good").refused(&[Code::UntrustedProgram], &["'allow perm=execute all : dir=/opt/etcd/' >>"]);
}
