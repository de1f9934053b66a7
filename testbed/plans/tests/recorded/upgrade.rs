//! Upgrades of a healthy cluster that are refused before the first member stops.

use crate::run::Run;
use crate::verdict::Verdict;
use crate::{FIRST, THIRD};
use etcd_errors::Code;
use etcd_plans::{acts, wave_count};
use serde_json::json;
use std::fs;

/// A run that asks for this version. The plan reads only the names of the archives.
fn to(version: &str) -> Run {
    let run = Run::on("healthy");
    for release in ["3.5.35", "3.6.3", "3.6.16"] {
        fs::write(run.path(&format!("etcd-v{release}.tar.gz")), "").unwrap();
    }
    let archive = run.path("etcd-v{version}.tar.gz");
    run.set(json!({ "etcd_version": version, "etcd_install_method": "archive", "etcd_archive": archive }))
}

#[test]
fn a_healthy_cluster_is_upgraded_one_member_at_a_time() {
    assert_eq!(wave_count(&to("3.5").upgrade().accepted()), 3);
}

#[test]
fn a_missing_etcdutl_comes_from_an_archive_of_the_present_series() {
    let run = to("3.6").edit(|host, facts| {
        *facts = serde_json::from_str(&facts.to_string().replace("3.5.16", "3.5.34")).unwrap();
        facts["lacks_etcdutl"] = json!(host == THIRD);
    });
    let plan = run.upgrade().accepted();
    let mut steps = plan["steps"].as_array().unwrap().iter();
    assert_eq!(steps.find(|step| step["name"] == "install_tools").unwrap()["hosts"], json!([THIRD]));
    assert!(steps.any(|step| step["name"] == "snapshot"));
    assert_eq!((&plan["hosts"][THIRD]["tools"], &plan["hosts"][FIRST]["tools"]), (&json!("3.5.35"), &json!(null)));
    let one = run.set(json!({ "etcd_archive": run.path("etcd-v3.6.16.tar.gz") }));
    one.upgrade().refused(&[Code::ArchiveNeeded], &["192.0.2.13 has no etcdutl", "write {version}"]);
    let packages = run.set(json!({ "etcd_install_method": "package", "etcd_archive": "" }));
    packages.upgrade().refused(&[Code::ArchiveNeeded], &["upgrades need release archives"]);
    fs::remove_file(run.path("etcd-v3.5.35.tar.gz")).unwrap();
    run.upgrade().refused(&[Code::ArchiveNeeded], &["before it leaves etcd 3.5.34", "put it next to"]);
}

#[test]
fn an_upgrade_waits_until_applications_know_two_members() {
    let consumers = json!([{ "name": "app", "endpoints": { "path": "/etc/app/etcd.env" } }]);
    let plan = to("3.5").set(json!({ "etcd_consumers": consumers })).upgrade().accepted();
    let steps = crate::steps::in_role("etcd_upgrade", &plan["steps"], FIRST);
    assert!(steps.ends_with(&["await_consumers", "upgrade"]), "{steps:?}");
}

#[test]
fn several_steps_need_etcd_upgrade_path() {
    let run = to("3.6");
    run.upgrade().refused(
        &[Code::SeveralSteps],
        &["cluster etcd has etcd 3.5.16, and does not get 3.6.", "upgrade to 3.5.", "-e etcd_upgrade_path=true"],
    );
    assert_eq!(run.set(json!({ "etcd_upgrade_path": true })).upgrade().accepted()["again"], true);
}

#[test]
fn a_release_that_is_known_to_fail_needs_force() {
    let run = to("3.6.3").set(json!({ "etcd_upgrade_path": true }));
    run.upgrade()
        .refused(&[Code::DefectiveRelease], &["would get etcd 3.6.3, which may not start", "-e etcd_force=release"]);
    assert!(acts(&run.force("release").upgrade().accepted()));
}

#[test]
fn packages_are_not_upgraded() {
    Run::on("healthy").set(json!({ "etcd_version": "3.5.35" })).upgrade().refused(
        &[Code::ArchiveNeeded],
        &["etcd_install_method of cluster etcd is package", "-e etcd_install_method=archive"],
    );
}

#[test]
fn an_upgrade_needs_all_hosts_of_the_cluster() {
    let run = to("3.5");
    run.limit(&[FIRST]).upgrade().refused(
        &[Code::PartialUpgrade],
        &["of cluster etcd are not in this run, and all its members are upgraded together", "-l etcd"],
    );
    run.without_ssh(THIRD)
        .upgrade()
        .refused(&[Code::PartialUpgrade], &["192.0.2.13 cannot be reached over SSH", "bring it back"]);
}
