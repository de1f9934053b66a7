//! Ordinary changes of a cluster with backups, drills, defragmentation and Patroni, made as the manual says. The audit follows each green
//! run. A refusal has changed nothing, and what it suggests works. A failure ends its sequence, and the next one gets new hosts.

use crate::bed::Campaign;
use crate::{evidence, say};
use anyhow::{Context, Result, ensure};
use etcd_trial::change::generate::sequence;
use operator::Operator;
use site::Site;
use std::time::Instant;

/// Runs playbooks, and follows their suggestions.
mod operator;
/// The hosts and the controller's files.
mod site;

/// The number of steps on the same hosts.
const LENGTH: u32 = 25;

/// Each sequence has the next seed.
pub(crate) fn run(campaign: &Campaign, points: u32, seed: u64) -> Result<()> {
    let mut failed = Vec::new();
    for number in 0..points.div_ceil(LENGTH) {
        let (seed, length) = (seed.wrapping_add(number.into()), LENGTH.min(points - number * LENGTH));
        if let Err(failure) = one(campaign, seed, length) {
            let again = crate::bed::again("changes", length, seed);
            let evidence = evidence::of(campaign, &site::members().collect::<Vec<_>>());
            let journal = ["exec", &campaign.bed, site::APPLICATIONS, "journalctl", "--unit=patroni", "--lines=40"];
            let journal = campaign.hosts(&journal).unwrap_or_default();
            say(&format!("changes seed {seed}: FAILED\n{failure:#}\n{evidence}--- Patroni\n{journal}again: {again}"));
            failed.push(again);
        }
    }
    ensure!(failed.is_empty(), "sequences of changes have failed:\n{}", failed.join("\n"));
    Ok(())
}

fn one(campaign: &Campaign, seed: u64, length: u32) -> Result<()> {
    let (first, steps) = sequence(seed);
    let site = Site::new(campaign, first.series)?;
    let mut operator = Operator::create(&site, first).context("the first cluster")?;
    for (number, step) in (1..=length).zip(steps) {
        let line = format!("changes {number:>2}/{length}  seed {seed}, {}: {step}", operator.cluster());
        let begun = Instant::now();
        let told = operator.change(step).with_context(|| line.clone())?;
        say(&format!("{line}: {told}, {} s", begun.elapsed().as_secs()));
    }
    operator.status()
}
