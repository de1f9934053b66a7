//! The expected state, and how steps change it.

use super::refusal::{Expected, Refusal};
use super::step::{Hosts, Run, Step, listed};

/// The number of hosts.
pub const HOSTS: u8 = 5;

/// A host's role in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Seat {
    /// A voter.
    Voter,
    /// A learner.
    Learner,
}

/// The content of a host's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disk {
    /// Nothing of etcd.
    Empty,
    /// The data of a member; a removed one if the host has no role.
    Data,
}

/// One host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Host {
    /// Whether the inventory lists it.
    pub listed: bool,
    /// Its role in the cluster.
    pub seat: Option<Seat>,
    /// The content of its disk.
    pub disk: Disk,
    /// Whether it has power.
    pub powered: bool,
    /// Whether its cable is plugged in.
    pub plugged: bool,
}

impl Host {
    /// Whether other hosts can reach it.
    #[must_use]
    pub fn is_reachable(&self) -> bool {
        self.powered && self.plugged
    }

    /// Whether its member serves.
    #[must_use]
    pub fn serves(&self) -> bool {
        self.seat.is_some() && self.disk == Disk::Data && self.is_reachable()
    }

    /// Whether it is a member whose data is lost.
    #[must_use]
    pub fn is_lost(&self) -> bool {
        self.seat.is_some() && self.disk == Disk::Empty
    }
}

/// All hosts, and a property of their etcd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct World {
    hosts: [Host; HOSTS as usize],
    /// Whether etcd adds members only while all voters are connected, as before 3.5.30 and 3.6.11.
    wants_all: bool,
}

fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

impl World {
    /// A healthy cluster of these hosts, which are all in the inventory.
    #[must_use]
    pub fn new(members: &Hosts, wants_all: bool) -> Self {
        let host = |number: usize| {
            let member = members.iter().any(|host| usize::from(*host) == number + 1);
            Host {
                listed: member,
                seat: member.then_some(Seat::Voter),
                disk: if member { Disk::Data } else { Disk::Empty },
                powered: true,
                plugged: true,
            }
        };
        Self { hosts: std::array::from_fn(host), wants_all }
    }

    /// One host.
    #[must_use]
    pub fn host(&self, number: u8) -> &Host {
        &self.hosts[usize::from(number) - 1]
    }

    fn host_mut(&mut self, number: u8) -> &mut Host {
        &mut self.hosts[usize::from(number) - 1]
    }

    /// The hosts with a property.
    #[must_use]
    pub fn hosts(&self, wanted: impl Fn(&Host) -> bool) -> Hosts {
        (1..=HOSTS).filter(|number| wanted(self.host(*number))).collect()
    }

    /// The voters.
    #[must_use]
    pub fn voters(&self) -> Hosts {
        self.hosts(|host| host.seat == Some(Seat::Voter))
    }

    /// The voters that serve.
    #[must_use]
    pub fn serving(&self) -> Hosts {
        self.hosts(|host| host.seat == Some(Seat::Voter) && host.serves())
    }

    /// The learners.
    #[must_use]
    pub fn learners(&self) -> Hosts {
        self.hosts(|host| host.seat == Some(Seat::Learner))
    }

    /// Whether the cluster has a quorum.
    #[must_use]
    pub fn has_quorum(&self) -> bool {
        self.serving().len() >= quorum(self.voters().len())
    }

    /// Whether it would have one with power and network on all hosts.
    #[must_use]
    pub fn can_recover(&self) -> bool {
        let intact = self.hosts(|host| host.seat == Some(Seat::Voter) && host.disk == Disk::Data);
        intact.len() >= quorum(self.voters().len())
    }

    /// Whether everything works, and matches the inventory.
    #[must_use]
    pub fn is_settled(&self) -> bool {
        let settled = |host: &Host| host.is_reachable() && host.listed == host.serves();
        self.hosts(settled).len() == usize::from(HOSTS) && self.learners().is_empty()
    }

    /// The expected result of a run.
    #[must_use]
    pub fn expect(&self, run: &Run) -> Expected {
        let refusal = match run {
            Run::Add(hosts) => self.refuses_adding(hosts, false),
            Run::Learn(host) => self.refuses_adding(&Hosts::from([*host]), true),
            Run::Remove(hosts) => self.refuses_removing(hosts),
            Run::Refresh => self.differs(),
        };
        refusal.map_or(Expected::Done, Expected::Refused)
    }

