//! Situations that hosts get into: disks, addresses, settings, processes and units are wrong for a while, and the playbook runs meanwhile.
//!
//! Pure. [`generate::situation`] makes a situation from a seed, [`quorum`] decides whether it costs the quorum by itself, and [`way`] finds
//! the next step for the user in a refusal.

/// Makes situations from seeds.
pub mod generate;
/// How many members a situation takes down, and how many were down.
pub mod quorum;
/// Settings that are applied and reverted.
pub mod setting;
/// Problems of hosts.
pub mod trouble;
/// The suggestions in a refusal.
pub mod way;

use crate::sequence::step::{Hosts, listed};
use setting::Setting;
use std::fmt;
use std::time::Duration;
use trouble::{Kind, Trouble};

/// The number of hosts, which are all members.
pub const HOSTS: u8 = 3;

/// The steps, in this order. Then everything is corrected in reverse order, and the playbook runs with the right inventory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Situation {
    /// The problems before the run.
    pub before: Vec<Trouble>,
    /// How the inventory of the run differs from the right one.
    pub setting: Option<Setting>,
    /// The run during the situation.
    pub run: Option<Run>,
    /// The problems after the run.
    pub after: Vec<Trouble>,
}

/// How the playbook runs during a situation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Run {
    /// For all hosts.
    Whole,
    /// For one host: `-l`.
    Limited(u8),
    /// Only the files: `-t etcd_conf`.
    Files,
    /// One host at a time: `--forks 1`.
    OneFork,
    /// Two runs, the second this long after the first.
    Parallel(Duration),
    /// From a user's own playbook, with the strategy `free`.
    Free,
    /// Killed after this time.
    Killed(Duration),
}

impl Situation {
    /// All problems of hosts, in order.
    pub fn troubles(&self) -> impl DoubleEndedIterator<Item = &Trouble> {
        self.before.iter().chain(&self.after)
    }

    /// The names of its kinds.
    #[must_use]
    pub fn kinds(&self) -> Vec<&'static str> {
        let late = self.run.is_none();
        let troubles = self.troubles().map(|trouble| match trouble.kind {
            Kind::Away(_) if late => "disk late",
            kind => kind.name(),
        });
        troubles.chain(self.setting.map(Setting::kind)).chain(self.run.map(Run::name)).collect()
    }
}

impl Run {
    /// Its name.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Whole => "run",
            Self::Limited(_) => "run -l",
            Self::Files => "run -t etcd_conf",
            Self::OneFork => "run --forks 1",
            Self::Parallel(_) => "parallel runs",
            Self::Free => "strategy free",
            Self::Killed(_) => "killed run",
        }
    }
}

impl fmt::Display for Run {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Limited(host) => write!(out, "run -l {host}"),
            Self::Parallel(after) => write!(out, "parallel runs {} ms apart", after.as_millis()),
            Self::Killed(after) => write!(out, "run killed after {} ms", after.as_millis()),
            run => write!(out, "{}", run.name()),
        }
    }
}

impl fmt::Display for Trouble {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} on {}", self.kind, listed(&self.hosts))
    }
}

impl fmt::Display for Situation {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut all: Vec<String> = self.before.iter().map(Trouble::to_string).collect();
        if let Some(run) = self.run {
            let with = self.setting.map(|setting| format!(" with {}", setting.text)).unwrap_or_default();
            all.push(format!("{run}{with}"));
        }
        all.extend(self.after.iter().map(Trouble::to_string));
        write!(out, "{}", all.join("; "))
    }
}

/// All hosts.
#[must_use]
pub fn all() -> Hosts {
    (1..=HOSTS).collect()
}

#[cfg(test)]
mod tests;
