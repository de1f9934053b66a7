//! Tests of the module on the data of real etcd servers.

use etcd_errors::{ErrorKind, Failure};
use etcd_facts::Outcome;
use etcd_modules::EtcdData;
use etcd_testbed::{Cluster, Member, Options, Version};
use serde_json::{Value, json};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Calls the module with the options.
fn run(options: &Value) -> Result<Outcome, Failure> {
    crate::module::run::<EtcdData>(options.clone())
}

/// Calls the module in check mode, for real, and again. The first call must predict the second and write nothing, and
/// the third must change nothing.
#[track_caller]
fn run_thrice(options: &Value) -> Outcome {
    let mut checked = options.clone();
    checked["_ansible_check_mode"] = json!(true);
    let before = tree(Path::new(options["data_dir"].as_str().unwrap()));
    let predicted = run(&checked).unwrap();
    assert_eq!(tree(Path::new(options["data_dir"].as_str().unwrap())), before, "check mode wrote");
    let done = run(options).unwrap();
    assert_eq!((&predicted.diff, predicted.changed, &predicted.warnings), (&done.diff, done.changed, &done.warnings));
    let again = run(options).unwrap();
    assert!(!again.changed && again.diff.is_empty(), "{again:?}");
    assert_eq!(again.values["data"]["state"], "absent");
    done
}

/// All paths below the directory, with their sizes.
fn tree(directory: &Path) -> Vec<(PathBuf, u64)> {
    let Ok(entries) = fs::read_dir(directory) else { return Vec::new() };
    let mut found = Vec::new();
    for entry in entries {
        let entry = entry.unwrap();
        let metadata = entry.metadata().unwrap();
        found.push((entry.path(), if metadata.is_dir() { 0 } else { metadata.len() }));
        if metadata.is_dir() {
            found.extend(tree(&entry.path()));
        }
    }
    found.sort();
    found
}

fn options(member: &Member, changes: &Value) -> Value {
    let mut options = json!({ "data_dir": member.data_dir(), "unit": "quorum-etcd-testbed", "state": "absent" });
    options.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    options
}

/// The IDs of a member and of its cluster, as etcdctl reports them.
fn ids(cluster: &Cluster) -> (String, String) {
    let status: Value = serde_json::from_str(&cluster.etcdctl(&["endpoint", "status", "--write-out", "json"])).unwrap();
    let header = &status[0]["Status"]["header"];
    let id = |name: &str| format!("{:x}", header[name].as_u64().unwrap());
    (id("member_id"), id("cluster_id"))
}

#[track_caller]
fn refused(options: &Value, parts: &[&str]) {
    let directory = PathBuf::from(options["data_dir"].as_str().unwrap());
    let before = tree(&directory);
    let failure = run(options).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Conflict, "{failure}");
    for part in parts {
        assert!(failure.msg.contains(part), "{part:?} is not in: {failure}");
    }
    assert_eq!(tree(&directory), before, "it changed something");
}

#[test]
fn data_in_use_is_refused_with_the_name_of_the_process_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let cluster = Cluster::start(version, 1, Options::default());
        let member = cluster.member(0);
        let user = format!("it is in use by etcd (process {})", member.pid().unwrap());
        for state in ["absent", "renamed"] {
            for force in [false, true] {
                let options = options(member, &json!({ "state": state, "force": force }));
                // Does not compare the files, because their sizes change while etcd runs.
                let failure = run(&options).unwrap_err();
                assert!(failure.msg.contains(&user), "{version:?}: {failure}");
                // An earlier task may stop it.
                let mut preview = options.clone();
                preview["_ansible_check_mode"] = json!(true);
                let outcome = run(&preview).unwrap();
                assert!(outcome.warnings[0].ends_with("a real run would fail here"), "{:?}", outcome.warnings);
                preview["predicted"] = json!([{ "actions": ["disable", "stop"] }]);
                assert_eq!(run(&preview).unwrap().warnings, Vec::<String>::new());
            }
        }
        cluster.etcdctl(&["put", "key", "value"]);
        member.restart();
        assert!(cluster.etcdctl(&["get", "key"]).contains("value"), "{version:?}");
    }
}

