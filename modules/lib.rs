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
/// Configures Prometheus and VictoriaMetrics for etcd clusters.
mod etcd_monitor;
/// Keeps the root password of a cluster on the controller.
mod etcd_password;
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
/// Makes a snapshot from the damaged data of members.
mod etcd_salvage;
/// The systemd unit of an etcd member, with etcd's meaning of done.
mod etcd_service;
/// Snapshots of an etcd cluster: saved, kept for a while, and verified.
mod etcd_snapshot;
/// Finds snapshots in directories and object stores, and unpacks them.
mod etcd_storage;
/// Shows what fills the database of etcd.
mod etcd_usage;
/// The options that several modules share.
mod fragments;

use ansible_protocol::modules;
use etcd_access::consumers::control_plane;
use etcd_operations::{data, firewall, maintenance, member, release, salvage, service};

// In the order of the names: the type, its option table, its parameters, and its function.
modules! {
    Etcd3: etcd3::SPEC, etcd3::run::Params => etcd3::run::run;
    EtcdAdopt: etcd_adopt::SPEC, etcd_adoption::AdoptionRequest => etcd_adoption::run;
    EtcdAuth: etcd_auth::SPEC, etcd_access::auth::AuthRequest => etcd_access::auth::run;
    EtcdBackup: etcd_backup::SPEC, etcd_backup::run::BackupOptions => etcd_backup::run::run;
    EtcdCert: etcd_cert::SPEC, etcd_pki::PkiRequest => etcd_pki::run;
    EtcdConf: etcd_conf::SPEC, etcd_files::FilesRequest => etcd_files::run;
    EtcdConsumer: etcd_consumer::SPEC, etcd_access::consumers::ConsumerRequest => etcd_access::consumers::run;
    EtcdData: etcd_data::SPEC, data::DataParams => data::run;
    EtcdDiagnose: etcd_diagnose::SPEC, etcd_observed::diagnose::DiagnoseRequest => etcd_observed::diagnose::run;
    EtcdFirewall: etcd_firewall::SPEC, firewall::FirewallParams => firewall::run;
    EtcdInfo: etcd_info::SPEC, etcd_info::InfoOptions => etcd_info::run;
    EtcdInventory: etcd_inventory::SPEC, etcd_desired::InventoryRequest => etcd_inventory::run;
    EtcdJobs: etcd_jobs::SPEC, etcd_jobs::run::JobsOptions => etcd_jobs::run::run;
    EtcdKeys: etcd_keys::SPEC, etcd_keys::run::KeysOptions => etcd_keys::run::run;
    EtcdKubernetes: etcd_kubernetes::SPEC, control_plane::ControlPlaneRequest => control_plane::run;
    EtcdKv: etcd_kv::SPEC, etcd_kv::request::Params => etcd_kv::run::run;
    EtcdMaintenance: etcd_maintenance::SPEC, maintenance::MaintenanceParams => maintenance::run;
    EtcdMember: etcd_member::SPEC, member::MemberParams => etcd_member::run::run;
    EtcdMonitor: etcd_monitor::SPEC, etcd_monitoring::MonitorRequest => etcd_monitoring::run;
    EtcdPassword: etcd_password::SPEC, etcd_pki::password::PasswordRequest => etcd_pki::password::run;
    EtcdPerf: etcd_perf::SPEC, etcd_observed::perf::MemberPerfRequest => etcd_observed::perf::run;
    EtcdPlan: etcd_plan::SPEC, etcd_planner::PlanRequest => etcd_plan::run;
    EtcdPreflight: etcd_preflight::SPEC, etcd_observed::preflight::HostPreflightRequest => etcd_observed::preflight::run;
    EtcdReboot: etcd_reboot::SPEC, service::reboot::RebootParams => service::reboot::run;
    EtcdRelease: etcd_release::SPEC, release::ReleaseParams => release::run;
    EtcdResolve: etcd_resolve::SPEC, etcd_observed::lookup::LookupRequest => etcd_resolve::run;
    EtcdSalvage: etcd_salvage::SPEC, salvage::SalvageParams => salvage::run;
    EtcdService: etcd_service::SPEC, service::ServiceParams => service::run;
    EtcdSnapshot: etcd_snapshot::SPEC, etcd_snapshot::run::SnapshotOptions => etcd_snapshot::run::run;
    EtcdStorage: etcd_storage::SPEC, etcd_storage::run::StorageOptions => etcd_storage::run::run;
    EtcdUsage: etcd_usage::SPEC, etcd_usage::run::UsageOptions => etcd_usage::run::run;
}
