//! Tests of the module with release archives. Some hold real executables, the others scripts that report a version.

/// Archives.
mod archives;

use ansible_protocol::{Module, read_arguments};
use archives::{Content, pack, release, script};
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_modules::EtcdRelease;
use etcd_testbed::Version;
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use tempfile::TempDir;

/// A host whose releases and links are in a directory of their own.
struct Host {
    root: TempDir,
}

impl Host {
    fn new() -> Self {
        let root = tempfile::tempdir().unwrap();
        fs::create_dir(root.path().join("bin")).unwrap();
        Self { root }
    }

    fn path(&self, path: &str) -> PathBuf {
        self.root.path().join(path)
    }

    fn options(&self, changes: &Value) -> Value {
        let mut options = json!({
            "directory": self.path("opt/etcd"), "bin_dir": self.path("bin"), "binary": self.path("bin/etcd"),
            // Every machine has this user.
            "user": "root",
        });
        options.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
        options
    }

    fn run(&self, changes: &Value) -> Result<Outcome, Failure> {
        let options = self.options(changes);
        let arguments = read_arguments(&EtcdRelease::SPEC, options.as_object().cloned().unwrap()).0?;
        let params = serde_json::from_value(Value::Object(arguments.options)).unwrap();
        EtcdRelease::run(params, &arguments.context)
    }

    /// Calls the module in check mode, for real, and again. The first call must predict the second and write nothing,
    /// and the third must change nothing.
    #[track_caller]
    fn run_thrice(&self, changes: &Value) -> Value {
        let mut checked = changes.clone();
        checked["_ansible_check_mode"] = json!(true);
        let before = self.tree();
        let predicted = self.run(&checked).unwrap();
        assert_eq!(self.tree(), before, "check mode wrote");
        let done = self.run(changes).unwrap();
        assert_eq!((predicted.changed, &predicted.diff), (done.changed, &done.diff));
        assert_eq!(predicted.values, done.values);
        let again = self.run(changes).unwrap();
        assert!(!again.changed && again.diff.is_empty(), "{again:?}");
        assert_eq!(again.values["release"]["version"], done.values["release"]["version"]);
        Value::Object(done.values)
    }

    #[track_caller]
    fn refuses(&self, changes: &Value, part: &str) {
        let before = self.tree();
        let failure = self.run(changes).unwrap_err();
        assert!(failure.msg.contains(part), "{part:?} is not in: {failure}");
        assert_eq!(self.tree(), before, "it changed something");
    }

    /// All paths, with the targets of links.
    fn tree(&self) -> Vec<(PathBuf, Option<PathBuf>)> {
        let mut found = Vec::new();
        let mut directories = vec![self.root.path().to_owned()];
        while let Some(directory) = directories.pop() {
            for entry in fs::read_dir(directory).unwrap() {
                let path = entry.unwrap().path();
                if path.is_dir() && !path.is_symlink() {
                    directories.push(path.clone());
                }
                found.push((path.clone(), fs::read_link(path).ok()));
            }
        }
        found.sort();
        found
    }

    /// What the linked etcd reports.
    fn version(&self) -> String {
        let output = Command::new(self.path("bin/etcd")).arg("--version").output().unwrap();
        String::from_utf8(output.stdout).unwrap().lines().next().unwrap().replace("etcd Version: ", "")
    }
}

#[test]
fn real_releases_are_installed_kept_and_put_back_by_version() {
    let host = Host::new();
    let archive = host.path("etcd.tar.gz");
    let mut versions = Vec::new();
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        pack(&archive, "etcd-linux", &release(version));
        let done = host.run(&json!({ "archive": archive })).unwrap();
        assert_eq!(done.values["release"]["previous"], versions.last().cloned().map_or(Value::Null, Value::String));
        versions.push(host.version());
        assert_eq!(done.values["release"]["version"], json!(host.version()));
        assert!(host.version().starts_with(version.series()), "{}", host.version());
        let again = host.run(&json!({ "archive": archive })).unwrap();
        assert!(!again.changed, "{again:?}");
    }
    fs::remove_file(&archive).unwrap();
    let (old, new) = (versions.first().unwrap(), versions.last().unwrap());
    // The archive is no longer needed.
    assert!(!host.run(&json!({ "archive": archive, "version": new })).unwrap().changed);
    let back = host.run_thrice(&json!({ "version": old }));
    assert_eq!((&back["release"]["previous"], &host.version()), (&json!(new), old));
    let mode = host.path("opt/etcd/current/etcd").metadata().unwrap().permissions().mode();
    assert_eq!(mode & 0o7777, 0o755);
}

