//! Leaves that have lost their last write, where the log has lost the entries that would show that.

use super::offsets;
use super::runs::{damage, killed, put, salvage_of};
use etcd_salvage::{Salvage, SalvageReport, SalvageVerdict};
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::damage::PAGE;
use etcd_trial::salvage::image::{Content, DB, Image};

/// Salvages a changed copy of the first member.
fn salvage(cluster: &Cluster, change: impl FnOnce(&mut Image)) -> SalvageReport {
    let (mut image, dir) = (Image::read(&cluster.member(0).data_dir()).unwrap(), tempfile::tempdir().unwrap());
    change(&mut image);
    image.write(&dir.path().join("data")).unwrap();
    salvage_of(dir.path().join("data")).write(&dir.path().join("salvaged.db")).unwrap()
}

/// Adds the pages of another database as free ones. Each page starts with its ID.
fn append_pages(db: &mut Content, other: &Content) {
    let end = db.pages();
    for id in 2..other.pages() {
        let mut page = other.get(id * PAGE, PAGE);
        if page.starts_with(&id.to_le_bytes()) {
            page[..8].copy_from_slice(&(end + id).to_le_bytes());
        }
        db.grow((end + id + 1) * PAGE);
        db.set((end + id) * PAGE, &page);
    }
}

/// Takes the last elements from the leaf that starts at this offset, as if it were an earlier version.
fn shorten(db: &mut Content, leaf: usize, count: u16) {
    let old = db.get(leaf, PAGE);
    let field = |at: usize| u32::from_le_bytes(old[at..at + 4].try_into().unwrap());
    let kept = u16::from_le_bytes([old[10], old[11]]) - count;
    let (headers, shift) = (16 + 16 * usize::from(kept), 16 * u32::from(count));

    let data = headers + shift as usize..headers + field(headers + 4) as usize;
    db.set(leaf, &[0; PAGE]);
    db.set(leaf, &[&old[..headers], &old[data]].concat());
    db.set(leaf + 10, &kept.to_le_bytes());
    for position in (20..headers).step_by(16) {
        db.set(leaf + position, &(field(position) - shift).to_le_bytes());
    }
}

/// Takes the last two elements from each leaf with these bytes. Copies stay as free pages, since bbolt may have reused its own.
fn make_stale(image: &mut Image, bytes: &[u8]) {
    let (sound, db) = (image.file(DB).clone(), image.file(DB));
    offsets(db, bytes).into_iter().for_each(|at| shorten(db, at / PAGE * PAGE, 2));
    append_pages(db, &sound);
}

fn lose_log(image: &mut Image) {
    image.0.retain(|path, _| !path.starts_with("member/wal"));
}

fn lose_entry(image: &mut Image, bytes: &[u8]) {
    let log = super::log(image);
    log.set(offsets(log, bytes).pop().unwrap(), &[0; 4]);
}

#[test]
fn without_a_log_the_freed_pages_show_a_tree_that_lags() {
    let (cluster, older, _) = killed();
    let newest = Content::read(&cluster.member(0).data_dir().join(DB)).unwrap();
    damage(cluster.member(0), |image| {
        lose_log(image);
        *image.file(DB) = older;
    });
    super::is(&salvage(&cluster, |_| {}), SalvageVerdict::Consistent, &["from /"]);

    let report = salvage(&cluster, |image| append_pages(image.file(DB), &newest));
    let causes = ["although one of its pages has", "the log lacks the entries that would confirm it"];
    super::is(&report, SalvageVerdict::Partial, &causes);
}

#[test]
fn a_gap_before_the_last_entry_does_not_hide_a_tree_that_lags() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    ["/first", "/second", "/next-to-last", "/last"].iter().for_each(|key| put(&cluster, key));
    cluster.etcdctl(&["role", "add", "reader"]);
    cluster.member(0).stop();
    damage(cluster.member(0), |image| [&b"/next-to-last"[..], b"/last"].iter().for_each(|key| lose_entry(image, key)));
    super::is(&salvage(&cluster, |_| {}), SalvageVerdict::Complete, &["4 keys"]);

    let report = salvage(&cluster, |image| make_stale(image, b"/last"));
    let cause = "db cannot be used: it ends at revision 3, although one of its pages has 5";
    super::is(&report, SalvageVerdict::Consistent, &["from the empty start", cause]);
}

