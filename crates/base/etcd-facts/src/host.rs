//! The facts of a host that are checked before anything is written on it. `etcd_info` returns them.

use crate::kubernetes::Pod;
use crate::{Fact, Firewall, Installer, Opening, Paths, SnapshotRoom, StoppedMember, Supervised, Untrusted, WalSize};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::net::IpAddr;
use std::path::{Path, PathBuf};

/// The peer URL that etcd advertises by default.
pub const DEFAULT_PEER_URL: &str = "http://localhost:2380";

/// The data of a member, in a directory that no member uses.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct DisplacedData {
    /// The directory with `snap` and `wal`, which etcd names `member`; or only a log, or only a database.
    pub path: PathBuf,
    /// Whether it is only a log, which etcd names `wal`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_log: bool,
    /// A database that was moved by itself. A log without one has the database that the member uses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub database: Option<PathBuf>,
    /// Whether it is such a database, and the log that the member uses continues it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub fits_log: bool,
    /// The last entry of the log that its database has applied, or the last entry of a log.
    pub applied: u64,
    /// When its database was last written, in RFC 3339.
    pub written_at: String,
    /// The members of its cluster. Without a readable database, it is only its own, perhaps without peer URLs.
    pub members: Vec<crate::Listed>,
    /// Some keys with writes that the running cluster lacks. Only on request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unshared_keys: Vec<String>,
}

/// The facts of a host.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Host {
    /// The user ID that the module ran as.
    pub uid: u32,
    /// The identity of the machine.
    pub machine: Machine,
    /// The IP addresses of all interfaces.
    pub addresses: Fact<Vec<IpAddr>>,
    /// All processes that run as etcd members, however they were started.
    pub processes: Fact<Vec<EtcdProcess>>,
    /// What another installer has left, unless the host has this collection's unit.
    pub installer: Option<Installer>,
    /// Members that are down, if the host has neither this collection's unit nor data where the inventory says.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stopped: Vec<StoppedMember>,
    /// The data directories among those whose units say all that a description needs.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub describable: Vec<PathBuf>,
    /// The room in the directories for snapshots that were asked for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub snapshot_room: Vec<SnapshotRoom>,
    /// The size of the member's WAL, if that takes most of the space of its data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub large_wal: Option<WalSize>,
    /// Databases near the data directory that have more than it, as after it was renamed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub displaced: Vec<DisplacedData>,
    /// The release that its member runs, or whose data it has, if an etcd of another series has been installed over that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced_release: Option<String>,
    /// The version of its systemd, if that is too old for our units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub old_systemd: Option<u32>,
    /// Its member, if another tool configures that, and runs can repair it as it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub supervised: Option<Supervised>,
    /// What else there is to know if that tool is kubeadm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub pod: Option<Pod>,
    /// Whether its member comes from another installer, and has been taken over.
    pub taken_over: bool,
    /// The drop-ins of the member's unit, loaded or not.
    pub drop_ins: Fact<Vec<DropIn>>,
    /// The instance that the configuration file describes. `Known(None)` if there is no file.
    pub configured: Fact<Option<Configured>>,
    /// The member list in the member's own database, which can be read while etcd runs. `None` if there is no database,
    /// or it does not list the member itself.
    pub members: Option<Fact<Vec<Listed>>>,
    /// Files of the member that do not belong to its user.
    pub owners: Fact<Owners>,
    /// The mount point of the data directory, which may not exist yet.
    pub data_mount: Fact<PathBuf>,
    /// The mount point of the WAL directory, if it is outside of the data directory.
    pub wal_mount: Option<Fact<PathBuf>>,
    /// What is wrong with the paths that runs write to, and that etcd and root use.
    pub paths: Paths,
    /// Its firewalld or ufw, if one is active and the run asks about the member's ports.
    pub firewall: Option<Firewall>,
    /// The programs that its fapolicyd denies.
    pub untrusted: Option<Untrusted>,
    /// When it is going to shut down, in UTC.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scheduled_shutdown: Option<String>,
    /// The time of day at which unattended-upgrades reboots it, if the run asks about timers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub automatic_reboot: Option<String>,
}

