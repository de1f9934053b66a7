//! Disks and hosts that hang.

use super::copies::other_host;
use super::{Site, wait};
use etcd_testbed::{Options, Version, wait_for};
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

const CLAIM: [&str; 3] = ["put", "/quorum.etcd/backup/claim", "{\"member\":\"etcd-9\"}"];

/// A key written by hand, or by a mirror, has no lease.
#[test]
fn an_abandoned_claim_is_taken_over() {
    let site = Site::start(Version::Debian, 3, Options::tls());
    site.configure_all(&json!({ "timeout": 2, "grace": 1 }));
    site.cluster.etcdctl(&CLAIM);
    for done in site.run_all(&[0, 1, 2]) {
        done.ok();
    }
    assert_eq!(site.counts().iter().sum::<usize>(), 1);
    let warning = site.status(0)["last"]["warnings"][0].as_str().unwrap().to_owned();
    assert!(warning.starts_with("the claim of etcd-9 was ") && warning.contains("this member took over"), "{warning}");
    assert_eq!(site.cluster.etcdctl(&["get", "/quorum.etcd/backup/claim"]), "");
}

#[test]
fn a_learner_reports_that_no_member_takes_over() {
    let mut site = Site::start(Version::Debian, 1, Options::tls());
    site.add_learner();
    site.configure_all(&json!({ "timeout": 2, "grace": 1 }));
    site.cluster.etcdctl(&CLAIM);
    let done = site.run(1, &[]);
    let wanted = " s without an end, and no other member takes over: check its journal";
    assert!(done.failed().contains("etcd-9 has been taking") && done.error.contains(wanted), "{}", done.error);
    assert_eq!(site.status(1)["last_run_success"], false);
}

/// A frozen file system, mounted from a file. A process that writes to it cannot even be killed.
struct Frozen {
    dir: PathBuf,
}

impl Frozen {
    fn make(site: &Site) -> Self {
        let (image, dir) = (site.disks.path().join("image"), site.disks.path().join("frozen"));
        fs::create_dir(&dir).unwrap();
        fs::File::create(&image).unwrap().set_len(64 << 20).unwrap();
        call(etcd_testbed::program("mkfs.ext4", "e2fsprogs").args(["-q", "-F"]).arg(&image));
        call(Command::new("mount").args(["-o", "loop"]).arg(&image).arg(&dir));
        let frozen = Self { dir };
        call(etcd_testbed::program("fsfreeze", "util-linux").arg("--freeze").arg(&frozen.dir));
        frozen
    }

    fn unfreeze(&self) -> Command {
        let mut command = etcd_testbed::program("fsfreeze", "util-linux");
        command.arg("--unfreeze").arg(&self.dir);
        command
    }

    fn thaw(&self) {
        call(&mut self.unfreeze());
    }
}

impl Drop for Frozen {
    fn drop(&mut self) {
        // The test may have thawed it. Errors here must not hide those of the test.
        let _ = self.unfreeze().output();
        let _ = Command::new("umount").arg("--lazy").arg(&self.dir).output();
    }
}

fn call(command: &mut Command) {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?} {output:?}: these tests mount, and so need root");
}

#[test]
fn a_mount_that_hangs_keeps_no_copy_from_the_next_destination() {
    etcd_testbed::require_root();
    let site = Site::start(Version::Debian, 1, Options::tls());
    let (frozen, next) = (Frozen::make(&site), site.disks.path().join("next"));
    let copy_to = json!([frozen.dir, { "path": next, "anywhere": true }]);
    site.configure(0, &json!({ "timeout": 12, "grace": 180, "copy_to": copy_to }));
    let stuck = site.spawn(0);
    wait_for("the second copy", || !super::snapshots(&next).is_empty());
    frozen.thaw();
    wait(stuck).ok();
}

