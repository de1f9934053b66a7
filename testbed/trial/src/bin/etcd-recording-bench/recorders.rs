//! What recorders lose in a power cut, and what they cost.

use crate::row;
use crate::site::{Site, cluster};
use anyhow::{Context as _, Result, ensure};
use etcd_client::Client;
use etcd_testbed::{Cluster, Version};
use etcd_trial::chance::Chance;
use etcd_trial::cost::{Cost, measure, median};
use etcd_trial::filled;
use std::process::Command;
use std::thread::sleep;
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;

/// The age of the oldest acknowledged write that the bucket lacks.
pub(crate) async fn loss(runs: u32) -> Result<()> {
    let mut worst = Duration::ZERO;
    for run in 0..runs {
        let mut site = Site::start()?;
        let (mut client, mut acknowledged) = (Client::connect(site.cluster.endpoints(), None).await?, Vec::new());
        // The cuts are spread over the time between two uploads.
        let end = Instant::now() + Duration::from_secs(10) + Duration::from_secs(3) * run / runs;
        while Instant::now() < end {
            let answer = client.put(format!("/key/{}", acknowledged.len()), "value", None).await?;
            acknowledged.push((answer.header().context("a header")?.revision(), Instant::now()));
        }
        site.kill_recorders();
        let (cut, uploaded) = (Instant::now(), site.uploaded());
        let first_lost = acknowledged.iter().find(|(revision, _)| *revision > uploaded);
        worst = worst.max(first_lost.map_or(Duration::ZERO, |(_, time)| cut - *time));
    }
    let measured = format!("the last {:.1} s, in the worst run", worst.as_secs_f64());
    row("acknowledged writes missing from the bucket when all recorders are killed", &measured, "at most 5 s");
    Ok(())
}

/// Each run has a new cluster, with and without recorders by turns.
pub(crate) fn throughput(is_small: bool, runs: u32) -> Result<()> {
    let (load, writes) = if is_small { ("s", 10_000.0) } else { ("m", 100_000.0) };
    let (mut with, mut without) = (Vec::new(), Vec::new());
    for _ in 0..runs {
        without.push(saturate(&cluster(3), load)?);
        let site = Site::start()?;
        with.push(saturate(&site.cluster, load)?);
        site.settle()?;
    }
    let (with, without) = (writes / median(&with), writes / median(&without));
    let what =
        format!("write throughput with the recorders, against without (`etcdctl check datascale --load {load}`)");
    row(&what, &format!("{:.2}: {with:.0} against {without:.0} a second", with / without), "at least 0.9");
    Ok(())
}

/// etcdctl writes, because this program is not optimized, and would be the limit itself.
fn saturate(cluster: &Cluster, load: &str) -> Result<Cost> {
    let mut command = Command::new(Version::V3_6.executable("etcdctl"));
    measure(command.args(["check", "datascale", "--load", load, "--endpoints", &cluster.endpoints().join(",")]))
}

/// What a member does beside the writes.
#[derive(Clone, Copy)]
enum Reading {
    Nothing,
    Snapshot,
    Hash,
}

/// A ratio of throughputs would hide that writes wait.
pub(crate) fn hash(runtime: &Runtime, keys: u32, runs: u32) -> Result<()> {
    let cluster = cluster(1);
    filled::small(&cluster, None, keys.into(), &mut Chance::new(1))?;
    let mut longest = [0; 3];
    for _ in 0..runs {
        for (reading, longest) in [Reading::Nothing, Reading::Snapshot, Reading::Hash].into_iter().zip(&mut longest) {
            *longest = runtime.block_on(longest_write(&cluster, reading))?.as_millis().max(*longest);
        }
    }
    let size = cluster.member(0).metric("etcd_mvcc_db_total_size_in_bytes").context("no size")? / 1e6;
    let what = format!("the longest write with {keys} keys in {size:.0} MB: alone; during a snapshot; during `HashKV`");
    row(&what, &longest.map(|time| format!("{time} ms")).join("; "), "");
    Ok(())
}

async fn read(mut client: Client, reading: Reading) -> Result<()> {
    match reading {
        Reading::Nothing => {}
        Reading::Snapshot => {
            let mut stream = client.snapshot().await?;
            while stream.message().await?.is_some() {}
        }
        Reading::Hash => _ = client.hash_kv(0).await?,
    }
    Ok(())
}

async fn longest_write(cluster: &Cluster, reading: Reading) -> Result<Duration> {
    let mut client = Client::connect(cluster.endpoints(), None).await?;
    let reader = tokio::spawn(read(Client::connect(cluster.endpoints(), None).await?, reading));
    let (end, mut longest) = (Instant::now() + Duration::from_secs(2), Duration::ZERO);
    while !reader.is_finished() || Instant::now() < end {
        let began = Instant::now();
        client.put("/key", "value", None).await?;
        longest = longest.max(began.elapsed());
    }
    reader.await?.map(|()| longest)
}

pub(crate) fn memory(keys: u32) -> Result<()> {
    let site = Site::start()?;
    filled::small(&site.cluster, None, keys.into(), &mut Chance::new(1))?;
    site.settle()?;
    let writing = site.peak_kilobytes()? / 1024;
    // etcd may report a timeout, and still finishes.
    let deleted = site.cluster.etcdctl_as(None, &["del", "--prefix", "/", "--command-timeout=60s"]);
    let left = site.cluster.etcdctl(&["get", "--prefix", "/", "--limit=1", "--keys-only", "--command-timeout=60s"]);
    ensure!(left.trim().is_empty(), "the keys were not deleted: {deleted:?}");
    site.settle()?;
    let what = format!("a recorder's peak memory while {keys} keys are written; then deleted at once");
    row(&what, &format!("{writing} MB; {} MB", site.peak_kilobytes()? / 1024), "50 MB");
    Ok(())
}

pub(crate) fn idle(period: Duration) -> Result<()> {
    let site = Site::start()?;
    site.cluster.etcdctl(&["put", "/key", "value"]);
    site.settle()?;
    let uploading = site.requests();
    ensure!(uploading > 0, "the gateway counts no requests");
    // The hash of the last write follows, and each follower checks that the bucket has that write.
    sleep(period);
    let (before, seconds) = (site.requests(), period.as_secs());
    sleep(period);
    let (idle, settling) = (site.requests() - before, before - uploading);
    let measured = format!("{idle} in {seconds} s, after {settling} in the first {seconds} s since the last write");
    row("requests to the store by an idle cluster", &measured, "one an hour");
    Ok(())
}
