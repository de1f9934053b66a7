//! The value `etcd` that `etcd_info` returns, and `etcd_plan` reads.

use crate::perf::Perf;
use crate::{Difference, Fact, Host, Job, Live, Space, Timer, Trouble, Unit};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::PathBuf;

/// The facts of a host, its member and the member's cluster. IDs are in hexadecimal, as etcdctl prints them.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq)]
pub struct Facts {
    /// The installed version of etcd. `None` if etcd is not installed.
    pub version: Option<String>,
    /// The known security problems of this version, such as `CVE-2026-33343: users can …`.
    pub advisories: Vec<String>,
    /// The oldest release of its series without any. `None` if there is no such release.
    pub security_floor: Option<String>,
    /// The path of the etcd executable.
    pub binary: Option<PathBuf>,
    /// Whether that is an etcd 3.5 without the etcdutl that checks its data before an upgrade.
    pub lacks_etcdutl: bool,
    /// The etcd that the member's unit starts instead. `None` if it starts `binary`, or there is no unit or no data.
    pub unit_etcd: Option<UnitEtcd>,
    /// The architecture of the host, as in the names of etcd's archives: `amd64` or `arm64`.
    pub architecture: String,
    /// The systemd unit of the member.
    pub unit: Unit,
    /// The data directory of the member.
    pub data: Data,
    /// What a restart would apply: changed configuration keys, `unit`, `certificate authority`, `drop-ins` and `user`.
    pub pending: Vec<String>,
    /// The client URLs of the running process.
    pub client_urls: Vec<String>,
    /// Whether the host's member is healthy.
    pub serving: bool,
    /// Why the host cannot connect to a member that another installer runs on it.
    pub connection_error: Option<Trouble>,
    /// Whether the host's member is a learner, as far as it reports that.
    pub learner: bool,
    /// Whether an upgrade of the member has not finished, because it runs or was interrupted.
    pub upgrading: bool,
    /// The certificate of the member.
    #[serde_with(skip_apply)]
    #[serde(with = "crate::fact::of_file")]
    pub certificate: Option<Fact<Installed>>,
    /// Whether the certificate has to be issued again, if that was requested.
    pub certificate_request: Option<CertificateRequest>,
    /// The files that `etcd_conf` would change. `None` if that was not requested, or it would fail.
    pub configuration_changes: Option<Vec<String>>,
    /// Whether they give a member that serves another certificate for its peers.
    pub changes_peer_certificate: bool,
    /// Whether the host's password file has another password than the run, if that was requested.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_other_password: bool,
    /// The changes that `etcd_auth` would make. `None` if that was not requested, or only the module itself can tell.
    pub authentication_changes: Option<Vec<String>>,
    /// What those changes mean for clients.
    pub authentication_effects: AuthEffects,
    /// Whom the member lets in. `None` if that was not requested, or it does not serve or is a learner.
    pub logins: Option<Fact<crate::Logins>>,
    /// How fast the member is, by its own metrics. `None` if that was not requested, or it does not serve.
    pub perf: Option<Fact<Perf>>,
    /// The record of a restore, as written by role `etcd_restore`. Contains only `error` if it cannot be read.
    pub restore: Option<Value>,
    /// The record of the host's member.
    #[serde_with(skip_apply)]
    #[serde(with = "crate::fact::of_file")]
    pub note: Option<Fact<Note>>,
    /// The bootstrap settings in the configuration file.
    #[serde_with(skip_apply)]
    #[serde(with = "crate::fact::of_file")]
    pub configured: Option<Fact<Founding>>,
    /// The facts of the host itself.
    pub host: Host,
    /// The live cluster. `None` if it cannot be reached, or was not queried.
    pub cluster: Option<Live>,
    /// Why the cluster cannot be reached.
    pub cluster_error: Option<Trouble>,
    /// The probed URLs on which something answers.
    pub answering: Vec<String>,
    /// The free space for the member's files. `None` if its file system does not report it.
    pub space: Option<Space>,
    /// The scheduled jobs. `None` if they were not requested.
    pub timers: Option<Vec<Timer>>,
    /// The settings and units of the scheduled jobs, by path. Empty if the cluster was not queried.
    pub schedules: BTreeMap<PathBuf, String>,
    /// How the jobs differ from the desired ones. Empty if that was not requested.
    pub job_differences: Vec<(Job, Difference)>,
    /// The time on the host, in seconds since 1970.
    pub clock: i64,
    /// The last backups that the host knows of. `None` if none was ever tried there, and none is scheduled.
    pub backups: Option<Backups>,
    /// What the host's autopilot reports. Only with the timers.
    #[serde_with(skip_apply)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub autopilot: Option<crate::autopilot::AutopilotStatus>,
}

