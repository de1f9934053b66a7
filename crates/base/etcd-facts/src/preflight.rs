//! What `etcd_preflight` measures on a host, before it gets a member.

use crate::Fact;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The measurements of a host.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Preflight {
    /// The file systems of the member's directories, each once. The first one is that of the data directory.
    pub disks: Vec<Fact<Disk>>,
    /// The memory that etcd can use, in bytes.
    pub memory: Fact<u64>,
    /// The swap space to which etcd's memory may be moved, in bytes.
    pub swap: Fact<u64>,
    /// How many files etcd can open.
    pub open_files: Fact<u64>,
    /// The MTU of the interface with the member's address.
    pub mtu: Fact<u64>,
    /// The time on the host, in seconds since 1970.
    pub clock: i64,
    /// The connections to the ports of the other members.
    pub connections: Vec<PeerConnection>,
}

/// A file system.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Disk {
    /// The member's directory, which may not exist yet.
    pub path: PathBuf,
    /// The type, as `mount` names it.
    pub kind: String,
    /// The free bytes, with those that the member's database already takes.
    pub free: u64,
    /// The median time of a synced write, in microseconds.
    pub p50: u64,
    /// The time in which 99 % of the synced writes end, in microseconds.
    pub p99: u64,
}

/// The result of connecting to a port. Without a round trip and a reason, the host answers, but nothing listens there.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct PeerConnection {
    /// The client URL or peer URL of another member.
    pub url: String,
    /// The round trip in microseconds, if the port is open.
    pub round_trip: Option<u64>,
    /// By how many milliseconds the other host's clock is ahead. `None` if etcd itself has the port.
    pub ahead: Option<i64>,
    /// The reason why the host does not answer.
    pub blocked: Option<String>,
}
