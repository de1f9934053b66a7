//! The types that the collection's modules pass to each other through Ansible. Both sides of each contract use the same type.
//!
//! Fields that affect a decision have no default, so a renamed field is an error instead of a missing value. Serde
//! would accept a missing `Option` as `None`, which `deserialize_with = "Option::deserialize"` prevents.

/// What the autopilot reports.
pub mod autopilot;
/// Facts about backups and restore drills.
pub mod backup;
/// What has happened to keys.
pub mod changes;
/// The time, also in the format of file names.
pub mod clock;
/// A live cluster as reported by its members.
mod cluster;
/// The applications that use a cluster.
pub mod consumers;
/// What belongs on a host.
pub mod desired;
/// The jobs that belong on a host.
mod desired_jobs;
/// The keys of an API server of Kubernetes.
pub mod encryption;
/// A value that was read, or the reason why it could not be.
mod fact;
/// Desired files and directories.
mod file;
/// What a hardened host forbids.
mod hardening;
/// The facts of a host.
mod host;
/// The IDs of members and clusters as text.
mod id;
/// The facts that `etcd_info` returns.
mod info;
/// The traces of other installers.
mod installer;
/// A running etcd of any origin.
mod instance;
/// The clusters that `etcd_inventory` returns.
mod inventory;
/// The table of jobs.
mod job;
/// The variables of jobs as keys of their settings.
mod job_variable;
/// Keys of any bytes as text.
pub mod key_names;
/// The parts of Kubernetes on a host.
pub mod kubernetes;
/// Where a source of keys is.
pub mod location;
/// Whom a member lets in.
mod logins;
/// Host names on a host.
mod lookup;
/// A cluster to watch.
mod monitoring;
/// Whom a configuration lets in.
mod opening;
/// What an operation has changed, or would change.
mod outcome;
/// The paths that runs write to.
mod paths;
/// How fast members and clusters are.
pub mod perf;
/// What `etcd_preflight` measures.
mod preflight;
/// What decides about the reboot of a host.
pub mod reboot;
/// The status of a recorder.
pub mod recorder;
/// The record of a restore on a host.
mod restore_record;
/// What salvage finds.
mod salvage;
/// TLS and authentication.
mod security;
/// Which keys are meant.
mod selection;
/// The results of `etcd_service`.
mod service;
/// Sizes as text.
mod size;
/// The location of a snapshot, and the results of `etcd_snapshot`.
mod snapshot;
/// The free space of a member.
mod space;
/// Members that another tool configures.
mod supervised;
/// Tables and quantities, as messages and reports print them.
pub mod text;
/// What can be restored from recordings.
pub mod timelines;
/// The units of installed jobs.
mod timer;
/// The state of a unit.
mod unit;
/// The refusal of variables that Ansible has not loaded.
mod unloaded;
/// How urgent a finding of the status or of a diagnosis is.
mod urgency;
/// What fills a database.
pub mod usage;
/// Values as an inventory has them.
mod value;
/// The types of options and variables.
mod variable_type;
/// Who writes how much.
pub mod writes;

pub use cluster::{
    Alarm, AlarmKind, AuthState, ClusterClients, Contents, EndpointStatus, Hashes, KnownClient, Live, LiveLease,
    LiveLeases, LiveMember, Trouble, V2_ADVICE, V2_KEYS,
};
pub use desired_jobs::{DesiredJob, Difference, JobMember, JobRun, Jobs, Presence};
pub use fact::Fact;
pub use file::{BACKUP_CREDENTIALS, Directory, File, PASSWORD_FILE, PROGRAM, Policy, State, UNIT_FILE};
pub use hardening::{Firewall, FirewallKind, FirewallRule, Untrusted, Zone};
pub use host::{
    Configured, DEFAULT_PEER_URL, DisplacedData, DropIn, EtcdProcess, Holds, Host, Listed, Machine, Owners,
    ProcessPlace, Settings,
};
pub use id::{hex, parse_id};
pub use info::{
    AuthEffects, Backups, Certificate, CertificateRequest, Data, DataState, Facts, Founding, Installed, Issuer, Log,
    MEMBER_RECORD, MemberRecord, Mismatch, Note, UnitEtcd,
};
pub use installer::{Installer, StoppedMember};
pub use instance::{Instance, MemberAccess};
pub use inventory::{Cluster, GeneratedPassword, InstallMethod, Member, Steps, Trust, Unloaded};
pub use job::{Activation, Job, JobRole, JobSpec};
pub use job_variable::{JobVariable, KeyNotation, written_window};
pub use logins::Logins;
pub use lookup::Lookup;
pub use monitoring::{Monitor, Monitored};
pub use opening::Opening;
pub use outcome::{Context, Diff, Outcome, Preview};
pub use paths::{Denied, ForeignFile, Found, Obstruction, Part, Paths};
pub use preflight::{Disk, PeerConnection, Preflight};
pub use restore_record::{RESTORE_RECORD, ROLLBACK_RECORD, RestoreRecord};
pub use salvage::{LaterWrites, Salvaged};
pub use security::{CertMethod, ClientCertificate, ClientFiles, Rotation, Security};
pub use selection::KeySelection;
pub use service::{Restart, Tried, stops_member};
pub use size::size;
pub use snapshot::{MAX_BUMP, NamedLocation, Phase, Restored, Snapshot};
pub use space::{SnapshotRoom, Space, WalSize};
pub use supervised::{ExpiredCertificate, ForeignUnit, Supervised};
pub use timer::{Timer, TimerObstacle};
pub use unit::Unit;
pub use urgency::Urgency;
pub use value::{Object, abridged, boolean};
pub use variable_type::{DefaultValue, VariableType};
