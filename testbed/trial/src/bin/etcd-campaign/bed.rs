//! The hosts of the campaign, and playbook runs on them.

use crate::kills::Kills;
use anyhow::{Result, bail};
use etcd_trial::chance::Chance;
use etcd_trial::process::{kill_marked, mark, marked};
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

/// The hosts of the campaign. They are removed when this is dropped.
pub(crate) struct Campaign {
    pub(crate) root: PathBuf,
    pub(crate) bed: String,
    /// The version of etcd, as an argument of testbed/hosts.
    pub(crate) etcd: String,
    pub(crate) work: PathBuf,
}

impl Drop for Campaign {
    fn drop(&mut self) {
        // Errors cannot be returned here. testbed/campaign and the next campaign remove leftover hosts, and temporary files do no harm.
        let _ = self.hosts(&["down", &self.bed]);
        let _ = fs::remove_dir_all(&self.work);
    }
}

/// A run of a playbook.
pub(crate) struct Play<'a> {
    /// Its name.
    pub(crate) playbook: &'a str,
    /// An inventory instead of the one of the hosts.
    pub(crate) inventory: Option<&'a Path>,
    /// The other arguments.
    pub(crate) words: &'a [&'a str],
}

/// When a run is killed.
#[derive(Clone, Copy)]
pub(crate) enum Moment {
    /// After this time.
    After(Duration),
    /// This long after it has reached this number of tasks.
    Task(u64, Duration),
}

/// What a host loses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loss {
    Power,
    Network,
}

impl Loss {
    /// The commands of testbed/hosts that take it and give it back.
    fn commands(self) -> [&'static str; 2] {
        match self {
            Self::Power => ["power-cut", "power-on"],
            Self::Network => ["cut", "reconnect"],
        }
    }
}

/// A host that loses power or network during a run, and gets it back afterwards.
#[derive(Clone, Debug)]
pub(crate) struct Dark {
    /// Its name.
    pub(crate) host: String,
    pub(crate) loss: Loss,
    /// How long the run continues after the host got it back, unless it ends before. Without a time it is killed at once, and the host
    /// gets it back afterwards.
    pub(crate) time: Duration,
}

impl Dark {
    /// At every third point; at every other one of these, the run continues for a while.
    pub(crate) fn perhaps(chance: &mut Chance) -> Option<Self> {
        let (happens, host, goes_on) = (chance.number() % 3, chance.number() % 3, chance.number() % 2);
        let time = Duration::from_secs(goes_on * (1 + chance.number() % 30));
        (happens == 0).then(|| Self { host: format!("etcd-{}", host + 1), loss: Loss::Power, time })
    }

    /// The same, but at every other of these points the host loses the network.
    pub(crate) fn or_cut_off(chance: &mut Chance) -> Option<Self> {
        let (dark, cut) = (Self::perhaps(chance), chance.number().is_multiple_of(2));
        dark.map(|dark| if cut { Self { loss: Loss::Network, ..dark } } else { dark })
    }
}

/// A run that was supposed to be killed.
pub(crate) struct Killed {
    /// What was still running when it was killed.
    pub(crate) kills: Kills,
    /// A description of what happened.
    pub(crate) told: String,
    /// Its output, if it failed before it was killed.
    failed: Option<String>,
}

impl Killed {
    /// A run that ended before it could be killed must have succeeded.
    pub(crate) fn is_fair(&self) -> Result<()> {
        match &self.failed {
            Some(text) => bail!("the run that was to be killed failed before:\n{text}"),
            None => Ok(()),
        }
    }
}

/// The interval between two checks of a run.
const GLANCE: Duration = Duration::from_millis(10);

/// The result of a run.
pub(crate) struct Played {
    pub(crate) succeeded: bool,
    /// Its output.
    pub(crate) text: String,
}

impl Played {
    /// How many changes it reported.
    pub(crate) fn changes(&self) -> usize {
        let counts = self.text.split("changed=").skip(1);
        counts.filter_map(|rest| rest.split(' ').next()?.parse::<usize>().ok()).sum()
    }
}

