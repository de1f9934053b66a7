//! The rows of the status: what each member does, and how full its database is.

use super::limits::DefragLimits;
use crate::common::live::Listing;
use etcd_facts::{Live, LiveMember};
use serde::{Deserialize, Serialize};

/// What a member does.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, derive_more::Display)]
#[serde(rename_all = "snake_case")]
#[display(rename_all = "snake_case")]
pub enum MemberRole {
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
    pub role: MemberRole,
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

impl MemberStatus {
    /// How much of the quota the database has taken, in percent. None if there is no quota.
    #[must_use]
    pub fn share(&self) -> Option<i64> {
        let quota = self.quota.filter(|quota| *quota > 0)?;
        Some(self.db_size?.saturating_mul(100) / quota)
    }
}

/// The row of a member, as far as the member list has it.
pub(crate) fn row(
    live: Option<&Live>,
    listed: Option<&LiveMember>,
    quota: Option<i64>,
    limits: DefragLimits,
) -> MemberStatus {
    let status = listed.and_then(|listed| listed.status.as_ref());
    let leader = live.and_then(|live| live.leader.as_deref());
    let role = match listed {
        Some(listed) if !listed.healthy => MemberRole::Down,
        Some(listed) if listed.is_learner => MemberRole::Learner,
        Some(listed) if leader == Some(&listed.id) => MemberRole::Leader,
        Some(_) => MemberRole::Follower,
        None => MemberRole::Unknown,
    };
    let newest = live.into_iter().flat_map(Live::statuses).map(|status| status.raft_index).max();
    let name = listed.map(|listed| if listed.name.is_empty() { listed.label() } else { listed.name.clone() });
    MemberStatus {
        name: name.unwrap_or_default(),
        host: status.map(|status| status.endpoint.clone()).filter(|endpoint| !endpoint.is_empty()),
        role,
        version: status.map(|status| status.version.clone()),
        behind: status.zip(newest).map(|(status, newest)| newest.saturating_sub(status.raft_applied_index)),
        db_size: status.map(|status| status.db_size),
        db_size_in_use: status.map(|status| status.db_size_in_use),
        quota,
        fragmented: status.is_some_and(|status| limits.are_exceeded(status.db_size, status.db_size_in_use, quota)),
        certificate_days: None,
        disk_free: None,
    }
}
