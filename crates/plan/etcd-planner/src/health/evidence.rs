//! The facts that the checks read. Each collector fills in what it can get.

use super::{CERTIFICATE_WARNING_DAYS, FULL, SECONDS_PER_DAY, WORTH, Witness};
use etcd_facts::{Backups, Fact, Facts, Hashes, Live, LiveMember, Space, Timer, WalSize};
use etcd_report::status::{MemberStatus, Role};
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
    pub certificates: Vec<Expiry>,
    /// The members that have TLS, and whose certificate is not known.
    pub unknown_certificates: Vec<String>,
    /// The disks whose free space is known.
    pub disks: Vec<Disk>,
    /// The hosts that were read.
    pub hosts: Vec<HostFacts>,
    /// Whether those are the hosts of all members.
    pub has_all_hosts: bool,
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
    pub fn add_disk(&mut self, disk: Disk) {
        for row in self.members.iter_mut().filter(|row| row.name == disk.member) {
            row.disk_free = Some(disk.space.data);
        }
        self.disks.push(disk);
    }
}

/// When a certificate expires.
#[derive(Clone, Debug)]
pub struct Expiry {
    /// Whose certificate it is: a host, a member or a client.
    pub holder: String,
    /// Whole days until then; negative once it has expired.
    pub days: i64,
    /// Below how many days it needs attention.
    pub warning_days: i64,
}

impl Expiry {
    /// From its end and the present time, in seconds since 1970.
    #[must_use]
    pub fn at(holder: String, end: i64, now: i64) -> Self {
        Self { holder, days: (end - now).div_euclid(SECONDS_PER_DAY), warning_days: CERTIFICATE_WARNING_DAYS }
    }
}

/// The file systems of a member.
#[derive(Clone, Debug)]
pub struct Disk {
    /// The member's name.
    pub member: String,
    /// Its host.
    pub host: String,
    /// Its data directory.
    pub data_dir: String,
    /// Its WAL directory, if that is separate.
    pub wal_dir: Option<String>,
    /// The free bytes.
    pub space: Space,
    /// The size of its WAL, if that takes most of the space of its data.
    pub large_wal: Option<WalSize>,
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
        }
    }
}

/// From how much unused space a database that has room needs a defragmentation.
#[derive(Clone, Copy)]
pub(crate) struct DefragLimits {
    pub(crate) percent: i64,
    pub(crate) bytes: i64,
}

impl DefragLimits {
    pub(crate) const DEFAULT: Self = Self { percent: 50, bytes: 100_000_000 };

    fn are_exceeded(self, size: i64, used: i64, quota: Option<i64>) -> bool {
        let unused = size - used;
        let is_wasteful = percent(unused, size) >= self.percent && unused >= self.bytes;
        let is_full = quota.is_some_and(|quota| quota > 0 && percent(size, quota) >= FULL);
        is_wasteful || is_full && percent(unused, size) >= WORTH
    }
}

fn percent(part: i64, whole: i64) -> i64 {
    part.saturating_mul(100) / whole.max(1)
}

/// The row of a member, as far as the member list has it.
pub(crate) fn row(
    live: Option<&Live>,
    listed: Option<&LiveMember>,
    quota: Option<i64>,
    limits: DefragLimits,
) -> MemberStatus {
    let status = listed.and_then(|listed| listed.status.as_ref());
    let leader = live.and_then(|live| live.leader.as_deref());
    let role = match listed {
        Some(listed) if !listed.healthy => Role::Down,
        Some(listed) if listed.is_learner => Role::Learner,
        Some(listed) if leader == Some(&listed.id) => Role::Leader,
        Some(_) => Role::Follower,
        None => Role::Unknown,
    };
    let statuses = live.iter().flat_map(|live| &live.members).filter_map(|member| member.status.as_ref());
    let newest = statuses.map(|status| status.raft_index).max();
    let name = listed.map(|listed| if listed.name.is_empty() { listed.label() } else { listed.name.clone() });
    MemberStatus {
        name: name.unwrap_or_default(),
        host: status.map(|status| status.endpoint.clone()).filter(|endpoint| !endpoint.is_empty()),
        role,
        version: status.map(|status| status.version.clone()),
        behind: status.zip(newest).map(|(status, newest)| newest.saturating_sub(status.raft_applied_index)),
        db_size: status.map(|status| status.db_size),
        db_size_in_use: status.map(|status| status.db_size_in_use),
        quota,
        fragmented: status.is_some_and(|status| limits.are_exceeded(status.db_size, status.db_size_in_use, quota)),
        certificate_days: None,
        disk_free: None,
    }
}
