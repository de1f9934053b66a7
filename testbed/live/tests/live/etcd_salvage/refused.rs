//! What cannot be salvaged gets an error with the cause, and leaves no file.

use super::runs::{damage, directory, killed, salvage_of};
use etcd_salvage::{Salvage, SalvageBackup, SalvageVerdict};
use etcd_testbed::{Cluster, Options, Tmpfs, Version};
use etcd_trial::salvage::damage::PAGE;
use etcd_trial::salvage::image::DB;
use etcd_trial::salvage::judge::restore;
use std::path::Path;

#[track_caller]
fn fails(salvage: &Salvage, dir: &Path, parts: &[&str]) {
    let failure = salvage.write(&dir.join("salvaged.db")).unwrap_err();
    assert!(parts.iter().all(|part| failure.msg.contains(part)), "{}", failure.msg);
    assert!(!dir.join("salvaged.db").exists() && !dir.join(".quorum-salvage").exists());
}

#[test]
fn wrong_directories_and_targets_are_refused() {
    let ((cluster, older, _), other) = (killed(), Cluster::start(Version::Debian, 1, Options::default()));
    let (dir, member) = (cluster.directory(), cluster.member(0));
    let salvage = salvage_of(member.data_dir());
    fails(&salvage_of(member.data_dir().join("member")), dir, &["is no data directory", "that contains `member`"]);
    fails(&salvage_of(member.data_dir().join(DB)), dir, &["is no data directory"]);
    fails(&salvage, &member.data_dir().join("new"), &["which a salvage leaves as it is"]);
    fails(&salvage_of(other.member(0).data_dir()), dir, &["an etcd has", "stop it first"]);

    other.member(0).kill();
    let directories = [member, other.member(0)].map(|member| directory(member.data_dir())).to_vec();
    fails(&Salvage { directories, ..salvage.clone() }, dir, &["the logs belong to different clusters"]);
    assert!(salvage.write(&dir.join("backup.db")).unwrap_err().msg.contains("exists already"));

    damage(member, |image| *image.file(DB) = older);
    fails(&Salvage { etcd: "/nonexistent/etcd".into(), ..salvage.clone() }, dir, &["/nonexistent/etcd cannot be run"]);
    let small = dir.join("small");
    std::fs::create_dir(&small).unwrap();
    let _mounted = Tmpfs::mount(&small, "8m");
    fails(&salvage, &small, &["not enough space", "the salvage takes", "another file system"]);

    damage(member, |image| image.file(DB).set(0, &b"no database ".repeat(100_000)));
    fails(&salvage, dir, &["no key can be read", "it does not start with a bbolt database", "or a backup"]);
}

#[test]
fn a_loop_of_pages_and_absurd_lengths_are_damage() {
    let (cluster, ..) = killed();
    let (dir, member) = (cluster.directory(), cluster.member(0));
    let whole = damage(member, |_| {});
    let db = &whole.0[Path::new(DB)];
    let branches = (2..db.pages()).filter(|page| db.get(page * PAGE + 8, 2) == [1, 0]).collect::<Vec<_>>();
    assert!(!branches.is_empty());

    // The page of the first child, the number of overflow pages, and the length of the first key.
    for (number, offset, cause) in [(0, 24, "twice"), (1, 12, "has a length of"), (2, 20, "refers to bytes outside")] {
        damage(member, |image| {
            *image = whole.clone();
            for page in &branches {
                let value = if number == 0 { *page as u32 } else { u32::MAX };
                image.file(DB).set(page * PAGE + offset, &value.to_le_bytes());
            }
        });
        let report = salvage_of(member.data_dir()).write(&dir.join(format!("{number}.db"))).unwrap();
        super::is(&report, SalvageVerdict::Partial, &[cause]);
    }
}

#[test]
fn a_backup_of_another_history_with_the_same_members_is_not_continued() {
    let (cluster, ..) = killed();
    let (dir, member) = (cluster.directory(), cluster.member(0));
    let other = dir.join("other.db");
    member.start();
    cluster.etcdctl(&["snapshot", "save", other.to_str().unwrap()]);

    // The same token gives the same IDs, and the log gets as far again with other writes.
    member.kill();
    restore(&dir.join("backup.db"), member, &cluster).unwrap();
    member.start();
    member.restart();
    (0..20).for_each(|number| drop(cluster.etcdctl(&["put", &format!("/other/{number}"), "value"])));
    member.stop();

    let report = Salvage { backups: vec![SalvageBackup::from(other)], ..salvage_of(member.data_dir()) }
        .write(&dir.join("out.db"))
        .unwrap();
    super::is(&report, SalvageVerdict::Complete, &["26 keys", "other.db cannot be used"]);
}

#[test]
fn an_older_etcd_does_not_apply_the_log_by_version() {
    let (cluster, older, _) = killed();
    damage(cluster.member(0), |image| *image.file(DB) = older);
    let salvage = Salvage { etcd: Version::V3_4.executable("etcd"), ..salvage_of(cluster.member(0).data_dir()) };
    fails(&salvage, cluster.directory(), &["the data belongs to etcd 3.5", "name the executable that the member ran"]);
}
