//! The parts of Kubernetes on a host: a member that is a static pod, and the control plane that uses a cluster.

use crate::Settings;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

/// A member that the kubelet runs from one of kubeadm's manifests.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Pod {
    /// Its manifest, by the name that the kubelet reads.
    pub manifest: PathBuf,
    /// The release in the tag of its image.
    pub version: Option<String>,
    /// Its settings, with the paths that the host has for its volumes.
    pub settings: Settings,
    /// The peer URLs in its `initial-cluster`: the members at the time at which its node joined.
    pub initial_peer_urls: Vec<String>,
    /// Whether it has a process.
    pub runs: bool,
    /// Whether a run has stopped it, so that the kubelet does not see its manifest.
    pub stopped: bool,
    /// The same for any other pod of the control plane.
    pub control_plane_stopped: bool,
    /// Whether its data is that of a cluster which it has created itself, and which never had another member.
    pub bootstrapped: bool,
    /// The record of a restore or a backup which shows that such data has taken the place of other data.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub contradicted_by: Option<PathBuf>,
    /// What keeps runs from stopping or starting the pods of its node.
    pub obstacles: Vec<PodObstacle>,
}

/// What keeps runs from stopping or starting static pods.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum PodObstacle {
    /// These files define the same pod. The kubelet runs any one of them.
    Duplicates(Vec<PathBuf>),
    /// A manifest, and why it cannot be read.
    Unreadable(PathBuf, String),
    /// The `LoadState` of a kubelet that systemd cannot start.
    NoKubelet(String),
}

/// The control plane on a host, as `etcd_kubernetes` returns it.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ControlPlane {
    /// Whether the host has an API server, running or not.
    pub has_api_server: bool,
    /// The keys of that server.
    pub keys: Keys,
    /// What keeps runs from stopping or starting its pods.
    pub obstacles: Vec<PodObstacle>,
}

/// The fingerprints of what an API server needs besides etcd. `None` is unknown.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Keys {
    /// The keys that verify the tokens of service accounts.
    pub service_accounts: Option<BTreeSet<String>>,
    /// The certificates of the cluster's CA.
    pub authorities: Option<BTreeSet<String>>,
    /// The keys that decrypt objects, by `PROVIDER:NAME`. Those of a KMS have no fingerprints.
    pub encryption: Option<BTreeMap<String, BTreeSet<String>>>,
}

/// The hosts of the inventory that run Kubernetes on a cluster, beside its members.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Nodes {
    /// Those of the API servers in `etcd_consumers`, with the unit that each has if it is no static pod.
    pub api_servers: BTreeMap<String, String>,
    /// Those of `etcd_kubernetes_workers`. `None` if that is not set.
    pub workers: Option<Vec<String>>,
}
