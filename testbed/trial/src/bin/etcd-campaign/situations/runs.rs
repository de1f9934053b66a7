//! Runs during a situation, and those with the right inventory that end it.

use super::ground::{Ground, Inventory};
use crate::bed::{Moment, Play, Played};
use crate::view::member;
use anyhow::{Context, Result, anyhow, bail, ensure};
use etcd_trial::sequence::step::Hosts;
use etcd_trial::situation::way::{Way, ways};
use etcd_trial::situation::{Run, all};
use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

/// A user's own play, with a strategy that does not wait for all hosts.
const FREE: &str = "- hosts: etcd
  strategy: free
  gather_facts: false
  become: true
  roles:
    - quorum.etcd.etcd
";

/// How many runs with the right inventory must be enough.
const RUNS: usize = 2;

/// How many suggestions of refusals a user follows before giving up.
const WAYS: usize = 4;

/// How long members may take to serve after a successful run.
const PATIENCE: Duration = Duration::from_secs(20);

impl Ground<'_> {
    /// A run during the situation, which may fail. Returns its result and its output.
    pub(super) fn middle(&self, run: Run, inventory: Inventory<'_>) -> Result<(String, String)> {
        let whole = |words: &[&str]| self.play("etcd.yml", inventory, words);
        let played = match run {
            Run::Whole => whole(&[])?,
            Run::Limited(host) => {
                let moved = inventory.moved.is_some_and(|moved| moved.contains(&host));
                let address = if moved { self.other_address(host) } else { self.host(host).address.clone() };
                whole(&["-l", &address])?
            }
            Run::Files => whole(&["-t", "etcd_conf"])?,
            Run::OneFork => whole(&["--forks", "1"])?,
            Run::Parallel(after) => {
                let (one, other) = std::thread::scope(|scope| {
                    let other = scope.spawn(|| {
                        std::thread::sleep(after);
                        whole(&[])
                    });
                    (whole(&[]), other.join())
                });
                let (one, other) = (one?, other.map_err(|_| anyhow!("the second run could not be made"))??);
                let told = format!("{}, {}", outcome(&one), outcome(&other));
                return Ok((told, format!("{}\n--- the other run\n{}", one.text, other.text)));
            }
            Run::Free => {
                let playbook = self.campaign.work.join("free.yml");
                fs::write(&playbook, FREE)?;
                self.play(&playbook.display().to_string(), inventory, &[])?
            }
            Run::Killed(after) => {
                let path = self.inventory(inventory)?;
                let play = Play { playbook: "etcd.yml", inventory: Some(&path), words: &[] };
                let killed = self.campaign.killed_play(&play, Moment::After(after), None)?;
                return Ok((killed.told.clone(), killed.told));
            }
        };
        Ok((outcome(&played), played.text))
    }

    /// Runs the playbook with the right inventory until everything is restored: at most twice, or else what the refusal suggests, and then
    /// the playbook again. Records what was done.
    pub(super) fn end(&self, told: &mut Vec<String>) -> Result<()> {
        let mut gone = BTreeSet::new();
        loop {
            let mut failure = anyhow!("no run");
            let mut said = String::new();
            for _ in 0..RUNS {
                let played = self.right(&[])?;
                told.push(outcome(&played));
                match self.back(&played) {
                    Ok(()) => return Ok(()),
                    Err(reason) => failure = reason,
                }
                said = played.text;
            }
            loop {
                let found = ways(&said).into_iter().find(|way| !gone.contains(way));
                let Some(way) = found.filter(|_| gone.len() < WAYS) else {
                    return Err(failure.context("not everything is back"));
                };
                gone.insert(way.clone());
                told.push(format!("{way:?}"));
                match self.go(&way)? {
                    // The refusal of a suggested command may suggest another one.
                    Some(refused) => said.push_str(&refused),
                    None => break,
                }
            }
        }
    }

    fn right(&self, words: &[&str]) -> Result<Played> {
        self.play("etcd.yml", Inventory::default(), words)
    }

    /// Runs a suggested command. Returns the output of a failed playbook.
    fn go(&self, way: &Way) -> Result<Option<String>> {
        let played = match way {
            Way::Mount => return self.on(&all(), "mount --all").map(|_| None),
            Way::Systemctl(word, unit) => {
                return self.on(&all(), &format!("systemctl {word} {unit} || true")).map(|_| None);
            }
            Way::MemberUpdate(id, urls) => {
                return self.campaign.etcdctl(&self.hosts[0].name, &["member", "update", id, urls]).map(|_| None);
            }
            Way::Play(playbook, words) => {
                let mut words: Vec<&str> = words.iter().map(String::as_str).collect();
                words.extend(["--skip-tags", "etcd_pause"]);
                self.play(playbook, Inventory::default(), &words)?
            }
            Way::Force(word) => self.right(&["-e", &format!("etcd_force={word}")])?,
        };
        Ok((!played.succeeded).then_some(played.text))
    }

    /// Checks that the run succeeded, and all members serve one cluster.
    fn back(&self, played: &Played) -> Result<()> {
        if !played.succeeded {
            bail!("the run {}:\n{}", outcome(played), played.text);
        }
        let names: Vec<String> = self.hosts.iter().map(|host| host.name.clone()).collect();
        let members: BTreeSet<String> = names.iter().map(|name| member(name, false)).collect();
        let clusters = self.campaign.agree_within(PATIENCE, &names, Some(&members));
        let clusters = clusters.with_context(|| format!("the run succeeded:\n{}", played.text))?;
        ensure!(clusters == BTreeSet::from([self.cluster]), "not cluster {:x} but {clusters:x?}", self.cluster);
        Ok(())
    }

    /// Waits until etcd on these hosts serves, or has ended.
    pub(super) fn settle(&self, hosts: &Hosts, patience: Duration) {
        let script = "case $(systemctl show etcd --property ActiveState --value) in active | failed) ;; \
            inactive) [ -z \"$(systemctl list-jobs --no-legend etcd.service)\" ] ;; *) false ;; esac";
        // A member that hangs, or is restarted again and again, is not waited for.
        let _ = self.await_on(hosts, script, patience);
    }
}

/// The result of a run in a few words.
fn outcome(played: &Played) -> String {
    if played.succeeded {
        return format!("done with {} changes", played.changes());
    }
    // The format of ansible-core since 2.19.
    let message = played.text.lines().find_map(|line| line.split_once("[ERROR]: Task failed: ").map(|(_, said)| said));
    let short: String = message.unwrap_or("no message").chars().take(150).collect();
    format!("failed ({short})")
}