impl Campaign {
    pub(crate) fn new(bed: String, etcd: String) -> Result<Self> {
        let root = etcd_trial::executable::checkout()?;
        let work = std::env::temp_dir().join(mark("campaign"));
        fs::create_dir(&work)?;
        Ok(Self { root, bed, etcd, work })
    }

    pub(crate) fn hosts(&self, words: &[&str]) -> Result<String> {
        output(Command::new(self.root.join("testbed/hosts")).args(words))
    }

    /// Runs a script on a host.
    pub(crate) fn on(&self, host: &str, script: &str) -> Result<String> {
        self.hosts(&["exec", &self.bed, host, "sh", "-c", script])
    }

    pub(crate) fn fresh_hosts(&self, count: u8) -> Result<()> {
        self.hosts(&["down", &self.bed])?;
        self.hosts(&["up", &self.bed, "--count", &count.to_string(), "--etcd", &self.etcd]).map(drop)
    }

    /// The directory with the data of the hosts.
    pub(crate) fn directory(&self) -> Result<PathBuf> {
        Ok(PathBuf::from(self.hosts(&["dir", &self.bed])?.trim()))
    }

    /// One fact per line about these hosts, or all: see molecule/shared/state.
    pub(crate) fn facts(&self, options: &[&str], hosts: &[&str]) -> Result<String> {
        output(Command::new(self.root.join("molecule/shared/state")).args(options).arg(&self.bed).args(hosts))
    }

    /// The audit of testbed/audit, with these variables of the last run.
    pub(crate) fn audit(&self, inventory: Option<&Path>, words: &[&str]) -> Result<()> {
        self.audit_with(&[], inventory, words)
    }

    /// The same with options of the audit.
    pub(crate) fn audit_with(&self, options: &[&str], inventory: Option<&Path>, words: &[&str]) -> Result<()> {
        let mut command = Command::new(self.root.join("target/debug/etcd-audit"));
        command.envs(inventory.map(|inventory| ("INVENTORY", inventory)));
        output(command.args(options).args([&self.bed, "--"]).args(words)).map(drop)
    }

    /// The file with the writes that the audit expects.
    pub(crate) fn ledger(&self) -> Result<PathBuf> {
        Ok(self.directory()?.join("etcd.ledger"))
    }

    /// An undisturbed run.
    pub(crate) fn play(&self, play: &Play<'_>) -> Result<Played> {
        let mut command = Command::new(self.program());
        let output = self.complete(&mut command, play).stdin(Stdio::null()).output()?;
        Ok(Played { succeeded: output.status.success(), text: said(&output) })
    }

    /// A run during which the function is called again and again.
    pub(crate) fn watched_play(&self, play: &Play<'_>, mut watch: impl FnMut() -> Result<()>) -> Result<Played> {
        let path = self.work.join("watched.log");
        let (log, mark) = (File::create(&path)?, mark(&self.bed));
        let mut command = marked(&self.program(), &mark);
        let mut child = self.complete(&mut command, play).stdout(log.try_clone()?).stderr(log).spawn()?;
        while child.try_wait()?.is_none() {
            if let Err(error) = watch() {
                let _ = kill_marked(&mark);
                child.wait()?;
                return Err(error);
            }
            std::thread::sleep(GLANCE);
        }
        Ok(Played { succeeded: child.wait()?.success(), text: fs::read_to_string(path)? })
    }

