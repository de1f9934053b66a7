//! Damage within a value or a role, which leaves its leaf readable, and which the entries that were applied last do not show.

use super::runs::{damage, put, salvage_of};
use etcd_salvage::{Salvage, SalvageBackup, SalvageReport, SalvageVerdict};
use etcd_testbed::{Cluster, Options, Version, wait_for};
use etcd_trial::salvage::damage::{PAGE, SECTOR};
use etcd_trial::salvage::image::{Content, DB};
use etcd_trial::salvage::judge::restore;

/// A stopped member with a value of `v`s over three pages, which `backup.db` has too, and then a role with a key of `r`s.
fn stopped() -> Cluster {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    cluster.etcdctl(&["put", "/large", &"v".repeat(9000)]);
    cluster.etcdctl(&["snapshot", "save", cluster.directory().join("backup.db").to_str().unwrap()]);
    cluster.etcdctl(&["role", "add", "reader"]);
    cluster.etcdctl(&["role", "grant-permission", "reader", "read", &"r".repeat(1200)]);
    // Neither is written by the last transaction then.
    cluster.member(0).restart();
    cluster.member(0).stop();
    cluster
}

/// The same member, restored from `backup.db`, so that its log lacks the large value. Its last transaction has added the key
/// `/last` to the leaf of that value.
fn restored() -> Cluster {
    let cluster = stopped();
    restore(&cluster.directory().join("backup.db"), cluster.member(0), &cluster).unwrap();
    cluster.member(0).start();
    put(&cluster, "/next-to-last");
    put(&cluster, "/last");
    cluster.member(0).kill();
    cluster
}

/// Replaces the second page of the leaf that was written last, and of no other copy of the large value.
fn replace_in_last_leaf(db: &mut Content) {
    let last = db.used().windows(5).position(|bytes| bytes == b"/last").unwrap();
    let start = db.used()[..last].windows(6).rposition(|bytes| bytes == b"/large").unwrap();
    db.set(start.next_multiple_of(PAGE), &[b'o'; PAGE]);
}

/// Makes one meta page look two transactions older: that of the last one for an `age` of 0, the other one for 1.
fn age_meta_page(db: &mut Content, age: usize) {
    let transaction = |page: &usize| u64::from_le_bytes(db.get(page + 64, 8).try_into().unwrap());
    let mut pages = [0, PAGE];
    pages.sort_by_key(transaction);
    let page = pages[1 - age];

    db.set(page + 64, &(transaction(&page) - 2).to_le_bytes());
    let fnv = |hash: u64, byte: u8| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01B3);
    db.set(page + 72, &db.get(page + 16, 56).into_iter().fold(0xCBF2_9CE4_8422_2325, fnv).to_le_bytes());
}

/// Salvages its changed database without its log.
fn salvage(change: impl FnOnce(&mut Content)) -> SalvageReport {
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

fn salvage_with(cluster: &Cluster, backups: &[&str]) -> SalvageReport {
    let backups = backups.iter().map(|name| SalvageBackup::from(cluster.directory().join(name))).collect();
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
    super::is(&salvage(|_| {}), SalvageVerdict::Consistent, &["1 key"]);
}

#[test]
fn an_entry_with_a_zeroed_end_is_in_doubt() {
    let lose_end = |letter| salvage(|db| ends(db, letter, SECTOR).into_iter().for_each(|at| db.set(at, &[0; SECTOR])));
    super::is(&lose_end(b'v'), SalvageVerdict::Partial, &["the key /large has a value that ends in a sector of zeros"]);
    super::is(
        &lose_end(b'r'),
        SalvageVerdict::Partial,
        &["in the bucket authRoles, an entry ends in a sector of zeros"],
    );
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
        super::is(&report, SalvageVerdict::Partial, &["is that of another write", "1 key", "/large"]);
    }
}

#[test]
fn a_put_before_a_gap_in_the_log_shows_a_stale_page() {
    let cluster = stopped();
    damage(cluster.member(0), |image| {
        let segment = super::log(image);
        segment.set(segment.used().windows(6).position(|bytes| bytes == b"reader").unwrap(), &[0; 6]);
    });
    super::is(&salvage_with(&cluster, &[]), SalvageVerdict::Complete, &["is damaged at byte"]);

    damage(cluster.member(0), |image| replace_middle(image.file(DB)));
    super::is(
        &salvage_with(&cluster, &[]),
        SalvageVerdict::Partial,
        &["the log has other bytes there", "the keys /large"],
    );
}

#[test]
fn a_backup_that_no_log_continues_shows_a_stale_page() {
    let (cluster, from_database) = (stopped(), "member/snap/db");
    let mut damaged = Content::read(&cluster.directory().join("backup.db")).unwrap();
    replace_middle(&mut damaged);
    let length = cluster.directory().join("backup.db").metadata().unwrap().len();
    std::fs::write(cluster.directory().join("damaged.db"), damaged.get(0, length as usize)).unwrap();

    lose_log(&cluster, |_| {});
    super::is(&salvage_with(&cluster, &["backup.db"]), SalvageVerdict::Consistent, &[from_database]);
    super::is(&salvage_with(&cluster, &["damaged.db"]), SalvageVerdict::Consistent, &[from_database]);

    lose_log(&cluster, replace_middle);
    let report = salvage_with(&cluster, &["backup.db"]);
    super::is(&report, SalvageVerdict::Partial, &["backup.db has other bytes there", "the keys /large"]);
}

