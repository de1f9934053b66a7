//! The checks of health, with the facts of one host.

use crate::metrics::memory::Memory;
use crate::metrics::settings::Settings;
use etcd_facts::{Facts, Urgency};
use etcd_planner::health::{Check, Evidence, HealthReport};
use std::collections::BTreeMap;

/// The level of each check's worst finding: 0 for none, 1 for a note, 2 for a warning, and 3 if it is critical. A check without a
/// finding is left out unless it was made completely.
pub(crate) fn levels(settings: &Settings, facts: &Facts, memory: &Memory) -> Vec<(String, u8)> {
    let status = evidence(settings, facts, memory).status();
    Check::general().filter_map(|code| Some((code.to_string(), level(&status, code)?))).collect()
}

fn level(status: &HealthReport, code: Check) -> Option<u8> {
    match status.findings.iter().find(|finding| finding.code == code).map(|finding| finding.urgency) {
        Some(Urgency::Critical) => Some(3),
        Some(Urgency::Warning) => Some(2),
        Some(Urgency::Note) => Some(1),
        None => status.not_checked.iter().all(|skipped| skipped.code != code).then_some(0),
    }
}

fn evidence(settings: &Settings, facts: &Facts, memory: &Memory) -> Evidence {
    let mut evidence = Evidence::of_cluster(settings.cluster.clone(), facts.cluster.clone(), &BTreeMap::new());
    evidence.hashes = memory.hashes.clone().ok_or("another host compares them").into();
    settings.add_host(&mut evidence, facts);
    evidence
}
