//! Mount points, links, separate logs and owners.

use super::{identity, options, restore, single, tree, with};
use crate::etcd_snapshot::interrupted::command;
use crate::etcd_snapshot::run;
use etcd_local::datadir::{DataDir, observe};
use etcd_testbed::{Cluster, Tmpfs, Version};
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown, symlink};
use std::path::{Path, PathBuf};

/// Starts the member, which must serve the saved data, with its log in this directory.
#[track_caller]
fn serves(cluster: &Cluster, wal: Option<&Path>) {
    let member = cluster.member(0);
    if let Some(wal) = wal {
        member.configure("wal-dir", &format!("{wal:?}"));
    }
    member.start();
    assert!(cluster.etcdctl(&["get", "key"]).contains("value"));
    cluster.etcdctl(&["put", "key", "another"]);
    member.stop();
}

/// Restores twice with different tokens, first without and then with existing data.
#[track_caller]
fn twice(cluster: &Cluster, options: &Value, wal: Option<&Path>) -> [Value; 2] {
    [1, 2].map(|round| {
        let mut options = with(options, &json!({ "initial_cluster_token": format!("round-{round}") }));
        if let Some(wal) = wal {
            options["wal_dir"] = json!(wal);
        }
        let done = restore(&options);
        assert_eq!(done["restored"]["aside"].is_null(), round == 1);
        serves(cluster, wal);
        assert!(identity(&cluster.member(0).data_dir(), wal).had_leader);
        done
    })
}

fn aside(done: &Value, name: &str) -> PathBuf {
    PathBuf::from(done["restored"][name].as_str().unwrap_or_else(|| panic!("{}", done["restored"])))
}

#[test]
fn owner_and_permissions_are_kept_or_set() {
    etcd_testbed::require_root();
    let (file, cluster) = single(Version::Debian);
    let data_dir = cluster.member(0).data_dir();
    let options = options(&cluster, cluster.member(0), &file);
    // The role creates the directory before the restore.
    fs::create_dir(&data_dir).unwrap();
    fs::set_permissions(&data_dir, fs::Permissions::from_mode(0o750)).unwrap();
    chown(&data_dir, Some(12345), Some(12346)).unwrap();
    twice(&cluster, &options, None);
    let attributes = |path: &Path| {
        let found = path.metadata().unwrap();
        (found.uid(), found.gid(), found.mode() & 0o7777)
    };
    assert_eq!(attributes(&data_dir), (12345, 12346, 0o750));
    // The restored files have the owner of the directory. The test's etcd runs as root, so new log files have not.
    let snap = tree(&data_dir.join("member/snap"));
    assert!(snap.iter().all(|(_, owner, ..)| *owner == (12345, 12346)), "{snap:?}");
    let owned = with(&options, &json!({ "initial_cluster_token": "owned", "owner": "54321", "group": "root" }));
    restore(&owned);
    assert_eq!(attributes(&data_dir), (54321, 0, 0o750));
    assert!(tree(&data_dir).iter().all(|(_, owner, ..)| *owner == (54321, 0)));
    // The same if the directory has other files.
    fs::write(data_dir.join("notes"), "mine").unwrap();
    let owned = with(&owned, &json!({ "initial_cluster_token": "owned-again", "owner": "12345" }));
    let done = restore(&owned);
    assert_eq!(attributes(&data_dir), (12345, 0, 0o750));
    assert!(aside(&done, "aside").starts_with(&data_dir));
    assert_eq!(fs::read_to_string(data_dir.join("notes")).unwrap(), "mine");
    serves(&cluster, None);
}

#[test]
fn in_a_mount_point_only_the_member_directory_is_replaced() {
    let (file, cluster) = single(Version::Debian);
    let data_dir = cluster.member(0).data_dir();
    fs::create_dir(&data_dir).unwrap();
    let _mount = Tmpfs::mount(&data_dir, "600m");
    fs::create_dir(data_dir.join("lost+found")).unwrap();
    let [_, done] = twice(&cluster, &options(&cluster, cluster.member(0), &file), None);
    let aside = aside(&done, "aside");
    assert!(aside.starts_with(&data_dir) && aside.join("snap/db").exists(), "{}", aside.display());
    let names: Vec<String> = crate::etcd_snapshot::names(&data_dir);
    let aside = aside.file_name().unwrap().to_str().unwrap();
    assert_eq!(names, ["lost+found", "member", aside]);
}

#[test]
fn a_symbolic_link_is_followed_and_kept() {
    let (file, cluster) = single(Version::Debian);
    let disk = cluster.directory().join("disk/etcd");
    fs::create_dir_all(&disk).unwrap();
    symlink(&disk, cluster.member(0).data_dir()).unwrap();
    let [_, done] = twice(&cluster, &options(&cluster, cluster.member(0), &file), None);
    assert!(aside(&done, "aside").starts_with(&disk));
    assert!(cluster.member(0).data_dir().is_symlink());
}

#[test]
fn a_separate_log_is_restored_to_its_own_directory_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let (file, cluster) = single(version);
        // The parent directory does not exist yet.
        let wal = cluster.directory().join("log/etcd");
        let [_, done] = twice(&cluster, &options(&cluster, cluster.member(0), &file), Some(&wal));
        assert!(aside(&done, "wal_aside").parent() == wal.parent(), "{done}");
        assert!(!cluster.member(0).data_dir().join("member/wal").exists());
        assert_eq!(crate::etcd_snapshot::names(&cluster.directory().join("log")).len(), 2);
    }
}