/// The identity of a machine. Cloned machines share `id`, and containers share `boot` with their host. Two hosts are
/// the same machine only if all three values are equal.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Machine {
    /// `/etc/machine-id`.
    pub id: Fact<String>,
    /// The boot ID, from `/proc/sys/kernel/random/boot_id`.
    pub boot: Fact<String>,
    /// The network namespace, from `/proc/self/ns/net`.
    pub network: Fact<String>,
}

impl Host {
    /// The process that runs with the member's data.
    #[must_use]
    pub fn process(&self) -> Option<&EtcdProcess> {
        self.processes.known()?.iter().find(|process| process.place == ProcessPlace::Here)
    }

    /// The process that runs with the member's data, if another installer has set it up.
    #[must_use]
    pub fn unmanaged(&self) -> Option<&EtcdProcess> {
        self.of_other_installers().find(|process| process.place == ProcessPlace::Here)
    }

    /// The processes with data, wherever that is, that the collection has not set up.
    pub fn of_other_installers(&self) -> impl Iterator<Item = &EtcdProcess> {
        let is_ours = |process: &EtcdProcess| {
            process.unit.as_deref() == Some("etcd.service")
                && process.config_file.as_deref() == Some(Path::new("/etc/etcd/etcd.conf"))
        };
        let processes = self.processes.known().into_iter().flatten();
        processes.filter(move |process| process.holds != Holds::Absent && !is_ours(process))
    }

    /// The trace of another installer whose member has no process of its own, because it is down or a part of k3s.
    #[must_use]
    pub fn dormant(&self) -> Option<&Installer> {
        let installer = self.installer.as_ref()?;
        let is_pod = matches!(installer, Installer::StaticPod { .. });
        let mut processes = self.processes.known().into_iter().flatten();
        let runs =
            processes.any(|process| process.place != ProcessPlace::Elsewhere || is_pod && process.unit.is_none());
        (!runs).then_some(installer)
    }

    /// Whether another installer has set up the member, running or not.
    #[must_use]
    pub fn has_other_installer(&self) -> bool {
        self.supervised.is_some() || self.unmanaged().is_some() || self.dormant().is_some()
    }
}

impl Machine {
    /// Whether both are the same machine. `None` if that is unknown. The machine ID is ignored if one of them has none.
    #[must_use]
    pub fn is(&self, other: &Self) -> Option<bool> {
        let pairs = [(&self.id, &other.id), (&self.boot, &other.boot), (&self.network, &other.network)];
        let [id, boot, network] = pairs.map(|(one, another)| Some(one.known()? == another.known()?));
        if [id, boot, network].contains(&Some(false)) { Some(false) } else { boot.and(network) }
    }
}

/// A process that runs as an etcd member.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct EtcdProcess {
    /// The process ID.
    pub pid: u32,
    /// The systemd unit whose main process this is. `None` if it was not started by a unit.
    pub unit: Option<String>,
    /// The user ID that it runs as.
    pub uid: u32,
    /// Its command line.
    pub command: Vec<String>,
    /// The configuration file that it was started with.
    pub config_file: Option<PathBuf>,
    /// The settings that it was started with. For the member's own unit, they come from the unit's copy of the file.
    pub settings: Fact<Settings>,
    /// The data directory. Absolute if that is known.
    pub data_dir: PathBuf,
    /// Where the data directory is, compared with the member's.
    pub place: ProcessPlace,
    /// The contents of the data directory.
    pub holds: Holds,
    /// The number of keys, if the process was queried.
    pub keys: Option<Fact<u64>>,
}

/// Where the data of a process is, compared with the member's data directory.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum ProcessPlace {
    /// In the member's data directory.
    Here,
    /// In the member's data directory, but in files that its path no longer leads to, because a file system was mounted
    /// over them, or the directory was moved or removed.
    Beneath,
    /// In another directory.
    Elsewhere,
}

/// A drop-in that is in effect, or will be after `systemctl daemon-reload`.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct DropIn {
    /// The path.
    pub path: PathBuf,
    /// The directives that change the command, the user or the environment. Values of environment variables are left out.
    pub changes: Fact<Vec<String>>,
}

