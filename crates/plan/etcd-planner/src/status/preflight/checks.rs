//! What etcd needs of a host. The limits come from etcd's hardware guide, and its guide to tuning.

use crate::common::answers::HostResults;
use crate::common::disk_space;
use etcd_facts::text::milliseconds;
use etcd_facts::{Cluster, Disk, Fact, Member, PeerConnection, Preflight, size};
use std::cmp::Reverse;
use std::path::Path;

/// The time that 99 % of the synced writes may take, in microseconds.
const SLOW_SYNC_MICROSECONDS: u64 = 10_000;
const MAX_SYNC_MICROSECONDS: u64 = 50_000;
/// The free bytes that a separate directory for the write-ahead log needs.
const MIN_WAL_FREE_BYTES: i64 = 1_000_000_000;
/// The memory that etcd needs beside its database.
const BASE_MEMORY_BYTES: i64 = 1_000_000_000;
/// The open files for many clients, and for a few.
const ADVISED_OPEN_FILES: u64 = 10_000;
const MIN_OPEN_FILES: u64 = 1024;
/// The milliseconds between clocks. Members warn each other from the first one on. The second one also applies to the
/// controller, which issues the certificates: with few forks, the hosts are measured long before it compares them.
const CLOCK_WARNING_MILLISECONDS: u64 = 1000;
const MAX_CLOCK_MILLISECONDS: u64 = 600_000;

/// A check of a single number.
type NumberCheck<T> = fn(&T, u64) -> Comparison;

/// A host, and what it is compared with.
pub(super) struct Measured<'a> {
    pub(super) member: &'a Member,
    pub(super) cluster: &'a Cluster,
    /// The measurements of this host, and those of all.
    pub(super) own: &'a Preflight,
    pub(super) observed: &'a HostResults<Preflight>,
    /// The controller's time, in seconds since 1970.
    pub(super) now: i64,
}

