//! The status of a cluster: its members, and the results of all checks.

use super::checks::{Checks, Finding, Inventory, NotChecked};
use super::evidence::Evidence;
use super::members::MemberStatus;
use etcd_facts::{Backups, Urgency};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How a cluster is.
#[derive(Debug, Deserialize, Serialize)]
pub struct HealthReport {
    /// Whether it has a leader, and so accepts writes. None if it cannot be queried.
    pub serves: Option<bool>,
    /// When the last backup was taken.
    pub backup: Option<String>,
    /// When the last restore drill ran.
    pub drill: Option<String>,
    /// When a copy from each destination last passed one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub drilled_copies: BTreeMap<String, Option<String>>,
    /// The rows of the table.
    pub members: Vec<MemberStatus>,
    /// What it needs, the most urgent first.
    pub findings: Vec<Finding>,
    /// The checks that lacked their facts.
    pub not_checked: Vec<NotChecked>,
}

/// Whether any finding has this urgency, or a greater one.
#[must_use]
pub fn has_finding(clusters: &BTreeMap<String, HealthReport>, urgency: Urgency) -> bool {
    clusters.values().flat_map(|status| &status.findings).any(|finding| finding.urgency <= urgency)
}

impl Evidence {
    /// Makes all checks that need no inventory.
    #[must_use]
    pub fn status(self) -> HealthReport {
        self.status_with(None)
    }

    pub(crate) fn status_with(self, inventory: Option<&dyn Inventory>) -> HealthReport {
        let findings = inventory.map(Inventory::findings).unwrap_or_default();
        let mut checks = Checks { evidence: &self, inventory, findings, not_checked: Vec::new() };
        checks.make_all();

        let Checks { mut findings, not_checked, .. } = checks;
        findings.sort();
        findings.dedup_by(|one, other| (one.urgency, &one.message) == (other.urgency, &other.message));

        let backups = Vec::from_iter(self.hosts.iter().filter_map(|host| host.backups.as_ref()));
        HealthReport {
            serves: self.serves,
            backup: backups.iter().filter_map(|backups| backups.taken_at.clone()).max(),
            drill: backups.iter().filter_map(|backups| backups.drilled_at.clone()).max(),
            drilled_copies: drilled_copies(&backups),
            members: self.members,
            findings,
            not_checked,
        }
    }
}

/// When a copy from each destination last passed a drill, on any host.
fn drilled_copies(all: &[&Backups]) -> BTreeMap<String, Option<String>> {
    let mut drilled = BTreeMap::new();
    for copied in all.iter().flat_map(|backups| &backups.destinations) {
        let times = all.iter().filter_map(|backups| backups.drilled_copies.get(&copied.destination));
        drilled.insert(copied.destination.clone(), times.max().cloned());
    }
    drilled
}
