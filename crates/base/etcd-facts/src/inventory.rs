//! Clusters and members as described by the inventory. `etcd_inventory` returns them, and `etcd_plan` reads them.

use crate::{Job, Rotation, Security};
use etcd_errors::Force;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

/// A cluster of the inventory.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Cluster {
    /// The name.
    pub name: String,
    /// The `initial-cluster-token` that the inventory sets, if any.
    pub token: Option<String>,
    /// The value of etcd's `initial-cluster`: `NAME=PEER_URL` of all members, separated by commas.
    pub initial_cluster: String,
    /// The members' hosts, sorted by `etcd_seq`, and then by member name.
    pub hosts: Vec<String>,
    /// The members' client URLs, in the same order.
    pub endpoints: Vec<String>,
    /// The member names by peer URL.
    pub names: BTreeMap<String, String>,
    /// The members, in the same order.
    pub members: Vec<Member>,
    /// Why authentication could not be enabled if the cluster were created, such as a role that only a running one may have.
    #[serde(default)]
    pub bootstrap_problems: Vec<String>,
    /// Whether `etcd_root_password_previous` is set.
    #[serde(default)]
    pub changes_password: bool,
    /// Root's password, if the inventory sets none and the cluster has a random one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub generated_password: Option<GeneratedPassword>,
    /// Whether `etcd_consumers` names applications.
    #[serde(default)]
    pub has_consumers: bool,
    /// Whether one of them has its certificate on the controller, from where the user distributes it.
    #[serde(default)]
    pub has_local_certificates: bool,
    /// The prefixes that their users may write.
    #[serde(default)]
    pub consumer_prefixes: Vec<String>,
    /// The hosts that run Kubernetes on it.
    #[serde(default)]
    pub kubernetes: crate::kubernetes::Nodes,
    /// Whether `etcd_users` names users.
    #[serde(default)]
    pub has_users: bool,
    /// Whether the inventory has no group of its name.
    #[serde(default)]
    pub ungrouped: bool,
    /// Whether the run rotates its CA.
    #[serde(default)]
    pub rotates: bool,
    /// Variables that a change would undo or bypass.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unloaded: Vec<Unloaded>,
}

/// A random root password.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct GeneratedPassword {
    /// Its file beside the CA.
    pub path: PathBuf,
    /// The addresses or names at which Ansible reaches the hosts of its cluster.
    pub hosts: Vec<String>,
    /// Whether that file needs no writing.
    pub is_kept: bool,
    /// Whether it was generated without asking the hosts for theirs, because the cluster seems to be new.
    #[serde(default)]
    pub is_presumed: bool,
}

/// Variables for the run's hosts beside a playbook, which Ansible has not loaded.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Unloaded {
    /// The directory with `group_vars` or `host_vars`.
    pub directory: String,
    /// Those that would have another value.
    pub names: Vec<String>,
    /// Why they cannot be read, as without the password of a vault.
    pub error: Option<String>,
    /// Whether the play is in one of our playbooks, which follow `ANSIBLE_PLAYBOOK_DIR`.
    pub in_our_playbook: bool,
}

impl Cluster {
    /// Whether root's password is generated, and its file on the controller does not have it yet.
    #[must_use]
    pub fn has_unkept_password(&self) -> bool {
        self.generated_password.as_ref().is_some_and(|password| !password.is_kept)
    }

    /// Whether `etcd_force` has this value for any of its hosts.
    #[must_use]
    pub fn is_forced(&self, force: Force) -> bool {
        self.members.iter().any(|member| member.is_forced(force))
    }

    /// The members that do not stay learners.
    pub fn voters(&self) -> impl Iterator<Item = &Member> {
        self.members.iter().filter(|member| self.votes(member))
    }

    /// Whether the inventory has the member as a voter. Set for all hosts, as by `-e`, `etcd_learner` only says how new ones join.
    #[must_use]
    pub fn votes(&self, member: &Member) -> bool {
        !member.learns || self.members.iter().all(|other| other.learns)
    }

    /// How many learners each of its members allows.
    #[must_use]
    pub fn max_learners(&self) -> usize {
        self.members.iter().map(|member| member.max_learners.unwrap_or(1)).min().unwrap_or(1)
    }

