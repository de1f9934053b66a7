//! Damage within a value or a role, which leaves its leaf readable, and which the entries that were applied last do not show.

use super::runs::{damage, salvage_of};
use etcd_salvage::{Backup, Report, Salvage, Verdict};
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::damage::{PAGE, SECTOR};
use etcd_trial::salvage::image::{Content, DB};

/// A stopped member with a value of `v`s over three pages, which `backup.db` has too, and then a role with a key of `r`s.
fn stopped() -> Cluster {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    cluster.etcdctl(&["put", "/large", &"v".repeat(9000)]);
    cluster.etcdctl(&["snapshot", "save", cluster.directory().join("backup.db").to_str().unwrap()]);
    cluster.etcdctl(&["role", "add", "reader"]);
    cluster.etcdctl(&["role", "grant-permission", "reader", "read", &"r".repeat(1200)]);
    cluster.member(0).stop();
    cluster
}

/// Salvages its changed database without its log.
fn salvage(change: impl FnOnce(&mut Content)) -> Report {
    let cluster = stopped();
    lose_log(&cluster, change);
    salvage_with(&cluster, &[])
}

fn lose_log(cluster: &Cluster, change: impl FnOnce(&mut Content)) {
    damage(cluster.member(0), |image| {
        image.0.retain(|path, _| !path.starts_with("member/wal"));
        change(image.file(DB));
    });
}

fn salvage_with(cluster: &Cluster, backups: &[&str]) -> Report {
    let backups = backups.iter().map(|name| Backup::from(cluster.directory().join(name))).collect();
    let dir = tempfile::tempdir().unwrap();
    Salvage { backups, ..salvage_of(cluster.member(0).data_dir()) }.write(&dir.path().join("salvaged.db")).unwrap()
}

/// Gives the large value a middle page that only a copy can tell from the right one.
fn replace_middle(db: &mut Content) {
    ends(db, b'v', PAGE).into_iter().for_each(|last| db.set(last - PAGE, &[b'o'; PAGE]));
}

/// The start of each sector or page in which a run of this letter ends.
fn ends(db: &Content, letter: u8, size: usize) -> Vec<usize> {
    let end = [[letter; 32].as_slice(), &[0]].concat();
    let lasts = (0..db.used().len()).filter(|at| db.get(*at, end.len()) == end).map(|at| at + 31);
    lasts.map(|last| last / size * size).collect()
}

#[test]
fn large_entries_are_sound() {
    super::is(&salvage(|_| {}), Verdict::Consistent, &["1 key"]);
}

#[test]
fn an_entry_with_a_zeroed_end_is_in_doubt() {
    let lose_end = |letter| salvage(|db| ends(db, letter, SECTOR).into_iter().for_each(|at| db.set(at, &[0; SECTOR])));
    super::is(&lose_end(b'v'), Verdict::Partial, &["the key /large has a value that ends in a sector of zeros"]);
    super::is(&lose_end(b'r'), Verdict::Partial, &["in the bucket authRoles, an entry ends in a sector of zeros"]);
}

#[test]
fn a_value_with_a_stale_overflow_page_is_in_doubt() {
    let was_a_leaf = salvage(|db| {
        for middle in ends(db, b'v', PAGE).into_iter().map(|last| last - PAGE) {
            db.set(middle, &[&(middle / PAGE).to_le_bytes()[..], &[2, 0]].concat());
        }
    });
    let had_another_value = salvage(|db| ends(db, b'v', PAGE).into_iter().for_each(|at| db.set(at, &[b'o'; PAGE])));
    for report in [was_a_leaf, had_another_value] {
        super::is(&report, Verdict::Partial, &["is that of another write", "1 key", "/large"]);
    }
}

#[test]
fn a_put_before_a_gap_in_the_log_shows_a_stale_page() {
    let cluster = stopped();
    damage(cluster.member(0), |image| {
        let segment = super::log(image);
        segment.set(segment.used().windows(6).position(|bytes| bytes == b"reader").unwrap(), &[0; 6]);
    });
    super::is(&salvage_with(&cluster, &[]), Verdict::Complete, &["is damaged at byte"]);

    damage(cluster.member(0), |image| replace_middle(image.file(DB)));
    super::is(&salvage_with(&cluster, &[]), Verdict::Partial, &["the log has other bytes there", "the keys /large"]);
}

#[test]
fn a_backup_that_no_log_continues_shows_a_stale_page() {
    let (cluster, from_database) = (stopped(), "member/snap/db");
    let mut damaged = Content::read(&cluster.directory().join("backup.db")).unwrap();
    replace_middle(&mut damaged);
    let length = cluster.directory().join("backup.db").metadata().unwrap().len();
    std::fs::write(cluster.directory().join("damaged.db"), damaged.get(0, length as usize)).unwrap();

    lose_log(&cluster, |_| {});
    super::is(&salvage_with(&cluster, &["backup.db"]), Verdict::Consistent, &[from_database]);
    super::is(&salvage_with(&cluster, &["damaged.db"]), Verdict::Consistent, &[from_database]);

    lose_log(&cluster, replace_middle);
    let report = salvage_with(&cluster, &["backup.db"]);
    super::is(&report, Verdict::Partial, &["backup.db has other bytes there", "the keys /large"]);
}