impl Measured<'_> {
    pub(super) fn checks(&self) -> Vec<Comparison> {
        let own = self.own;
        let mut checks = Vec::new();
        for disk in &own.disks {
            match disk {
                Fact::Known(disk) => {
                    checks.extend([self.synced_write(disk), self.file_system(disk), self.free_space(disk)]);
                }
                Fact::Unknown(reason) => {
                    checks.push(Comparison { verdict: Verdict::Problem, ..self.unknown("disk", reason) });
                }
            }
        }
        let numbers: [(_, _, NumberCheck<Self>); 4] = [
            ("memory", &own.memory, Self::memory),
            ("swap", &own.swap, Self::swap),
            ("open files", &own.open_files, Self::open_files),
            ("MTU", &own.mtu, Self::mtu),
        ];
        for (name, fact, check) in numbers {
            checks.push(match fact {
                Fact::Known(number) => check(self, *number),
                Fact::Unknown(reason) => self.unknown(name, reason),
            });
        }
        checks.extend([self.clock(), self.ports()]);
        checks.extend(self.round_trip());
        checks
    }

    /// What a host of the cluster measured.
    fn of(&self, host: &str) -> Option<&Preflight> {
        self.observed.found.get(host)
    }

    fn unknown(&self, name: &'static str, reason: &str) -> Comparison {
        let message = format!("cannot check the {name} of {}: {reason}", self.member.host);
        Comparison::unknown(name, Verdict::Warning, message)
    }

    fn synced_write(&self, disk: &Disk) -> Comparison {
        let (host, path) = (&self.member.host, disk.path.display());
        let [p99, p50, limit] = [disk.p99, disk.p50, SLOW_SYNC_MICROSECONDS].map(milliseconds);
        let message = format!(
            "1 % of the synced writes to {path} on {host} take {p99} or more, and half of them {p50}, for which every change in etcd has to wait: use a local SSD that other programs do not write to"
        );
        let verdict = above(disk.p99, SLOW_SYNC_MICROSECONDS, MAX_SYNC_MICROSECONDS);
        Comparison::new("synced write", p99, limit, verdict, message)
    }

    fn file_system(&self, Disk { path, kind, .. }: &Disk) -> Comparison {
        let setting =
            if path == Path::new(&self.member.data_dir) { "etcd_data" } else { "wal-dir in etcd_config_extra" };
        let (host, path) = (&self.member.host, path.display());
        let (verdict, fault) = weakness(kind);
        let message = format!(
            "{path} on {host} is in a file system of type {kind}, {fault}: mount a local disk there, or set {setting} to a directory on one"
        );
        Comparison::new("file system", kind, "local disk", verdict, message)
    }

    fn free_space(&self, disk: &Disk) -> Comparison {
        let (host, path) = (&self.member.host, disk.path.display());
        let (least, enough, or_else) = if disk.path == Path::new(&self.member.data_dir) {
            (self.member.quota, self.member.quota * 2, ", or lower etcd_quota_backend_bytes")
        } else {
            (MIN_WAL_FREE_BYTES / 2, MIN_WAL_FREE_BYTES, "")
        };
        let free = i64::try_from(disk.free).unwrap_or(i64::MAX);
        let (has, needs) = (size(free), size(enough));
        let message = format!(
            "{path} on {host} has {has} of free space, and etcd needs up to {needs}, with snapshots: enlarge the file system{or_else}"
        );
        Comparison::new("free space", has, needs, below(free, enough, least), message)
    }

    fn memory(&self, total: u64) -> Comparison {
        let total = i64::try_from(total).unwrap_or(i64::MAX);
        let enough = self.member.quota + BASE_MEMORY_BYTES;
        let message = format!(
            "{} has {} of memory for etcd, whose database may grow to {}, and requests wait for the disk once it does not fit: add memory, or lower etcd_quota_backend_bytes",
            self.member.host,
            size(total),
            size(self.member.quota)
        );
        Comparison::new("memory", size(total), size(enough), below(total, enough, BASE_MEMORY_BYTES / 2), message)
    }

    fn swap(&self, space: u64) -> Comparison {
        let message = format!(
            "{} has swap space, and a member whose memory is moved there answers too late: turn it off, or set MemorySwapMax=0 in a drop-in of etcd.service",
            self.member.host
        );
        Comparison::new("swap", disk_space::free(space), "0 kB", above(space, 0, u64::MAX), message)
    }

    fn open_files(&self, count: u64) -> Comparison {
        let message = format!(
            "etcd can open only {count} files on {}, and needs one for each connection: raise LimitNOFILE in the drop-ins of etcd.service, or the limit of the container",
            self.member.host
        );
        let verdict = below(count, ADVISED_OPEN_FILES, MIN_OPEN_FILES);
        Comparison::new("open files", count, ADVISED_OPEN_FILES, verdict, message)
    }

    /// Compares the MTU with the smallest one, because larger packets do not reach that host.
    fn mtu(&self, mtu: u64) -> Comparison {
        let others = self.cluster.hosts.iter().filter_map(|host| self.of(host)?.mtu.known());
        let smallest = others.copied().min().unwrap_or(mtu);
        let message = format!(
            "the network interface of {} has the MTU {mtu}, and that of another member {smallest}, so large messages may get lost: set the same MTU on all hosts",
            self.member.host
        );
        Comparison::new("MTU", mtu, smallest, above(mtu, smallest, u64::MAX), message)
    }

    /// Compares the clock with those of most other members, and with the controller's.
    fn clock(&self) -> Comparison {
        let others = self.cluster.members.iter().filter(|other| other.host != self.member.host);
        let mut apart: Vec<i64> = others.filter_map(|other| self.ahead_of(other)).collect();
        let compared = !apart.is_empty();
        // The clock itself counts too: of three, the one that differs from both others is wrong.
        apart.push(0);
        apart.sort_unstable();
        let of_members = apart.get(apart.len() / 2).copied().unwrap_or_default();
        let of_controller = self.own.clock.saturating_sub(self.now).saturating_mul(1000);
        let use_members = compared && of_controller.unsigned_abs() <= MAX_CLOCK_MILLISECONDS;
        let (apart, limit) = if use_members {
            (of_members, CLOCK_WARNING_MILLISECONDS)
        } else {
            (of_controller, MAX_CLOCK_MILLISECONDS)
        };
        let seconds = apart.unsigned_abs() / 1000;
        let message = format!(
            "the clock of {} is {seconds} s {} that of {}, and certificates are valid only at the right time: synchronize it, for example with chrony",
            self.member.host,
            if apart > 0 { "ahead of" } else { "behind" },
            if use_members { "other members" } else { "the controller" }
        );
        let verdict = above(apart.unsigned_abs(), limit, MAX_CLOCK_MILLISECONDS);
        Comparison::new("clock", format!("{seconds} s"), format!("{} s", limit / 1000), verdict, message)
    }

    /// By how many milliseconds this host's clock is ahead of another one. Either of them may have measured it.
    fn ahead_of(&self, other: &Member) -> Option<i64> {
        let measured = |from: &Preflight, to: &Member| {
            let to_it = |connection: &&PeerConnection| [&to.client_url, &to.peer_url].contains(&&connection.url);
            from.connections.iter().filter(to_it).find_map(|connection| connection.ahead)
        };
        let of_other = || measured(self.of(&other.host)?, self.member);
        measured(self.own, other).map(i64::saturating_neg).or_else(of_other)
    }

    /// The ports of other members that this host cannot reach. It says nothing about hosts that are down.
    fn ports(&self) -> Comparison {
        let down = |url: &str| {
            let at = |member: &&Member| member.client_url == url || member.peer_url == url;
            let host = self.cluster.members.iter().find(at).map(|member| member.host.as_str());
            host.is_some_and(|host| self.observed.unreachable.contains_key(host))
        };
        let connections = self.own.connections.iter().filter(|connection| !down(&connection.url));
        let blocked = connections.filter_map(|connection| Some((&*connection.url, connection.blocked.as_deref()?)));
        let (urls, reasons): (Vec<&str>, Vec<&str>) = blocked.unzip();
        let message = format!(
            "{} cannot connect to {} ({}): start that host if it is down, or open these ports in all firewalls between the hosts",
            self.member.host,
            urls.join(", "),
            reasons.first().copied().unwrap_or_default()
        );
        let verdict = if urls.is_empty() { Verdict::Ok } else { Verdict::Problem };
        Comparison::new("blocked ports", urls.len(), 0, verdict, message)
    }

    /// Compares the longest round trip to another member with the heartbeat and the election timeout.
    fn round_trip(&self) -> Option<Comparison> {
        let own = longest(self.own)?;
        let hosts = self.cluster.hosts.iter().filter_map(|host| self.of(host));
        let of_all = hosts.filter_map(longest).max().unwrap_or(own);
        // Both settings are the same on all members, in steps of 10 ms.
        let heartbeat = of_all.div_ceil(10_000).max(10) * 10;
        let limit = self.member.heartbeat.min(self.member.election / 10).unsigned_abs() * 1000;
        let message = format!(
            "the round trip from {} to another member takes {}, too long for the heartbeats of the leader: set etcd_heartbeat_interval to {heartbeat} and etcd_election_timeout to {} on all members",
            self.member.host,
            milliseconds(own),
            heartbeat * 10
        );
        let verdict = above(own, limit, limit.saturating_mul(5));
        Some(Comparison::new("round trip", milliseconds(own), milliseconds(limit), verdict, message))
    }
}