    /// Whether the inventory turns a job off on all its hosts.
    #[must_use]
    pub fn turns_off(&self, job: Job) -> bool {
        self.members.iter().all(|member| member.jobs_off.contains(&job))
    }

    /// Whether the inventory asks for authentication.
    #[must_use]
    pub fn authenticates(&self) -> bool {
        self.members.iter().all(|member| member.security.authentication)
    }

    /// The name of the file with a member's scrape target. It has that of the cluster, because members of several may have the same name.
    #[must_use]
    pub fn target_file(&self, member: &str) -> String {
        let prefix = format!("{}-", self.name);
        format!("{prefix}{}.yml", member.strip_prefix(&prefix).unwrap_or(member))
    }

    /// The client URLs, the member's own first.
    #[must_use]
    pub fn endpoints_of<'a>(&'a self, member: &'a Member) -> Vec<&'a str> {
        let others = self.members.iter().filter(|other| other.host != member.host);
        std::iter::once(member).chain(others).map(|member| member.client_url.as_str()).collect()
    }
}

/// A member of the inventory.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Member {
    /// The host's name in the inventory.
    pub host: String,
    /// The member name.
    pub name: String,
    /// Whether that follows from `host`, because it has neither `etcd_name` nor `etcd_seq`.
    #[serde(default)]
    pub named_after_host: bool,
    /// The address at which clients reach it.
    pub address: IpAddr,
    /// The advertised client URL.
    pub client_url: String,
    /// The advertised peer URL.
    pub peer_url: String,
    /// The client port.
    pub client_port: u16,
    /// The URLs that it listens on for clients and peers, without loopback.
    pub listens: Vec<String>,
    /// The URL of its Prometheus metrics.
    pub metrics_url: String,
    /// The data directory.
    pub data_dir: String,
    /// The maximum size of the database in bytes.
    pub quota: i64,
    /// `heartbeat-interval`, in milliseconds.
    pub heartbeat: i64,
    /// `election-timeout`, in milliseconds.
    pub election: i64,
    /// How much of the database is unused when it needs defragmentation, in percent and in bytes.
    pub unused: (i64, i64),
    /// `etcd_leader_prefer`: the hosts or members that should lead its cluster, separated by commas, the best one first.
    pub prefers: String,
    /// `etcd_zone`: what it may fail together with. Empty if that is not set.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub zone: String,
    /// Whether it joins an existing cluster (`etcd_init`).
    pub joins: bool,
    /// Whether it stays a learner after it has joined (`etcd_learner`).
    pub learns: bool,
    /// `max-learners`, which etcd has from 3.6.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_learners: Option<usize>,
    /// The WAL directory, if it is outside of the data directory.
    pub wal_dir: Option<String>,
    /// The requested version or series of etcd.
    pub version: Option<String>,
    /// `etcd_install_method`: how etcd is installed.
    pub install_method: InstallMethod,
    /// Whether `etcd_archive` is set.
    #[serde(default)]
    pub has_archive: bool,
    /// Whether `etcd_archive` names an archive for every release, and not only for one.
    pub any_release: bool,
    /// The values of `etcd_force`, each of which overrides a refusal.
    pub forced: Vec<Force>,
    /// Whether its data is kept when it is removed.
    pub keeps_data: bool,
    /// Whether a last snapshot is taken before its whole cluster is removed.
    pub saves: bool,
    /// Whether the packages are removed with it.
    pub removes_packages: bool,
    /// `etcd_clean`: `true` replaces an existing instance, `false` refuses to run if there is one. By default it is kept.
    pub clean: Option<bool>,
    /// Whether `etcd_safeguard` protects its data.
    pub safeguard: bool,
    /// Whether runs log in with the public `Etcd.Root`, although the inventory does not say so.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_default_password: bool,
    /// The directory of the CA on the controller.
    pub ca_dir: String,
    /// The CA in that directory. `None` if it has not been created yet.
    pub authority: Option<Trust>,
    /// Whether the CA key is encrypted with ansible-vault.
    pub ca_vaulted: bool,
    /// Whether the run renews the CA.
    #[serde(default)]
    pub renews_ca: bool,
    /// Whether `etcd_preflight` asks to check the host before it becomes a member.
    #[serde(default)]
    pub preflight: bool,
    /// Whether `etcd_firewall` asks to open its ports.
    #[serde(default)]
    pub opens_firewall: bool,
    /// Whether `etcd_sandbox` is false.
    #[serde(default)]
    pub unconfined: bool,
    /// The additional names and addresses in its certificate.
    pub cert_names: Vec<String>,
    /// The name that it requires in the certificates of its peers. `None` if the inventory has its own settings for those.
    pub peer_name: Option<String>,
    /// `etcd_seq`, the member's number in the cluster.
    pub seq: Option<u32>,
    /// The address at which other members reach it, if that is not `address`.
    pub peer_address: Option<IpAddr>,
    /// `listen-client-urls`, unless `etcd_config_extra` has that key.
    #[serde(default)]
    pub listen_client_urls: Vec<String>,
    /// The same for `listen-peer-urls`.
    #[serde(default)]
    pub listen_peer_url: String,
    /// `advertise-client-urls`: one URL, or one with https and one with http.
    #[serde(default)]
    pub advertise_client_urls: Vec<String>,
    /// The jobs that the inventory asks for.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs_on: Vec<Job>,
    /// The jobs that the inventory turns off.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub jobs_off: Vec<Job>,
    /// TLS and authentication.
    #[serde(default)]
    pub security: Security,
}

