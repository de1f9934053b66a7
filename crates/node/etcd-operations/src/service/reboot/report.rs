//! The result of the state `rebooted`.

use super::params::Params;
use super::record::Record;
use etcd_errors::Failure;
use etcd_facts::Outcome;
use etcd_facts::reboot::Progress;
use etcd_host::kubernetes::Manifests;
use etcd_host::patching::needs;

/// The action plugin calls again while the result is `pending`, or the host does not answer.
pub(super) fn rebooted(host: &str, record: &Record, pending: bool) -> Outcome {
    let outcome = if record.is_resumed { resumed(host) } else { outcome(host, &record.reasons, false) };
    outcome.with("pending", pending)
}

pub(super) fn predict(params: &Params, record: Option<&Record>) -> Result<Outcome, Failure> {
    Ok(match record.map(|record| record.progress(&params.work)).transpose()?.flatten() {
        Some(Progress::Returned) => resumed(&params.host),
        _ => outcome(&params.host, &params.reasons(), true),
    })
}

fn outcome(host: &str, reasons: &[String], check_mode: bool) -> Outcome {
    let summary = match (reasons.join(", and ").as_str(), check_mode) {
        ("", false) => match needs::all().first() {
            Some(need) => format!("{host} has not rebooted, although {need}"),
            None => format!("{host} has not rebooted, and does not need to"),
        },
        ("", true) => format!("{host} would not reboot as it is now"),
        (why, false) => format!("{host} has rebooted, because {why}"),
        (why, true) => format!("{host} would reboot, because {why}"),
    };
    result(reasons, &summary)
}

/// For a host that an interrupted run has rebooted.
fn resumed(host: &str) -> Outcome {
    result(&[], &format!("{host} has rebooted in an earlier run, so it does not reboot again"))
}

fn result(reasons: &[String], summary: &str) -> Outcome {
    Outcome::new(!reasons.is_empty())
        .with("reasons", reasons)
        .with("summary", summary)
        .with("control_plane", !Manifests::read().control_plane().is_empty())
}
