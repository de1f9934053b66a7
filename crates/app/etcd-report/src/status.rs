//! The status of clusters as text.

use etcd_errors::grouped;
use etcd_facts::size;
use etcd_facts::text::with_heading;
use etcd_planner::health::{HealthReport, MemberRole, MemberStatus};
use itertools::Itertools;
use std::collections::BTreeMap;

/// The status as text.
#[must_use]
pub fn report(clusters: &BTreeMap<String, HealthReport>) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, status) in clusters {
        lines.push(summary(status, name));
        lines.extend(table(status));
        lines.push(safety(status));
        lines.extend(status.findings.iter().map(ToString::to_string));
        lines.extend(omissions(status));
    }
    lines
}

/// The columns of the table.
pub(crate) const HEADING: [&str; 9] =
    ["MEMBER", "HOST", "ROLE", "VERSION", "BEHIND", "DATABASE", "IN USE", "QUOTA", "CERTIFICATE"];

/// Whether a cluster serves, in one line.
#[must_use]
pub fn summary(status: &HealthReport, name: &str) -> String {
    let serving =
        status.members.iter().filter(|row| !matches!(row.role, MemberRole::Down | MemberRole::Unknown)).count();
    match status.serves {
        Some(true) => format!("cluster {name} serves, with {serving} of {} members", status.members.len()),
        Some(false) => format!("cluster {name} does not serve"),
        None => format!("cluster {name} cannot be queried"),
    }
}

/// The members of a cluster, with a heading.
#[must_use]
pub fn table(status: &HealthReport) -> Vec<String> {
    with_heading(&HEADING, status.members.iter().map(|row| cells(row).to_vec()))
}

/// The checks that were not made, in one line. `None` if all were.
#[must_use]
pub fn omissions(status: &HealthReport) -> Option<String> {
    let by_reason = grouped(status.not_checked.iter().map(|check| (&check.reason, check.code)));
    let groups = by_reason.into_iter().sorted_by_key(|(_, codes)| codes.first().copied());
    let text = groups.map(|(reason, codes)| format!("{} ({reason})", codes.iter().join(", "))).join("; ");
    (!text.is_empty()).then(|| format!("not checked: {text}"))
}

/// When a cluster had its last backup, and its last restore drill.
#[must_use]
pub fn safety(status: &HealthReport) -> String {
    let time = |time: &Option<String>| time.clone().unwrap_or_else(|| "never".to_owned());
    let copies = status.drilled_copies.iter().map(|(destination, at)| format!(", from {destination}: {}", time(at)));
    format!(
        "last backup: {}, last restore drill: {}{}",
        // The record goes with the job, and the snapshots stay.
        status.backup.as_deref().unwrap_or("none on record"),
        time(&status.drill),
        String::from_iter(copies)
    )
}

pub(crate) fn cells(member: &MemberStatus) -> [String; 9] {
    let known = |value: Option<String>| value.unwrap_or_else(|| "-".to_owned());
    [
        member.name.clone(),
        known(member.host.clone()),
        member.role.to_string(),
        known(member.version.clone()),
        known(member.behind.map(|entries| entries.to_string())),
        known(member.db_size.map(size)),
        known(member.db_size_in_use.map(size)),
        known(member.share().map(|percent| format!("{percent} %"))),
        known(member.certificate_days.map(|days| format!("{days} days"))),
    ]
}
