//! A month alone: in each round, something happens to a cluster with a writer and Patroni, and no playbook runs. Within two minutes, the
//! autopilot has repaired or told it, once. No acknowledged write is lost, and none fails unless the fault itself stops the cluster.
//!
//! A minute is a start of the job on each host, and between two rounds the times in the autopilots' memories move days back.

use crate::bed::Campaign;
use crate::say;
use crate::writer::Writer;
use anyhow::{Context, Result, ensure};
use etcd_trial::chance::Chance;
use faults::{FAULTS, Round};
use site::Site;
use std::time::Instant;

/// What happens in a round.
mod faults;
/// What the receiver has got.
mod messages;
/// The hosts, and their minutes.
mod site;

/// Each round has the next seed, which also selects its fault.
pub(crate) fn run(campaign: &Campaign, points: u32, seed: u64) -> Result<()> {
    let site = Site::new(campaign)?;
    for seed in (0..u64::from(points)).map(|number| seed.wrapping_add(number)) {
        let (start, fault) = (Instant::now(), FAULTS[usize::try_from(seed % FAULTS.len() as u64)?]);
        let mut round = Round::new(&site, fault, Chance::new(seed));

        let told = play(&site, &mut round)
            .with_context(|| format!("{fault:?} failed; {}\n{}", campaign.again("alone", 1, seed), site.journals()))?;
        say(&format!("alone {seed}: {fault:?}, {} s: {told}", start.elapsed().as_secs()));
    }
    campaign.audit(None, &[])
}

/// Returns the messages of the round.
fn play(site: &Site<'_>, round: &mut Round<'_>) -> Result<String> {
    site.let_days_pass()?;
    let writer = Writer::start(site.campaign, "etcd-1", None)?;
    let expected = round.happen()?;
    site.await_members()?;
    site.minute(&site::ALL)?;

    let report = writer.stop()?;
    ensure!(report.lost.is_empty(), "acknowledged writes are lost: {report:?}");
    if round.fault.stops_writes() {
        site.patroni().restart()?;
    } else {
        ensure!(report.failed == 0, "writes have failed: {report:?}");
        site.patroni().leads()?;
    }

    site.campaign.etcdctl("etcd-1", &["del", "/etcd-writer/", "--prefix"])?;
    expected.judge(&messages::take(&site.receiver)?)
}
