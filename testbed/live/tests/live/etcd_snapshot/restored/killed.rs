//! Interrupted restores.

use super::{identity, options, single, with};
use crate::etcd_snapshot::interrupted::{command, large, spawn};
use crate::etcd_snapshot::{ok, run};
use etcd_errors::ErrorKind;
use etcd_local::datadir::{DataDir, observe};
use etcd_testbed::{Cluster, Options, Version, wait_for};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::Duration;

/// The number of processes with this directory in their arguments.
fn tools(dir: &Path) -> usize {
    let processes = fs::read_dir("/proc").unwrap().flatten();
    let words = processes.filter_map(|entry| fs::read(entry.path().join("cmdline")).ok());
    let dir = format!("{}/.", dir.display());
    words.filter(|words| String::from_utf8_lossy(words).contains(&dir)).count()
}

/// The names of renamed data directories.
fn kept(dir: &Path) -> Vec<String> {
    crate::etcd_snapshot::names(dir).into_iter().filter(|name| name.starts_with("data.")).collect()
}

/// Runs without changes delete the temporary directories of interrupted runs. It may take a moment until the kernel
/// releases locks.
fn wait_for_cleanup(options: &Value, dir: &Path) {
    wait_for("the removal of temporary directories", || {
        assert_eq!(run(options).unwrap()["changed"], false);
        !crate::etcd_snapshot::names(dir).iter().any(|name| name.contains(".quorum-restore-"))
    });
}

#[test]
fn an_interrupted_restore_leaves_old_data_new_data_or_none() {
    let source = large(12);
    let file = source.directory().join("large.db");
    ok(&source, &json!({ "path": file }));
    source.member(0).kill();
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    cluster.etcdctl(&["put", "key", "old"]);
    let member = cluster.member(0);
    member.stop();
    let (data_dir, dir) = (member.data_dir(), cluster.directory().join("etcd-1"));
    let old = identity(&data_dir, None);
    let mut options = options(&cluster, member, &file);
    let (mut untouched, mut between, mut whole, mut seen) = (0, 0, 0, 0);
    for round in 0..50_u64 {
        if untouched >= 8 && between >= 2 && whole >= 3 {
            break;
        }
        options = with(&options, &json!({ "initial_cluster_token": format!("round-{round}") }));
        let mut child = spawn(&options);
        if round % 2 == 0 {
            std::thread::sleep(Duration::from_micros(20_000 + (round * 177_331) % 1_200_000));
        } else {
            // Kills the run right after the old data was renamed, which a timer would not hit.
            while data_dir.exists() && child.try_wait().unwrap().is_none() {}
        }
        child.kill().unwrap();
        whole += u32::from(child.wait().unwrap().success());
        seen += u32::from(crate::etcd_snapshot::names(&dir).iter().any(|name| name.contains(".quorum-restore-")));
        match observe(&data_dir, None) {
            DataDir::Member(identity) if identity == old => {
                assert!(kept(&dir).is_empty(), "round {round}");
                untouched += 1;
            }
            DataDir::Member(identity) => assert!(identity != old && kept(&dir).len() == 1, "round {round}"),
            DataDir::Absent => {
                assert!(!data_dir.exists() && kept(&dir).len() == 1, "round {round}");
                between += 1;
            }
            DataDir::Unreadable { reason } => panic!("round {round}: {reason}"),
        }
        let done = run(&options).unwrap_or_else(|failure| panic!("round {round}: {failure}"));
        let new = identity(&data_dir, None);
        assert_eq!(done["restored"]["member_id"], format!("{:x}", new.member_id));
        let kept = kept(&dir);
        assert_eq!(kept.len(), 1, "round {round}: {kept:?}");
        assert!(kept[0].starts_with(&format!("data.{:x}.", old.member_id)), "{kept:?}");
        // Restores the old data for the next round.
        fs::remove_dir_all(&data_dir).unwrap();
        fs::rename(dir.join(&kept[0]), &data_dir).unwrap();
    }
    // Otherwise the test would prove nothing.
    assert!(untouched > 0 && seen > 0, "untouched {untouched}, with temporary files {seen}");
    // The tools exit soon after their runs, and their directories are deleted.
    wait_for("the end of the tools", || tools(&dir) == 0);
    run(&options).unwrap();
    wait_for_cleanup(&options, &dir);
    member.start();
    assert!(cluster.etcdctl(&["get", "/large/", "--prefix", "--keys-only"]).lines().any(|line| line == "/large/11"));
}

#[test]
fn concurrent_restores_have_the_result_of_one() {
    let (file, cluster) = single(Version::Debian);
    let dir = cluster.directory().join("etcd-1");
    // First without data, then with the data of the previous round.
    for round in 0..5 {
        let options = options(&cluster, cluster.member(0), &file);
        let options = with(&options, &json!({ "initial_cluster_token": format!("round-{round}") }));
        let quiet = || command(&options).stderr(Stdio::null()).spawn().unwrap();
        let ends = [quiet(), quiet(), quiet()].map(|mut child| child.wait().unwrap().success());
        assert!(ends.contains(&true), "round {round}");
        assert_eq!(run(&options).unwrap()["changed"], false);
        assert_eq!(kept(&dir).len(), round, "round {round}: {:?}", crate::etcd_snapshot::names(&dir));
        assert!(!crate::etcd_snapshot::names(&dir).iter().any(|name| name.contains(".quorum-restore-")));
    }
    cluster.member(0).start();
    assert!(cluster.etcdctl(&["get", "key"]).contains("value"));
}

