//! Situations that hosts get into, one by one, while a client writes to the cluster: disks, addresses, settings, processes and units are
//! wrong for a while, and the playbook runs meanwhile. Then everything is corrected, and the playbook runs with the right inventory. A
//! failed situation is recorded, and the next one gets new hosts.

use crate::bed::Campaign;
use crate::shares::Share;
use crate::writer::Writer;
use crate::{evidence, say};
use anyhow::Result;
use etcd_trial::sequence::step::Hosts;
use etcd_trial::situation::generate::situation;
use etcd_trial::situation::quorum::Taken;
use etcd_trial::situation::trouble::{Kind, Trouble};
use etcd_trial::situation::{Situation, all};
use ground::{Ground, Inventory};
use std::time::{Duration, Instant};
pub(crate) use tally::Tally;
use watch::Watch;

/// Causes and corrects problems.
mod apply;
/// The hosts.
mod ground;
/// What must be true in the end.
mod proof;
/// Runs of the playbooks.
mod runs;
/// Counts situations by kind.
mod tally;
/// Queries all members continuously.
mod watch;

/// How long a member may take to serve, or to fail, before the problem is corrected.
const SETTLE: Duration = Duration::from_secs(6);

/// Prints the situations of a share.
pub(crate) fn list(share: &Share) {
    for point in 0..share.points {
        let seed = share.seed.wrapping_add(point.into());
        say(&format!("{} seed {seed}: {}", share.etcd, situation(seed)));
    }
}

/// Each situation has the next seed.
///
/// # Errors
///
/// When there are no hosts, or no cluster on them.
pub(crate) fn run(campaign: &Campaign, points: u32, seed: u64, tally: &mut Tally) -> Result<()> {
    let mut kept = None;
    for point in 0..points {
        let seed = seed.wrapping_add(point.into());
        let situation = situation(seed);
        let mut ground = match kept.take() {
            Some(ground) => ground,
            None => Ground::new(campaign)?,
        };
        let begun = Instant::now();
        let mut story = Story::default();
        let outcome = ground.live(&situation, &mut story);
        let line = format!(
            "hosts {:>3}/{points}  {} seed {seed}: {situation}: {}, {} s",
            point + 1,
            campaign.etcd,
            story.told.join("; "),
            begun.elapsed().as_secs()
        );
        let name = format!("{} {seed}", campaign.etcd);
        match outcome {
            Ok(()) => {
                say(&line);
                tally.add(&situation.kinds(), &name, None);
                kept = Some(ground);
            }
            Err(failure) => {
                let names: Vec<String> = all().iter().map(|host| ground.host(*host).name.clone()).collect();
                let again = campaign.again("hosts", 1, seed);
                let (said, evidence) = (story.said, evidence::of(campaign, &names));
                say(&format!("{line}: FAILED\n{failure:#}\n--- the run in the middle\n{said}\n{evidence}\n{again}"));
                let causes =
                    failure.chain().map(|cause| cause.to_string().lines().next().unwrap_or_default().to_owned());
                let reason = causes.collect::<Vec<_>>().join(": ");
                tally.add(&situation.kinds(), &name, Some(format!("{again}\n  {situation}\n  {reason}")));
            }
        }
    }
    Ok(())
}

/// The report of a situation.
#[derive(Default)]
struct Story {
    /// The results of the runs, in a few words each.
    told: Vec<String>,
    /// The output of the run during the situation.
    said: String,
}

/// The duration of the situation so far.
struct Record<'a> {
    watch: &'a Watch,
    taken: Vec<Taken>,
}

impl Ground<'_> {
    /// Carries out the situation, and checks that nothing is lost.
    fn live(&mut self, situation: &Situation, story: &mut Story) -> Result<()> {
        let endpoints: Vec<String> = self.hosts.iter().map(|host| format!("https://{}:2379", host.address)).collect();
        let writer = Writer::start(self.campaign, &self.hosts[0].name, Some(&endpoints.join(",")))?;
        let (revision, watch) = self.watch()?;
        let mut record = Record { watch: &watch, taken: Vec::new() };
        self.happen(situation, &mut record, story)?;
        let taken = record.taken;
        let ended = self.end(&mut story.told);
        let proved = ended.and_then(|()| self.prove(writer));
        // If both fail, the observation of the members shows the cause.
        self.check(situation, &watch.stop()?, &taken, revision)?;
        story.told.push(proved?);
        self.campaign.audit(Some(&self.inventory(ground::Inventory::default())?), &[])?;
        self.clean_up(situation)
    }

    /// Causes all problems, and corrects them.
    fn happen(&self, situation: &Situation, record: &mut Record<'_>, story: &mut Story) -> Result<()> {
        for trouble in &situation.before {
            self.take(trouble, record)?;
        }
        if let Some(run) = situation.run {
            let changed = situation.before.iter().filter(|trouble| trouble.kind == Kind::AddressChanged);
            let moved: Hosts = changed.flat_map(|trouble| trouble.hosts.iter().copied()).collect();
            let inventory = Inventory { setting: situation.setting, moved: Some(&moved) };
            let (outcome, text) = self.middle(run, inventory)?;
            story.told.push(outcome);
            story.said = text;
        }
        for trouble in &situation.after {
            self.take(trouble, record)?;
        }
        self.settle(&all(), SETTLE);
        for (number, trouble) in situation.troubles().enumerate().collect::<Vec<_>>().into_iter().rev() {
            self.correct(trouble)?;
            // It ends by itself at once, or with a boot for the correction.
            if !trouble.kind.is_moment() {
                record.taken[number].until = Some(record.watch.now());
            }
        }
        Ok(())
    }

    fn take(&self, trouble: &Trouble, record: &mut Record<'_>) -> Result<()> {
        record.taken.push(Taken { hosts: trouble.hosts.clone(), from: record.watch.now(), until: None });
        self.apply(trouble)?;
        if let Some(taken) = record.taken.last_mut().filter(|_| trouble.kind.is_moment()) {
            taken.until = Some(record.watch.now());
        }
        if trouble.kind.boots() {
            self.settle(&trouble.hosts, SETTLE);
        }
        Ok(())
    }
}
