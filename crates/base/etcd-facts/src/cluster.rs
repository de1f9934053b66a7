//! A live cluster as reported by its members. `etcd_info` returns it; `etcd_member` and `etcd_service` return single members of it.

use etcd_errors::ErrorKind;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A live cluster. IDs are in hexadecimal, as etcdctl prints them.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Live {
    /// The cluster ID.
    pub id: String,
    /// The leader's member ID. `None` if the cluster has no leader.
    pub leader: Option<String>,
    /// Whether authentication is enabled. `None` if that is unknown.
    pub auth: Option<AuthState>,
    /// The endpoint that returned the member list.
    pub endpoint: String,
    /// The members, sorted by name.
    pub members: Vec<LiveMember>,
    /// The active alarms.
    pub alarms: Vec<Alarm>,
    /// The member that the host's data directory belongs to. `None` if it is not in the member list.
    pub local_member: Option<LiveMember>,
    /// The hash of each member's keys, if requested.
    pub hashes: Option<Hashes>,
    /// Why there are no hashes, if a failure to compare them was to be a fact.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_compared: Option<String>,
    /// The number of keys, the users and the roles, if requested.
    pub contents: Option<Contents>,
    /// The clients of the cluster, if requested.
    pub usage: Option<ClusterClients>,
    /// Whether the endpoint serves keys of the v2 API.
    pub v2_keys: bool,
}

/// Whether authentication is enabled.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum AuthState {
    /// Clients need no login.
    Off,
    /// Clients have to log in.
    On,
}

/// What a snapshot lacks, for messages.
pub const V2_KEYS: &str = "keys of etcd's v2 API (enable-v2), which no snapshot holds";
/// What to do about that.
pub const V2_ADVICE: &str = "move their clients to the v3 API, or save those keys with a client of the v2 API";

/// A member of a live cluster.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct LiveMember {
    /// The member ID.
    pub id: String,
    /// The member name. Empty until the member has started.
    pub name: String,
    /// The advertised peer URLs.
    pub peer_urls: Vec<String>,
    /// The advertised client URLs. Empty until the member has started.
    pub client_urls: Vec<String>,
    /// Whether the member is a learner, which does not vote.
    pub is_learner: bool,
    /// Whether the member has ever started.
    pub started: bool,
    /// Whether the member serves requests.
    pub healthy: bool,
    /// Whether a `CORRUPT` alarm names the member.
    pub corrupt: bool,
    /// Why the member is not healthy.
    pub error: Option<Trouble>,
    /// The status that the member reports. `None` if it does not answer.
    pub status: Option<EndpointStatus>,
}

impl LiveMember {
    /// `etcd-2 (2b598bfbc0ad43e2)`, or the peer URL of a member that has no name yet.
    #[must_use]
    pub fn label(&self) -> String {
        let name = if self.name.is_empty() { self.peer_urls.join(",") } else { self.name.clone() };
        format!("{name} ({})", self.id)
    }
}

/// Why a member or a cluster does not answer.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Trouble {
    /// The kind of failure.
    pub kind: ErrorKind,
    /// The error message.
    pub reason: String,
    /// Whether the user has no password, and logs in only by certificate.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_certificate: bool,
}

/// The status that a member reports.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct EndpointStatus {
    /// The URL at which it has answered. Results do not have it.
    #[serde(skip)]
    pub endpoint: String,
    /// The ID of the leader that the member follows; 0 if there is none. Results have only [`Live::leader`].
    #[serde(skip)]
    pub leader: u64,
    /// The etcd version, such as `3.6.14`.
    pub version: String,
    /// The size of the database file in bytes.
    pub db_size: i64,
    /// The part of the database that is in use, in bytes.
    pub db_size_in_use: i64,
    /// The raft term.
    pub raft_term: u64,
    /// The index of the last raft log entry.
    pub raft_index: u64,
    /// The index of the last applied raft log entry.
    pub raft_applied_index: u64,
    /// etcd's error messages, including the alarms of the whole cluster.
    pub errors: Vec<String>,
    /// The older version that the cluster is prepared for, such as `3.5.0`. `None` if there is none, or before etcd 3.6.
    pub downgrade_to: Option<String>,
}