    fn refuses_adding(&self, hosts: &Hosts, learner: bool) -> Option<Refusal> {
        let those = |wanted: fn(&Host) -> bool| -> Hosts {
            hosts.iter().copied().filter(|host| wanted(self.host(*host))).collect()
        };
        if !those(|host| !host.is_reachable()).is_empty() {
            return Some(Refusal::Unreachable);
        }
        if !self.has_quorum() {
            return Some(Refusal::NoQuorum);
        }
        let lost = those(Host::is_lost);
        if !lost.is_empty() {
            return Some(Refusal::DataLost(lost));
        }
        let promotes = !learner && hosts.iter().any(|host| self.learners().contains(host));
        let joins = those(|host| host.seat.is_none());
        let (voters, serving) = (self.voters().len(), self.serving().len());
        if promotes && serving + 1 < quorum(voters + 1) {
            return Some(Refusal::BelowQuorum);
        }
        if joins.is_empty() {
            return None;
        }
        if !promotes && !self.learners().is_empty() {
            return Some(Refusal::SecondLearner);
        }
        let enough = if self.wants_all { voters } else { quorum(voters + 1) };
        (voters > 1 && serving < enough).then_some(Refusal::VoterDown)
    }

    fn refuses_removing(&self, hosts: &Hosts) -> Option<Refusal> {
        if !self.has_quorum() {
            return Some(Refusal::NoQuorum);
        }
        let going: Hosts = hosts.intersection(&self.voters()).copied().collect();
        if going.is_empty() {
            return None;
        }
        // Members that are down first, so that as many of the others as possible serve during each removal.
        let (mut voters, mut serving) = (self.voters().len(), self.serving().len());
        let (down, up): (Vec<u8>, Vec<u8>) = going.iter().partition(|host| !self.host(**host).serves());
        let reserve = self.voters().difference(&going).all(|host| self.host(*host).serves());
        for host in down.into_iter().chain(up) {
            if voters == 1 {
                return Some(Refusal::OnlyVoter);
            }
            voters -= 1;
            serving -= usize::from(self.host(host).serves());
            if serving < quorum(voters) {
                return Some(Refusal::BelowQuorum);
            }
            if !reserve {
                return Some(Refusal::NoReserve);
            }
        }
        None
    }

    /// The differences that a run for the whole inventory finds.
    fn differs(&self) -> Option<Refusal> {
        let fresh = self.hosts(|host| host.listed && host.seat.is_none() && host.disk == Disk::Empty);
        let stale = self.hosts(|host| host.listed && host.seat.is_none() && host.disk == Disk::Data);
        let lost = self.hosts(|host| host.listed && host.is_lost());
        let agrees = fresh.is_empty() && stale.is_empty() && lost.is_empty();
        (!agrees).then_some(Refusal::Differs { fresh, stale, lost })
    }

    /// The hosts in the inventory of a run, which may be more than before.
    pub fn list_for(&mut self, run: &Run) {
        for host in run.hosts() {
            self.host_mut(host).listed = true;
        }
    }

    /// The world after a step.
    #[must_use]
    pub fn after(&self, step: &Step) -> Self {
        let mut after = self.clone();
        match step {
            Step::Run(run, _) => after.run(run),
            Step::Wipe(host) => after.host_mut(*host).disk = Disk::Empty,
            Step::Replace(host) => {
                let host = after.host_mut(*host);
                *host = Host { disk: Disk::Empty, powered: true, plugged: true, ..*host };
            }
            Step::PowerCut(host) => after.host_mut(*host).powered = false,
            Step::PowerOn(hosts) => hosts.iter().for_each(|host| {
                let host = after.host_mut(*host);
                (host.powered, host.plugged) = (true, true);
            }),
            Step::Cut(host) => after.host_mut(*host).plugged = false,
            Step::Reconnect(hosts) => hosts.iter().for_each(|host| after.host_mut(*host).plugged = true),
        }
        after
    }

    fn run(&mut self, run: &Run) {
        let expected = self.expect(run);
        self.list_for(run);
        if expected != Expected::Done {
            return;
        }
        match run {
            Run::Add(hosts) => hosts.iter().for_each(|host| self.seat(*host, Seat::Voter)),
            Run::Learn(host) => self.seat(*host, Seat::Learner),
            Run::Remove(hosts) => hosts.iter().for_each(|number| {
                let host = self.host_mut(*number);
                host.seat = None;
                // A host that cannot be cleaned up yet remains in the inventory.
                if host.is_reachable() {
                    host.disk = Disk::Empty;
                    host.listed = false;
                }
            }),
            Run::Refresh => {}
        }
    }

    fn seat(&mut self, number: u8, seat: Seat) {
        let host = self.host_mut(number);
        host.seat = Some(seat);
        host.disk = Disk::Data;
    }
}

impl std::fmt::Display for World {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(out, "{}", listed(&self.voters()))?;
        let learners = self.learners();
        if learners.is_empty() { Ok(()) } else { write!(out, " learning {}", listed(&learners)) }
    }
}