/// The etcd that a member's unit starts.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct UnitEtcd {
    /// Its path.
    pub binary: PathBuf,
    /// Its version. `None` if it is missing, or reports none.
    pub version: Option<String>,
    /// The version of the running process. `None` if the member does not serve.
    pub running: Option<String>,
    /// The version of the cluster in the member's database, such as `3.6.0`. `None` if it cannot be read.
    pub cluster: Option<String>,
}

/// The last backups of a cluster, as far as a host knows. Times are in UTC, such as `2026-01-02T03:04:05Z`.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Backups {
    /// When the last backup was taken, on any host.
    pub taken_at: Option<String>,
    /// Why the host's last run failed.
    pub error: Option<String>,
    /// When the host last restored a snapshot on trial.
    pub drilled_at: Option<String>,
    /// Why the last trial failed.
    pub drill_error: Option<String>,
    /// When the host last restored a copy from each destination on trial.
    pub drilled_copies: BTreeMap<String, String>,
    /// The destinations of copies.
    pub destinations: Vec<crate::backup::Copied>,
    /// What its directory and its destinations show. Only with the timers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<crate::backup::Storage>,
    /// The last status of the host's recorder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recorder: Option<crate::recorder::RecorderStatus>,
}

impl Backups {
    /// Why the last run of a job has failed, if it keeps a status.
    #[must_use]
    pub fn error_of(&self, job: Job) -> Option<&str> {
        match job {
            Job::Backup => self.error.as_deref(),
            Job::Drill => self.drill_error.as_deref(),
            _ => None,
        }
    }
}

/// What a data directory holds.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum DataState {
    /// No data.
    Absent,
    /// The data of a member.
    Member,
    /// Something that cannot be read as etcd's data. The default, because it permits the least.
    #[default]
    Unreadable,
}

/// The contents of a member's data directory.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Data {
    /// What is there.
    pub state: DataState,
    /// The member ID.
    pub member_id: Option<String>,
    /// The cluster ID.
    pub cluster_id: Option<String>,
    /// Whether the cluster ever had a leader.
    pub had_leader: bool,
    /// Why the data cannot be read.
    pub reason: Option<String>,
    /// The position of the raft log, if that was requested and can be read.
    pub log: Option<Log>,
    /// Whether a separate WAL directory still holds a log although the data directory is empty.
    pub left_wal: bool,
    /// Whether the member was started with `force-new-cluster`, and has not served since.
    pub alone: bool,
    /// A mount point of the data that should be mounted and is not. The directory below it does not hold the member's data.
    pub unmounted: Option<PathBuf>,
    /// Why etcd must not be started with it. Only on request, and only for a member that is down.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub damage: Option<String>,
    /// Only on request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub later_writes: Option<crate::LaterWrites>,
    /// Some of its keys that the running cluster never had. Only on request.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unshared_keys: Vec<String>,
    /// Whether its database has reached the quota with which it serves. Only on request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_full: bool,
    /// Whether it serves, and has never had a key. Only on request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_unused: bool,
}

