//! Runs that are killed.

use super::{Site, wait};
use etcd_testbed::{Options, Version, wait_for};
use etcd_trial::stepping::{held, release, walk};
use serde_json::json;
use std::fs;
use std::os::unix::fs::PermissionsExt;

/// Killed at any moment: what looks like a snapshot is whole, and what is known is what was known before or after.
#[test]
fn a_killed_run_leaves_no_partial_files() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    for key in 0..30 {
        site.cluster.etcdctl(&["put", &format!("key{key}"), &"x".repeat(100_000)]);
    }
    site.configure(0, &json!({ "window": 1, "grace": 2, "keep": 2 }));
    site.run(0, &[]).ok();
    let run = |kill_at| {
        site.after_the_window(0);
        walk(&mut held(&site.command(0, &[])).unwrap(), release, kill_at).unwrap()
    };
    // Later runs also delete files, so they have at least as many steps.
    let whole = run(None);
    assert_eq!(whole.code, Some(0));
    for part in 1..=10 {
        assert_eq!(run(Some((part * whole.steps).div_ceil(11))).code, None, "kill {part} of {whole:?}");
        assert!(!site.snapshots(0).is_empty());
        assert_eq!(site.status(0)["cluster"], "main");
        let metrics = fs::read_to_string(site.disk(0).join("etcd_backup.prom")).unwrap();
        assert!(metrics.contains("etcd_backup_info{") && metrics.ends_with("\"} 1\n"));
    }
    site.after_the_window(0);
    site.run(0, &[]).ok();
    let left = fs::read_dir(site.dir(0))
        .unwrap()
        .filter(|entry| entry.as_ref().unwrap().file_name().to_str().unwrap().ends_with(".part"));
    assert_eq!((site.snapshots(0).len(), left.count()), (2, 0));
}

/// The leader is killed while it takes the snapshot: its claim ends with the lease, and another one takes over.
#[test]
fn another_member_takes_over_from_a_killed_one_by_version() {
    for version in [Version::V3_5, Version::V3_7] {
        let site = Site::start(version, 3, Options::tls());
        // It comes as far as the copy, which never ends.
        let bin = site.disks.path().join("bin");
        fs::create_dir_all(&bin).unwrap();
        fs::write(bin.join("ssh"), "#!/bin/sh\nexec sleep 30\n").unwrap();
        fs::set_permissions(bin.join("ssh"), fs::Permissions::from_mode(0o755)).unwrap();
        let path = format!("{}:{}", bin.display(), std::env::var("PATH").unwrap());
        site.configure_all(&json!({}));
        let leader = site.cluster.leader();
        site.configure(leader, &json!({ "copy_to": ["nas:/srv"] }));
        let mut hanging = site.command(leader, &[]).env("PATH", path).spawn().unwrap();
        wait_for("the snapshot", || !site.snapshots(leader).is_empty());
        let others: Vec<usize> = (0..3).filter(|member| *member != leader).collect();
        let children: Vec<_> = others.iter().map(|member| site.spawn(*member)).collect();
        // The lease is renewed three times while it lasts. So the claim holds, and the others wait.
        let renewed = || site.cluster.member(leader).metric("etcd_debugging_lease_renewed_total").unwrap_or_default();
        wait_for("the renewals of the claim", || renewed() >= 5.0);
        assert_eq!(site.counts().iter().sum::<usize>(), 1);
        hanging.kill().unwrap();
        hanging.wait().unwrap();
        for child in children {
            wait(child).ok();
        }
        assert_eq!(site.counts().iter().sum::<usize>(), 2);
        assert_ne!(site.status(others[0])["last"]["member"], site.cluster.member(leader).name());
        assert_eq!(site.status(others[0])["last"], site.status(others[1])["last"]);
    }
}