/// The etcd instance that a configuration file describes.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Configured {
    /// Its settings.
    #[serde(flatten)]
    pub settings: Settings,
    /// The contents of its data directory.
    pub holds: Holds,
}

/// The settings of an etcd member, with etcd's defaults.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Settings {
    /// `name`.
    pub name: String,
    /// `initial-cluster-token`.
    pub token: String,
    /// `initial-cluster-state`.
    pub state: String,
    /// `data-dir`. May be relative to the working directory of the process.
    pub data_dir: PathBuf,
    /// `wal-dir`, if it is set.
    pub wal_dir: Option<PathBuf>,
    /// `listen-client-urls`.
    pub listen_client_urls: Vec<String>,
    /// `listen-peer-urls`.
    pub listen_peer_urls: Vec<String>,
    /// `advertise-client-urls`.
    pub advertise_client_urls: Vec<String>,
    /// `initial-advertise-peer-urls`.
    pub advertise_peer_urls: Vec<String>,
    /// The name that its configuration file requires in the certificates of peers.
    pub peer_name: Option<String>,
    /// `enable-v2` in its configuration file.
    pub enables_v2: bool,
    /// Whom its configuration file lets in. `None` if it has no such file.
    pub openings: Option<BTreeSet<Opening>>,
}

impl Settings {
    /// Whether it advertises only the default peer URL, like the member that a package starts. No other host can join that.
    #[must_use]
    pub fn has_default_peer_url(&self) -> bool {
        self.advertise_peer_urls == [DEFAULT_PEER_URL]
    }

    /// The `http` URLs that other members use, and those of clients on other hosts if they have none with TLS.
    pub fn plain_urls(&self) -> impl Iterator<Item = &str> {
        let is_plain = |url: &&String| url.get(..7).is_some_and(|scheme| scheme.eq_ignore_ascii_case("http://"));
        let only_plain = self.advertise_client_urls.iter().all(|url| is_plain(&url));
        let clients = self.advertise_client_urls.iter().filter(move |_| only_plain);
        self.advertise_peer_urls
            .iter()
            .chain(&self.listen_peer_urls)
            .chain(clients)
            .filter(is_plain)
            .map(String::as_str)
    }
}

/// The contents of a data directory.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case", tag = "state")]
pub enum Holds {
    /// No data of a member.
    Absent,
    /// Data of a member. IDs are in hexadecimal, as etcdctl prints them.
    Member {
        /// The member ID.
        member_id: String,
        /// The cluster ID.
        cluster_id: String,
    },
    /// Data without a readable member ID.
    Unreadable {
        /// The reason.
        reason: String,
    },
}

/// An entry of the member list in a member's database.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Listed {
    /// The member ID in hexadecimal, as etcdctl prints it.
    pub id: String,
    /// The member name. Empty until the member has started.
    pub name: String,
    /// The advertised peer URLs.
    pub peer_urls: Vec<String>,
}

/// Files that belong to another user.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Owners {
    /// The number of files.
    pub count: usize,
    /// The paths of a few of them.
    pub sample: Vec<PathBuf>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use test_case::test_case;

    fn machine(id: &str, boot: &str, network: &str) -> Machine {
        let fact = |text: &str| if text.is_empty() { Fact::Unknown("x".into()) } else { Fact::Known(text.into()) };
        Machine { id: fact(id), boot: fact(boot), network: fact(network) }
    }

    #[test_case(("a", "b", "n"), ("a", "b", "n"), Some(true); "one machine under two names")]
    #[test_case(("a", "b", "n"), ("c", "b", "n"), Some(false); "containers that share the network of their host")]
    #[test_case(("a", "b", "n"), ("a", "c", "n"), Some(false); "clones of one image")]
    #[test_case(("a", "b", "n"), ("a", "b", "m"), Some(false); "containers from one image")]
    #[test_case(("", "b", "n"), ("", "b", "n"), Some(true); "no machine id")]
    #[test_case(("a", "", "n"), ("a", "", "n"), None; "not known")]
    fn tells_machines_apart(one: (&str, &str, &str), other: (&str, &str, &str), same: Option<bool>) {
        assert_eq!(machine(one.0, one.1, one.2).is(&machine(other.0, other.1, other.2)), same);
    }
}
