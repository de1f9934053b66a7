//! Damage within a value or a role, which leaves its leaf readable, and which no log contradicts.

use super::runs::{damage, salvage_of};
use etcd_salvage::{Report, Verdict};
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::damage::{PAGE, SECTOR};
use etcd_trial::salvage::image::{Content, DB};

/// Salvages a changed database without its log. It has a value of `v`s over three pages, and a role with a key of `r`s.
fn salvage(change: impl FnOnce(&mut Content)) -> Report {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let member = cluster.member(0);
    cluster.etcdctl(&["put", "/large", &"v".repeat(9000)]);
    cluster.etcdctl(&["role", "add", "reader"]);
    cluster.etcdctl(&["role", "grant-permission", "reader", "read", &"r".repeat(1200)]);
    member.stop();

    damage(member, |image| {
        image.0.retain(|path, _| !path.starts_with("member/wal"));
        change(image.file(DB));
    });
    salvage_of(member.data_dir()).write(&cluster.directory().join("salvaged.db")).unwrap()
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
