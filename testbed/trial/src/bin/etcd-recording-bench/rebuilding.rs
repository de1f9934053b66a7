//! A rebuild with its proof, beside a replay of the same revisions into etcd.

use crate::row;
use crate::site::cluster;
use anyhow::{Context as _, Result, ensure};
use crc_fast::{CrcAlgorithm, Digest};
use etcd_client::{Client, Txn, TxnOp};
use etcd_database::draft::ReportedHash;
use etcd_recording::segment::{Link, SegmentRecord};
use etcd_trial::chance::Chance;
use etcd_trial::cost::{Cost, median, megabytes, ours_of};
use etcd_trial::executable::succeed;
use etcd_trial::tape::{CLUSTER, KeyValue, TIMELINE, Tape};
use jiff::Timestamp;
use prost::Message;
use serde_json::json;
use std::time::{Duration, Instant};

/// The revisions in a segment.
const SEGMENT: i64 = 10_000;
/// Only this fraction is replayed. The rest would not be faster, because the database grows.
const SAMPLE: u32 = 20;

pub(crate) async fn compare(revisions: u32, runs: u32) -> Result<()> {
    let (tenth, all) = (rebuild(revisions / 10, runs).await?, rebuild(revisions, runs).await?);
    let (ours, theirs) = (median(&all), (replay(revisions).await? * SAMPLE).as_secs_f64());
    row(
        &format!("rebuilding {revisions} revisions, against one transaction each (scaled from {})", revisions / SAMPLE),
        &format!("{:.0} times as fast: {ours:.2} s against {theirs:.0} s", theirs / ours),
        "100 times",
    );
    row(
        "the same against a tenth of the revisions and keys",
        &format!(
            "{:.1} times as long, in {:.0} MB against {:.0} MB",
            ours / median(&tenth),
            megabytes(&all),
            megabytes(&tenth)
        ),
        "10 times, in about the same memory",
    );
    Ok(())
}

/// The puts of a new cluster: each key gets four values of 256 bytes.
fn workload(revisions: u32) -> impl Iterator<Item = KeyValue> {
    let (keys, mut chance) = (i64::from(revisions / 4), Chance::new(1));
    (0..i64::from(revisions)).map(move |number| KeyValue {
        key: format!("/registry/pods/default/server-{}", number % keys).into(),
        create_revision: 2 + number % keys,
        mod_revision: 2 + number,
        version: 1 + number / keys,
        value: (0..16).map(|_| format!("{:016x}", chance.number())).collect::<Vec<_>>().concat().into(),
        lease: 0,
    })
}

/// Writes the segments directly, with the hash that etcd would report.
fn record(tape: &mut Tape, revisions: u32) -> Result<()> {
    let (mut hash, now) = (Digest::new(CrcAlgorithm::Crc32Iscsi), Timestamp::now());
    hash.update(b"key");
    for put in workload(revisions) {
        let (revision, message) = (put.mod_revision, put.encode_to_vec());
        hash.update(&[&revision.to_be_bytes()[..], b"_", &[0; 8], &message].concat());
        tape.write(SegmentRecord::Begin { revision, earliest: now, latest: now })?;
        tape.write(SegmentRecord::Put(&message))?;
        tape.write(SegmentRecord::Commit(Link::default()))?;
        if revision % SEGMENT == 0 {
            tape.cut()?;
        }
    }
    tape.write(SegmentRecord::Hash(ReportedHash {
        revision: tape.revision(),
        compacted: -1,
        hash: hash.finalize().try_into()?,
    }))?;
    tape.cut().map(drop)
}

async fn rebuild(revisions: u32, runs: u32) -> Result<Vec<Cost>> {
    let cluster = cluster(1);
    let (dir, dest) = (cluster.directory(), cluster.directory().join("rebuilt.db"));
    let mut tape = Tape::start(&cluster, dir).await?;
    record(&mut tape, revisions)?;
    let extent = json!({ "revision": tape.revision() });
    let selection = json!({ "place": dir, "timeline": TIMELINE, "encrypted": false, "extent": extent });
    let arguments = json!({ "state": "rebuilt", "cluster": CLUSTER, "selection": selection, "dest": dest });
    let result = succeed("etcd_storage", &arguments)?;
    let proved = format!("etcd's hash of revision {} matches", tape.revision());
    ensure!(result.to_string().contains(&proved), "the rebuild was not proved: {result}");
    let mut costs = Vec::new();
    for _ in 0..runs {
        std::fs::remove_file(&dest)?;
        costs.push(ours_of(dir, "etcd_storage", &arguments)?);
    }
    Ok(costs)
}

/// How long one member takes for the sample. The processor time of this unoptimized client does not count.
async fn replay(revisions: u32) -> Result<Duration> {
    let cluster = cluster(1);
    let mut client = Client::connect(cluster.endpoints(), None).await?;
    let (begin, used) = (Instant::now(), processor_time()?);
    for put in workload(revisions).take((revisions / SAMPLE).try_into()?) {
        client.txn(Txn::new().and_then([TxnOp::put(put.key, put.value, None)])).await?;
    }
    Ok(begin.elapsed().saturating_sub(processor_time()? - used))
}

/// That of this thread. Linux reports it in hundredths of a second.
fn processor_time() -> Result<Duration> {
    let status = std::fs::read_to_string("/proc/thread-self/stat")?;
    let user_and_system = status.rsplit_once(") ").context("no name in stat")?.1.split(' ').skip(11).take(2);
    Ok(Duration::from_millis(10) * user_and_system.map(str::parse::<u32>).sum::<Result<u32, _>>()?)
}
