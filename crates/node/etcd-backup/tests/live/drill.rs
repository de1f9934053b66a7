//! The restore drill.

use super::{Site, wait};
use etcd_testbed::{Options, Version, wait_for};
use etcd_trial::tape::Tape;
use serde_json::{Value, json};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

impl Site {
    /// A drill with this version's etcd on the first member's disk.
    fn configure_drill(&self, more: &Value) {
        let version = self.cluster.member(0).version();
        let tool = version.executable(if version == Version::V3_4 { "etcdctl" } else { "etcdutl" });
        let mut config = json!({ "window": 1, "etcd": version.executable("etcd"), "tool": tool });
        config.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        self.configure(0, &config);
    }

    fn drilled(&self) -> Value {
        serde_json::from_slice(&fs::read(self.disk(0).join("drill.json")).unwrap()).unwrap()
    }

    fn scratch(&self) -> PathBuf {
        self.dir(0).join(".quorum-drill")
    }

    fn write(&self) {
        for key in 0..20 {
            self.cluster.etcdctl(&["put", &format!("key{key}"), "value"]);
        }
        self.cluster.etcdctl(&["del", "key3"]);
        self.cluster.etcdctl(&["compact", "12"]);
        self.cluster.etcdctl(&["put", "key4", "other"]);
    }
}

/// Processes that work in the directory, by the words that they were started with.
fn servers(scratch: &Path) -> Vec<String> {
    let processes = fs::read_dir("/proc").unwrap().flatten();
    let within =
        processes.filter(|process| fs::read_link(process.path().join("cwd")).is_ok_and(|cwd| cwd.starts_with(scratch)));
    within.map(|process| fs::read_to_string(process.path().join("cmdline")).unwrap_or_default()).collect()
}

/// Puts an executable there that is a shell script.
fn script(path: &Path, text: &str) {
    fs::write(path, format!("#!/bin/sh\n{text}\n")).unwrap();
    fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
}

#[test]
fn every_version_serves_the_restored_data_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_6]) {
        for options in [Options::default(), Options::tls(), Options::auth("S3cret!")] {
            let (tls, auth) = (options.tls, options.root_password.is_some());
            let site = Site::start(version, 1, options);
            site.configure_drill(&json!({}));
            assert!(site.run(0, &["--drill"]).ok().ends_with("nothing to restore"));
            assert_eq!((&site.drilled()["last_run_success"], &site.drilled()["last"]), (&json!(true), &json!(null)));
            site.write();
            if auth {
                site.cluster.etcdctl(&["role", "add", "reader"]);
                site.cluster.etcdctl(&["role", "grant-permission", "reader", "--prefix=true", "read", "/app/"]);
            }
            site.run(0, &[]).ok();
            let (before, saved) = (site.cluster.etcdctl(&["get", "--prefix", "key"]), site.snapshots(0));
            let said = site.run(0, &["--drill"]).ok().to_owned();
            assert!(said.contains("the restored data matches the snapshot: "), "{version:?} {tls} {said}");
            assert!(!said.contains("was not compared"), "{version:?} {tls} {said}");
            let last = &site.drilled()["last"];
            let count = |name: &str| last[name].as_u64().unwrap();
            assert!(count("total_keys") >= 19 && last["hash"].is_u64(), "{last}");
            assert_eq!((count("users"), count("roles")), if auth { (1, 2) } else { (0, 0) }, "{version:?}");
            assert_eq!(last["root_password_fits"], true);
            assert!(last["seconds"].as_f64().unwrap() >= last["restored_seconds"].as_f64().unwrap());
            // Nothing remains, and nothing was done to the cluster or the snapshots.
            assert!(!site.scratch().exists() && servers(&site.scratch()).is_empty());
            assert_eq!((site.cluster.etcdctl(&["get", "--prefix", "key"]), site.snapshots(0)), (before, saved));
            let metrics = fs::read_to_string(site.disk(0).join("etcd_drill.prom")).unwrap();
            assert!(
                metrics.contains("etcd_drill_last_run_success{cluster=\"main\",member=\"etcd-1\"} 1\n"),
                "{metrics}"
            );
        }
    }
}

