//! What a hardened host forbids: connections to ports, and programs.

use crate::Part;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt::{self, Display, Formatter};
use std::net::IpAddr;
use std::path::PathBuf;

/// The firewall of a host.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Firewall {
    /// The program that manages it.
    pub kind: FirewallKind,
    /// What applies to addresses that no other zone has; with ufw, to all.
    pub default: Zone,
    /// The zones to which interfaces are bound.
    pub bound: Vec<Zone>,
    /// The rules that the collection has added, in any zone.
    pub marked: BTreeSet<FirewallRule>,
}

impl Firewall {
    /// The zone that applies to an address of the host.
    #[must_use]
    pub fn zone(&self, address: IpAddr) -> &Zone {
        self.bound.iter().find(|zone| zone.addresses.contains(&address)).unwrap_or(&self.default)
    }
}

/// What a firewall lets in to some addresses of its host.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Zone {
    /// `None` with ufw.
    pub name: Option<String>,
    /// The addresses of its interfaces.
    pub addresses: Vec<IpAddr>,
    /// The ranges of TCP ports that it may let in, from any source. All others are certainly closed.
    pub open: Vec<(u16, u16)>,
    /// The rules that a run need not add, because they apply now and after a boot.
    pub rules: BTreeSet<FirewallRule>,
}

impl Zone {
    /// Whether no other host can connect to the port.
    #[must_use]
    pub fn closes(&self, port: u16) -> bool {
        self.open.iter().all(|(first, last)| !(*first..=*last).contains(&port))
    }
}

/// Lets connections in to a TCP port.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct FirewallRule {
    /// The port.
    pub port: u16,
    /// `None` for all sources.
    pub source: Option<IpAddr>,
}

impl FirewallRule {
    /// The rules of a member: its client port for all, and its peer port for each peer.
    #[must_use]
    pub fn of_member(client_port: u16, peer_port: u16, peers: &[IpAddr]) -> BTreeSet<Self> {
        let peers = peers.iter().map(|peer| Self { port: peer_port, source: Some(*peer) });
        peers.chain([Self { port: client_port, source: None }]).collect()
    }
}

impl Display for FirewallRule {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        match self.source {
            Some(source) => write!(formatter, "port {} for {source}", self.port),
            None => write!(formatter, "port {}", self.port),
        }
    }
}

/// The programs that manage a firewall.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum FirewallKind {
    /// That of Enterprise Linux and SUSE.
    Firewalld,
    /// That of Ubuntu.
    Ufw,
}

/// What an enforcing fapolicyd denies the user `etcd`, and the modules.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Untrusted {
    /// Programs, and directories of programs.
    pub paths: Vec<(Part, PathBuf)>,
    /// Whether it also watches services with mounts of their own, such as the sandbox.
    pub in_sandbox: bool,
}