#[test]
fn files_of_earlier_installations_are_replaced() {
    let host = Host::new();
    fs::write(host.path("bin/etcd"), "old").unwrap();
    symlink("/nonexistent/etcdctl", host.path("bin/etcdctl")).unwrap();
    let archive = host.path("etcd.tar.gz");
    pack(&archive, "etcd-v3.6.14-linux-amd64", &script("3.6.14"));
    let done = host.run_thrice(&json!({ "archive": archive }));
    let replaced = format!("replace the file {} with a link to the current release", host.path("bin/etcd").display());
    assert!(done["actions"].as_array().unwrap().contains(&json!(replaced)), "{done}");
    assert_eq!(fs::read_link(host.path("bin/etcdctl")).unwrap(), host.path("opt/etcd/current/etcdctl"));
    assert_eq!(host.version(), "3.6.14");
    let mut copies: Vec<PathBuf> = fs::read_dir(host.path("bin")).unwrap().map(|entry| entry.unwrap().path()).collect();
    copies.retain(|path| path.to_string_lossy().ends_with('~'));
    copies.sort();
    assert_eq!(fs::read_to_string(&copies[0]).unwrap(), "old");
    assert_eq!(fs::read_link(&copies[1]).unwrap(), PathBuf::from("/nonexistent/etcdctl"));
}

#[test]
fn nothing_is_unpacked_where_another_user_could_change_it() {
    etcd_testbed::require_root();
    let host = Host::new();
    fs::create_dir_all(host.path("opt/etcd")).unwrap();
    std::os::unix::fs::chown(host.path("opt/etcd"), Some(65534), None).unwrap();
    let archive = host.path("etcd.tar.gz");
    pack(&archive, "etcd-v3.6.14-linux-amd64", &script("3.6.14"));
    let failure = host.run(&json!({ "archive": archive, "state": "staged" })).unwrap_err();
    assert_eq!(failure.details["refusals"][0]["code"], "exposed_program");
    assert_eq!(fs::read_dir(host.path("opt/etcd")).unwrap().count(), 0);
}

#[test]
fn a_staged_release_is_not_used_yet() {
    let host = Host::new();
    let (old, new) = (host.path("old.tar.gz"), host.path("new.tar.gz"));
    pack(&old, "etcd-v3.5.21-linux-amd64", &script("3.5.21"));
    pack(&new, "etcd-v3.6.14-linux-amd64", &script("3.6.14"));
    host.run_thrice(&json!({ "archive": old }));
    let staged = host.run_thrice(&json!({ "archive": new, "version": "3.6.14", "state": "staged" }));
    assert_eq!(staged["release"]["executables"]["etcd"], json!(host.path("opt/etcd/3.6.14/etcd")));
    assert_eq!(host.version(), "3.5.21");
    host.run_thrice(&json!({ "version": "3.6.14" }));
    assert_eq!(host.version(), "3.6.14");
}

#[test]
fn a_wrong_archive_changes_nothing() {
    let host = Host::new();
    let archive = host.path("etcd.tar.gz");
    let given = json!({ "archive": archive });
    host.refuses(&given, "cannot read the archive");
    pack(&archive, "etcd-v3.6.14-linux-amd64", &script("3.5.21"));
    let other = json!({ "archive": archive, "version": "3.6" });
    host.refuses(&other, "the archive has etcd 3.5.21, and etcd_version asks for 3.6");
    host.refuses(&json!({ "archive": archive, "sha256": "0".repeat(64) }), "has the SHA-256 ");

    let whole = fs::read(&archive).unwrap();
    fs::write(&archive, &whole[..whole.len() - 6]).unwrap();
    host.refuses(&given, "the archive is damaged");
    let mut changed = whole.clone();
    // Within the checksum of the content, behind which only its length follows.
    changed[whole.len() - 6] ^= 1;
    fs::write(&archive, changed).unwrap();
    host.refuses(&given, "the archive is damaged");
    fs::write(&archive, "<html>not found</html>").unwrap();
    host.refuses(&given, "the archive is damaged");

    pack(&archive, "etcd-v3.6.14-linux-amd64", &[("etcdctl".into(), Content::Text("#!/bin/sh\n".into()))]);
    host.refuses(&given, "the archive has no etcd in its top directory");
    pack(&archive, "etcd-v3.6.14-linux-amd64", &archives::for_another_machine());
    host.refuses(&given, "for riscv64, and this host is ");
}