/// The longest round trip to another member, in microseconds.
fn longest(measured: &Preflight) -> Option<u64> {
    measured.connections.iter().filter_map(|connection| connection.round_trip).max()
}

/// Why a type of file system is not for etcd.
fn weakness(kind: &str) -> (Verdict, &'static str) {
    match kind {
        "tmpfs" | "ramfs" => (Verdict::Problem, "which loses its files when the host restarts"),
        "overlay" => (Verdict::Warning, "which is deleted with its container"),
        "nfs" | "nfs4" | "cifs" | "smb3" | "ceph" | "9p" | "lustre" => {
            (Verdict::Problem, "which waits for the network")
        }
        _ if kind.starts_with("fuse.") => (Verdict::Problem, "which another program provides"),
        _ => (Verdict::Ok, ""),
    }
}

fn above(value: u64, limit: u64, too_much: u64) -> Verdict {
    below(Reverse(value), Reverse(limit), Reverse(too_much))
}

fn below<T: PartialOrd>(value: T, enough: T, least: T) -> Verdict {
    match value {
        _ if value < least => Verdict::Problem,
        _ if value < enough => Verdict::Warning,
        _ => Verdict::Ok,
    }
}

/// How serious a value is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, derive_more::Display)]
#[display(rename_all = "snake_case")]
pub(super) enum Verdict {
    Ok,
    /// Allowed, but not advisable.
    Warning,
    Problem,
}

/// A value of a host, compared with its limit.
#[derive(Clone, Debug)]
pub(super) struct Comparison {
    pub(super) name: &'static str,
    pub(super) value: String,
    pub(super) limit: String,
    pub(super) verdict: Verdict,
    /// The cause and the next step, if the verdict is not `Ok`.
    pub(super) message: String,
}

impl Comparison {
    /// The arguments are the cells of its row in the report, and then the message.
    pub(super) fn new(
        name: &'static str,
        value: impl ToString,
        limit: impl ToString,
        verdict: Verdict,
        message: String,
    ) -> Self {
        Self { name, value: value.to_string(), limit: limit.to_string(), verdict, message }
    }

    /// The result for a value that could not be measured.
    pub(super) fn unknown(name: &'static str, verdict: Verdict, message: String) -> Self {
        Self::new(name, "unknown", "-", verdict, message)
    }
}
