//! The reader of snapshots agrees with etcd's own tools.

use etcd_client::{Client, Txn, TxnOp};
use etcd_cluster::block_on;
use etcd_database::bolt::Bolt;
use etcd_database::contents::compaction;
use etcd_database::tree::Walk;
use etcd_database::{SnapshotDefect, VerifiedFile, verify};
use etcd_testbed::{Cluster, Options, Version};
use serde_json::{Value, json};
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

async fn connect(cluster: &Cluster) -> Client {
    Client::connect(cluster.endpoints(), None).await.unwrap()
}

async fn put(client: &mut Client, key: &str, value: &[u8]) {
    client.put(key, value, None).await.unwrap();
}

/// Enough keys for several levels of branch pages, short and long values, changes and deletions.
fn fill(cluster: &Cluster) {
    block_on(async {
        let mut client = connect(cluster).await;
        let keys = (0..3000_u32).map(|key| format!("/some/directory/of/keys/{:08}", key.wrapping_mul(2_654_435_761)));
        let puts: Vec<TxnOp> = keys.map(|key| TxnOp::put(key, [7_u8; 40], None)).collect();
        for batch in puts.chunks(100) {
            client.txn(Txn::new().and_then(batch)).await.unwrap();
        }
        for (number, length) in [1, 2_000, 5_000, 100_000, 1_000_000].into_iter().enumerate() {
            put(&mut client, &format!("/long/{number}"), &vec![b'x'; length]).await;
            put(&mut client, &"k".repeat(length.min(60_000)), b"").await;
        }
        for _ in 0..3 {
            put(&mut client, "/again", b"value").await;
            client.delete("/again", None).await.unwrap();
        }
        client.lease_grant(3600, None).await.unwrap();
        Ok(())
    })
    .unwrap();
}

fn save(cluster: &Cluster, name: &str) -> PathBuf {
    let path = cluster.directory().join(name);
    cluster.etcdctl(&["snapshot", "save", path.to_str().unwrap()]);
    path
}

/// The output of `snapshot status` of this version.
fn status(version: Version, path: &Path) -> Value {
    let tool = version.executable(if version == Version::V3_4 { "etcdctl" } else { "etcdutl" });
    let mut command = Command::new(tool);
    let output = command.args(["snapshot", "status", "--write-out", "json"]).arg(path).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).unwrap()
}

/// A simple CRC-32C.
fn crc(mut crc: u32, bytes: &[u8]) -> u32 {
    for byte in bytes {
        crc ^= u32::from(*byte);
        for _ in 0..8 {
            crc = (crc >> 1) ^ (0x82F6_3B78 & (crc & 1).wrapping_neg());
        }
    }
    crc
}

/// etcd's hash over the names, keys and values of all buckets.
fn hash(path: &Path) -> u32 {
    let file = File::open(path).unwrap();
    let bolt = Bolt::open(&file).unwrap().unwrap();
    let mut walk = Walk::new(&bolt);
    let mut hash = u32::MAX;
    for bucket in walk.buckets().unwrap() {
        hash = crc(hash, &bucket.name);
        walk.entries(&bucket, &mut |key, value| {
            hash = crc(crc(hash, key), value);
            Ok(())
        })
        .unwrap();
    }
    !hash
}

#[test]
fn the_result_is_that_of_every_version_of_etcd_by_version() {
    for version in Version::ALL {
        let cluster = Cluster::start(version, 1, Options::default());
        let empty = save(&cluster, "empty.db");
        fill(&cluster);
        let full = save(&cluster, "full.db");
        for path in [&empty, &full] {
            let found = verify(path, false).unwrap();
            let (own, newest) = (status(version, path), status(Version::V3_7, path));
            let hash = hash(path);
            assert_eq!(own["hash"], hash, "{version:?}");
            assert_eq!(newest["hash"], hash, "{version:?}");
            assert_eq!(newest["totalKey"], found.contents.total_keys, "{version:?}");
            assert_eq!(own["totalSize"], found.size - 32);
            // An empty cluster is at revision 1.
            assert_eq!(own["revision"].as_i64().unwrap().max(1), found.contents.revision);
        }
    }
}

#[test]
fn keys_are_counted_during_a_compaction_by_version() {
    for version in [Version::V3_6, Version::V3_7] {
        let config =
            vec![("compaction-batch-limit", "50".to_owned()), ("compaction-sleep-interval", "60000000000".to_owned())];
        let cluster = Cluster::start(version, 1, Options { config, ..Options::default() });
        block_on(async {
            let mut client = connect(&cluster).await;
            for number in 0..600 {
                put(&mut client, &format!("/key/{}", number % 90), b"value").await;
                if number % 7 == 0 {
                    let key = format!("/key/{}", number % 60);
                    client.delete(key, None).await.unwrap();
                }
            }
            client.compact(400, None).await.unwrap();
            Ok(())
        })
        .unwrap();
        // The first batch is deleted immediately, the second one after a minute.
        let scan = || {
            let path = save(&cluster, "compacting.db");
            let file = File::open(&path).unwrap();
            let bolt = Bolt::open(&file).unwrap().unwrap();
            let mut walk = Walk::new(&bolt);
            let buckets = walk.buckets().unwrap();
            let find = |name: &[u8]| buckets.iter().find(|bucket| bucket.name == name).unwrap();
            let mut records = 0;
            let read = compaction(&mut walk, find(b"meta")).unwrap();
            walk.entries(find(b"key"), &mut |_, _| {
                records += 1;
                Ok(())
            })
            .unwrap();
            (path, read, records)
        };
        etcd_testbed::wait_for("the first batch of the compaction", || scan().2 < 686);
        let (path, read, records) = scan();
        assert!(records > 400, "the compaction is not at its beginning: {records} records");
        assert_eq!((read.finished, read.scheduled), (0, 400));
        let VerifiedFile { contents, .. } = verify(&path, false).unwrap();
        assert_eq!(status(Version::V3_7, &path)["totalKey"], contents.total_keys);
    }
}

#[test]
fn a_copy_of_a_members_database_needs_without_hash_by_version() {
    for version in Version::tested(&[Version::V3_5, Version::V3_6]) {
        let cluster = Cluster::start(version, 1, Options::default());
        cluster.etcdctl(&["put", "key", "value"]);
        let saved = verify(&save(&cluster, "saved.db"), false).unwrap();
        cluster.member(0).stop();
        let path = cluster.member(0).data_dir().join("member/snap/db");
        let failure = verify(&path, false).unwrap_err();
        assert_eq!(failure.details["trouble"], json!(SnapshotDefect::WithoutHash), "{version:?} {failure}");
        let found = verify(&path, true).unwrap();
        assert!(!found.sealed);
        assert_eq!(found.contents, saved.contents, "{version:?}");
    }
}
