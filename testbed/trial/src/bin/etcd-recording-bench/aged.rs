//! A bucket that may not delete, with the uploads of hours and of days.

use crate::row;
use crate::site::{NAME, Site};
use anyhow::{Context as _, Result};
use etcd_catalog::recording::{TimelineFile, TimelineFileKind};
use etcd_client::Client;
use std::collections::VecDeque;
use std::fs;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

/// The time in which recorders that have started find the end of the recording.
const START: Duration = Duration::from_secs(30);

pub(crate) async fn compare(objects: u32, period: Duration) -> Result<()> {
    let (young, old) = (measure(objects / 100, period).await?, measure(objects, period).await?);
    let what = format!("a bucket that may not delete, with {objects} objects against {}", objects / 100);
    row(
        &format!("{what}: how far it is behind"),
        &format!("{:.1} s against {:.1} s", old.lag, young.lag),
        "at most 5 s",
    );

    let measured = format!(
        "{} against {}, of which listings {} against {}",
        old.requests, young.requests, old.listings, young.listings
    );
    row(&format!("the same: requests in {} s", period.as_secs()), &measured, "as many");
    Ok(())
}

struct Measured {
    lag: f64,
    requests: u64,
    listings: u64,
}

async fn measure(objects: u32, period: Duration) -> Result<Measured> {
    let mut site = Site::start()?;
    site.kill_recorders();
    age(&site, objects)?;
    site.gateway.forbids_deleting.store(true, Relaxed);
    site.start_recorders()?;
    longest_lag(&site, START).await?;

    let (requests, listings) = (site.requests(), site.gateway.listings.load(Relaxed));
    let lag = longest_lag(&site, period).await?.as_secs_f64();
    Ok(Measured { lag, requests: site.requests() - requests, listings: site.gateway.listings.load(Relaxed) - listings })
}

/// Gives the timeline a past of one segment every 3 s. Uploading them would take an hour, so they are copies in MinIO's directory.
fn age(site: &Site, objects: u32) -> Result<()> {
    let directory = site.store.directory().join("data/backups/recording");
    let names = site.store.rclone(&["lsf", "store:backups/recording"]);
    let base = names
        .lines()
        .filter_map(|name| TimelineFile::read(NAME, name, 0))
        .find(TimelineFile::is_base)
        .context("a base")?;
    let content = fs::read(directory.join(&base.name).join("xl.meta"))?;

    for number in 1..=objects {
        let piece = TimelineFile {
            kind: TimelineFileKind::Segment,
            time: base.time - Duration::from_secs(3) * number,
            ..base.clone()
        };
        let object = directory.join(piece.named(NAME, ".zst.age").name);
        fs::create_dir(&object)?;
        fs::write(object.join("xl.meta"), &content)?;
    }
    // Otherwise the syncs of members would wait for these files.
    nix::unistd::sync();
    Ok(())
}

/// Writes ten keys a second, and returns the greatest age of one that was not uploaded yet.
async fn longest_lag(site: &Site, period: Duration) -> Result<Duration> {
    let mut client = Client::connect(site.cluster.endpoints(), None).await?;
    let (end, mut waiting, mut longest) = (Instant::now() + period, VecDeque::new(), Duration::ZERO);
    while Instant::now() < end {
        let answer = client.put("/key", "value", None).await?;
        waiting.push_back((answer.header().context("a header")?.revision(), Instant::now()));
        tokio::time::sleep(Duration::from_millis(100)).await;

        longest = longest.max(waiting[0].1.elapsed());
        waiting.retain(|(revision, _)| *revision > site.gateway.uploaded.load(Relaxed));
    }
    Ok(longest)
}