#[test]
fn a_separate_log_can_be_on_a_mount_point() {
    let (file, cluster) = single(Version::Debian);
    let wal = cluster.directory().join("log");
    fs::create_dir(&wal).unwrap();
    let _mount = Tmpfs::mount(&wal, "600m");
    chown(&wal, Some(12345), Some(12346)).unwrap();
    let [_, done] = twice(&cluster, &options(&cluster, cluster.member(0), &file), Some(&wal));
    assert!(aside(&done, "wal_aside").starts_with(&wal));
    assert_eq!(wal.metadata().unwrap().uid(), 12345);
}

#[test]
fn a_log_below_the_data_directory_is_restored_with_it() {
    for stays in [false, true] {
        let (file, cluster) = single(Version::Debian);
        let data_dir = cluster.member(0).data_dir();
        let wal = data_dir.join("logs/wal");
        if stays {
            fs::create_dir(&data_dir).unwrap();
            fs::write(data_dir.join("notes"), "mine").unwrap();
        }
        let [_, done] = twice(&cluster, &options(&cluster, cluster.member(0), &file), Some(&wal));
        let aside = aside(&done, "aside");
        assert_eq!(aside.starts_with(&data_dir), stays, "{}", aside.display());
        assert_eq!(done["restored"]["wal_aside"].is_null(), !stays, "{}", done["restored"]);
        assert_eq!(data_dir.join("notes").exists(), stays);
    }
    let (file, cluster) = single(Version::Debian);
    let member = cluster.member(0).data_dir().join("member");
    let options = options(&cluster, cluster.member(0), &file);
    let failure = run(&with(&options, &json!({ "wal_dir": member.join("log") }))).unwrap_err();
    assert!(failure.msg.contains("wal_dir must not be in ") && failure.msg.ends_with("; nothing was restored"));
    twice(&cluster, &options, Some(&member.join("wal")));
}

#[test]
fn the_tool_of_the_installed_etcd_is_found_by_version() {
    for version in [Version::V3_4, Version::V3_7] {
        let (file, cluster) = single(version);
        let mut options = options(&cluster, cluster.member(0), &file);
        options.as_object_mut().unwrap().remove("tool");
        let bin = cluster.directory().join("bin");
        fs::create_dir(&bin).unwrap();
        symlink(version.executable("etcd"), bin.join("etcd")).unwrap();
        // The tool next to `binary` takes precedence over one in the search path.
        let named = with(&options, &json!({ "binary": bin.join("etcd"), "_ansible_check_mode": true }));
        let other = Version::V3_5.executable("etcd").parent().unwrap().to_owned();
        let output = command(&named).env("QUORUM_ETCD_PATH", &other).output().unwrap();
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        let tool = version.executable(if version == Version::V3_4 { "etcdctl" } else { "etcdutl" });
        let tool = tool.canonicalize().unwrap();
        assert!(said.contains(&format!("by {tool:?}")), "{said}");
        // Environment variables of etcdctl have no effect.
        let output = command(&options).env("QUORUM_ETCD_PATH", &bin).env("ETCDCTL_API", "2").output().unwrap();
        assert!(output.status.success(), "{version:?} {}", String::from_utf8_lossy(&output.stderr));
        serves(&cluster, None);
    }
}

/// The next run completes a restore that was interrupted after any step.
#[test]
fn an_interrupted_restore_is_completed_after_any_step() {
    etcd_testbed::require_root();
    let (file, cluster) = single(Version::Debian);
    let data_dir = cluster.member(0).data_dir();
    let wal = cluster.directory().join("log");
    let at = |name: &str| cluster.directory().join("etcd-1").join(name);
    let options = with(&options(&cluster, cluster.member(0), &file), &json!({ "wal_dir": wal }));
    restore(&options);
    serves(&cluster, Some(&wal));
    let again = with(&options, &json!({ "initial_cluster_token": "again" }));
    // Interrupted after the old data was renamed. The temporary directory is left, with the owner of the old data.
    fs::rename(&data_dir, at("data.a.20260101T000000Z")).unwrap();
    fs::rename(&wal, at("log.a.20260101T000000Z")).unwrap();
    let left = at(".data.quorum-restore-1-0/new/member/snap");
    fs::create_dir_all(&left).unwrap();
    fs::write(left.join("db"), "half").unwrap();
    chown(at(".data.quorum-restore-1-0/new"), Some(12345), Some(12346)).unwrap();
    assert_eq!(observe(&data_dir, Some(&wal)), DataDir::Absent);
    let done = restore(&again);
    assert_eq!(done["restored"]["aside"], Value::Null);
    assert!(tree(&data_dir).iter().all(|(_, owner, ..)| *owner == (12345, 12346)));
    assert_eq!(wal.metadata().unwrap().uid(), 12345);
    // Interrupted between the data and its log.
    fs::rename(&wal, at("lost")).unwrap();
    let done = restore(&again);
    assert!(aside(&done, "aside").to_string_lossy().contains("data.unknown.2"), "{done}");
    // Interrupted at the end: only the temporary directories are left.
    fs::create_dir_all(&left).unwrap();
    fs::create_dir_all(cluster.directory().join(".log.quorum-restore-1-0")).unwrap();
    assert_eq!(run(&again).unwrap()["changed"], false);
    assert!(!crate::etcd_snapshot::names(&at(".")).iter().any(|name| name.contains("quorum")));
    assert!(!crate::etcd_snapshot::names(cluster.directory()).iter().any(|name| name.contains("quorum")));
    serves(&cluster, Some(&wal));
}