#[tokio::test]
async fn a_recording_is_drilled_and_a_bad_file_of_it_is_named() {
    for version in Version::tested(&[Version::Debian]) {
        let site = Site::start(version, 1, Options::default());
        site.configure_drill(&json!({ "user": "nobody" }));
        let (mut tape, mut files) = (Tape::start(&site.cluster, &site.dir(0)).await.unwrap(), Vec::new());
        for words in [&["put", "a", "1"][..], &["put", "b", "2"], &["del", "a"]] {
            let base = tape.base(&site.cluster).unwrap();
            site.cluster.etcdctl(words);
            tape.follow().await.unwrap();
            tape.hash(0).await.unwrap();
            files.push((base, tape.cut().unwrap()));
        }
        let said = site.run(0, &["--drill"]).ok().to_owned();
        assert!(said.contains("1 key at revision 4") && said.ends_with("etcd's hash of revision 4 matches"), "{said}");
        assert_eq!(site.drilled()["last"]["path"], json!(site.dir(0).join("recording")));
        site.run(0, &[]).ok();
        fs::copy(&files[2].1, files[2].1.to_str().unwrap().replace("-00000001-", "-00000002-")).unwrap();
        assert!(site.run(0, &["--drill"]).ok().ends_with("the later timeline 00000002 has no base yet"));
        let last = &site.drilled()["last"];
        assert_eq!((&last["path"], &last["recorded_revision"]), (&json!(site.snapshots(0)[0]), &json!(4)));

        for path in [&files[0].1, &files[2].0, &files[2].1] {
            let whole = fs::read(path).unwrap();
            fs::write(path, &whole[..whole.len() - 1]).unwrap();
            assert!(site.run(0, &["--drill"]).failed().contains(path.to_str().unwrap()));
            fs::write(path, whole).unwrap();
        }
        fs::remove_file(&files[1].1).unwrap();
        assert!(site.run(0, &["--drill"]).failed().contains("revisions 3 to 3 of timeline 00000001 is missing"));
        assert!(site.drilled()["last_run_success"] == false && !site.scratch().exists());

        fs::write(&files[0].1, "junk").unwrap();
        let said = site.run(0, &["--drill"]).failed().to_owned();
        assert!(said.contains(files[0].1.to_str().unwrap()) && said.contains("revisions 3 to 3"), "{said}");
        crate::stores::shell(said.split_once("begin a new recording: ").unwrap().1, &[]);
        // A recorder begins with a segment.
        let recording = site.dir(0).join("recording");
        fs::create_dir(&recording).unwrap();
        fs::copy(recording.with_extension("00000001").join(files[2].1.file_name().unwrap()), &files[2].1).unwrap();
        site.run(0, &["--drill"]).ok();
        let old = files[2].1.to_str().unwrap().replace("-00000001-20", "-00000001-19");
        fs::rename(&files[2].1, old).unwrap();
        assert!(site.run(0, &["--drill"]).failed().contains("timeline 00000001 has no base"));
    }
}

/// The user that etcd runs as has no access to a parent directory of the data.
#[test]
fn etcd_runs_as_its_own_user() {
    etcd_testbed::require_root();
    for version in Version::tested(&[Version::Debian]) {
        let site = Site::start(version, 1, Options::default());
        site.configure_drill(&json!({ "user": "nobody" }));
        site.write();
        site.run(0, &[]).ok();
        assert_eq!(fs::metadata(site.dir(0)).unwrap().permissions().mode() & 0o077, 0);
        assert!(site.run(0, &["--drill"]).ok().contains("the restored data matches the snapshot"));
        site.configure_drill(&json!({ "user": "no-such-user" }));
        assert!(site.run(0, &["--drill"]).failed().contains("there is no user no-such-user on this host"));
    }
}

/// The tool restores another snapshot than requested: without a key, with another value, with an additional user.
#[test]
fn differences_from_the_snapshot_are_found_by_version() {
    for version in [Version::V3_4, Version::V3_6, Version::V3_7] {
        let site = Site::start(version, 1, Options::auth("S3cret!"));
        site.write();
        site.configure_drill(&json!({}));
        site.run(0, &[]).ok();
        let saved = site.snapshots(0).remove(0);
        let revision = |words: &[&str]| drop(site.cluster.etcdctl(words));
        let tool = version.executable(if version == Version::V3_4 { "etcdctl" } else { "etcdutl" });
        let changes: [(&[&str], &str); 3] = [
            (&["del", "key7"], "the number of keys is "),
            (&["put", "key7", "changed"], "the hash of all keys is "),
            (&["user", "add", "--no-password", "eve"], "the user eve is not in the snapshot"),
        ];
        for (change, wanted) in changes {
            revision(change);
            let other = site.disk(0).join("other.db");
            let _ = fs::remove_file(&other);
            site.cluster.etcdctl(&["snapshot", "save", other.to_str().unwrap()]);
            let fake = site.disk(0).join("etcdutl-fake");
            let text = format!(
                "for word; do shift; [ \"$word\" = {} ] && word={}; set -- \"$@\" \"$word\"; done; exec {} \"$@\"",
                saved.display(),
                other.display(),
                tool.display()
            );
            script(&fake, &text);
            site.configure_drill(&json!({ "tool": fake }));
            let done = site.run(0, &["--drill"]);
            assert!(done.failed().contains("the restored database differs from "), "{version:?} {}", done.error);
            assert!(done.error.contains(wanted), "{version:?} {}", done.error);
            assert_eq!(site.drilled()["last_run_success"], false);
            assert!(site.drilled()["error"].as_str().unwrap().contains(wanted));
            assert!(!site.scratch().exists());
        }
    }
}

