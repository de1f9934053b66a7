//! Interrupted runs of the state `saved`.

use super::{call, names, ok, run, verify};
use etcd_client::Client;
use etcd_errors::{ErrorKind, Failure};
use etcd_testbed::{Cluster, Options, Tmpfs, Version, wait_for};
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command, Stdio};

/// The options for a process that a test starts.
const CALL: &str = "QUORUM_TEST_CALL";

/// A cluster with one member and a database of this size.
pub(super) fn large(megabytes: usize) -> Cluster {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    etcd_cluster::block_on(async {
        let mut client = Client::connect(cluster.endpoints(), None).await.unwrap();
        for key in 0..megabytes {
            let block: Vec<u8> = (0..1024).map(|at| (at * (key + 7) / 3) as u8).collect();
            let key = format!("/large/{key}");
            client.put(key, block.repeat(1024), None).await.unwrap();
        }
        Ok(())
    })
    .unwrap();
    cluster
}

/// The size of the temporary file, if there is one.
fn progress(dir: &Path) -> Option<u64> {
    let part = names(dir).into_iter().find(|name| name.ends_with(".part"))?;
    fs::metadata(dir.join(part)).ok().map(|metadata| metadata.len())
}

/// Starts to save, freezes the member in the middle, and calls `meanwhile`.
fn interrupt(cluster: &Cluster, options: &Value, dir: &Path, meanwhile: impl FnOnce()) -> Result<Value, Failure> {
    std::thread::scope(|scope| {
        let saving = scope.spawn(|| call(cluster, options));
        wait_for("the beginning of the snapshot", || progress(dir).is_some_and(|size| size > 0));
        cluster.member(0).freeze();
        assert!(progress(dir).is_some(), "the snapshot was already complete");
        meanwhile();
        saving.join().unwrap()
    })
}

#[test]
fn no_file_is_left_if_the_member_is_killed() {
    let cluster = large(200);
    let dir = tempfile::tempdir().unwrap();
    let failure =
        interrupt(&cluster, &json!({ "dir": dir.path() }), dir.path(), || cluster.member(0).kill()).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Unreachable, "{failure}");
    assert!(failure.msg.starts_with("the snapshot was interrupted after "), "{failure}");
    assert!(names(dir.path()).is_empty());
}

#[test]
fn no_file_is_left_after_a_timeout() {
    let cluster = large(200);
    let dir = tempfile::tempdir().unwrap();
    let options = json!({ "dir": dir.path(), "timeout": 5 });
    let failure = interrupt(&cluster, &options, dir.path(), || {}).unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Timeout, "{failure}");
    assert!(failure.msg.contains("took too long: ") && failure.msg.ends_with("increase the timeout"));
    assert!(names(dir.path()).is_empty());
}

#[test]
fn a_snapshot_leaves_room_for_the_next_wal_files() {
    let cluster = large(1);
    let dir = tempfile::tempdir().unwrap();
    let _tmpfs = Tmpfs::mount(dir.path(), "240m");
    let member = cluster.member(0);
    member.stop();
    let wal = dir.path().join("wal");
    assert!(Command::new("mv").arg(member.data_dir().join("member/wal")).arg(&wal).status().unwrap().success());
    member.configure("wal-dir", wal.to_str().unwrap());
    member.start();
    let failure = call(&cluster, &json!({ "dir": dir.path().join("backups") })).unwrap_err();
    assert!(failure.msg.contains("128000000 must stay free for etcd"), "{failure}");
}

#[test]
fn no_file_is_left_if_the_disk_is_full() {
    let cluster = large(60);
    let dir = tempfile::tempdir().unwrap();
    let tmpfs = Tmpfs::mount(dir.path(), "40m");
    let options = json!({ "dir": dir.path() });
    for check_mode in [true, false] {
        let mut options = options.clone();
        options["_ansible_check_mode"] = check_mode.into();
        let failure = call(&cluster, &options).unwrap_err();
        assert_eq!(failure.kind, ErrorKind::Io);
        assert!(failure.msg.starts_with("not enough space in ") && failure.msg.ends_with("; nothing was saved"));
        assert!(names(dir.path()).is_empty());
    }
    drop(tmpfs);
    let _tmpfs = Tmpfs::mount(dir.path(), "100m");
    let other = dir.path().join("other");
    let failure = interrupt(&cluster, &options, dir.path(), || {
        // Writes until the file system is full.
        std::io::copy(&mut File::open("/dev/zero").unwrap(), &mut File::create(&other).unwrap()).unwrap_err();
        cluster.member(0).thaw();
    })
    .unwrap_err();
    assert_eq!(failure.kind, ErrorKind::Io, "{failure}");
    let wanted = "No space left on device (os error 28); free space there, or save elsewhere; nothing was saved";
    assert!(failure.msg.ends_with(wanted), "{failure}");
    assert_eq!(names(dir.path()), ["other"]);
    fs::remove_file(other).unwrap();
    ok(&cluster, &options);
}

