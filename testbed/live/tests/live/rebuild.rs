//! Rebuilt snapshots against real etcd: its hashes prove them, its tools restore them, and it works on with them.

use etcd_catalog::recording::RestorePoint;
use etcd_client::{Client, CompactionOptions, DeleteOptions, GetOptions, PutOptions, Txn, TxnOp};
use etcd_database::Fingerprint;
use etcd_local::disk;
use etcd_recording::rebuild::{Rebuilt, rebuild};
use etcd_recording::segment::SegmentRecord;
use etcd_testbed::{Cluster, Options, Tmpfs, Version};
use etcd_trial::tape::{KeyValue, Tape};
use std::path::{Path, PathBuf};
use std::process::Command;
use test_case::test_matrix;

/// A cluster with its recording.
struct Recorded {
    cluster: Cluster,
    tape: Tape,
}

impl Recorded {
    async fn start(cluster: Cluster) -> Self {
        Self { tape: Tape::start(&cluster, cluster.directory()).await.unwrap(), cluster }
    }

    /// Writes and records one revision.
    async fn apply(&mut self, operations: impl Into<Vec<TxnOp>>) -> i64 {
        self.tape.client.txn(Txn::new().and_then(operations)).await.unwrap();
        self.tape.follow().await.unwrap();
        self.tape.revision()
    }

    /// Records a hash of the last revision, and rebuilds that.
    async fn latest(&mut self) -> Rebuilt {
        self.tape.hash(0).await.unwrap();
        self.rebuild(self.tape.revision())
    }

    fn rebuild(&mut self, revision: i64) -> Rebuilt {
        self.tape.cut().unwrap();
        rebuild(&mut self.tape.recording().unwrap(), RestorePoint::Revision(revision), &self.dest(), u64::MAX).unwrap()
    }

    fn dest(&self) -> PathBuf {
        self.cluster.directory().join("rebuilt.db")
    }

    /// Restores the last rebuilt snapshot with etcd's tool. That of 3.4 raises no revisions.
    async fn restore(&self, revision: i64, bump: i64) -> (Cluster, Client) {
        let version = self.cluster.member(0).version();
        let cluster = Cluster::start(version, 1, Options { only: Some(0), ..Options::default() });
        let (member, bump) = (cluster.member(0), if version == Version::V3_4 { 0 } else { bump });
        let mut options = vec![
            format!("--data-dir={}", member.data_dir().display()),
            format!("--name={}", member.name()),
            format!("--initial-cluster={}", member.initial_cluster()),
            format!("--initial-advertise-peer-urls={}", member.peer_url()),
        ];
        if bump > 0 {
            options.extend([format!("--bump-revision={bump}"), "--mark-compacted".into()]);
        }
        // This runs bbolt's own check of all pages.
        tool(version, "status", &self.dest(), &[]);
        tool(version, "restore", &self.dest(), &options);
        member.start();
        let mut client = Client::connect(cluster.endpoints(), None).await.unwrap();
        assert_eq!(client.status().await.unwrap().header().unwrap().revision(), revision + bump);
        (cluster, client)
    }
}

fn tool(version: Version, action: &str, file: &Path, options: &[String]) {
    let mut command = Command::new(version.executable(if version == Version::V3_4 { "etcdctl" } else { "etcdutl" }));
    let output = command.args(["snapshot", action]).arg(file).args(options).output().unwrap();
    assert!(output.status.success(), "{output:?}");
}

fn put(key: &str, size: usize, lease: i64) -> TxnOp {
    TxnOp::put(key, vec![b'v'; size], Some(PutOptions::new().with_lease(lease)))
}

fn delete_from(key: &str) -> TxnOp {
    TxnOp::delete(key, Some(DeleteOptions::new().with_from_key()))
}

async fn keys(client: &mut Client) -> Vec<KeyValue> {
    client.get("", Some(GetOptions::new().with_all_keys())).await.unwrap().kvs().iter().map(KeyValue::from).collect()
}

