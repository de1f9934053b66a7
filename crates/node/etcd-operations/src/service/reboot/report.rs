//! What each stage of a reboot reports.

use super::params::RebootParams;
use super::record::Record;
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_facts::reboot::{Inspection, RebootProgress};
use etcd_host::kubernetes::Manifests;
use etcd_os::reboot_needs;
use serde::Serialize;

/// The result of one stage of a reboot.
#[derive(Debug, Default, Serialize)]
#[serde(untagged)]
pub enum RebootReport {
    /// The stage has nothing to report.
    #[default]
    Empty,
    /// The host was inspected.
    Inspected {
        /// What would go wrong.
        etcd: Inspection,
    },
    /// The host is ready for the user's tasks.
    Prepared {
        /// The file with the tasks before the reboot; empty if none are due.
        tasks: String,
        /// The file with the tasks after it.
        tasks_after: String,
    },
    /// The host reboots, has rebooted, or needs no reboot.
    Rebooted {
        /// Why it reboots; empty if it does not.
        reasons: Vec<String>,
        /// A sentence for the user.
        summary: String,
        /// Whether the host has a control plane of Kubernetes.
        control_plane: bool,
        /// Whether it still has to go down. `None` in check mode.
        #[serde(skip_serializing_if = "Option::is_none")]
        pending: Option<bool>,
    },
}

/// The action plugin calls again while the result is `pending`, or the host does not answer.
pub(super) fn rebooted(host: &str, record: &Record, pending: bool) -> Outcome<RebootReport> {
    if record.is_resumed { resumed(host, Some(pending)) } else { outcome(host, &record.reasons, Some(pending)) }
}

pub(super) fn predict(params: &RebootParams, record: Option<&Record>) -> Result<Outcome<RebootReport>, Failure> {
    Ok(match record.map(|record| record.progress(&params.work)).transpose()?.flatten() {
        Some(RebootProgress::Returned) => resumed(&params.host, None),
        _ => outcome(&params.host, &params.reasons(), None),
    })
}

fn outcome(host: &str, reasons: &[String], pending: Option<bool>) -> Outcome<RebootReport> {
    let check_mode = pending.is_none();
    let summary = match (reasons.join(", and ").as_str(), check_mode) {
        ("", false) => match reboot_needs::all().first() {
            Some(need) => format!("{host} has not rebooted, although {need}"),
            None => format!("{host} has not rebooted, and does not need to"),
        },
        ("", true) => format!("{host} would not reboot as it is now"),
        (why, false) => format!("{host} has rebooted, because {why}"),
        (why, true) => format!("{host} would reboot, because {why}"),
    };
    result(reasons, summary, pending)
}

/// For a host that an interrupted run has rebooted.
fn resumed(host: &str, pending: Option<bool>) -> Outcome<RebootReport> {
    result(&[], format!("{host} has rebooted in an earlier run, so it does not reboot again"), pending)
}

fn result(reasons: &[String], summary: String, pending: Option<bool>) -> Outcome<RebootReport> {
    let control_plane = !Manifests::read().control_plane().is_empty();
    Outcome::of(
        !reasons.is_empty(),
        RebootReport::Rebooted { reasons: reasons.to_vec(), summary, control_plane, pending },
    )
}
