//! The Ansible modules, each in the directory with its name. They are one crate, so that they share the code that reads their
//! parameters.

/// Sets or deletes one key, for plays that use community.general.etcd3.
mod etcd3;
/// Describes running etcd members, however they were installed.
mod etcd_adopt;
/// Authentication, users, roles and permissions as desired state.
mod etcd_auth;
/// A host's backups: one taken now, one restored on trial, and what there is.
mod etcd_backup;
/// Keys, requests and certificates of etcd members, and the CA that signs them.
mod etcd_cert;
/// Everything etcd reads on a host, written in one atomic call.
mod etcd_conf;
/// The files of an application that uses a cluster, and what it needs to read them again.
mod etcd_consumer;
/// A member's data directory, removed or moved aside once that is proved harmless.
mod etcd_data;
/// What a support thread asks for, collected from all members of a cluster.
mod etcd_diagnose;
/// Opens the ports of a member in firewalld or ufw.
mod etcd_firewall;
/// Read-only facts of an etcd member and its cluster.
mod etcd_info;
/// Turns the inventory into clusters, and refuses what cannot be done safely.
mod etcd_inventory;
/// Installs, updates and removes the scheduled jobs of a member.
mod etcd_jobs;
/// Puts keys back into a running etcd cluster.
mod etcd_keys;
/// Stops and starts the control plane of Kubernetes on a host.
mod etcd_kubernetes;
/// Sets, deletes and reads keys of an etcd cluster.
mod etcd_kv;
/// Compacts an etcd cluster, defragments its members one by one, and ends alarms.
mod etcd_maintenance;
/// Members of an etcd cluster: joining, promoting, leaving.
mod etcd_member;
/// Installs the timer that exports a member's status to node_exporter.
mod etcd_metrics;
/// Configures Prometheus and VictoriaMetrics for etcd clusters.
mod etcd_monitor;
/// Measures how fast an etcd member is, and how fast its cluster writes.
mod etcd_perf;
/// Plans what a run does to clusters, and refuses what is not safe.
mod etcd_plan;
/// Measures whether a host is ready for etcd.
mod etcd_preflight;
/// Reboots the host of an etcd member without risk for its cluster.
mod etcd_reboot;
/// An etcd release on a host, from a release archive or from the distribution's packages.
mod etcd_release;
/// Resolves host names on a host.
mod etcd_resolve;
/// The systemd unit of an etcd member, with etcd's meaning of done.
mod etcd_service;
/// Snapshots of an etcd cluster: saved, kept for a while, and verified.
mod etcd_snapshot;
/// Finds snapshots in directories and object stores, and unpacks them.
mod etcd_storage;
/// Shows what fills the database of etcd.
mod etcd_usage;

pub use etcd_adopt::EtcdAdopt;
pub use etcd_auth::EtcdAuth;
pub use etcd_backup::EtcdBackup;
pub use etcd_cert::EtcdCert;
pub use etcd_conf::EtcdConf;
pub use etcd_consumer::EtcdConsumer;
pub use etcd_data::EtcdData;
pub use etcd_diagnose::EtcdDiagnose;
pub use etcd_firewall::EtcdFirewall;
pub use etcd_info::EtcdInfo;
pub use etcd_inventory::EtcdInventory;
pub use etcd_jobs::EtcdJobs;
pub use etcd_keys::EtcdKeys;
pub use etcd_kubernetes::EtcdKubernetes;
pub use etcd_kv::EtcdKv;
pub use etcd_maintenance::EtcdMaintenance;
pub use etcd_member::EtcdMember;
pub use etcd_metrics::EtcdMetrics;
pub use etcd_monitor::EtcdMonitor;
pub use etcd_perf::EtcdPerf;
pub use etcd_plan::EtcdPlan;
pub use etcd_preflight::EtcdPreflight;
pub use etcd_reboot::EtcdReboot;
pub use etcd_release::EtcdRelease;
pub use etcd_resolve::EtcdResolve;
pub use etcd_service::EtcdService;
pub use etcd_snapshot::EtcdSnapshot;
pub use etcd_storage::EtcdStorage;
pub use etcd_usage::EtcdUsage;
pub use etcd3::Etcd3;