#[test]
fn a_freed_leaf_shows_a_page_that_the_last_transaction_has_lost() {
    let cluster = restored();
    damage(cluster.member(0), |image| replace_in_last_leaf(image.file(DB)));
    super::is(&salvage_with(&cluster, &[]), SalvageVerdict::Complete, &["from the older meta page", "another leaf of"]);
    let salvaged = cluster.directory().join("salvaged.db");
    salvage_of(cluster.member(0).data_dir()).write(&salvaged).unwrap();

    lose_log(&cluster, |_| {});
    super::is(&salvage_with(&cluster, &[]), SalvageVerdict::Partial, &["another leaf of", "the keys /large"]);

    restore(&salvaged, cluster.member(0), &cluster).unwrap();
    cluster.member(0).start();
    assert_eq!(cluster.etcdctl(&["get", "/large", "--print-value-only"]).trim(), "v".repeat(9000));
}

#[test]
fn a_transaction_that_was_not_finished_is_not_preferred() {
    let cluster = restored();
    damage(cluster.member(0), |image| age_meta_page(image.file(DB), 0));
    let report = salvage_with(&cluster, &[]);
    super::is(&report, SalvageVerdict::Complete, &["member/snap/db and"]);
    assert!(!report.base.contains("older meta page"), "{report}");
}

#[test]
fn a_file_that_has_lost_a_meta_page_needs_a_copy_of_each_large_value() {
    let cluster = stopped();
    cluster.member(0).start();
    // No freed leaf is left.
    cluster.etcdctl(&["defrag"]);
    cluster.etcdctl(&["lease", "grant", "36000"]);
    cluster.member(0).stop();
    lose_log(&cluster, |db| age_meta_page(db, 1));
    super::is(&salvage_with(&cluster, &[]), SalvageVerdict::Partial, &["do not follow each other", "the keys /large"]);
    super::is(&salvage_with(&cluster, &["backup.db"]), SalvageVerdict::Consistent, &["member/snap/db"]);
}

/// Salvages a member whose log has lost its end, with the entries of the last two transactions of its database.
fn salvage_after(last: &[&str]) -> SalvageReport {
    let cluster = restored();
    cluster.member(0).start();
    cluster.etcdctl(&["role", "add", "reader"]);
    put(&cluster, "/lost");
    cluster.etcdctl(last);
    let (db, written) = (cluster.member(0).data_dir().join(DB), &last[last.len() - 1].as_bytes()[..6]);
    // Forcing the commit would add another transaction if etcd has been faster.
    let position = || etcd_database::member::log_end(&cluster.member(0).data_dir(), None);
    wait_for("a commit", || position().is_some_and(|log| log.applied == Some(log.index)));
    assert!(!super::offsets(&Content::read(&db).unwrap(), written).is_empty());
    cluster.member(0).kill();

    damage(cluster.member(0), |image| {
        let segment = super::log(image);
        segment.truncate(super::offsets(segment, b"/lost")[0]);
    });
    salvage_with(&cluster, &[])
}

#[test]
fn a_disk_that_has_lost_the_end_of_the_log_may_have_lost_pages_of_the_last_transaction() {
    super::is(&salvage_after(&["del", "/next-to-last"]), SalvageVerdict::Consistent, &["3 keys"]);
    super::is(&salvage_after(&["role", "add", "writer"]), SalvageVerdict::Consistent, &["4 keys"]);

    let report = salvage_after(&["put", "/new", &"n".repeat(9000)]);
    super::is(
        &report,
        SalvageVerdict::Partial,
        &["the log has lost its last writes", "users and roles are not damaged"],
    );
    assert_eq!(report.doubts.unwrap().keys, ["/new"]);

    let report = salvage_after(&["role", "grant-permission", "reader", "read", &"p".repeat(1200)]);
    super::is(&report, SalvageVerdict::Partial, &["would confirm the bucket authRoles", "permissions may be back"]);
}

#[test]
fn the_backup_from_which_a_cluster_was_restored_shows_a_stale_page() {
    let cluster = restored();
    damage(cluster.member(0), |image| {
        let db = image.file(DB);
        let starts = Vec::from_iter((0..db.used().len()).filter(|at| db.used()[*at..].starts_with(b"/large")));
        starts.into_iter().for_each(|start| db.set(start.next_multiple_of(PAGE), &[b'o'; PAGE]));
    });
    let report = salvage_with(&cluster, &["backup.db"]);
    super::is(&report, SalvageVerdict::Partial, &["backup.db has other members", "backup.db has other bytes there"]);
}

#[test]
fn a_backup_with_the_same_auth_revision_shows_a_stale_role() {
    let cluster = stopped();
    cluster.member(0).start();
    cluster.etcdctl(&["snapshot", "save", cluster.directory().join("later.db").to_str().unwrap()]);
    cluster.etcdctl(&["put", "/key", "value"]);
    cluster.member(0).stop();
    lose_log(&cluster, |_| {});
    super::is(&salvage_with(&cluster, &["backup.db", "later.db"]), SalvageVerdict::Consistent, &["2 keys"]);

    lose_log(&cluster, |db| ends(db, b'r', 1).into_iter().for_each(|at| db.set(at, b"o")));
    let report = salvage_with(&cluster, &["backup.db", "later.db"]);
    super::is(&report, SalvageVerdict::Partial, &["later.db has other users or roles", "permissions may be back"]);
}
