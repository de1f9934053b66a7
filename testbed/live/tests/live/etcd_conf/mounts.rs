//! File systems that are full, read-only or mounted at a managed path.

use super::{me, names, options, run, run_thrice};
use etcd_errors::ErrorKind;
use serde_json::json;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

/// A separate file system, which is unmounted when dropped.
struct Mount(PathBuf);

impl Mount {
    fn new(path: &Path, size: &str) -> Self {
        fs::create_dir_all(path).unwrap();
        let status =
            Command::new("mount").args(["-t", "tmpfs", "-o", &format!("size={size}"), "tmpfs"]).arg(path).status();
        assert!(status.unwrap().success(), "this test mounts a file system: run it as root");
        Self(path.to_owned())
    }

    fn make_read_only(&self) {
        let status = Command::new("mount").args(["-o", "remount,ro"]).arg(&self.0).status().unwrap();
        assert!(status.success());
    }
}

impl Drop for Mount {
    fn drop(&mut self) {
        let _ = Command::new("umount").arg("-l").arg(&self.0).status();
    }
}

#[test]
fn a_full_disk_leaves_all_files_unchanged() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("small");
    let _mount = Mount::new(&path, "32k");
    let mut options = options(&path, "old secret");
    run(options.clone()).unwrap();
    let etc = path.join("etc");
    let before = (names(&etc), fs::read(etc.join("etcd.conf")).unwrap(), fs::read(etc.join("etcd.pass")).unwrap());
    options["config"]["log-level"] = json!("debug");
    options["files"][0]["content"] = json!("new secret");
    let (owner, group) = me();
    let big = json!({ "path": etc.join("big"), "content": "x".repeat(100_000), "owner": owner, "group": group });
    options["files"].as_array_mut().unwrap().push(big);
    let failure = run(options.clone()).unwrap_err();
    let wanted = format!(
        "cannot write {}: No space left on device (os error 28); nothing was changed; free space on that file system and \
         run again",
        etc.join("big").display()
    );
    assert_eq!((failure.msg, failure.kind), (wanted, ErrorKind::Io));
    let after = (names(&etc), fs::read(etc.join("etcd.conf")).unwrap(), fs::read(etc.join("etcd.pass")).unwrap());
    assert_eq!(before, after);

    options["files"][1]["content"] = json!("small");
    run_thrice(&options);
}

#[test]
fn a_read_only_file_system_is_reported() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("frozen");
    let mount = Mount::new(&path, "64k");
    run(options(&path, "old")).unwrap();
    mount.make_read_only();
    assert!(!run(options(&path, "old")).unwrap().changed);
    let failure = run(options(&path, "new")).unwrap_err().msg;
    let wanted = "Read-only file system (os error 30); nothing was changed; remount that file system read-write and run \
                  again";
    assert!(failure.ends_with(wanted), "{failure}");
}

#[test]
fn mount_points_and_links_to_directories_are_kept() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    let _mount = Mount::new(&path("disk"), "64k");
    fs::create_dir(path("real")).unwrap();
    symlink(path("real"), path("link")).unwrap();
    let gone = |name: &str| json!({ "path": path(name), "state": "absent" });
    let outcome = run(json!({ "directories": [gone("disk"), gone("link")] })).unwrap();
    assert!(!outcome.changed);
    let here = directory.path().display();
    let wanted = [
        format!("{here}/disk is not removed, because it is a mount point"),
        format!("{here}/link is not removed, because it is a symbolic link to {here}/real"),
    ];
    assert_eq!(outcome.warnings, wanted);
    assert_eq!(names(directory.path()), ["disk", "link", "real"]);
}
