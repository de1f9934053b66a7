//! How long writes wait while jobs read a large database.

use crate::row;
use crate::site::{NAME, Site};
use anyhow::{Result, ensure};
use etcd_client::Client;
use etcd_facts::Job;
use etcd_testbed::Version;
use etcd_trial::chance::Chance;
use etcd_trial::filled;
use serde_json::json;
use std::fs;
use std::process::Command;
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;

pub(crate) fn longest_writes(runtime: &Runtime, keys: u32) -> Result<()> {
    let mut site = Site::start()?;
    filled::small(&site.cluster, None, keys.into(), &mut Chance::new(1))?;
    site.settle()?;
    let leader = site.cluster.leader();
    configure_metrics(&site, leader)?;

    let during = |site: &Site, command: &mut Command| runtime.block_on(longest_write(site, command));
    let beside = [
        during(&site, Command::new("sleep").arg("20"))?,
        during(&site, &mut site.job("backup", leader)?)?,
        during(&site, site.job("backup", leader)?.arg("--drill"))?,
        during(&site, &mut site.job("autopilot", leader)?)?,
    ];
    let metrics = fs::read_to_string(site.dir(leader).join(Job::Autopilot.spec().metrics))?;
    ensure!(
        metrics.lines().any(|line| line.contains("hashes_agree") && line.ends_with(" 1")),
        "nothing was compared: {metrics}"
    );

    site.kill_recorders();
    let alone = during(&site, Command::new("sleep").arg("20"))?;
    let what = format!(
        "the longest write with {keys} keys: beside the recorders; and a backup; a drill; the comparison of members"
    );
    row(&what, &format!("{}; without any job {alone}", beside.join("; ")), "at most 100 ms more");
    Ok(())
}

fn configure_metrics(site: &Site, index: usize) -> Result<()> {
    let (member, dir) = (site.cluster.member(index), site.dir(index));
    let settings = json!({
        "cluster": NAME, "member": member.name(), "endpoints": [member.client_url()], "learners": [],
        "ca_cert": "", "client_cert": "", "client_key": "", "authentication": false, "password_file": dir.join("none"),
        "etcd": Version::V3_6.executable("etcd"), "data_dir": member.data_dir(),
        "hash_interval": 1, "status_dir": dir, "metrics_dir": dir, "mode": "observe", "exports": true,
    });
    // It compares only once the last run of Ansible is over.
    fs::File::create(dir.join("tasks.lock"))?.set_modified(std::time::UNIX_EPOCH)?;
    Ok(fs::write(dir.join("autopilot.json"), settings.to_string())?)
}

/// Writes through each member by turns, until the command has ended.
async fn longest_write(site: &Site, command: &mut Command) -> Result<String> {
    let mut clients = Vec::new();
    for endpoint in site.cluster.endpoints() {
        clients.push(Client::connect([endpoint], None).await?);
    }

    let (mut child, mut longest) = (command.spawn()?, Duration::ZERO);
    while child.try_wait()?.is_none() {
        for client in &mut clients {
            let began = Instant::now();
            client.put("/key", "value", None).await?;
            longest = longest.max(began.elapsed());
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    ensure!(child.wait()?.success(), "{command:?} failed");
    Ok(format!("{} ms", longest.as_millis()))
}
