//! Findings about hosts that are no members: the applications of `etcd_consumers`, and the monitoring hosts.

use crate::common::applications::{Inspected, Inspections};
use crate::common::monitors;
use crate::health::{CERTIFICATE_WARNING_DAYS, Check, Finding};
use etcd_errors::Playbook;
use etcd_facts::{Cluster, Urgency};

/// The findings about the applications of a cluster.
pub(super) fn of_applications(cluster: &Cluster, inspections: &Inspections) -> Vec<Finding> {
    inspections.on(&cluster.hosts).iter().filter_map(|inspected| inspected.finding(&cluster.name)).collect()
}

impl Inspected {
    /// The most urgent one, because one run corrects them all.
    fn finding(&self, cluster: &str) -> Option<Finding> {
        let application = format!("application {} on {}", self.item.name, self.item.host);
        let run = Playbook::Consumers.run().limit(cluster);
        let expired = self.certificate_days.is_some_and(|days| days < 0);
        let message = match self.certificate_days {
            _ if self.failed || self.unreachable => {
                format!("{application} cannot be checked ({}): correct that, and run {run}", self.msg.trim())
            }
            _ if expired => format!("the certificate of {application} has expired: renew it with {run}"),
            Some(days) if self.certify => {
                format!("a new certificate is due for {application}; its current one expires in {days} days: {run}")
            }
            Some(days) if days < CERTIFICATE_WARNING_DAYS => format!(
                "the certificate of {application} expires in {days} days: raise etcd_cert_validity and etcd_cert_renew_before, and run {run}"
            ),
            _ if !self.actions.is_empty() => {
                format!("{application} is not up to date ({}): {run}", self.actions.join(", "))
            }
            _ if self.outdated => format!("{application} runs with older settings than those in its file: restart it"),
            _ => return None,
        };
        Some(Finding::new(Check::Applications, if expired { Urgency::Critical } else { Urgency::Warning }, message))
    }
}

/// The finding about a monitoring host.
pub(super) fn of_monitor(server: &monitors::Inspected) -> Option<Finding> {
    let monitors::Inspected { item, changes, msg, scrapes, evaluates, missing, .. } = server;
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
