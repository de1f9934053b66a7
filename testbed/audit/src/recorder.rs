//! Exactly the members that should have a recorder have one. It runs, and reaches the revision of its member.

use crate::bed::Bed;
use crate::inventory::{Cluster, Member};
use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;
use std::time::Duration;

const UNIT: &str = "etcd-recorder.service";
/// How often its status is read, twice a second.
const ATTEMPTS: u32 = 180;

/// `unscheduled` are jobs of the inventory that the last run leaves to `etcd.yml`.
pub(crate) fn check(bed: &Bed, cluster: &Cluster, member: &Member, unscheduled: &[String]) -> Result<()> {
    if !is_installed(bed, member) {
        let is_due = member.records() == Some(true) && !unscheduled.iter().any(|job| job == "recorder");
        ensure!(!is_due, "it lacks {UNIT}, which the inventory asks for");
        return Ok(());
    }
    ensure!(member.records() != Some(false), "it has {UNIT}, which the inventory turns off");
    ensure!(cluster.members.iter().all(|other| is_installed(bed, other)), "it has {UNIT}, which another member lacks");
    bed.on(&member.host, &["systemctl", "is-enabled", UNIT]).with_context(|| format!("{UNIT} would not start"))?;
    let answer: Value = bed.query(member, &["get", "/audit/"])?;
    let revision = answer["header"]["revision"].as_i64().context("etcdctl reports no revision")?;
    let mut status = Value::Null;
    for _ in 0..ATTEMPTS {
        let text = bed.on(&member.host, &["cat", "/var/lib/etcd-backup/recorder.json"]).unwrap_or_default();
        status = serde_json::from_str(&text).unwrap_or_default();
        let records = status["is_recording"] == true && status["revision"].as_i64() >= Some(revision);
        if records && status["error"].is_null() && bed.on(&member.host, &["systemctl", "is-active", UNIT]).is_ok() {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(500));
    }
    let log = bed.on(&member.host, &["journalctl", "--unit", UNIT, "--lines=10", "--output=cat"])?;
    bail!("{UNIT} does not run, or does not record revision {revision}: {status}\n{log}")
}

fn is_installed(bed: &Bed, member: &Member) -> bool {
    bed.on(&member.host, &["test", "-e", &format!("/etc/systemd/system/{UNIT}")]).is_ok()
}