/// A tool that waits for a signal before it restores.
struct Slow {
    fifo: PathBuf,
    tool: PathBuf,
}

impl Slow {
    fn new(dir: &Path) -> Self {
        let (fifo, tool) = (dir.join("fifo"), dir.join("tool"));
        nix::unistd::mkfifo(&fifo, nix::sys::stat::Mode::S_IRWXU).unwrap();
        let real = super::tool(Version::Debian);
        let wait = format!("case \"$*\" in *--help|version) ;; *) read line < {} ;; esac", fifo.display());
        fs::write(&tool, format!("#!/bin/sh\n{wait}\nexec {} \"$@\"\n", real.display())).unwrap();
        fs::set_permissions(&tool, fs::Permissions::from_mode(0o755)).unwrap();
        Self { fifo, tool }
    }

    fn resume(&self) {
        fs::write(&self.fifo, "resume\n").unwrap();
    }
}

/// A tool may still run after its module was killed. Its directory is deleted only after it has exited.
#[test]
fn the_directory_of_a_running_tool_is_not_deleted() {
    let (file, cluster) = single(Version::Debian);
    let dir = cluster.directory().join("etcd-1");
    let slow = Slow::new(cluster.directory());
    let options = options(&cluster, cluster.member(0), &file);
    let mut child = spawn(&with(&options, &json!({ "tool": slow.tool })));
    wait_for("the tool", || tools(&dir) > 0);
    child.kill().unwrap();
    child.wait().unwrap();
    let place = || crate::etcd_snapshot::names(&dir).iter().filter(|name| name.contains(".quorum-restore-")).count();
    assert_eq!((place(), tools(&dir)), (1, 1), "the tool runs");
    // Another run completes the restore.
    assert_eq!(run(&options).unwrap()["changed"], true);
    assert_eq!((place(), tools(&dir)), (1, 1), "the directory of the tool was deleted");
    slow.resume();
    wait_for("the end of the tool", || tools(&dir) == 0);
    wait_for_cleanup(&options, &dir);
    cluster.member(0).start();
    assert!(cluster.etcdctl(&["get", "key"]).contains("value"));
}

/// A module may still run after its playbook was interrupted. Other runs detect that, and it does not continue if
/// another run has undone the restore.
#[test]
fn a_restore_that_is_still_running_is_detected_and_can_be_undone() {
    let (file, cluster) = single(Version::Debian);
    let (member, dir) = (cluster.member(0), cluster.directory().join("etcd-1"));
    member.start();
    member.stop();
    let old = identity(&member.data_dir(), None);
    let slow = Slow::new(cluster.directory());
    let note = cluster.directory().join("restore.json");
    let write_note = |phase: &str, token: &str| {
        fs::write(&note, json!({ "phase": phase, "token": token }).to_string()).unwrap();
    };
    let options = with(&options(&cluster, member, &file), &json!({ "restore_record": note }));
    let is_detected = |child: &Child| {
        let refused = run(&options).unwrap_err();
        assert_eq!(refused.kind, ErrorKind::Conflict);
        for part in [
            "a restore into it is still running in ",
            &format!("(process {})", child.id()),
            "run the same command again",
        ] {
            assert!(refused.msg.contains(part), "{part}: {refused}");
        }
        let predicted = run(&super::checked(&options)).unwrap();
        assert!(predicted["warnings"][0].as_str().unwrap().contains("is still running"), "{predicted}");
    };
    let resume = |mut child: Child| {
        slow.resume();
        child.wait().unwrap().success()
    };
    let begin = || {
        let child = spawn(&with(&options, &json!({ "tool": slow.tool })));
        wait_for("the tool", || tools(&dir) > 0);
        child
    };
    // The old data is unchanged, so a rollback finds it.
    for (phase, token) in [("returning", super::TOKEN), ("restoring", "another"), ("", "")] {
        write_note("restoring", super::TOKEN);
        let child = begin();
        is_detected(&child);
        if phase.is_empty() {
            fs::remove_file(&note).unwrap();
        } else {
            write_note(phase, token);
        }
        assert!(!resume(child), "{phase} {token}");
        assert_eq!(identity(&member.data_dir(), None), old, "{phase} {token}");
        let refused = run(&options).unwrap_err();
        assert!(refused.msg.contains("has undone or finished it; nothing was changed"), "{refused}");
        let names = crate::etcd_snapshot::names(&dir);
        assert!(kept(&dir).is_empty() && !names.iter().any(|name| name.contains(".quorum-")), "{names:?}");
    }
    write_note("restoring", super::TOKEN);
    assert!(resume(begin()));
    assert_eq!(run(&options).unwrap()["changed"], false);
    // As if the database was already renamed, but not the log.
    let place = dir.join(".data.quorum-restore-1-0");
    fs::create_dir(&place).unwrap();
    let lock = File::open(&place).unwrap();
    lock.lock().unwrap();
    assert!(run(&options).unwrap_err().msg.contains("is still running"));
    drop(lock);
    wait_for_cleanup(&options, &dir);
}
