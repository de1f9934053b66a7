//! Files that the collection has not written.

use crate::{checked, me, names, run};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::symlink;
use std::path::PathBuf;
use tempfile::TempDir;

const OURS: &str = "# Managed by quorum.etcd: the next run overwrites changes.\n";

/// A directory of units with a service of the user, and a timer that is a link.
fn units() -> (TempDir, PathBuf) {
    let root = tempfile::tempdir().unwrap();
    let units = root.path().join("etc/systemd/system");
    fs::create_dir_all(&units).unwrap();
    fs::write(units.join("etcd-backup.service"), "theirs").unwrap();
    symlink("/dev/null", units.join("etcd-backup.timer")).unwrap();
    (root, units)
}

fn options(units: &std::path::Path, state: &str, policy: &str) -> Value {
    let (owner, group) = me();
    let files = ["etcd-drill.service", "etcd-backup.service", "etcd-backup.timer"].map(
        |name| json!({ "path": units.join(name), "state": state, "content": OURS, "owner": owner, "group": group }),
    );
    json!({ "files": files, "foreign_files": policy })
}

#[test]
fn they_are_refused_before_anything_is_written() {
    let (_root, units) = units();
    let options = options(&units, "present", "refuse");
    for options in [checked(options.clone()), options] {
        let failure = run(options).unwrap_err();
        assert_eq!(failure.details["refusals"][0]["code"], "foreign_file");
        assert!(
            failure.msg.contains("etcd-backup.service, ") && failure.msg.contains("timer (a mask"),
            "{}",
            failure.msg
        );
    }
    assert_eq!(names(&units), ["etcd-backup.service", "etcd-backup.timer"]);
}

#[test]
fn they_are_replaced_on_request_and_kept() {
    let (_root, units) = units();
    let done = run(options(&units, "present", "backup")).unwrap();
    let [service, timer] = [1, 2].map(|index| done.values["files"][index]["backup"].as_str().unwrap());
    assert_eq!(fs::read_to_string(service).unwrap(), "theirs");
    assert_eq!(fs::read_link(timer).unwrap().to_str(), Some("/dev/null"));
    assert!(done.warnings[0].ends_with(service), "{:?}", done.warnings);
    assert_eq!(fs::read_to_string(units.join("etcd-backup.timer")).unwrap(), OURS);
    assert!(!run(options(&units, "present", "refuse")).unwrap().changed);
}

#[test]
fn a_removal_neither_deletes_nor_disables_them() {
    for policy in ["refuse", "keep", "backup"] {
        let (_root, units) = units();
        fs::write(units.join("etcd-drill.service"), OURS).unwrap();
        let mut options = options(&units, "absent", policy);
        options["units"] = json!(["etcd-backup.timer"]);
        let done = run(options).unwrap();
        assert_eq!((done.warnings.len(), &done.values["actions"]), (2, &json!([])));
        assert_eq!(names(&units), ["etcd-backup.service", "etcd-backup.timer"]);
    }
}

#[test]
fn settings_of_others_do_not_follow_the_members() {
    let root = tempfile::tempdir().unwrap();
    let path = root.path().join("etc/etcd/backup.json");
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(&path, r#"{"endpoints": []}"#).unwrap();
    let done = run(json!({ "files": [{ "path": path, "update": { "endpoints": ["a"] }, "create": false }] }));
    assert!(!done.unwrap().changed);
}

#[test]
fn metrics_of_others_are_not_left_for_a_job_to_overwrite() {
    let root = tempfile::tempdir().unwrap();
    let [theirs, ours, missing] = ["backup", "drill", "defrag"].map(|job| root.path().join(format!("etcd_{job}.prom")));
    fs::write(&theirs, "etcd_backup_last_run_success 1\n").unwrap();
    fs::write(&ours, "etcd_drill_last_run_success{cluster=\"a\",member=\"b\"} 1\n").unwrap();
    let options = |policy| json!({ "files": [], "reserved": [theirs, ours, missing], "foreign_files": policy });
    let failure = run(options("refuse")).unwrap_err();
    assert!(failure.msg.contains("etcd_backup.prom, and quorum.etcd has not written it"), "{}", failure.msg);
    let moved = run(options("backup")).unwrap();
    let copy = moved.warnings[0].rsplit(' ').next().unwrap();
    assert_eq!(fs::read_to_string(copy).unwrap(), "etcd_backup_last_run_success 1\n");
    assert!(!theirs.exists() && ours.exists());
    assert!(!run(options("refuse")).unwrap().changed);
}

#[test]
fn a_removal_deletes_the_link_to_a_renewed_key_and_not_the_key() {
    let (root, units) = units();
    let (link, key) = (root.path().join("etc/etcd/server.key"), root.path().join("renewed.key"));
    fs::create_dir_all(link.parent().unwrap()).unwrap();
    fs::write(&key, "theirs").unwrap();
    symlink(&key, &link).unwrap();
    let options = json!({ "files": [{ "path": link, "state": "absent" }], "foreign_files": "refuse" });
    assert!(!run(options.clone()).unwrap().changed, "no member of ours reads it");
    fs::write(units.join("etcd.service"), OURS).unwrap();
    assert_eq!(run(options).unwrap().warnings, [""; 0]);
    assert!(!link.is_symlink() && key.exists());
}