/// The leader's destination for copies hangs. The leader reports that within its time limit, and another member takes the backup.
#[test]
fn a_hanging_copy_is_reported_and_another_member_takes_the_backup() {
    etcd_testbed::require_root();
    let site = Site::start(Version::Debian, 3, Options::tls());
    let frozen = Frozen::make(&site);
    site.configure_all(&json!({ "timeout": 5 }));
    let leader = site.cluster.leader();
    site.configure(leader, &json!({ "timeout": 5, "copy_to": [frozen.dir] }));
    let stuck = site.spawn(leader);
    wait_for("the snapshot", || !site.snapshots(leader).is_empty());
    let others: Vec<usize> = (0..3).filter(|member| *member != leader).collect();
    for done in site.run_all(&others) {
        done.ok();
    }
    let status = site.disk(leader).join("status.json");
    wait_for("what the leader knows", || status.exists());
    let error = site.status(leader)["error"].as_str().unwrap().to_owned();
    assert!(error.starts_with("saving, verifying and copying the snapshot takes longer than 5 s"), "{error}");
    assert!(site.metric(leader, "last_run_success") < 0.5);
    let last = site.status(others[0])["last"].clone();
    assert_ne!(last["member"], site.cluster.member(leader).name());
    assert_eq!(last, site.status(others[1])["last"]);
    frozen.thaw();
    assert!(wait(stuck).failed().contains("takes longer than 5 s"));
}

/// A program named ssh that waits for a file before it runs the script.
fn slow_host(site: &Site, go: &Path) -> String {
    other_host(site, &format!("while [ ! -e {} ]; do sleep 0.1; done", go.display()))
}

fn end_all_leases(site: &Site) {
    let leases = site.cluster.etcdctl(&["lease", "list"]);
    for lease in leases.lines().skip(1) {
        site.cluster.etcdctl(&["lease", "revoke", lease]);
    }
}

/// A claim may expire while the cluster has no quorum. Newer records are kept.
#[test]
fn an_expired_claim_overwrites_nothing() {
    let site = Site::start(Version::Debian, 3, Options::tls());
    let go = site.disks.path().join("go");
    let path = slow_host(&site, &go);
    site.configure_all(&json!({}));
    let leader = site.cluster.leader();
    let to = format!("nas:{}", site.disks.path().join("nas").display());
    site.configure(leader, &json!({ "copy_to": [to] }));
    let slow = site.command(leader, &[]).env("PATH", &path).spawn().unwrap();
    wait_for("the snapshot", || !site.snapshots(leader).is_empty());
    end_all_leases(&site);
    let others: Vec<usize> = (0..3).filter(|member| *member != leader).collect();
    for done in site.run_all(&others) {
        done.ok();
    }
    let last = site.status(others[0])["last"].clone();
    fs::write(&go, "").unwrap();
    let done = wait(slow);
    let wanted =
        format!("; its claim had expired, and this backup counts instead: {} took ", last["member"].as_str().unwrap());
    assert!(done.ok().contains(&wanted), "{}", done.out);
    assert_eq!(site.status(leader)["last"], last);
    let recorded = site.cluster.etcdctl(&["get", "--print-value-only", "/quorum.etcd/backup/last"]);
    assert_eq!(serde_json::from_str::<serde_json::Value>(&recorded).unwrap(), last);
}

/// It is recorded if no other member has taken one since.
#[test]
fn a_backup_is_recorded_after_its_claim_has_expired() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    let go = site.disks.path().join("go");
    let path = slow_host(&site, &go);
    let to = format!("nas:{}", site.disks.path().join("nas").display());
    site.configure(0, &json!({ "copy_to": [to] }));
    let slow = site.command(0, &[]).env("PATH", &path).spawn().unwrap();
    wait_for("the snapshot", || !site.snapshots(0).is_empty());
    end_all_leases(&site);
    fs::write(&go, "").unwrap();
    assert!(!wait(slow).ok().contains("could not be recorded"));
    assert!(site.run(0, &[]).ok().starts_with("not this member's turn: etcd-1 took "));
}

/// The time limit of a member includes its copies.
#[test]
fn a_destination_that_hangs_leaves_time_for_the_next() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    let path = slow_host(&site, Path::new("/nowhere"));
    site.configure(0, &json!({ "timeout": 9, "copy_to": ["nas-a:/srv", "nas-b:/srv"] }));
    let done = wait(site.command(0, &[]).env("PATH", path).spawn().unwrap());
    assert!(done.failed().contains("increase etcd_backup_timeout"), "{}", done.error);
    let log = fs::read_to_string(site.disks.path().join("ssh.log")).unwrap();
    let called: Vec<&str> = log.lines().filter(|line| line.starts_with("nas-")).collect();
    assert_eq!(called, ["nas-a", "nas-b"]);
}