/// The position of a member's raft log, to compare the data of members that are down. The member with the higher known
/// commit index has data that the other one lacks. If these are equal, the member with the later last entry, compared
/// by term and then by index, has all entries that can have been committed (raft paper, section 5.4.1).
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Log {
    /// The term of the last entry.
    pub term: u64,
    /// The index of the last entry.
    pub index: u64,
    /// The last commit index in the log. etcd writes it together with the next entry, so after a crash it can be lower than `applied`.
    pub commit: Option<u64>,
    /// The index of the last entry that was applied to the database. `None` if it cannot be read.
    pub applied: Option<u64>,
}

impl Log {
    /// The index up to which entries are known to be committed.
    #[must_use]
    pub fn kept(&self) -> Option<u64> {
        self.commit.max(self.applied)
    }

    /// A sort key: the greater, the newer.
    #[must_use]
    pub fn newness(&self) -> (Option<u64>, u64, u64) {
        (self.kept(), self.term, self.index)
    }
}

/// An X.509 certificate.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Certificate {
    /// The subject.
    pub subject: String,
    /// The DNS names and IP addresses.
    pub subject_alt_names: Vec<String>,
    /// The start of its validity, in RFC 3339.
    pub not_before: String,
    /// The end of its validity, in RFC 3339.
    pub not_after: String,
    /// Whole days until it expires; negative once it has expired.
    pub remaining_days: i64,
    /// The issuer.
    pub issuer: String,
    /// The serial number in hexadecimal.
    pub serial: String,
    /// The SHA-256 fingerprint, as `openssl x509 -fingerprint -sha256` prints it.
    pub fingerprint_sha256: String,
}

/// The certificate installed for a member.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Installed {
    /// The certificate.
    #[serde(flatten)]
    pub certificate: Certificate,
    /// Whether it is valid now.
    pub valid: bool,
    /// The trusted CA that issued it. `None` if the host does not trust the issuer.
    pub issued_by: Option<Issuer>,
}

/// A certificate authority.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Issuer {
    /// The subject and fingerprint, for messages.
    pub description: String,
    /// The SHA-256 fingerprint of its certificate.
    pub fingerprint: String,
}

/// Whether a host needs a new certificate.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct CertificateRequest {
    /// Whether the certificate, or the files with it, have to change.
    pub needed: bool,
    /// Why it cannot be issued.
    pub error: Option<String>,
}

/// The changes of `etcd_auth` that the planner checks first.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct AuthEffects {
    /// Whether it would enable authentication.
    pub enables: bool,
    /// Whether it would create a user, or set a password.
    pub sets_password: bool,
}

/// The path of the [`MemberRecord`].
pub const MEMBER_RECORD: &str = "/etc/etcd/member.json";

/// The record of a host's member, which is stored outside of the data directory.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct MemberRecord {
    /// The cluster ID.
    pub cluster_id: String,
    /// The member ID.
    pub member_id: String,
    /// The data directory.
    pub data_dir: PathBuf,
    /// The WAL directory.
    pub wal_dir: PathBuf,
    /// The mount point of the data directory; `/` if it is on the root file system.
    pub data_mount: PathBuf,
    /// The mount point of the WAL directory.
    pub wal_mount: PathBuf,
}

impl MemberRecord {
    /// Describes the member, for messages.
    #[must_use]
    pub fn whose(&self) -> String {
        format!("member {} of cluster {}", self.member_id, self.cluster_id)
    }
}

/// The record, compared with the current data.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Note {
    /// The record.
    #[serde(flatten)]
    pub record: MemberRecord,
    /// Whether the record matches the current data.
    pub current: bool,
    /// How the current data contradicts the record.
    pub contradiction: Option<Mismatch>,
}

/// How data contradicts the record of a member.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "snake_case")]
pub enum Mismatch {
    /// Its mount point is not mounted.
    Unmounted,
    /// There is none.
    Absent,
    /// It belongs to another member.
    Other,
}

/// The settings that a member bootstraps with.
#[serde_with::apply(Option => #[serde(deserialize_with = "Option::deserialize")])]
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Founding {
    /// `initial-cluster-state`: `new` or `existing`.
    pub initial_cluster_state: Option<String>,
    /// `initial-cluster-token`.
    pub initial_cluster_token: Option<String>,
}