#[test]
fn data_of_another_member_or_cluster_is_refused() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, Options::default());
        let (member_id, cluster_id) = ids(&cluster);
        cluster.member(0).stop();
        let named = format!("it holds data of member {member_id}, not of member abc");
        let given = json!({ "member_id": "abc", "force": true });
        refused(&options(cluster.member(0), &given), &[&named]);
        let named = format!("it holds data of cluster {cluster_id}, not of cluster abc");
        refused(&options(cluster.member(0), &json!({ "cluster_id": "abc", "member_id": member_id })), &[&named]);
        cluster.member(0).start();
    }
}

#[test]
fn a_member_starts_empty_after_its_data_is_removed() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, Options::default());
        let (member_id, cluster_id) = ids(&cluster);
        cluster.etcdctl(&["put", "key", "value"]);
        cluster.member(0).stop();
        let given = json!({ "member_id": member_id, "cluster_id": cluster_id });
        let outcome = run_thrice(&options(cluster.member(0), &given));
        let wanted = json!({
            "state": "removed", "member_id": member_id, "cluster_id": cluster_id, "moved_to": null, "wal_moved_to": null,
        });
        assert_eq!(outcome.values["data"], wanted);
        assert!(outcome.diff[0].before.contains(&member_id) && outcome.diff[0].after.is_empty());
        assert!(!cluster.member(0).data_dir().exists());
        cluster.member(0).start();
        assert!(!cluster.etcdctl(&["get", "key"]).contains("value"), "{version:?}");
    }
}

#[test]
fn renamed_data_is_complete() {
    for version in Version::tested(&[Version::Debian]) {
        let cluster = Cluster::start(version, 1, Options::default());
        let (member_id, _) = ids(&cluster);
        cluster.etcdctl(&["put", "key", "value"]);
        cluster.member(0).stop();
        let data_dir = cluster.member(0).data_dir();
        let outcome = run_thrice(&options(cluster.member(0), &json!({ "state": "renamed" })));
        let moved_to = outcome.values["data"]["moved_to"].as_str().unwrap();
        assert!(moved_to.starts_with(&format!("{}.{member_id}.2", data_dir.display())), "{moved_to}");
        assert!(!data_dir.exists());
        fs::rename(moved_to, &data_dir).unwrap();
        cluster.member(0).start();
        assert!(cluster.etcdctl(&["get", "key"]).contains("value"), "{version:?}");
    }
}

#[test]
fn a_separate_wal_directory_is_handled_too_by_version() {
    for (version, state) in Version::ALL.into_iter().flat_map(|version| [(version, "absent"), (version, "renamed")]) {
        let elsewhere = tempfile::tempdir().unwrap();
        let wal = elsewhere.path().join("wal");
        let config = vec![("wal-dir", format!("{wal:?}"))];
        let cluster = Cluster::start(version, 1, Options { config, ..Options::default() });
        cluster.etcdctl(&["put", "key", "value"]);
        cluster.member(0).stop();
        refused(
            &options(cluster.member(0), &json!({})),
            &["the owner of its data is unknown", "wal-dir in etcd_config_extra"],
        );
        let outcome = run_thrice(&options(cluster.member(0), &json!({ "wal_dir": wal, "state": state })));
        assert!(!cluster.member(0).data_dir().exists() && !wal.exists(), "{version:?}");
        let data = &outcome.values["data"];
        if state == "renamed" {
            fs::rename(data["moved_to"].as_str().unwrap(), cluster.member(0).data_dir()).unwrap();
            fs::rename(data["wal_moved_to"].as_str().unwrap(), &wal).unwrap();
            cluster.member(0).start();
            assert!(cluster.etcdctl(&["get", "key"]).contains("value"), "{version:?}");
        } else {
            assert_eq!(fs::read_dir(elsewhere.path()).unwrap().count(), 0);
        }
    }
}

/// A separate file system, which is unmounted when dropped.
struct Mount(PathBuf);

impl Mount {
    fn new(path: &Path) -> Self {
        fs::create_dir_all(path).unwrap();
        etcd_testbed::require_root();
        let status = Command::new("mount").args(["-t", "tmpfs", "-o", "size=200m", "tmpfs"]).arg(path).status();
        assert!(status.unwrap().success(), "this test mounts a file system: run it as root");
        Self(path.to_owned())
    }
}

impl Drop for Mount {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("-l").arg(&self.0).status();
    }
}

