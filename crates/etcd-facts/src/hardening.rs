//! What a hardened host forbids: connections to ports, and programs.

use crate::Part;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};
use std::path::PathBuf;

/// The firewall of a host.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Firewall {
    /// The program that manages it.
    pub kind: FirewallKind,
    /// The ranges of TCP ports that it may let in, from any source. All others are certainly closed.
    pub open: Vec<(u16, u16)>,
}

impl Firewall {
    /// Whether no other host can connect to the port.
    #[must_use]
    pub fn closes(&self, port: u16) -> bool {
        self.open.iter().all(|(first, last)| !(*first..=*last).contains(&port))
    }
}

/// The programs that manage a firewall.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum FirewallKind {
    /// That of Enterprise Linux and SUSE.
    Firewalld,
    /// That of Ubuntu.
    Ufw,
}

impl Display for FirewallKind {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Firewalld => "firewalld",
            Self::Ufw => "ufw",
        })
    }
}

/// What an enforcing fapolicyd lets only root execute.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Untrusted {
    /// Programs, and directories of programs.
    pub paths: Vec<(Part, PathBuf)>,
    /// Whether it also watches services with mounts of their own, such as the sandbox.
    pub in_sandbox: bool,
}
