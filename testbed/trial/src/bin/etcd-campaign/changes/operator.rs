//! Makes changes like a user who reads the manual, and does what refusals suggest.

use super::site::Site;
use crate::bed::{Play, Played};
use anyhow::{Context, Result, bail, ensure};
use etcd_trial::change::runs::Run;
use etcd_trial::change::setup::Setup;
use etcd_trial::change::{Change, Step};
use etcd_trial::situation::way::{Way, ways_with};
use std::collections::BTreeSet;

/// The overrides that belong to an ordinary change of the release.
const ACCEPTED: [&str; 2] = ["downgrade", "outage"];

pub(super) struct Operator<'a> {
    site: &'a Site<'a>,
    /// What the hosts have.
    present: Setup,
    /// What has happened in the current step.
    told: Vec<String>,
}

impl<'a> Operator<'a> {
    /// Creates the cluster, starts Patroni, and installs the timers.
    pub(super) fn create(site: &'a Site<'a>, setup: Setup) -> Result<Self> {
        let operator = Self { site, present: setup, told: Vec::new() };
        site.patroni().install()?;
        site.create_files(operator.present.shape)?;
        for playbook in ["etcd.yml", "etcd-backup.yml", "etcd-maintain.yml"] {
            green(operator.play(playbook, &operator.present, &[])?)?;
        }
        site.patroni().restart()?;
        operator.audit(true)?;
        Ok(operator)
    }

    /// The release and the members, for the report.
    pub(super) fn cluster(&self) -> String {
        format!("{} {:?} on {:?}", self.present.series, self.present.shape, self.present.members)
    }

    /// Returns what happened.
    pub(super) fn change(&mut self, step: Step) -> Result<String> {
        self.told.clear();
        let runs = step.runs(&self.present, self.site.place());
        let pauses = step.interrupts(&self.present);
        if pauses {
            self.site.patroni().pause(true)?;
        }
        for (number, run) in runs.iter().enumerate() {
            let done = self.complete(step, run).and_then(|played| {
                self.present = run.leaves(step, &self.present);
                self.audit(number + 1 == runs.len()).with_context(|| format!("after:\n{}", played.text))
            });
            done.with_context(|| self.told.join("; "))?;
        }
        if pauses {
            self.site.patroni().pause(false)?;
        }
        Ok(self.told.join("; "))
    }

    /// The status has nothing critical.
    pub(super) fn status(&self) -> Result<()> {
        let words = ["-e".to_owned(), "etcd_status_strict=true".to_owned()];
        green(self.play("etcd-status.yml", &self.present, &words)?).map(drop)
    }

    /// Repeats the run until it is green. No suggestion is followed twice.
    fn complete(&mut self, step: Step, run: &Run) -> Result<Played> {
        run.preparation.iter().try_for_each(|preparation| self.site.prepare(preparation))?;
        let (mut words, mut followed) = (run.words.clone(), BTreeSet::new());
        loop {
            let before = self.site.facts()?;
            let played = self.play(run.playbook, &run.asked, &words)?;
            self.tell(run.playbook, &words, &played);
            if played.succeeded {
                // Nothing keeps a leader while all members are stopped.
                if followed.contains(&Way::Force("outage".to_owned())) {
                    self.site.patroni().restart()?;
                }
                return Ok(played);
            }
            unchanged(&before, &self.site.facts()?).with_context(|| played.text.clone())?;
            // Warnings suggest other things, and the result repeats the message with line breaks inside its commands.
            let errors: Vec<&str> = played.text.lines().filter(|line| line.starts_with("[ERROR]")).collect();
            let way = ways_with(&errors.join("\n"), &ACCEPTED).into_iter().find(|way| followed.insert(way.clone()));
            match way.with_context(|| format!("no further suggestion in:\n{}", played.text))? {
                Way::Force(value) => words.extend(["-e".to_owned(), format!("etcd_force={value}")]),
                way => self.follow(&way, step, run).with_context(|| format!("{way:?}, from:\n{}", played.text))?,
            }
        }
    }

    fn follow(&mut self, way: &Way, step: Step, run: &Run) -> Result<()> {
        match way {
            Way::MemberUpdate(id, urls) => {
                let stays = |seq: &&u8| self.present.host(**seq) == run.asked.host(**seq);
                let seq = self.present.members.iter().find(stays).context("no member stays")?;
                let command = format!("bash -lc 'etcdctl --command-timeout=30s member update {id} {urls}'");
                self.site.on(&format!("etcd-{seq}"), &command)?;
                self.told.push("etcdctl member update".to_owned());
            }
            Way::Play(playbook, words) => {
                let played = self.play(playbook, &run.asked, words)?;
                self.tell(playbook, words, &played);
                let played = green(played)?;
                let sets_password = words.iter().any(|word| word == "etcd_auth");
                if sets_password {
                    self.present.passwords = run.asked.passwords;
                } else {
                    self.present = self.limited(&run.asked, words);
                }
                // The host has left its old address, and its member serves at the new one only after the next run.
                let is_moving = sets_password && matches!(step.change, Change::Address(_));
                let checked = if is_moving { self.site.patroni().leads() } else { self.audit(false) };
                checked.with_context(|| format!("after:\n{}", played.text))?;
                if step.change == (Change::Port { waits: false }) && !sets_password {
                    self.site.patroni().restart()?;
                }
            }
            Way::Mount | Way::Systemctl(..) | Way::Force(_) => bail!("no ordinary change needs that"),
        }
        Ok(())
    }

    /// What a run with `-l` leaves: the other members stay where they are.
    fn limited(&self, whole: &Setup, words: &[String]) -> Setup {
        let mut setup = whole.clone();
        for seq in &whole.members {
            if !words.contains(&whole.host_name(*seq, self.site.place())) {
                *setup.host_mut(*seq) = self.present.host(*seq);
            }
        }
        setup
    }

    fn play(&self, playbook: &str, setup: &Setup, words: &[String]) -> Result<Played> {
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let inventory = self.site.inventory(setup, &self.present)?;
        self.site.campaign.play(&Play { playbook, inventory: Some(&inventory), words: &words })
    }

    fn tell(&mut self, playbook: &str, words: &[String], played: &Played) {
        let command = [&[playbook.to_owned()], words].concat().join(" ");
        self.told.push(format!("{command} {}", if played.succeeded { "green" } else { "refused" }));
    }

    /// Until a change is finished, check mode may predict more, and members may have their old quota.
    fn audit(&self, finished: bool) -> Result<()> {
        let inventory = self.site.inventory(&self.present, &self.present)?;
        let options: &[&str] = if finished { &[] } else { &["--unfinished"] };
        self.site.campaign.audit_with(options, Some(&inventory), &[])?;
        for seq in self.present.members.iter().filter(|_| finished) {
            let quota = self.site.quota(&self.present, *seq)?;
            ensure!(quota == self.present.quota_bytes() as f64, "etcd-{seq} has a quota of {quota} bytes");
        }
        self.site.patroni().leads()
    }
}

fn green(played: Played) -> Result<Played> {
    ensure!(played.succeeded, "the run has failed:\n{}", played.text);
    Ok(played)
}

fn unchanged(before: &[String], after: &[String]) -> Result<()> {
    let (before, after): (BTreeSet<_>, BTreeSet<_>) = (before.iter().collect(), after.iter().collect());
    ensure!(before == after, "the failed run has changed {:#?} to {:#?}", &before - &after, &after - &before);
    Ok(())
}