#[test]
fn a_mount_point_is_emptied_and_kept() {
    for state in ["absent", "renamed"] {
        let cluster = Cluster::start(Version::Debian, 1, Options { only: Some(0), ..Options::default() });
        let data_dir = cluster.member(0).data_dir();
        let _mount = Mount::new(&data_dir);
        fs::create_dir(data_dir.join("lost+found")).unwrap();
        cluster.member(0).start();
        cluster.etcdctl(&["put", "key", "value"]);
        cluster.member(0).stop();
        let outcome = run_thrice(&options(cluster.member(0), &json!({ "state": state })));
        assert_eq!(outcome.warnings, Vec::<String>::new());
        if state == "renamed" {
            let moved_to = outcome.values["data"]["moved_to"].as_str().unwrap();
            assert!(moved_to.starts_with(&format!("{}/member.", data_dir.display())), "{moved_to}");
            fs::rename(moved_to, data_dir.join("member")).unwrap();
            cluster.member(0).start();
            assert!(cluster.etcdctl(&["get", "key"]).contains("value"));
            cluster.member(0).stop();
        } else {
            assert_eq!(tree(&data_dir), [(data_dir.join("lost+found"), 0)]);
        }
    }
}

#[test]
fn other_files_are_kept_with_a_warning() {
    for state in ["absent", "renamed"] {
        let cluster = Cluster::start(Version::Debian, 1, Options::default());
        cluster.member(0).stop();
        let data_dir = cluster.member(0).data_dir();
        fs::write(data_dir.join("notes"), "mine").unwrap();
        let outcome = run_thrice(&options(cluster.member(0), &json!({ "state": state })));
        let wanted =
            format!("{} is kept, because it holds other files than this member's data: notes", data_dir.display());
        assert_eq!(outcome.warnings, [wanted]);
        assert_eq!(fs::read_to_string(data_dir.join("notes")).unwrap(), "mine");
        assert!(!data_dir.join("member").exists());
    }
}

#[test]
fn an_interrupted_removal_is_finished() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    cluster.member(0).stop();
    let data_dir = cluster.member(0).data_dir();
    fs::rename(data_dir.join("member"), data_dir.join("member.removed.20260101T000000Z")).unwrap();
    let outcome = run_thrice(&options(cluster.member(0), &json!({ "member_id": "abc" })));
    assert!(outcome.changed && !data_dir.exists());
}

#[test]
fn without_data_only_an_empty_directory_is_removed() {
    let cluster = Cluster::start(Version::Debian, 1, Options { only: Some(0), ..Options::default() });
    let member = cluster.member(0);
    assert!(!run(&options(member, &json!({}))).unwrap().changed);
    fs::create_dir(member.data_dir()).unwrap();
    let outcome = run_thrice(&options(member, &json!({ "member_id": "abc" })));
    assert!(outcome.changed && !member.data_dir().exists());
    assert_eq!(outcome.values["data"]["member_id"], Value::Null);
}

#[test]
fn an_invalid_id_is_refused() {
    let cluster = Cluster::start(Version::Debian, 1, Options { only: Some(0), ..Options::default() });
    let failure = run(&options(cluster.member(0), &json!({ "member_id": "etcd-1" }))).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::InvalidOption);
    let wanted = "member_id must be a hexadecimal ID such as 8e9e05c52164694d, got \"etcd-1\"";
    assert_eq!(failure.msg, wanted);
}

/// A restore may still run after its playbook was interrupted. It would replace the data later, even if that is now in
/// the desired state.
#[test]
fn data_is_refused_while_a_restore_is_running() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let member = cluster.member(0);
    let (member_id, _) = ids(&cluster);
    member.stop();
    let changes = json!({ "state": "restored", "member_id": member_id, "rename_time": "20260102T030405Z" });
    let (back, gone) = (options(member, &changes), options(member, &json!({ "state": "renamed" })));
    assert!(!run(&back).unwrap().changed);
    let place = member.data_dir().with_file_name(".data.quorum-restore-1-0");
    fs::create_dir(&place).unwrap();
    // The directory of a restore that has ended.
    assert!(!run(&back).unwrap().changed);
    let lock = fs::File::open(&place).unwrap();
    lock.lock().unwrap();
    let who = format!("(process {})", std::process::id());
    for given in [&back, &gone] {
        refused(given, &["a restore into it is still running in ", &who, "then run the same command again"]);
        let mut checked = given.clone();
        checked["_ansible_check_mode"] = json!(true);
        let warning = run(&checked).unwrap().warnings.join("");
        assert!(warning.contains("is still running") && warning.ends_with("a real run would fail here"), "{warning}");
    }
    drop(lock);
    assert!(!run(&back).unwrap().changed);
}
