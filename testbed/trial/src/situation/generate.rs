//! Makes situations from seeds.

use super::setting::{RIGHT, Setting, WRONG};
use super::trouble::{Beneath, DROP_INS, Kind, Trouble};
use super::{HOSTS, Run, Situation, all};
use crate::chance::Chance;
use crate::sequence::step::Hosts;
use std::time::Duration;

/// The time after which a run is killed: from Ansible's start to about its end.
const KILLED_AFTER: std::ops::Range<u64> = 500..6000;

/// The delay of the second of two runs: from none to about the restarts of the first.
const APART: std::ops::Range<u64> = 0..4000;

/// The situation of the seed: one to three problems, each on its own hosts, and mostly a run among them.
#[must_use]
pub fn situation(seed: u64) -> Situation {
    let mut draw = Draw { chance: Chance::new(seed), free: all(), full: Hosts::new() };
    let setting = draw.setting();
    let count = match (draw.below(6), setting) {
        (0..=2, Some(_)) => 0,
        (3..=4, Some(_)) | (0..=2, None) => 1,
        (_, Some(_)) | (3..=4, None) => 2,
        (_, None) => 3,
    };
    let troubles: Vec<Trouble> = (0..count).filter_map(|_| draw.trouble()).collect();
    // A setting needs a run, and a situation needs at least one problem.
    let run = (setting.is_some() || draw.below(5) < 3).then(|| draw.run(setting));
    let late = if run.is_some() { draw.below(troubles.len() + 1) } else { 0 };
    let (before, after) = troubles.split_at(troubles.len() - late);
    Situation { before: before.to_vec(), setting, run, after: after.to_vec() }
}

struct Draw {
    chance: Chance,
    /// Hosts without a problem yet.
    free: Hosts,
    /// Hosts with a full disk, which a reboot would empty.
    full: Hosts,
}

impl Draw {
    /// For two of five situations; most settings are wrong.
    fn setting(&mut self) -> Option<Setting> {
        match self.below(20) {
            0..=5 => Some(WRONG[self.below(WRONG.len())]),
            6..=7 => Some(RIGHT[self.below(RIGHT.len())]),
            _ => None,
        }
    }

    fn run(&mut self, setting: Option<Setting>) -> Run {
        // A run without changes is rarely killed or accompanied by another one.
        let special = if setting.is_some_and(|setting| !setting.wrong) { 8 } else { 14 };
        match self.below(special) {
            0 | 1 => Run::Killed(self.time(KILLED_AFTER)),
            2 | 3 => Run::Parallel(self.time(APART)),
            4 => Run::Free,
            5 => Run::OneFork,
            6 => Run::Limited(1 + u8::try_from(self.below(HOSTS.into())).unwrap_or_default()),
            7 => Run::Files,
            _ => Run::Whole,
        }
    }

    /// On hosts without a problem; most problems may be followed by a reboot.
    fn trouble(&mut self) -> Option<Trouble> {
        let kind = self.kind();
        let among: Hosts =
            if kind == Kind::Reboot { all().difference(&self.full).copied().collect() } else { self.free.clone() };
        let wanted = match (kind, self.below(10)) {
            (Kind::Swapped, _) | (_, 6 | 7) => 2,
            (_, 8 | 9) => 3,
            _ => 1,
        };
        let hosts = self.some(&among, wanted);
        let enough = if kind == Kind::Swapped { 2 } else { 1 };
        if hosts.len() < enough {
            return None;
        }
        self.free.retain(|host| !hosts.contains(host));
        if kind == Kind::Filled {
            self.full.extend(&hosts);
        }
        Some(Trouble { kind, hosts })
    }

    fn kind(&mut self) -> Kind {
        match self.below(30) {
            0..=1 => Kind::Away(Beneath::Nothing),
            2..=3 => Kind::Away(Beneath::Empty),
            4..=6 => Kind::Away(Beneath::Old),
            7..=8 => Kind::Swapped,
            9 => Kind::Filled,
            10 => Kind::ReadOnly,
            11 => Kind::Owner,
            12..=13 => Kind::AddressLate,
            14..=15 => Kind::AddressChanged,
            16 => Kind::Cut,
            17 => Kind::Killed,
            18..=19 => Kind::Stopped,
            20 => Kind::Hung,
            21 => Kind::Ended,
            22 => Kind::Disabled,
            23 => Kind::NoBinary,
            24..=26 => Kind::DropIn(DROP_INS[self.below(DROP_INS.len())]),
            _ => Kind::Reboot,
        }
    }

    /// This many of the hosts, or all.
    fn some(&mut self, among: &Hosts, count: usize) -> Hosts {
        let mut left: Vec<u8> = among.iter().copied().collect();
        let mut chosen = Hosts::new();
        while chosen.len() < count && !left.is_empty() {
            let index = self.below(left.len());
            chosen.insert(left.remove(index));
        }
        chosen
    }

    fn time(&mut self, range: std::ops::Range<u64>) -> Duration {
        Duration::from_millis(range.start + self.chance.number() % (range.end - range.start))
    }

    fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.chance.number() % limit.max(1) as u64).unwrap_or_default()
    }
}