/// An active alarm.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Alarm {
    /// Its cause.
    pub kind: AlarmKind,
    /// The ID of the member that the alarm names. `None` if etcd does not know which member is at fault.
    pub member_id: Option<String>,
}

/// The cause of an alarm.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[serde(rename_all = "UPPERCASE")]
#[display(rename_all = "UPPERCASE")]
pub enum AlarmKind {
    /// The data of members differs.
    Corrupt,
    /// A database has reached its quota.
    NoSpace,
    /// One that a later release of etcd has added.
    Unknown,
}

/// The hashes of all keys at one revision (etcd's `HashKV`). Maps are keyed by member ID.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Hashes {
    /// The newest revision that all members have.
    pub revision: i64,
    /// Each member's hash.
    pub members: BTreeMap<String, u32>,
    /// Each member's newest revision.
    pub revisions: BTreeMap<String, i64>,
    /// The members that lack revisions of the others, although they have applied the whole log.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub incomplete: BTreeSet<String>,
}

impl Hashes {
    /// A value that is equal for members with the same data. `None` if the member was not compared.
    #[must_use]
    pub fn of(&self, id: &str) -> Option<(u32, Option<i64>)> {
        let last_revision = self.incomplete.get(id).and_then(|id| self.revisions.get(id));
        Some((*self.members.get(id)?, last_revision.copied()))
    }

    /// Whether this member lacks revisions that the other one has, although it has applied the whole log.
    #[must_use]
    pub fn lacks_revisions_of(&self, id: &str, other: &str) -> bool {
        self.incomplete.contains(id) && self.revisions.get(id) < self.revisions.get(other)
    }

    /// Whether all compared members have the same data.
    #[must_use]
    pub fn agree(&self) -> bool {
        BTreeSet::from_iter(self.members.keys().map(|id| self.of(id))).len() < 2
    }
}

/// The contents of a cluster.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Contents {
    /// The revision at which the keys were counted.
    pub revision: i64,
    /// The number of keys. `None` if the revision has been compacted.
    pub keys: Option<u64>,
    /// The user names, sorted.
    pub users: Vec<String>,
    /// The role names, sorted.
    pub roles: Vec<String>,
}

/// The clients of a cluster.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct ClusterClients {
    /// The live leases.
    pub leases: LiveLeases,
    /// The number of watchers on all members.
    pub watchers: u64,
    /// The number of writes during the inspection, which takes at least a second.
    pub writes: u64,
    /// The descriptions of the `known` clients, for people.
    pub clients: Vec<String>,
    /// The clients that are recognized by their keys.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub known: Vec<KnownClient>,
    /// The number of keys. Unless `complete`, it may include deleted ones that have not been compacted.
    pub keys: u64,
    /// Whether all keys were inspected, and not only those with well-known prefixes.
    pub complete: bool,
    /// The newest revision at that time.
    pub revision: i64,
}

/// A well-known client. As JSON, its kind is a key, because passwords are masked in values.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[serde(rename_all = "snake_case")]
pub enum KnownClient {
    /// The API server of Kubernetes.
    #[display("Kubernetes in /registry")]
    Kubernetes {},
    /// A Patroni cluster.
    #[display("Patroni cluster {scope} in {namespace}")]
    #[expect(missing_docs, reason = "they are Patroni's settings")]
    Patroni { scope: String, namespace: String },
}

impl KnownClient {
    /// The prefix of its keys.
    #[must_use]
    pub fn prefix(&self) -> String {
        match self {
            Self::Kubernetes {} => "/registry/".to_owned(),
            Self::Patroni { scope, namespace } => format!("{}/{scope}/", namespace.trim_end_matches('/')),
        }
    }
}

/// The live leases of a cluster.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct LiveLeases {
    /// The number of leases.
    pub count: usize,
    /// A few of them.
    pub sample: Vec<LiveLease>,
}

/// A lease.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct LiveLease {
    /// The lease ID in hexadecimal, as etcdctl prints it.
    pub id: String,
    /// The remaining time to live in seconds.
    pub ttl: i64,
}