#[test]
fn nothing_is_written_outside_of_the_directory() {
    let host = Host::new();
    let archive = host.path("etcd.tar.gz");
    let mut files = script("3.6.14");
    let text = || Content::Text("harm".into());
    for name in ["../../escaped", "/escaped", "../etcdutl", "deeper/etcdutl", "README.md"] {
        files.push((name.into(), text()));
    }
    files.push(("etcdutl".into(), Content::Link("/etc/passwd".into())));
    pack(&archive, "etcd-v3.6.14-linux-amd64", &files);
    let done = host.run_thrice(&json!({ "archive": archive, "version": "3.6.14", "state": "staged" }));
    assert_eq!(done["release"]["version"], "3.6.14");
    let found: Vec<PathBuf> = host.tree().into_iter().map(|(path, _)| path).collect();
    let release = ["3.6.14", "3.6.14/etcd", "3.6.14/etcdctl", "3.6.14/etcdutl"].map(|path| format!("opt/etcd/{path}"));
    let wanted = ["bin", "etcd.tar.gz", "opt", "opt/etcd"].into_iter().map(|path| host.path(path));
    assert_eq!(found, wanted.chain(release.iter().map(|path| host.path(path))).collect::<Vec<_>>());
    assert!(!fs::read_to_string(host.path("opt/etcd/3.6.14/etcdutl")).unwrap().contains("harm"));
}

#[test]
fn what_a_killed_run_has_left_is_removed() {
    let host = Host::new();
    let archive = host.path("etcd.tar.gz");
    pack(&archive, "etcd-v3.6.14-linux-amd64", &script("3.6.14"));
    let left = host.path("opt/etcd/.new.quorum-a1b2c3.tmp/new");
    fs::create_dir_all(&left).unwrap();
    fs::write(left.join("etcd"), "incomplete").unwrap();
    // An incomplete release, for example after a power failure.
    fs::create_dir(host.path("opt/etcd/3.6.14")).unwrap();
    host.run_thrice(&json!({ "archive": archive }));
    assert!(!left.exists());
    assert_eq!(host.version(), "3.6.14");
}

#[test]
fn only_an_unused_release_is_removed() {
    let host = Host::new();
    let archive = host.path("etcd.tar.gz");
    pack(&archive, "etcd-linux", &release(Version::Debian));
    host.run(&json!({ "archive": archive })).unwrap();
    let old = host.version();
    let absent = json!({ "state": "absent", "version": old });
    host.refuses(&absent, "it is the current release");

    // A proxy runs without data.
    let mut etcd = Command::new(host.path("bin/etcd"))
        .args(["gateway", "start", "--listen-addr=127.0.0.1:0", "--endpoints=127.0.0.1:1"])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    pack(&archive, "etcd-v3.7.99-linux-amd64", &script("3.7.99"));
    host.run_thrice(&json!({ "archive": archive }));
    host.refuses(&absent, &format!("it is in use by etcd (process {})", etcd.id()));
    etcd.kill().unwrap();
    etcd.wait().unwrap();
    host.run_thrice(&absent);
    assert!(!host.path("opt/etcd").join(old).exists() && host.path("opt/etcd/3.7.99").exists());
}

#[test]
fn an_archive_that_loses_data_creates_no_cluster() {
    let host = Host::new();
    let archive = host.path("etcd.tar.gz");
    pack(&archive, "etcd", &script("3.5.1"));

    let failure = host.run(&json!({ "archive": archive, "new_cluster": true })).unwrap_err();
    assert!(failure.msg.contains("etcd 3.5.1, which can leave members with different data"), "{failure}");
    assert!(!host.path("bin/etcd").exists());
    // A member of a cluster that has this release may need it again.
    assert!(host.run(&json!({ "archive": archive })).unwrap().changed);
}
