//! Finding the newest snapshot in a directory.

use super::{Site, snapshots};
use etcd_backup_program::{Config, list};
use etcd_facts::backup::Listing;
use etcd_testbed::{Options, Version};
use serde_json::json;
use std::fs;
use std::path::PathBuf;

impl Site {
    fn newest(&self) -> Listing {
        list(&Config::read(&self.disk(0).join("backup.json")).unwrap()).unwrap()
    }

    /// Another snapshot.
    fn take(&self) -> PathBuf {
        let before = self.snapshots(0);
        self.after_the_window(0);
        self.run(0, &[]).ok();
        self.snapshots(0).into_iter().find(|path| !before.contains(path)).unwrap()
    }
}

#[test]
fn doubts_about_the_newest_are_reported() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure(0, &json!({ "window": 1 }));
    assert_eq!(site.newest().newest, None);
    let first = site.take();
    let second = site.take();
    let (first_name, second_name) = (first.to_str().unwrap(), second.to_str().unwrap());
    let listing = site.newest();
    let (newest, last) = (listing.newest.unwrap(), listing.last.unwrap());
    assert_eq!((newest.path.as_str(), listing.damaged.len()), (second_name, 0));
    assert_eq!((last.path.as_str(), &last.taken_at), (second_name, &newest.taken_at));
    // Names have the first half of it, with the zeros that etcd leaves out.
    assert_eq!(format!("{:0>16}", last.cluster_id)[..8], newest.cluster_id);
    // From a clock that ran ahead.
    let name = first.file_name().unwrap().to_str().unwrap();
    let (start, _) = name.rsplit_once('-').unwrap().0.rsplit_once('-').unwrap();
    let ahead = first.with_file_name(format!("{start}-20990102T030405Z-3.db"));
    fs::copy(&first, &ahead).unwrap();
    let listing = site.newest();
    assert_eq!(listing.newest.unwrap().path, second_name);
    assert_eq!(listing.ahead, [ahead.to_str().unwrap()]);
    // Rot, and what is gone: the last backup is still known.
    let mut bytes = fs::read(&second).unwrap();
    bytes[5000] ^= 1;
    fs::write(&second, bytes).unwrap();
    let listing = site.newest();
    let (newest, last) = (listing.newest.unwrap(), listing.last.unwrap());
    assert_eq!((newest.path.as_str(), last.path.as_str()), (first_name, second_name));
    assert!(listing.damaged[0].contains("do not restore from it"), "{:?}", listing.damaged);
    assert!(last.taken_at > newest.taken_at);
    fs::remove_file(&first).unwrap();
    fs::remove_file(&ahead).unwrap();
    let listing = site.newest();
    assert_eq!(listing.newest, None);
    assert_eq!(listing.last.unwrap().path, second_name);
}

/// Two clusters of one name with one directory, as when the first one was lost and an empty one made: neither deletes
/// what is the other's.
#[test]
fn snapshots_of_another_cluster_with_the_name_are_kept() {
    let (old, new) = (Site::start(Version::Debian, 1, Options::tls()), Site::start(Version::Debian, 1, Options::tls()));
    let (dir, copies) = (old.dir(0), old.disks.path().join("copies"));
    let more = json!({ "dir": dir, "window": 1, "keep": 1, "copy_to": [{ "path": copies, "anywhere": true }] });
    old.configure(0, &more);
    new.configure(0, &more);
    let real = old.take();
    for round in 0..2 {
        new.after_the_window(0);
        new.run(0, &[]).ok();
        assert!(real.exists());
        assert_eq!((snapshots(&dir).len(), snapshots(&copies).len()), (2, 2), "{round}");
    }
    let listing = old.newest();
    let newest = listing.newest.unwrap();
    let real = real.to_str().unwrap();
    assert_eq!(newest.path, real, "the other cluster's is later");
    assert_eq!(listing.others.len(), 1);
    assert_ne!(listing.others[0].cluster_id, newest.cluster_id);
}

/// After a rollback, the last backup is from the cluster that is gone.
#[test]
fn the_history_of_the_members_data_counts() {
    let (own, undone) =
        (Site::start(Version::Debian, 1, Options::tls()), Site::start(Version::Debian, 1, Options::tls()));
    let shared = json!({ "dir": own.dir(0), "status_dir": own.disk(0), "window": 1 });
    own.configure(0, &shared);
    undone.configure(0, &shared);
    let real = own.take();
    undone.run(0, &[]).ok();
    assert_ne!(own.newest().newest.unwrap().path, real.to_str().unwrap());
    let member = own.cluster.member(0);
    let settings = json!({ "name": member.name(), "data-dir": member.data_dir() });
    fs::write(own.disk(0).join("etcd.conf"), settings.to_string()).unwrap();
    assert_eq!(own.newest().newest.unwrap().path, real.to_str().unwrap());
}

/// A restored cluster has the keys of the saved one, and another ID. So has this one.
#[test]
fn names_say_which_clusters_the_data_came_from() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure(0, &json!({ "window": 1, "keep": 1 }));
    let first = site.take();
    let id = site.newest().newest.unwrap().cluster_id;
    let verified = etcd_snapshots::verified::verify(&first, false).unwrap();
    assert_eq!(json!(verified.values.snapshot.history), json!([id]));
    let earlier = first.with_file_name("etcd-main-0000000b-20200102T030405Z-1.db");
    fs::copy(&first, &earlier).unwrap();
    let history = json!({ "cluster_id": "0000000b", "restored_from": ["0000000a"] });
    site.cluster.etcdctl(&["put", "/quorum.etcd/backup/history", &history.to_string()]);
    for _ in 0..2 {
        let taken = site.take();
        assert!(taken.to_str().unwrap().contains(&format!("/etcd-main-{id}-from-0000000b.0000000a-")), "{taken:?}");
        assert!(earlier.exists() && site.counts() == [2], "only the own ID expires");
        fs::rename(&taken, site.disk(0).join("moved")).unwrap();
        let listing = site.newest();
        assert_eq!((listing.newest.unwrap().path.as_str(), listing.others.len()), (earlier.to_str().unwrap(), 0));
        fs::rename(site.disk(0).join("moved"), &taken).unwrap();
    }
}

/// After a restore there is the record of the cluster's backup that was: it is none of the new cluster.
#[test]
fn the_record_of_another_cluster_is_no_backup_of_this_one() {
    let site = Site::start(Version::Debian, 1, Options::tls());
    site.configure(0, &json!({}));
    let now = etcd_facts::clock::now().to_string();
    let last = json!({ "member": "etcd-1", "cluster_id": "7", "finished_at": now, "taken_at": now });
    site.cluster.etcdctl(&["put", "/quorum.etcd/backup/last", &last.to_string()]);
    assert!(site.run(0, &[]).ok().starts_with("etcd-1 took "));
    assert_eq!(site.counts(), [1]);
}
