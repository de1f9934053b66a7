//! The status of clusters, and how it reads as text.

use etcd_facts::text::{Finding, Urgency, size, with_heading};
use etcd_planner::health::checks::{self, NotChecked};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How a cluster is.
#[derive(Debug, Deserialize, Serialize)]
pub struct Status {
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

/// What a member does.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum Role {
    /// It leads the cluster.
    Leader,
    /// It votes.
    Follower,
    /// It does not vote yet.
    Learner,
    /// It does not serve.
    Down,
    /// The host is not in the member list, or no member list is known.
    Unknown,
}

/// A host of the inventory, or a member that the inventory lacks.
#[derive(Debug, Deserialize, Serialize)]
pub struct MemberStatus {
    /// The member's name.
    pub name: String,
    /// None if the inventory lacks it.
    pub host: Option<String>,
    /// What it does.
    pub role: Role,
    /// Its release of etcd.
    pub version: Option<String>,
    /// How many raft entries it has not applied yet.
    pub behind: Option<u64>,
    /// The size of its database, in bytes.
    pub db_size: Option<i64>,
    /// The bytes of the database that are in use.
    pub db_size_in_use: Option<i64>,
    /// The quota of the database, in bytes.
    pub quota: Option<i64>,
    /// Whether so much of the database is unused that it needs defragmentation.
    pub fragmented: bool,
    /// Days until its certificate expires.
    pub certificate_days: Option<i64>,
    /// The free bytes on the disk of its data directory.
    pub disk_free: Option<u64>,
}

/// Whether any finding is critical.
#[must_use]
pub fn is_critical(clusters: &BTreeMap<String, Status>) -> bool {
    clusters.values().flat_map(|status| &status.findings).any(|finding| finding.urgency == Urgency::Critical)
}

/// The status as text.
#[must_use]
pub fn report(clusters: &BTreeMap<String, Status>) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, status) in clusters {
        lines.push(status.summary(name));
        lines.extend(status.table());
        lines.push(status.safety());
        lines.extend(status.findings.iter().map(ToString::to_string));
        lines.extend(status.omissions());
    }
    lines
}

/// The columns of the table.
pub(crate) const HEADING: [&str; 9] =
    ["MEMBER", "HOST", "ROLE", "VERSION", "BEHIND", "DATABASE", "IN USE", "QUOTA", "CERTIFICATE"];

impl Status {
    /// Whether it serves, in one line.
    #[must_use]
    pub fn summary(&self, name: &str) -> String {
        let serving = self.members.iter().filter(|row| !matches!(row.role, Role::Down | Role::Unknown)).count();
        match self.serves {
            Some(true) => format!("cluster {name} serves, with {serving} of {} members", self.members.len()),
            Some(false) => format!("cluster {name} does not serve"),
            None => format!("cluster {name} cannot be queried"),
        }
    }

    /// Its members, with a heading.
    #[must_use]
    pub fn table(&self) -> Vec<String> {
        with_heading(&HEADING, self.members.iter().map(|row| row.cells().to_vec()))
    }

    /// The checks that were not made, in one line. `None` if all were.
    #[must_use]
    pub fn omissions(&self) -> Option<String> {
        checks::line(&self.not_checked)
    }

    /// When its data was last saved, and when that was last proved to be of use.
    #[must_use]
    pub fn safety(&self) -> String {
        let time = |time: &Option<String>| time.clone().unwrap_or_else(|| "never".to_owned());
        let copies = self.drilled_copies.iter().map(|(destination, at)| format!(", from {destination}: {}", time(at)));
        format!(
            "last backup: {}, last restore drill: {}{}",
            // The record goes with the job, and the snapshots stay.
            self.backup.as_deref().unwrap_or("none on record"),
            time(&self.drill),
            String::from_iter(copies)
        )
    }
}

impl MemberStatus {
    pub(crate) fn cells(&self) -> [String; 9] {
        let known = |value: Option<String>| value.unwrap_or_else(|| "-".to_owned());
        [
            self.name.clone(),
            known(self.host.clone()),
            self.role.to_string(),
            known(self.version.clone()),
            known(self.behind.map(|entries| entries.to_string())),
            known(self.db_size.map(size)),
            known(self.db_size_in_use.map(size)),
            known(self.share().map(|percent| format!("{percent} %"))),
            known(self.certificate_days.map(|days| format!("{days} days"))),
        ]
    }

    /// How much of the quota the database has taken, in percent. None if there is no quota.
    #[must_use]
    pub fn share(&self) -> Option<i64> {
        let quota = self.quota.filter(|quota| *quota > 0)?;
        Some(self.db_size?.saturating_mul(100) / quota)
    }
}
