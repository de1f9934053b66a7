//! Real power cuts: a virtual machine with one member loses all that is not synced.
//!
//! After a green run, the disks have exactly the files that the running machine shows, and all acknowledged writes. Within a run, each
//! file is as it was before or as it will be afterwards. The machine boots from one cut of each sort.

use crate::bed::{Campaign, Play, Played, output};
use crate::say;
use anyhow::{Context, Result, ensure};
use cut::{Cut, GET_KEYS, Tree};
use etcd_testbed::Version;
use etcd_trial::chance::Chance;
use listing::Listing;
use machine::Machine;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;
use steps::{Keys, Step};

/// The disks after a power cut.
mod cut;
/// The same machine with fapolicyd.
mod fapolicyd;
/// The files of a system.
mod listing;
/// The virtual machine.
mod machine;
/// The runs.
mod steps;

const DATA_DIR: &str = "/data/etcd";
const CONFIG_FILE: &str = "/etc/etcd/etcd.conf";
/// The files that follow the progress of a run.
const RECORDS: [&str; 3] =
    ["/etc/etcd/member.json", "/var/lib/etcd-backup/status.json", "/var/lib/etcd-restore/restore.json"];

/// The machine, and what has to be on it.
struct Site<'a> {
    campaign: &'a Campaign,
    machine: Machine,
    /// Those of the inventory, as YAML.
    variables: BTreeMap<&'static str, String>,
    /// The acknowledged writes.
    keys: BTreeSet<String>,
    /// The keys in the snapshot.
    saved: BTreeSet<String>,
    chance: Chance,
    /// How many of 100 writes to the disk are followed by a cut.
    points: u32,
}

pub(crate) fn run(campaign: &Campaign, points: u32, seed: u64) -> Result<()> {
    let mut site = Site::new(campaign, points, seed)?;
    site.loses_unsynced_writes()?;
    let interrupted = site.chance.pick(&[steps::CREATE.name, steps::CONFIGURE.name, steps::RESTORE.name]);
    for step in [steps::CREATE, steps::BACKUP, steps::CONFIGURE, steps::RESTORE, steps::UNSCHEDULE] {
        let cut = site.step(&step, interrupted == Some(step.name)).context(step.name)?;
        if step.keys == Keys::Saved {
            site.works_after_boot(&cut).with_context(|| format!("the boot after: {}", step.name))?;
        }
    }
    fapolicyd::run(&mut site).context("fapolicyd")?;
    site.step(&steps::REMOVE, false).context(steps::REMOVE.name).map(drop)
}

impl<'a> Site<'a> {
    fn new(campaign: &'a Campaign, points: u32, seed: u64) -> Result<Self> {
        let machine = Machine::create(campaign)?;
        let releases = machine.directory.join("releases");
        output(Command::new(campaign.root.join("testbed/etcd/archives")).arg(&releases))?;
        let archive = format!("{}/etcd-v{{version}}-linux.tar.gz", releases.display());
        let about = output(Command::new(Version::V3_6.executable("etcd")).arg("--version"))?;
        let version = about.lines().find_map(|line| line.strip_prefix("etcd Version: ")).context("etcd's version")?;
        let (variables, keys, saved) = Default::default();
        let mut site = Self { campaign, machine, variables, keys, saved, chance: Chance::new(seed), points };
        site.set(&[("etcd_install_method", "archive"), ("etcd_archive", &archive), ("etcd_version", version)])?;
        site.set(&[("etcd_root_password", "Etcd.Root")])?;
        // Emulation is slow.
        site.set(&[("etcd_timeout", "600")])?;
        Ok(site)
    }