    /// A run that is killed at this moment, with all its processes, while a host loses power, or some time after that.
    pub(crate) fn killed_play(&self, play: &Play<'_>, moment: Moment, dark: Option<&Dark>) -> Result<Killed> {
        let mark = mark(&self.bed);
        let log = File::create(self.work.join("killed.log"))?;
        let mut command = marked(&self.program(), &mark);
        self.complete(&mut command, play).stdout(log.try_clone()?).stderr(log);
        let mut child = command.spawn()?;
        let disturbed = self.disturb(&mut child, moment, dark);
        // The number of its processes does not matter. The run does not continue if cutting the power failed.
        let _ = kill_marked(&mark);
        let status = child.wait()?;
        let kills = disturbed?;
        let failed = if kills.total() == 0 && !status.success() { Some(self.killed_log()?) } else { None };
        let mut told = match (kills.controller, kills.power + kills.network) {
            (0, 0) => format!("was over after {} tasks", self.tasks()?),
            (0, _) => "came to an end".to_owned(),
            _ => format!("killed at {}", self.last_task()?),
        };
        if let Some(Dark { host, loss, time }) = dark {
            self.hosts(&[loss.commands()[1], &self.bed, host])?;
            let when = match (kills.power + kills.network, time.as_secs()) {
                (0, _) => "after it".to_owned(),
                (_, 0) => "with it".to_owned(),
                (_, seconds) => format!("up to {seconds} s before that"),
            };
            let lost = if *loss == Loss::Power { "power" } else { "network" };
            told.push_str(&format!(", {host} without {lost} {when}"));
        }
        Ok(Killed { kills, told, failed })
    }

    /// Waits for the moment, then cuts the host's power or network. Returns what was still running.
    fn disturb(&self, child: &mut Child, moment: Moment, dark: Option<&Dark>) -> Result<Kills> {
        match moment {
            Moment::After(time) => wait(child, time)?,
            Moment::Task(number, time) => {
                while child.try_wait()?.is_none() && self.tasks()? < number {
                    std::thread::sleep(GLANCE);
                }
                wait(child, time)?;
            }
        }
        let mut kills = Kills::default();
        if let Some(Dark { host, loss, time }) = dark {
            let hit = if *loss == Loss::Power { &mut kills.power } else { &mut kills.network };
            *hit = u32::from(child.try_wait()?.is_none());
            let [take, give] = loss.commands();
            self.hosts(&[take, &self.bed, host])?;
            if !time.is_zero() {
                // A host takes a while to boot, but would have its network back at once.
                if *loss == Loss::Network {
                    wait(child, *time / 2)?;
                }
                self.hosts(&[give, &self.bed, host])?;
                wait(child, *time)?;
            }
        }
        kills.controller = u32::from(child.try_wait()?.is_none());
        Ok(kills)
    }

    /// How many tasks the run has reached.
    fn tasks(&self) -> Result<u64> {
        Ok(self.killed_log()?.lines().filter(|line| line.starts_with("TASK")).count() as u64)
    }

    /// The last task of the killed run.
    pub(crate) fn last_task(&self) -> Result<String> {
        let log = self.killed_log()?;
        let task = log.lines().rfind(|line| line.starts_with("TASK"));
        Ok(task.map_or("start-up", |line| line.trim_end_matches([' ', '*'])).to_owned())
    }

    /// Its last character may be incomplete.
    fn killed_log(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(self.work.join("killed.log"))?).into_owned())
    }

    /// The command that repeats these points.
    pub(crate) fn again(&self, kind: &str, points: u32, seed: u64) -> String {
        format!("again: {} --etcd {}", again(kind, points, seed), self.etcd)
    }

    fn program(&self) -> PathBuf {
        self.root.join("molecule/shared/play")
    }

    fn complete<'c>(&self, command: &'c mut Command, play: &Play<'_>) -> &'c mut Command {
        if let Some(inventory) = play.inventory {
            command.env("INVENTORY", inventory);
        }
        command.arg(&self.bed).arg(play.playbook).args(play.words)
    }
}

/// The command that repeats these points, without the version of etcd.
pub(crate) fn again(kind: &str, points: u32, seed: u64) -> String {
    format!("testbed/campaign {kind} --points {points} --seed {seed}")
}

/// Waits this long, or until the process has ended.
fn wait(child: &mut Child, time: Duration) -> Result<()> {
    let start = Instant::now();
    while child.try_wait()?.is_none() && start.elapsed() < time {
        std::thread::sleep(GLANCE.min(time.saturating_sub(start.elapsed())));
    }
    Ok(())
}

/// The output of a command; if it fails, an error with the output.
pub(crate) fn output(command: &mut Command) -> Result<String> {
    let output = command.stdin(Stdio::null()).output()?;
    if !output.status.success() {
        bail!("{command:?}: {}\n{}", output.status, said(&output));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn said(output: &Output) -> String {
    format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr))
}
