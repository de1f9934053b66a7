//! What the autopilot of a host reports about itself.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The directory of its records.
pub const AUTOPILOT_DIR: &str = "/var/lib/etcd-autopilot";

/// The file with its [`AutopilotStatus`].
pub const AUTOPILOT_STATUS: &str = "/var/lib/etcd-autopilot/status.json";

/// The file with the URLs that it calls. They are secrets.
pub const RECEIVERS_FILE: &str = "/etc/etcd/autopilot-receivers.json";

/// The file with the metrics of its scheduled defragmentation, beside those of the status.
pub const DEFRAG_METRICS: &str = "etcd_defrag.prom";

/// What the autopilot has done, and what it cannot do.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct AutopilotStatus {
    /// The last repair of each kind.
    pub repairs: BTreeMap<RepairKind, Repair>,
    /// Why a needed repair is not made, or a message does not arrive. Each has its next step.
    pub problems: Vec<String>,
}

/// What a repair is for.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum RepairKind {
    /// Room within the quota.
    Space,
    /// A new member for one whose data is damaged, or differs.
    Replacement,
}

/// A completed repair.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
pub struct Repair {
    /// When it ended, in seconds since 1970.
    pub at: i64,
    /// What was done and why, as a sentence without its subject.
    pub message: String,
}