/// How etcd is installed.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum InstallMethod {
    /// With the host's package manager.
    #[default]
    Package,
    /// From a release archive.
    Archive,
    /// Not by the collection.
    None,
}

impl Member {
    /// Whether `etcd_force` has this value for the host.
    #[must_use]
    pub fn is_forced(&self, force: Force) -> bool {
        self.forced.contains(&force)
    }
}

/// The public facts of a certificate authority.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Trust {
    /// The subject and fingerprint, for messages.
    pub description: String,
    /// The fingerprints of all trusted certificates, starting with the CA's own.
    pub trusted: Vec<String>,
    /// Whole days until it expires; negative once it has expired. `None` if it cannot be read.
    pub remaining_days: Option<i64>,
    /// How far its rotation has come, if one has begun.
    pub rotation: Option<Rotation>,
    /// Whether another program has created it, which may have issued certificates too.
    #[serde(default)]
    pub imported: bool,
}

impl Trust {
    /// A CA that expires in fewer days than this is warned of, and renewed on request.
    pub const SOON_DAYS: i64 = 90;
}

/// The steps of the roles that the run's tags select.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Steps {
    /// Install etcd.
    pub install: bool,
    /// Create directories.
    pub dirs: bool,
    /// Write the configuration, the unit and the password file.
    pub conf: bool,
    /// Write the environment file of etcdctl.
    pub env: bool,
    /// Issue and install certificates.
    pub certify: bool,
    /// Configure users, roles and permissions.
    pub auth: bool,
    /// Join a running cluster.
    pub member: bool,
    /// All steps that create a cluster.
    pub creates: bool,
    /// Remove members from their cluster.
    pub leave: bool,
    /// Delete the data of removed members.
    pub data: bool,
    /// Take a last snapshot of a cluster that is removed.
    pub snapshot: bool,
    /// Delete the scrape targets of removed members.
    #[serde(default)]
    pub deregister: bool,
    /// Stop them.
    #[serde(default)]
    pub stop: bool,
    /// Remove their packages.
    #[serde(default)]
    pub packages: bool,
    /// Start or restart members.
    pub launch: bool,
    /// Whether members are started, by joining or by launching.
    pub starts: bool,
    /// Remove the existing instance, because the run has a tag that does only this.
    pub clean: bool,
    /// Write directories and the environment of etcdctl without the configuration, because a tag names only those.
    #[serde(default)]
    pub partial: bool,
    /// Write scrape targets, if there are monitoring hosts.
    #[serde(default)]
    pub register: bool,
    /// Install, update and remove jobs.
    #[serde(default)]
    pub jobs: bool,
    /// Refresh applications.
    #[serde(default)]
    pub consumers: bool,
    /// Rotate the CA.
    #[serde(default)]
    pub rotate: bool,
    /// Whether the tags are all of the roles. A tag of another playbook may select any step.
    pub known: bool,
}
