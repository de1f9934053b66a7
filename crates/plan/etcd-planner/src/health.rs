//! The one set of checks of health, which turns facts into findings.
//!
//! The playbook, the command line and the metrics differ only in the [`Evidence`] that they collect, and in whether they have an
//! inventory. A check that lacks its facts is reported as not made.
//!
//! To add a check, give it a variant of [`Check`] and a line in `make_all`, both in `checks.rs`, and write its function in the file
//! of its topic, with its next step. A check that needs the inventory goes into `status/needs.rs` instead.

/// What the autopilots report.
mod autopilot;
/// Backups, and the timers of jobs.
mod backups;
/// The list of checks, and their findings.
mod checks;
/// The leader, the members and their releases.
mod cluster;
/// The members' data, and its room within the quota.
mod data;
/// The facts that the checks read.
mod evidence;
/// Certificates, disks and clocks.
mod hosts;
/// From which values a cluster needs attention.
mod limits;
/// The rows of the status: what each member does, and how full its database is.
mod members;
/// The recorders.
mod recording;
/// Members that form several clusters.
mod split;
/// The status of a cluster: its members, and the results of all checks.
mod status;

pub use crate::common::disk_space::MemberDisks;
pub(crate) use checks::Inventory;
pub use checks::{Check, Finding, NotChecked};
pub(crate) use cluster::{alarm_cause, alarm_kinds, version_range};
pub use evidence::{CertificateExpiry, Evidence, HostFacts, Witness};
pub(crate) use limits::{CERTIFICATE_WARNING_DAYS, DEFRAG_MIN_UNUSED_PERCENT, DefragLimits, QUOTA_WARNING_PERCENT};
pub(crate) use members::row;
pub use members::{MemberRole, MemberStatus};
pub use status::{HealthReport, has_finding};