/// The work of the process that [`command`] starts.
#[expect(clippy::print_stdout, reason = "the parent process reads it")]
fn process(options: &str) {
    let done = run(&serde_json::from_str(options).unwrap()).unwrap();
    println!("by {}", done["restored"]["tool"]);
    let status = fs::read_to_string("/proc/self/status").unwrap();
    println!("{status}");
}

/// A process that calls the module. It does the work itself, because tests kill, trace and measure it.
pub(super) fn command(options: &Value) -> Command {
    let mut command = Command::new(std::env::current_exe().unwrap());
    command
        .args([
            "--exact",
            "etcd_snapshot::interrupted::an_interrupted_run_leaves_only_complete_snapshots",
            "--nocapture",
        ])
        .env("ETCD_EXECUTABLE", "")
        .env(CALL, options.to_string());
    command.stdout(Stdio::piped());
    command
}

pub(super) fn spawn(options: &Value) -> Child {
    command(options).spawn().unwrap()
}

#[test]
fn an_interrupted_run_leaves_only_complete_snapshots() {
    // A test executable has no entry point but its tests, so `command` enters here.
    if let Ok(options) = std::env::var(CALL) {
        return process(&options);
    }
    let cluster = large(40);
    let dir = tempfile::tempdir().unwrap();
    let options = json!({ "endpoints": cluster.endpoints(), "dir": dir.path(), "cluster_name": "main", "keep": 2 });
    ok(&cluster, &options);
    let complete =
        || -> Vec<String> { names(dir.path()).into_iter().filter(|name| !name.ends_with(".part")).collect() };
    let size = fs::metadata(dir.path().join(&complete()[0])).unwrap().len();
    let mut cut = 0;
    let mut verified = complete();
    // Kills the run after each tenth of the file, and finally when the file has its name and an older one is to be
    // deleted.
    for tenth in 0..=11 {
        let before = complete();
        let mut child = spawn(&options);
        wait_for("the moment to kill it", || {
            let reached = || progress(dir.path()).is_some_and(|written| written >= size * tenth / 10);
            if tenth > 10 { complete() != before } else { reached() || child.try_wait().unwrap().is_some() }
        });
        child.kill().unwrap();
        child.wait().unwrap();
        cut += u32::from(progress(dir.path()).is_some());
        assert!(!complete().is_empty(), "{tenth}: there is no complete snapshot");
        for name in complete().into_iter().filter(|name| !verified.contains(name)).collect::<Vec<_>>() {
            verify(&dir.path().join(&name)).unwrap();
            verified.push(name);
        }
    }
    // Otherwise the test would prove nothing.
    assert!(cut > 0, "no run was killed while it wrote");
    ok(&cluster, &options);
    assert_eq!(names(dir.path()).iter().filter(|name| name.ends_with(".part")).count(), 0);
    assert_eq!(names(dir.path()).len(), 2);
}

/// The peak memory of the process in megabytes, without the pages of the executable, which has all other tests too.
fn memory(options: &Value) -> u64 {
    let output = spawn(options).wait_with_output().unwrap();
    assert!(output.status.success());
    let text = String::from_utf8(output.stdout).unwrap();
    let kilobytes = |name| {
        let value = text.lines().find_map(|line| line.strip_prefix(name)).unwrap();
        value.trim().trim_end_matches(" kB").parse::<u64>().unwrap()
    };
    (kilobytes("VmHWM:") - kilobytes("RssFile:")) / 1024
}

#[test]
fn memory_does_not_grow_with_the_database() {
    let cluster = large(200);
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("saved.db");
    let saving = memory(&json!({ "endpoints": cluster.endpoints(), "path": path }));
    assert!(fs::metadata(&path).unwrap().len() > 200 << 20);
    let verifying = memory(&json!({ "state": "verified", "path": path }));
    assert!(saving <= 20 && verifying <= 20, "saving {saving} MB, verifying {verifying} MB");
}
