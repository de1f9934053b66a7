//! Plans what a run does to clusters, and refuses unsafe operations.
//!
//! It runs on the controller, once for all hosts, and connects to nothing. Each `state` has its own planner, a pure
//! function that reports the problems of all hosts in one message. It reads nothing but the clock, and knows neither Ansible's protocol
//! nor how a status is rendered.
//!
//! Each playbook has a module. All of them may use `common`, and [`health`], which has the one set of checks. Among the playbooks,
//! [`status`] uses [`start`] to find what a run would change, [`maintenance`] and [`takeover`] use [`status`], and [`recovery`] uses
//! [`restore`]. None of that goes the other way.

/// `etcd-backup.yml`: sets up, takes, finds and fetches backups.
pub mod backups;
/// What the planners of several playbooks share.
mod common;
/// `etcd-consumers.yml`: applications that use a cluster.
pub mod consumers;
/// The checks of health.
pub mod health;
/// `etcd-maintain.yml`: defragmentation, reboots, and outages.
pub mod maintenance;
/// `etcd-monitor.yml`: metrics and monitoring servers.
pub mod monitoring;
/// `etcd-recover.yml`: repairs of clusters.
pub mod recovery;
/// `etcd-rm.yml`: removals of members and clusters.
pub mod removal;
/// What a run asks the planner for.
mod request;
/// `etcd-restore.yml`: restores and rollbacks.
pub mod restore;
/// `etcd.yml`: brings members to their desired state.
pub mod start;
/// `etcd-status.yml`: what clusters need.
pub mod status;
/// `etcd-adopt.yml`: takes over members that others have installed.
pub mod takeover;
/// `etcd-upgrade.yml`: upgrades.
pub mod upgrade;

pub use request::PlanRequest;
