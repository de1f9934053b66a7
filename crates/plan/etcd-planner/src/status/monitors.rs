//! Findings about the monitoring hosts.

use crate::common::monitors::Inspected;
use crate::health::{Check, Finding};
use etcd_errors::Playbook;
use etcd_facts::Urgency;

pub(super) fn finding(
    Inspected { item, changes, msg, scrapes, evaluates, missing, .. }: &Inspected,
) -> Option<Finding> {
    let run = Playbook::Etcd.run().tag("etcd_register");
    let (urgency, rest) = match msg {
        Some(cause) => (Urgency::Note, format!("cannot be inspected ({})", cause.trim())),
        None if !(*scrapes || *evaluates || missing.is_empty()) => {
            (Urgency::Warning, format!("watches nothing: {}", missing.join("; ")))
        }
        None if changes.is_empty() => return None,
        None => (Urgency::Warning, format!("differs from the inventory in {}: {run}", changes.join(", "))),
    };
    Some(Finding::new(Check::Monitoring, urgency, format!("the monitoring host {} {rest}", item.host)))
}
