//! The facts that the checks read. Each collector fills in what it can get.

use super::limits::{CERTIFICATE_WARNING_DAYS, DefragLimits, SECONDS_PER_DAY};
use super::members::{MemberStatus, row};
use crate::common::disk_space::MemberDisks;
use etcd_facts::autopilot::AutopilotStatus;
use etcd_facts::{Backups, Fact, Facts, Hashes, Live, Timer};
use std::collections::BTreeMap;

/// What is known of a cluster.
#[derive(Debug, Default)]
pub struct Evidence {
    /// Its name, or else its ID.
    pub name: String,
    /// Whether it has a leader. `None` if it cannot be queried.
    pub serves: Option<bool>,
    /// The member list, which may be old unless the cluster serves.
    pub live: Option<Live>,
    /// A row for each member.
    pub members: Vec<MemberStatus>,
    /// How many voters the inventory has that were removed from the cluster.
    pub removed_voters: usize,
    /// Why no member of this cluster answers at an endpoint, for each such endpoint.
    pub silent_endpoints: Vec<String>,
    /// Whether a proxy hides the member list, so that only the member that has answered is known.
    pub is_proxied: bool,
    /// The cluster as each host or endpoint sees it.
    pub witnesses: Vec<Witness>,
    /// The comparison of the voters' keys.
    pub hashes: Fact<Hashes>,
    /// The certificates whose expiry is known.
    pub certificates: Vec<CertificateExpiry>,
    /// The members that have TLS, and whose certificate is not known.
    pub unknown_certificates: Vec<String>,
    /// The disks whose free space is known.
    pub disks: Vec<MemberDisks>,
    /// The hosts that were read.
    pub hosts: Vec<HostFacts>,
    /// Whether those are the hosts of all members.
    pub has_all_hosts: bool,
    /// How many seconds the clock of each member is ahead of one clock, by its name. They stand in for hosts that were not read.
    pub member_clocks: BTreeMap<String, i64>,
}

impl Evidence {
    /// A cluster that is known by its member list. `quotas` are in bytes, by member ID.
    #[must_use]
    pub fn of_cluster(name: String, live: Option<Live>, quotas: &BTreeMap<String, i64>) -> Self {
        let listed = live.iter().flat_map(|live| &live.members);
        let rows = listed
            .clone()
            .map(|member| row(live.as_ref(), Some(member), quotas.get(&member.id).copied(), DefragLimits::DEFAULT));
        let members = rows.collect();
        let serves = Some(listed.clone().any(|member| member.healthy));
        Self { name, serves, members, live, ..Self::default() }
    }

    /// Adds a disk, and shows its free space in the row of its member.
    pub fn add_disk(&mut self, disk: MemberDisks) {
        for row in self.members.iter_mut().filter(|row| row.name == disk.member) {
            row.disk_free = Some(disk.space.data);
        }
        self.disks.push(disk);
    }
}

/// When a certificate expires.
#[derive(Clone, Debug)]
pub struct CertificateExpiry {
    /// Whose certificate it is: a host, a member or a client.
    pub holder: String,
    /// Whole days until then; negative once it has expired.
    pub days: i64,
    /// Below how many days it needs attention.
    pub warning_days: i64,
}

impl CertificateExpiry {
    /// From its end and the present time, in seconds since 1970.
    #[must_use]
    pub fn at(holder: String, end: i64, now: i64) -> Self {
        Self { holder, days: (end - now).div_euclid(SECONDS_PER_DAY), warning_days: CERTIFICATE_WARNING_DAYS }
    }
}

/// The jobs and the clock of a host.
#[derive(Clone, Debug, Default)]
pub struct HostFacts {
    /// What messages call the host.
    pub name: String,
    /// Its time, in seconds since 1970.
    pub clock: i64,
    /// Whether its member serves.
    pub serving: bool,
    /// The results of its jobs.
    pub backups: Option<Backups>,
    /// Its scheduled jobs. `None` if they were not read.
    pub timers: Option<Vec<Timer>>,
    /// What its autopilot reports.
    pub autopilot: Option<AutopilotStatus>,
}

impl HostFacts {
    /// The part of a host's facts that the checks need.
    #[must_use]
    pub fn of(name: &str, facts: &Facts) -> Self {
        Self {
            name: name.to_owned(),
            clock: facts.clock,
            serving: facts.serving,
            backups: facts.backups.clone(),
            timers: facts.timers.clone(),
            autopilot: facts.autopilot.clone(),
        }
    }
}

/// A cluster that has a leader, as one host or endpoint sees it. IDs are in hexadecimal.
#[derive(Clone, Debug)]
pub struct Witness {
    /// The host or the endpoint.
    pub source: String,
    /// The cluster ID.
    pub cluster_id: String,
    /// The ID of the leader.
    pub leader: String,
    /// The IDs in its member list.
    pub members: Vec<String>,
    /// The ID of the member that runs there, if one does.
    pub member_id: Option<String>,
    /// A value that all witnesses share if they reach the same process.
    pub process: String,
}