async fn compact(client: &mut Client, revision: i64) {
    client.compact(revision, Some(CompactionOptions::new().with_physical())).await.unwrap();
}

async fn keys_after_restart(cluster: &Cluster) -> Vec<KeyValue> {
    // A clean stop would wait for the connections of this thread.
    cluster.member(0).kill();
    cluster.member(0).start();
    keys(&mut Client::connect(cluster.endpoints(), None).await.unwrap()).await
}

#[track_caller]
fn assert_proved(rebuilt: &Rebuilt) {
    let proved = rebuilt.proof.map(|proof| (proof.revision, proof.keys));
    assert_eq!(proved, Some((rebuilt.revision, rebuilt.total_keys)), "{rebuilt:?}");
}

#[test_matrix([Version::V3_4, Version::V3_5, Version::V3_6, Version::V3_7])]
#[tokio::test]
async fn etcd_works_on_with_the_keys_and_leases_of_the_target_by_version(version: Version) {
    let mut source = Recorded::start(Cluster::start(version, 1, Options::default())).await;
    let mut old = source.tape.client.clone();
    let early = old.lease_grant(7000, None).await.unwrap().id();
    source.apply([put("/early", 1, early), put("/empty", 0, 0), put("/large", 9, 0)]).await;
    source.cluster.etcdctl(&["role", "add", "reader"]);
    source.tape.base(&source.cluster).unwrap();
    let late = old.lease_grant(8000, None).await.unwrap().id();
    let unknown = old.lease_grant(9000, None).await.unwrap().id();
    for round in 0..12 {
        let puts = (0..128).map(|key| put(&format!("/many/{}/{key}", round % 10), key * 20, 0));
        old.txn(Txn::new().and_then(Vec::from_iter(puts))).await.unwrap();
    }
    source.apply([put("/large", 900_000, 0), put("/late", 1, late), put("/lost", 1, unknown)]).await;
    let target = source.apply([delete_from("/many/8")]).await;
    compact(&mut old, target).await;
    let (expected, hash) = (keys(&mut old).await, old.hash_kv(0).await.unwrap().hash());
    old.lease_revoke(late).await.unwrap();
    source.apply([put("/after", 1, 0)]).await;
    source.tape.write(SegmentRecord::Lease { id: late, ttl: 8000 }).unwrap();
    assert_proved(&source.latest().await);
    let rebuilt = source.rebuild(target);
    assert_eq!(rebuilt.proof.map(|proof| (proof.revision, proof.keys + 1)), Some((target + 2, expected.len() as u64)));
    assert_eq!(etcd_database::read_file(&source.dest(), Fingerprint::read).unwrap().hash, Some(hash));

    for bump in [0, 1000] {
        let (cluster, mut new) = source.restore(target, bump).await;
        assert!(keys(&mut new).await == expected);
        assert!(bump > 0 || new.hash_kv(0).await.unwrap().hash() == hash);
        assert_eq!(new.role_list().await.unwrap().roles(), ["reader"]);
        for (lease, ttl) in [(early, 7000), (late, 8000), (unknown, 60)] {
            assert_eq!(new.lease_time_to_live(lease, None).await.unwrap().granted_ttl(), ttl);
            new.lease_revoke(lease).await.unwrap();
        }
        assert_eq!(keys(&mut new).await.len(), expected.len() - 3);
        // Its base has the empty record of the raised revision.
        let mut restored = Recorded::start(cluster).await;
        restored.apply([delete_from("/many/1")]).await;
        let last = restored.apply([put("/many/8/0", 5000, 0)]).await;
        compact(&mut new, last).await;
        assert_proved(&restored.latest().await);
        let left = keys(&mut new).await;
        new.defragment().await.unwrap();
        assert!(left.len() == 131 && keys_after_restart(&restored.cluster).await == left);
    }
}

