//! Compares the jobs of a host with the desired ones, and installs, updates and removes them.
//!
//! One comparison serves both: [`differences`] reports it for plans and the status, and [`apply()`] applies it. What each job consists of is
//! in the table of [`etcd_facts::Job`].
//!
//! It never changes a member, and knows of variables only what the desired jobs carry.

/// Installs, updates and removes jobs.
mod apply;
/// What the autopilot needs beyond its row of the table.
mod autopilot;
/// What backups need beyond their row of the table.
mod backup;
/// The jobs of earlier releases whose work the autopilot does.
mod earlier;
/// The files and units of a job.
mod files;
/// The jobs that the host has.
mod installed;
/// node_exporter on the host.
mod node_exporter;
/// The comparison.
mod plan;
/// What the recorder needs beyond its row of the table.
mod recorder;
/// The settings of a job.
mod settings;

pub use apply::{HostJobsRequest, JobsReport, TestMessageRequest, apply, remove_all, send_test_message};
pub use autopilot::installed_receivers;
pub use etcd_backup_program::{look_for_bases, storage};
pub use installed::{InstalledJobs, timers};
pub use plan::{JobHost, differences};
pub use recorder::recorder_status;