/// What is on the disk is right, and etcd serves something else.
#[test]
fn the_served_data_is_compared_too() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.write();
    site.configure_drill(&json!({}));
    site.run(0, &[]).ok();
    let other = site.disk(0).join("other.db");
    // As many keys and revisions, and one value that is another one.
    let twin = Site::start(Version::Debian, 1, Options::tls());
    twin.write();
    twin.cluster.etcdctl(&["put", "/quorum.etcd/backup/claim", "value"]);
    twin.cluster.etcdctl(&["put", "/quorum.etcd/backup/history", "value"]);
    twin.cluster.etcdctl(&["snapshot", "save", other.to_str().unwrap()]);
    let fake = site.disk(0).join("etcd-fake");
    let (etcd, tool) = (Version::Debian.executable("etcd"), Version::Debian.executable("etcdutl"));
    script(
        &fake,
        &format!(
            "rm -r data; {} snapshot restore {} --data-dir data >/dev/null 2>&1; exec {} \"$@\" --force-new-cluster",
            tool.display(),
            other.display(),
            etcd.display()
        ),
    );
    site.configure_drill(&json!({ "etcd": fake }));
    let done = site.run(0, &["--drill"]);
    let wanted = "the data that etcd serves after the restore differs from ";
    assert!(done.failed().contains(wanted), "{}", done.error);
    assert!(done.error.contains("the hash of all keys is "), "{}", done.error);
}

#[test]
fn damage_is_reported_and_the_next_undamaged_one_is_tried() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure_drill(&json!({}));
    site.write();
    site.run(0, &[]).ok();
    let first = site.snapshots(0).remove(0);
    site.after_the_window(0);
    site.run(0, &[]).ok();
    let second = site.snapshots(0).remove(1);
    let flip = |path: &Path| {
        let mut bytes = fs::read(path).unwrap();
        bytes[9000] ^= 4;
        fs::write(path, bytes).unwrap();
    };
    flip(&second);
    let done = site.run(0, &["--drill"]);
    let wanted = format!("The newest undamaged one passed: etcd-1 restored {}", first.display());
    assert!(
        done.failed().contains(&wanted) && done.error.contains(&format!("{} is damaged", second.display())),
        "{}",
        done.error
    );
    flip(&first);
    assert!(site.run(0, &["--drill"]).failed().contains("no snapshot on this host can be restored: "));
    assert_eq!(site.drilled()["last"], json!(null));
}

#[test]
fn another_root_password_is_reported_by_version() {
    for version in [Version::V3_4, Version::V3_5, Version::V3_7] {
        let site = Site::start(version, 1, Options::auth("S3cret!"));
        site.configure_drill(&json!({}));
        site.run(0, &[]).ok();
        fs::write(site.disks.path().join("etcd.pass"), "Changed since").unwrap();
        let done = site.run(0, &["--drill"]);
        assert!(
            done.ok().contains("root had another password when the snapshot was taken"),
            "{version:?} {}",
            done.out
        );
        assert_eq!(site.drilled()["last"]["root_password_fits"], false);
        let metrics = fs::read_to_string(site.disk(0).join("etcd_drill.prom")).unwrap();
        assert!(metrics.contains("etcd_drill_root_password_fits{cluster=\"main\",member=\"etcd-1\"} 0\n"), "{metrics}");
    }
}

/// Whoever has logged in and may not read has compared nothing, and the password is not the cause.
#[test]
fn a_user_without_read_permission_is_an_error_by_version() {
    for version in [Version::V3_4, Version::V3_7] {
        let site = Site::start(version, 1, Options::auth("S3cret!"));
        site.cluster.etcdctl(&["user", "add", "app:S3cret!"]);
        site.configure_drill(&json!({}));
        site.run(0, &[]).ok();
        site.configure_drill(&json!({ "login_user": "app" }));
        let done = site.run(0, &["--drill"]);
        assert!(done.failed().contains("permission denied"), "{version:?} {}", done.error);
        assert_eq!(site.drilled()["last_run_success"], false, "{version:?}");
    }
}

