//! A zeroed sector that has only the end of a leaf's last entry leaves that entry valid.

use super::runs::{damage, salvage_of};
use etcd_salvage::Verdict;
use etcd_testbed::{Cluster, Options, Version};
use etcd_trial::salvage::damage::SECTOR;
use etcd_trial::salvage::image::{Content, DB};

/// Zeroes the sector in which each run of this letter ends.
fn lose_ends(db: &mut Content, letter: u8) {
    let end = [[letter; 32].as_slice(), &[0]].concat();
    let lasts = Vec::from_iter((0..db.used().len()).filter(|at| db.get(*at, end.len()) == end).map(|at| at + 31));
    assert!(!lasts.is_empty() && lasts.iter().all(|last| last % SECTOR > 0), "{lasts:?}");
    lasts.into_iter().for_each(|last| db.set(last / SECTOR * SECTOR, &[0; SECTOR]));
}

#[test]
fn a_value_or_a_role_with_a_zeroed_end_is_in_doubt() {
    let cluster = Cluster::start(Version::Debian, 1, Options::default());
    let (dir, member) = (cluster.directory(), cluster.member(0));
    cluster.etcdctl(&["put", "/large", &"v".repeat(5000)]);
    cluster.etcdctl(&["role", "add", "reader"]);
    cluster.etcdctl(&["role", "grant-permission", "reader", "read", &"r".repeat(1200)]);
    member.stop();

    let whole = damage(member, |image| image.0.retain(|path, _| !path.starts_with("member/wal")));
    let salvage = |name: &str| salvage_of(member.data_dir()).write(&dir.join(name)).unwrap();
    super::is(&salvage("whole.db"), Verdict::Consistent, &["1 key"]);

    for (letter, cause) in [
        (b'v', "the key /large has a value that ends in a sector of zeros"),
        (b'r', "in the bucket authRoles, an entry ends in a sector of zeros"),
    ] {
        damage(member, |image| {
            *image = whole.clone();
            lose_ends(image.file(DB), letter);
        });
        super::is(&salvage(&format!("{letter}.db")), Verdict::Partial, &[cause, "1 key"]);
    }
}
