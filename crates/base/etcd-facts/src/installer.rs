//! What another installer has left on a host, and would start a member with.

use crate::Fact;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// The trace of another installer. It is there whether or not its member runs.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, derive_more::Display)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Installer {
    /// A kubelet runs etcd from a manifest.
    #[display("the static pod {}", path.display())]
    StaticPod {
        /// The manifest.
        path: PathBuf,
    },
    /// etcd is a part of the process of k3s.
    #[display("the etcd inside k3s, with its data in {}", path.display())]
    K3s {
        /// Its data directory.
        path: PathBuf,
    },
    /// A systemd unit starts etcd with the member's data.
    #[display("the unit {name}")]
    Unit {
        /// The unit's name.
        name: String,
    },
}

impl Installer {
    /// How its member is started.
    #[must_use]
    pub fn starting(&self) -> String {
        match self {
            Self::StaticPod { .. } => "start the kubelet".to_owned(),
            Self::K3s { .. } => "systemctl start k3s".to_owned(),
            Self::Unit { name } => format!("systemctl start {name}"),
        }
    }
}

/// The data of a member that is down, in another directory than the inventory names.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct StoppedMember {
    /// The unit that starts it. `None` for data in a usual place.
    pub unit: Option<String>,
    /// Its data directory.
    pub data_dir: PathBuf,
    /// The number of its keys.
    pub keys: Fact<u64>,
    /// The peer URLs of all members of its cluster.
    pub peer_urls: Vec<String>,
}