#[test_matrix([Version::V3_4, Version::V3_5, Version::V3_6, Version::V3_7])]
#[tokio::test]
async fn a_key_that_the_target_deletes_and_puts_survives_by_version(version: Version) {
    let mut source = Recorded::start(Cluster::start(version, 1, Options::default())).await;
    let first = source.apply([put("/a", 1, 0)]).await;
    compact(&mut source.tape.client, first).await;
    let target = source.apply([delete_from("/a"), put("/a", 2, 0)]).await;
    assert_proved(&source.latest().await);
    let expected = keys(&mut source.tape.client).await;
    for bump in [0, 1] {
        let (cluster, mut new) = source.restore(target, bump).await;
        assert_eq!(keys(&mut new).await, expected);
        assert_eq!(keys_after_restart(&cluster).await, expected);
    }
    // Most releases now lose the key, and their hash must not stand in the way of getting it back.
    compact(&mut source.tape.client, target).await;
    source.apply([put("/b", 1, 0)]).await;
    assert_eq!(source.latest().await.total_keys, 2);
}

#[test_matrix([Version::V3_4, Version::V3_5, Version::V3_6, Version::V3_7])]
#[tokio::test]
async fn hashes_match_without_keys_and_around_compactions_by_version(version: Version) {
    let mut source = Recorded::start(Cluster::start(version, 1, Options::default())).await;
    let mut client = source.tape.client.clone();
    assert_proved(&source.latest().await);
    for back in [0, 1, 2] {
        source.apply([put("/a", 1, 0), put("/b", 1, 0)]).await;
        source.apply([delete_from("/b")]).await;
        compact(&mut client, source.apply([delete_from("/a")]).await - back).await;
        assert_proved(&source.latest().await);
    }
    // A compaction pauses after each 1000 records, so this one is likely to be running at the hash.
    for _ in 0..40 {
        let puts = (0..128).map(|key| put(&format!("/many/{key}"), 1, 0));
        client.txn(Txn::new().and_then(Vec::from_iter(puts))).await.unwrap();
    }
    client.compact(source.apply([delete_from("/many/5")]).await - 1, None).await.unwrap();
    assert_proved(&source.latest().await);

    let last = source.apply([delete_from("/")]).await;
    compact(&mut client, last).await;
    // From 3.5 on, this is the cached hash of the compaction, with records that the next base lacks.
    source.tape.hash(if version == Version::V3_4 { 0 } else { last }).await.unwrap();
    assert_proved(&source.rebuild(last));
    source.tape.base(&source.cluster).unwrap();
    source.tape.hash(if version == Version::V3_4 { 0 } else { last }).await.unwrap();
    assert_proved(&source.latest().await);
    let (_cluster, mut new) = source.restore(last, 5).await;
    assert_eq!(keys(&mut new).await, []);
}

#[tokio::test]
async fn history_and_alarms_stay_behind_and_room_is_checked() {
    let options = Options { config: vec![("quota-backend-bytes", "1000000".into())], ..Options::default() };
    let cluster = Cluster::start(Version::Debian, 1, options);
    etcd_testbed::wait_for("the alarm", || cluster.exceeds_quota("/a", &"v".repeat(100_000)));
    let mut source = Recorded::start(cluster).await;
    let rebuilt = source.latest().await;
    assert!(rebuilt.size < 200_000 && rebuilt.warnings[0].contains("the alarm NOSPACE"), "{rebuilt:?}");
    let (_cluster, mut new) = source.restore(rebuilt.revision, 0).await;
    new.put("/b", "", None).await.unwrap();

    let small = tempfile::tempdir().unwrap();
    let _mount = Tmpfs::mount(small.path(), "4m");
    let result =
        rebuild(&mut source.tape.recording().unwrap(), RestorePoint::Latest, &small.path().join("a.db"), u64::MAX);
    assert!(result.unwrap_err().msg.contains("not enough space"));
    assert!(disk::file_names(small.path()).unwrap().is_empty());
}