    /// Changes the inventory.
    fn set(&mut self, variables: &[(&'static str, &str)]) -> Result<()> {
        self.variables.extend(variables.iter().map(|(name, value)| (*name, (*value).to_owned())));
        let lines: Vec<String> = self.variables.iter().map(|(name, value)| format!("{name}: {value}\n")).collect();
        let directory = self.machine.directory.join("group_vars");
        fs::create_dir_all(&directory)?;
        Ok(fs::write(directory.join("etcd.yml"), lines.concat())?)
    }

    /// An undisturbed run, which has to succeed.
    fn play(&self, playbook: &str, words: &[&str]) -> Result<Played> {
        green(self.campaign.play(&Play { playbook, inventory: None, words })?)
    }

    /// Proves that the checks can fail: a cut loses what a shell and systemctl have written.
    fn loses_unsynced_writes(&self) -> Result<()> {
        self.machine.shell("sync; echo text >/etc/unsynced; systemctl enable --no-reload fapolicyd")?;
        let (found, live) = (self.machine.cut()?.open()?.listing, self.machine.listing()?);
        let lost = live.differences(&found);
        let expected = ["/etc/systemd/system/multi-user.target.wants/fapolicyd.service", "/etc/unsynced"];
        ensure!(lost == expected.into(), "a power cut has lost {lost:?} instead of {expected:?}");
        self.machine.shell("rm /etc/unsynced; systemctl disable --no-reload fapolicyd; sync")?;
        say("power  a cut loses a file and a link that were not synced");
        Ok(())
    }

    /// Runs the step with cuts, and checks them. With `boots`, the machine then boots from one of them, and the step is run again.
    /// Returns the cut after the end.
    fn step(&mut self, step: &Step, boots: bool) -> Result<Cut> {
        self.set(step.sets)?;
        let (before, keys) = (self.machine.listing()?, self.keys.clone());
        let within = self.play_with_cuts(step, boots)?;
        let (last, end) = self.check_end(step, &before)?;
        for (number, cut) in within.iter().enumerate() {
            let tree = cut.open()?;
            let checked = check_files(&tree, &before, &end).and_then(|()| check_keys(&tree, step, &keys));
            checked.with_context(|| format!("cut {} of {} within the run", number + 1, within.len()))?;
        }
        let changed = before.differences(&end.listing).len();
        say(&format!(
            "power  {}: {changed} changed paths are on the disks; {} cuts within the run",
            step.name,
            within.len()
        ));
        if !boots {
            return Ok(last);
        }
        let cut = self.chance.pick(&Vec::from_iter(&within)).context("the run has written nothing")?;
        self.machine.boot_from(cut)?;
        self.keys = keys;
        self.play(step.playbook, step.words).context("the run after a boot from a cut within it")?;
        let (last, _) = self.check_end(step, &before).context("after a boot from a cut within the run")?;
        self.is_settled()?;
        say(&format!("power  {}: after a boot from one of these, the next run has finished it", step.name));
        Ok(last)
    }

    /// Cuts right after random writes, because the disk stays the same between them. With `needs_one`, also after the first.
    fn play_with_cuts(&mut self, step: &Step, needs_one: bool) -> Result<Vec<Cut>> {
        let (mut cuts, mut written) = (Vec::new(), self.machine.last_write()?);
        let play = Play { playbook: step.playbook, inventory: None, words: step.words };
        let played = self.campaign.watched_play(&play, || {
            let is_new = std::mem::replace(&mut written, self.machine.last_write()?) != written;
            if is_new && (self.chance.number() % 100 < u64::from(self.points) || needs_one && cuts.is_empty()) {
                cuts.push(self.machine.cut()?);
            }
            Ok(())
        })?;
        green(played).map(|_| cuts)
    }

    /// Writes a key, cuts, and compares the disks with the running machine. Returns the cut and its files.
    fn check_end(&mut self, step: &Step, before: &Listing) -> Result<(Cut, Tree)> {
        match step.keys {
            Keys::Kept => {}
            Keys::Saved => self.saved.clone_from(&self.keys),
            Keys::Restored => self.keys.clone_from(&self.saved),
            Keys::Deleted => self.keys.clear(),
        }
        if step.keys != Keys::Deleted {
            let key = format!("/power/{}", step.name.replace(' ', "-"));
            self.machine.etcdctl(&format!("put {key} value"))?;
            self.keys.insert(key);
        }
        let cut = self.machine.cut()?;
        let (tree, live) = (cut.open()?, self.machine.listing()?);
        let changed = before.differences(&live);
        let unchanged = Vec::from_iter(step.changes.iter().filter(|path| !changed.contains(**path)));
        ensure!(unchanged.is_empty(), "the run has not changed {unchanged:?}");
        let lost = live.differences(&tree.listing);
        ensure!(lost.is_empty(), "a power cut after the green run undoes its changes of {lost:#?}");
        if !self.keys.is_empty() {
            let found = tree.keys(DATA_DIR)?;
            ensure!(found == self.keys, "a power cut leaves the keys {found:?} instead of {:?}", self.keys);
        }
        Ok((cut, tree))
    }

    /// The member and the timers start by themselves, and no playbook has anything to repair.
    fn works_after_boot(&mut self, cut: &Cut) -> Result<()> {
        self.machine.boot_from(cut)?;
        self.machine.shell("timeout 1200 systemctl is-system-running --wait || { systemctl --failed; false; }")?;
        for timer in steps::TIMERS {
            self.machine.shell(&format!("systemctl is-active {timer}"))?;
        }
        self.is_settled()?;
        say("power  after a boot, the member serves its keys, the timers are active, and a run changes nothing");
        Ok(())
    }

    /// The member serves exactly the acknowledged writes, and a run changes nothing.
    fn is_settled(&self) -> Result<()> {
        self.serves()?;
        let played = self.play("etcd.yml", &[])?;
        ensure!(played.changes() == 0, "a run still makes changes:\n{}", played.text);
        Ok(())
    }

    fn serves(&self) -> Result<()> {
        let found = cut::keys(&self.machine.etcdctl(GET_KEYS)?);
        ensure!(found == self.keys, "the member serves {found:?} instead of {:?}", self.keys);
        Ok(())
    }
}

fn green(played: Played) -> Result<Played> {
    ensure!(played.succeeded, "the run failed:\n{}", played.text);
    Ok(played)
}

/// Within a run, a file that stays is never missing, and none has a part of its content.
fn check_files(tree: &Tree, before: &Listing, end: &Tree) -> Result<()> {
    let after = &end.listing;
    for path in tree.listing.differences(before).intersection(&tree.listing.differences(after)) {
        let [found, old, new] = [&tree.listing, before, after].map(|listing| listing.get(path));
        let content = [found, old, new].map(|entry| entry.and_then(|entry| entry.sha256.as_ref()));
        // Temporary files, and directories that are being prepared or swapped.
        if content[1].is_none() && content[2].is_none() {
            continue;
        }
        let text = fs::read_to_string(tree.path(path)).unwrap_or_default();
        ensure!(is_complete(path, &text, end)?, "{path} is {found:?}, between {old:?} and {new:?}:\n{text}");
    }
    Ok(())
}

/// Whether this is a whole version of a file that a run writes several times: a record, or the configuration of a new member.
fn is_complete(path: &str, text: &str, end: &Tree) -> Result<bool> {
    if path == CONFIG_FILE {
        return Ok(settings(text) == settings(&fs::read_to_string(end.path(path))?) && text.ends_with('\n'));
    }
    Ok(RECORDS.contains(&path) && serde_json::from_str::<serde_json::Value>(text).is_ok())
}

/// The names in a configuration file.
fn settings(text: &str) -> Vec<&str> {
    text.lines().filter_map(|line| Some(line.split_once(':')?.0)).collect()
}

/// Within a run, a data directory has the writes from before it. A restore may have renamed that one.
fn check_keys(tree: &Tree, step: &Step, keys: &BTreeSet<String>) -> Result<()> {
    if keys.is_empty() || step.keys == Keys::Deleted {
        return Ok(());
    }
    let directories = tree.listing.paths().filter_map(|path| path.strip_suffix("/member"));
    let directories =
        directories.filter(|path| *path == DATA_DIR || step.keys == Keys::Restored && path.starts_with(DATA_DIR));
    let found = directories.map(|directory| tree.keys(directory)).collect::<Result<Vec<_>>>()?;
    ensure!(found.contains(keys), "the data directories have {found:?}, and none has {keys:?}");
    Ok(())
}