#[test]
fn a_compaction_does_not_hide_a_tree_that_lags() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    ["/first", "/second", "/next-to-last", "/last"].iter().for_each(|key| put(&cluster, key));
    cluster.etcdctl(&["compact", "--physical", "5"]);
    cluster.member(0).stop();
    damage(cluster.member(0), lose_log);
    super::is(&salvage(&cluster, |_| {}), SalvageVerdict::Consistent, &["4 keys"]);

    let report = salvage(&cluster, |image| make_stale(image, b"/last"));
    super::is(&report, SalvageVerdict::Partial, &["it ends at revision 3, although one of its pages has 5"]);
}

#[test]
fn a_transaction_that_was_not_finished_is_no_tree_that_lags() {
    let (cluster, ..) = killed();
    let report = salvage(&cluster, |image| {
        lose_entry(image, b"/later/3");
        let db = image.file(DB);
        let transaction = |page: &usize| u64::from_le_bytes(db.get(page + 64, 8).try_into().unwrap());
        db.set([0, PAGE].into_iter().max_by_key(transaction).unwrap(), &[0; PAGE]);
    });
    super::is(&report, SalvageVerdict::Complete, &["member/snap/db and 1 entry of the log"]);
}

/// Grants a lease, and returns its ID.
fn grant(cluster: &Cluster) -> u64 {
    u64::from_str_radix(cluster.etcdctl(&["lease", "grant", "36000"]).split(' ').nth(1).unwrap(), 16).unwrap()
}

#[test]
fn a_freed_leaf_shows_leases_that_lag() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    // They no longer fit into the root page.
    let next_to_last = (0..40).map(|_| grant(&cluster)).max().unwrap();
    put(&cluster, "/next-to-last");
    let last = grant(&cluster);
    ["/after", "/last"].iter().for_each(|key| put(&cluster, key));
    cluster.member(0).kill();

    super::is(&salvage(&cluster, lose_log), SalvageVerdict::Consistent, &["3 keys"]);

    let report = salvage(&cluster, |image| {
        lose_log(image);
        make_stale(image, &last.to_be_bytes());
    });
    super::is(&report, SalvageVerdict::Partial, &["may be older than its keys", &format!("lease {next_to_last:x}")]);
}

#[test]
fn the_log_explains_the_freed_leaf_of_a_revoked_lease() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let last = (0..40).map(|_| grant(&cluster)).max().unwrap();
    put(&cluster, "/lost");
    let before = Content::read(&cluster.member(0).data_dir().join(DB)).unwrap();
    cluster.etcdctl(&["lease", "revoke", &format!("{last:x}")]);
    put(&cluster, "/last");
    cluster.member(0).kill();

    let report = salvage(&cluster, |image| {
        append_pages(image.file(DB), &before);
        lose_entry(image, b"/lost");
    });
    super::is(&report, SalvageVerdict::Complete, &["2 keys"]);
}

#[test]
fn a_freed_leaf_of_roles_needs_the_log_or_a_backup() {
    let cluster = Cluster::start(Version::Debian, 1, Options::auth("secret"));
    let (db, backup) = (cluster.member(0).data_dir().join(DB), cluster.directory().join("backup.db"));
    cluster.etcdctl(&["role", "add", "reader"]);
    // They no longer fit into the root page.
    cluster.etcdctl(&["role", "grant-permission", "reader", "read", &"r".repeat(1200)]);
    put(&cluster, "/before");
    let before = Content::read(&db).unwrap();
    cluster.etcdctl(&["role", "add", "writer"]);
    ["/after", "/next-to-last", "/last"].iter().for_each(|key| put(&cluster, key));
    cluster.etcdctl(&["snapshot", "save", backup.to_str().unwrap()]);
    cluster.member(0).kill();
    damage(cluster.member(0), |image| append_pages(image.file(DB), &before));

    let cut_at = |bytes: &[u8], image: &mut Image| {
        let log = super::log(image);
        log.truncate(offsets(log, bytes)[0]);
    };
    super::is(&salvage(&cluster, |image| cut_at(b"/last", image)), SalvageVerdict::Consistent, &["4 keys"]);

    damage(cluster.member(0), |image| cut_at(b"writer", image));
    super::is(
        &salvage(&cluster, |_| {}),
        SalvageVerdict::Partial,
        &["two versions of its users or roles", "may be back"],
    );

    let with_backup = Salvage { backups: vec![backup.into()], ..salvage_of(cluster.member(0).data_dir()) };
    let report = with_backup.write(&cluster.directory().join("salvaged.db")).unwrap();
    super::is(&report, SalvageVerdict::Consistent, &["4 keys", "member/snap/db"]);
}
