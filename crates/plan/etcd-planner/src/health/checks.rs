//! The names of the checks of health. They are the codes of findings, so a released variant keeps its name.

use etcd_errors::grouped;
use itertools::Itertools;
use serde::{Deserialize, Serialize};

/// A check of health.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum Check {
    /// The cluster has a leader, and can be queried.
    Leader,
    /// All members belong to one cluster.
    Split,
    /// The cluster has no alarm.
    Alarms,
    /// All voters have the same keys and values.
    Data,
    /// The cluster survives the loss of a voter, if it was built for that.
    Quorum,
    /// Each member serves.
    Members,
    /// The databases have room within their quotas.
    Quota,
    /// Little of each database is unused.
    Fragmentation,
    /// All members run the same release.
    Versions,
    /// The release has no known security problem.
    Advisories,
    /// No certificate expires soon.
    Certificates,
    /// The disks of data and WAL have room.
    Disks,
    /// The clocks of the hosts agree.
    Clocks,
    /// Backups are recent, and arrive at their destinations.
    Backups,
    /// The scheduled jobs will run, and their last runs succeeded.
    Jobs,
    /// The recorders keep up, without gaps.
    Recording,
    /// Authentication is enabled and works.
    Logins,
    /// Disks and network are fast enough.
    Speed,
    /// The hosts can run their members, also after a boot.
    Hosts,
    /// The hosts are as the inventory says.
    Inventory,
    /// The applications have current certificates and files.
    Applications,
    /// The monitoring hosts watch the cluster.
    Monitoring,
    /// What fills a database. Only the report of usage has it.
    Usage,
}

impl Check {
    /// The checks that need no inventory.
    pub const GENERAL: [Self; 16] = [
        Self::Leader,
        Self::Split,
        Self::Alarms,
        Self::Data,
        Self::Quorum,
        Self::Members,
        Self::Quota,
        Self::Fragmentation,
        Self::Versions,
        Self::Advisories,
        Self::Certificates,
        Self::Disks,
        Self::Clocks,
        Self::Backups,
        Self::Jobs,
        Self::Recording,
    ];

    /// The checks that compare with an inventory, or take their limits from it.
    pub const OF_INVENTORY: [Self; 6] =
        [Self::Logins, Self::Speed, Self::Hosts, Self::Inventory, Self::Applications, Self::Monitoring];
}

/// A check that was not made, or not for all members, because its facts are missing.
#[derive(Clone, Debug, Deserialize, Serialize, PartialEq, Eq)]
pub struct NotChecked {
    /// The check.
    pub code: Check,
    /// Which facts are missing.
    pub reason: String,
}

/// One line for all of these checks. `None` if every check was made.
pub(crate) fn line(checks: &[NotChecked]) -> Option<String> {
    let by_reason = grouped(checks.iter().map(|check| (&check.reason, check.code)));
    let groups = by_reason.into_iter().sorted_by_key(|(_, codes)| codes.first().copied());
    let text = groups.map(|(reason, codes)| format!("{} ({reason})", codes.iter().join(", "))).join("; ");
    (!text.is_empty()).then(|| format!("not checked: {text}"))
}
