//! What scheduled backups leave to etcd, and what they keep of a cluster that has lost its data.

use super::Site;
use etcd_backup_program::storage;
use etcd_local::space::FileSystem;
use etcd_testbed::{Options, Tmpfs, Version};
use serde_json::json;
use std::process::Command;

#[test]
fn snapshots_leave_room_for_the_quota_and_a_defragmentation() {
    const QUOTA: u64 = 16_000_000;
    const WAL_FILES: u64 = 128_000_000;
    let disk = tempfile::tempdir().unwrap();
    let _tmpfs = Tmpfs::mount(disk.path(), "300m");
    let site = Site::start(Version::Debian, 1, Options::default());
    let (member, wal, dir) = (site.cluster.member(0), disk.path().join("wal"), disk.path().join("backups"));
    member.stop();
    assert!(Command::new("mv").arg(member.data_dir().join("member/wal")).arg(&wal).status().unwrap().success());
    member.configure("wal-dir", wal.to_str().unwrap());
    member.configure("quota-backend-bytes", &QUOTA.to_string());
    member.start();
    site.cluster.etcdctl_reading(&"x".repeat(1_000_000), &["put", "large"]).unwrap();
    // The database grows until later writes no longer share a page with that value.
    (0..10).for_each(|_| _ = site.cluster.etcdctl(&["put", "small", "value"]));

    site.configure(0, &json!({ "dir": dir, "keep": 24, "window": 1 }));
    site.run(0, &[]).ok();
    let database = site.status(0)["last"]["size"].as_u64().unwrap();
    let needed = QUOTA - database + QUOTA * 10 / 9 + WAL_FILES;
    let free = || FileSystem::of(&dir).unwrap().unwrap().free;
    // That leaves room for three snapshots and a half.
    let filler = vec![0; usize::try_from(free() - needed - database * 5 / 2).unwrap()];
    std::fs::write(disk.path().join("filler"), filler).unwrap();

    let mut message = String::new();
    for _ in 0..4 {
        site.after_the_window(0);
        site.run(0, &[]).ok().clone_into(&mut message);
        assert!(free() >= needed);
    }
    assert!(message.contains("were deleted early"), "{message}");
    assert!((2..=3).contains(&super::snapshots(&dir).len()));
}

#[test]
fn a_member_that_no_longer_leads_keeps_the_snapshots_of_a_lost_cluster() {
    let site = Site::start(Version::Debian, 2, Options::default());
    site.configure_all(&json!({ "window": 1, "keep": 1, "grace": 1 }));
    (0..20).for_each(|number| _ = site.cluster.etcdctl(&["put", "key", &number.to_string()]));
    site.run(0, &[]).ok();
    let saved = site.snapshots(0).remove(0);
    site.after_the_window(0);

    for member in site.cluster.members() {
        member.kill();
        std::fs::remove_dir_all(member.data_dir()).unwrap();
    }
    site.cluster.members().iter().for_each(etcd_testbed::Member::spawn);
    site.cluster.wait_healthy();
    site.configure_all(&json!({ "window": 3600, "keep": 1, "grace": 1 }));
    site.run(1, &[]).ok();
    site.run(0, &[]).ok();

    (0..40).for_each(|number| _ = site.cluster.etcdctl(&["put", "key", &number.to_string()]));
    site.configure_all(&json!({ "window": 1, "keep": 1, "grace": 1 }));
    site.after_the_window(0);
    site.run(0, &[]).ok();

    let observe = || storage(&site.disk(0).join("backup.json")).unwrap();
    assert!(observe().is_local);
    assert_eq!(observe().ended_histories, [saved.display().to_string()]);
    std::fs::remove_file(saved).unwrap();
    assert_eq!(observe().ended_histories, [""; 0]);
}

#[test]
fn a_backup_whose_file_is_gone_does_not_count_within_the_window() {
    let site = Site::start(Version::Debian, 1, Options::default());
    site.configure_all(&json!({ "window": 3600 }));
    let has_snapshot = || storage(&site.disk(0).join("backup.json")).unwrap().has_snapshot;
    site.run(0, &[]).ok();
    std::fs::remove_file(site.snapshots(0).remove(0)).unwrap();
    assert_eq!(has_snapshot(), Some(false));

    site.run(0, &[]).ok();
    assert_eq!(has_snapshot(), Some(true));
}