/// Killed while etcd serves: that ends with it, and what it leaves behind goes with the next drill.
#[test]
fn a_killed_drill_leaves_no_process() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.write();
    site.configure_drill(&json!({}));
    site.run(0, &[]).ok();
    let etcd = Version::Debian.executable("etcd");
    // So that it never answers.
    let fake = site.disk(0).join("etcd-fake");
    script(
        &fake,
        &format!(
            "exec {} \"$@\" --election-timeout=50000 --heartbeat-interval=5000 --initial-election-tick-advance=false",
            etcd.display()
        ),
    );
    site.configure_drill(&json!({ "etcd": fake, "timeout": 50 }));
    for (signal, leaves_data) in [(nix::sys::signal::Signal::SIGTERM, false), (nix::sys::signal::Signal::SIGKILL, true)]
    {
        let child = site.command(0, &["--drill"]).spawn().unwrap();
        // No longer the script.
        let is_etcd = |words: &String| words.starts_with(etcd.to_str().unwrap());
        wait_for("its etcd", || servers(&site.scratch()).iter().any(is_etcd));
        assert!(site.run(0, &["--drill"]).failed().contains("another drill is running in "));
        nix::sys::signal::kill(nix::unistd::Pid::from_raw(child.id().cast_signed()), signal).unwrap();
        assert_eq!(wait(child).code, None);
        wait_for("the end of its etcd", || servers(&site.scratch()).is_empty());
        assert_eq!((site.scratch().exists(), site.scratch().join("data").exists()), (leaves_data, leaves_data));
    }
    site.configure_drill(&json!({}));
    site.run(0, &["--drill"]).ok();
    assert!(!site.scratch().exists());
}

#[test]
fn the_reason_is_reported_if_etcd_does_not_start() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure_drill(&json!({}));
    site.run(0, &[]).ok();
    let fake = site.disk(0).join("etcd-fake");
    script(&fake, "echo 'panic: no way' >&2; exit 3");
    site.configure_drill(&json!({ "etcd": fake }));
    let done = site.run(0, &["--drill"]);
    assert!(
        done.failed().contains("does not serve the restored data (exit status: 3): panic: no way"),
        "{}",
        done.error
    );
    site.configure_drill(&json!({ "etcd": "no-such-etcd" }));
    assert!(site.run(0, &["--drill"]).failed().contains("this host has no no-such-etcd"));
}

#[test]
fn a_snapshot_from_before_a_downgrade_fails_only_until_there_is_a_later_one_by_version() {
    let site = Site::start(Version::V3_6, 1, Options::tls());
    let older = Version::V3_5;
    site.configure_drill(&json!({ "etcd": older.executable("etcd"), "tool": older.executable("etcdutl") }));
    site.run(0, &[]).ok();
    assert!(site.run(0, &["--drill"]).failed().contains("is from a cluster with etcd 3.6"));
    let mut status = site.status(0);
    (status["last"]["member"], status["last"]["revision"]) = (json!("other"), json!(1000));
    fs::write(site.disk(0).join("status.json"), status.to_string()).unwrap();
    assert!(site.run(0, &["--drill"]).ok().ends_with("another member has a later backup: nothing to restore"));
}

#[test]
fn a_drill_of_a_copy_is_recorded_for_its_destination() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    let nas = site.disks.path().join("nas").display().to_string();
    site.configure_drill(&json!({ "copy_to": [{ "path": nas, "anywhere": true }] }));
    site.run(0, &[]).ok();
    let config = etcd_backup_program::Config::read(&site.disk(0).join("backup.json")).unwrap();
    let (path, record) = (&site.snapshots(0)[0], site.disk(0).join("drilled-copies.json"));
    etcd_backup_program::drill_file(&config, path, &format!("10.0.0.1:{}", path.display())).unwrap();
    assert!(!record.exists(), "a member's own snapshot proves no destination");
    etcd_backup_program::drill_file(&config, path, &format!("10.0.0.1:{nas}/recording, timeline c0ffee00")).unwrap();
    assert!(!record.exists(), "nor does a recording alone");
    assert!(site.disk(0).join("chosen-drill.json").exists() && !site.disk(0).join("drill.json").exists());
    let (_, drill) = etcd_backup_program::drill_file(&config, path, &format!("10.0.0.1:{nas}/a.db")).unwrap();
    let recorded: serde_json::Value = serde_json::from_slice(&std::fs::read(record).unwrap()).unwrap();
    assert_eq!(recorded, json!({ nas: drill.finished_at }));
}
