//! The results of `etcd_service` that `etcd_plan` reads.

use serde::{Deserialize, Serialize};

/// The facts that determine the order of restarts.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
pub struct Restart {
    /// The changes that a restart would apply.
    pub restart_needed: Vec<String>,
    /// Whether the member is the leader. `false` if that was not known in time.
    pub is_leader: bool,
}

/// The result of starting a member, as Ansible registers it. Skipped tasks and early failures lack fields, so this is
/// the only type with defaults.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq, Eq)]
#[serde(default)]
pub struct Tried {
    /// Whether the member does not serve.
    pub failed: bool,
    /// The error message.
    pub msg: String,
    /// Whether etcd's log reports damaged data.
    pub damaged: bool,
    /// Whether etcd was still loading its data at the timeout.
    pub loading: bool,
    /// Whether the cause is an error of the host, with which no other data would start either.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub host_error: bool,
}

/// Whether a task with this result stops the member, or would in check mode.
#[must_use]
pub fn stops_member(result: &serde_json::Value) -> bool {
    result["actions"].as_array().is_some_and(|actions| actions.iter().any(|action| action == "stop"))
}
