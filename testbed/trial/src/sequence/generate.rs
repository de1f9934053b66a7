//! Makes sequences from seeds.

use super::refusal::Expected;
use super::step::{Hosts, Run, Step};
use super::world::{Disk, Host, Seat, World};
use crate::chance::Chance;
use std::time::Duration;

/// The time after which a run is killed: from Ansible's start to about its end.
const KILLED_AFTER: std::ops::Range<u64> = 500..4500;

/// A valid sequence for this world. At its end, all failures are corrected and their leftovers cleaned up. The same seed and world lead to
/// the same sequence.
#[must_use]
pub fn sequence(seed: u64, start: &World) -> Vec<Step> {
    let mut sequence = Sequence { chance: Chance::new(seed), world: start.clone(), steps: Vec::new() };
    let length = 2 + sequence.below(2);
    while sequence.steps.len() < length {
        sequence.happen();
    }
    // Failing hosts are tested by another campaign, unless there is a run meanwhile.
    while !sequence.steps.iter().any(|step| matches!(step, Step::Run(..))) {
        if sequence.below(2) == 0 { sequence.add() } else { sequence.remove() }
    }
    sequence.settle();
    sequence.steps
}

struct Sequence {
    chance: Chance,
    world: World,
    steps: Vec<Step>,
}

impl Sequence {
    /// One step: a member joins, leaves or is replaced, or something fails or works again.
    fn happen(&mut self) {
        match self.below(20) {
            0..=4 => self.add(),
            5..=9 => self.remove(),
            10..=12 => self.replace(),
            13 => self.leave_while_away(),
            14..=17 => self.fail(),
            _ => self.restore(),
        }
    }

    fn add(&mut self) {
        // A host has a member's data, but without a quorum its member list is unknown, so the result is not predictable.
        let decided = self.world.has_quorum();
        let hosts = self.world.hosts(|host| {
            (host.seat.is_none() && (decided || host.disk == Disk::Empty))
                || host.is_lost()
                || (decided && host.seat == Some(Seat::Learner) && host.serves())
        });
        let Some(first) = self.one_of(&hosts) else { return };
        let host = *self.world.host(first);
        if host.seat.is_none() && self.below(6) == 0 {
            return self.run(Run::Learn(first));
        }
        let mut hosts = Hosts::from([first]);
        // Several hosts only if all are in the same state, so that one prediction holds for all.
        let alike = self.world.hosts(|other| other.seat.is_none() && other.disk == host.disk && other.is_reachable());
        if alike.contains(&first) && self.below(4) == 0 {
            hosts.extend(self.one_of(&alike));
        }
        self.run(Run::Add(hosts));
    }

    fn remove(&mut self) {
        let listed = self.world.hosts(|host| host.listed);
        let mut hosts: Hosts = self.one_of(&listed).into_iter().collect();
        if self.below(3) == 0 {
            hosts.extend(self.one_of(&listed));
        }
        // All hosts would remove the whole cluster, which is tested elsewhere.
        if hosts.len() < listed.len() {
            self.run(Run::Remove(hosts));
        }
    }

    /// A member's data is lost. It leaves, and joins again.
    fn replace(&mut self) {
        let members = self.world.hosts(Host::serves);
        let Some(host) = self.one_of(&members) else { return };
        let step = if self.below(2) == 0 { Step::Wipe(host) } else { Step::Replace(host) };
        // Failures that no later step can correct are not tested here.
        let after = self.world.after(&step);
        if !after.can_recover() || !(after.has_quorum() || self.below(4) == 0) {
            return;
        }
        self.step(step);
        if self.below(5) == 0 {
            self.run(Run::Add(Hosts::from([host])));
        }
        self.run(Run::Remove(Hosts::from([host])));
        if self.below(4) > 0 {
            self.run(Run::Add(Hosts::from([host])));
        }
    }

    /// A member leaves while its host is down. The host comes back with the data of a removed member.
    fn leave_while_away(&mut self) {
        let members = self.world.hosts(Host::serves);
        let Some(host) = self.one_of(&members) else { return };
        let one = Hosts::from([host]);
        let (away, back) = match self.below(2) {
            0 => (Step::PowerCut(host), Step::PowerOn(one.clone())),
            _ => (Step::Cut(host), Step::Reconnect(one.clone())),
        };
        let remove = Run::Remove(one.clone());
        if self.world.after(&away).expect(&remove) != Expected::Done {
            return;
        }
        self.step(away);
        self.run(remove);
        self.step(back);
        if self.below(2) == 0 {
            self.run(Run::Add(one));
        }
    }

    fn fail(&mut self) {
        let members = self.world.hosts(|host| host.is_reachable() && host.seat.is_some());
        let any = self.world.hosts(Host::is_reachable);
        let hosts = if self.below(5) > 0 && !members.is_empty() { members } else { any };
        let Some(host) = self.one_of(&hosts) else { return };
        let step = if self.below(2) == 0 { Step::PowerCut(host) } else { Step::Cut(host) };
        // Most clusters keep their quorum.
        if self.world.after(&step).has_quorum() || self.below(4) == 0 {
            self.step(step);
        }
    }

    fn restore(&mut self) {
        let down = self.world.hosts(|host| !host.is_reachable());
        let Some(host) = self.one_of(&down) else { return };
        let hosts = Hosts::from([host]);
        self.step(if self.world.host(host).powered { Step::Reconnect(hosts) } else { Step::PowerOn(hosts) });
    }

    /// Corrects all failures, and the inventory.
    fn settle(&mut self) {
        let off = self.world.hosts(|host| !host.powered);
        if !off.is_empty() {
            self.step(Step::PowerOn(off));
        }
        let cut = self.world.hosts(|host| !host.plugged);
        if !cut.is_empty() {
            self.step(Step::Reconnect(cut));
        }
        let learners = self.world.learners();
        if !learners.is_empty() {
            let lost = self.world.hosts(|host| host.seat == Some(Seat::Learner) && host.is_lost());
            self.step(Step::Run(if lost.is_empty() { Run::Add(learners) } else { Run::Remove(lost) }, None));
        }
        self.step(Step::Run(Run::Refresh, None));
        let leftover = self.world.hosts(|host| host.listed && !host.serves());
        if !leftover.is_empty() {
            self.run(Run::Remove(leftover));
            self.step(Step::Run(Run::Refresh, None));
        }
    }

    /// A run. Every third one that changes something is killed first.
    fn run(&mut self, run: Run) {
        let done = self.world.expect(&run) == Expected::Done;
        let killed = done && self.below(3) == 0;
        let after = KILLED_AFTER.start + self.chance.number() % (KILLED_AFTER.end - KILLED_AFTER.start);
        self.step(Step::Run(run, killed.then(|| Duration::from_millis(after))));
    }

    fn step(&mut self, step: Step) {
        self.world = self.world.after(&step);
        self.steps.push(step);
    }

    fn below(&mut self, limit: usize) -> usize {
        usize::try_from(self.chance.number() % limit.max(1) as u64).unwrap_or_default()
    }

    fn one_of(&mut self, hosts: &Hosts) -> Option<u8> {
        let index = self.below(hosts.len());
        hosts.iter().nth(index).copied()
    }
}
