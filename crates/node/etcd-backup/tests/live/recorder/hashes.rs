//! The proof of a large database.

use super::{count, put, record, start, timelines};
use etcd_catalog::recording::RestorePoint;
use etcd_recording::rebuild::rebuild;
use etcd_recording::segment::SegmentRecord;
use etcd_recording::{Recording, RecordingFiles};
use etcd_testbed::{Options, Version, wait_for};
use etcd_trial::chance::Chance;
use etcd_trial::filled;
use serde_json::Value;

#[test]
fn a_large_database_is_proved_without_the_member_hashing_it_by_version() {
    for version in Version::tested(&[Version::V3_4, Version::V3_7]) {
        let site = &start(version, 1, Options::default());
        filled::small(&site.cluster, None, 30_000, &mut Chance::new(1)).unwrap();
        let (_recorder, dir) = (record(site, 0), &site.dir(0));
        site.cluster.etcdctl(&["compact", "--physical", &put(site, "/a").to_string()]);
        let last = put(site, "/a");
        wait_for("a hash", || {
            count(dir, |record| matches!(record, SegmentRecord::Hash(hash) if hash.revision == last)) > 0
        });
        assert_eq!(site.cluster.member(0).metric("etcd_mvcc_hash_rev_duration_seconds_count"), Some(0.0));

        let mut recording = Recording::open(RecordingFiles::local("main", dir), &timelines(dir)[0].id, None).unwrap();
        // A new cluster may get a second base, which needs no segment.
        recording.prefer_base(&timelines(dir)[0].bases().next().unwrap().name);
        let rebuilt =
            rebuild(&mut recording, RestorePoint::Latest, &site.disk(0).join("rebuilt.db"), u64::MAX).unwrap();
        let reported: Value =
            serde_json::from_str(&site.cluster.etcdctl(&["endpoint", "hashkv", "-w", "json"])).unwrap();
        assert_eq!(reported[0]["HashKV"]["hash"], rebuilt.proof.unwrap().hash);
    }
}
