//! What was done to a member's service.

use etcd_cluster::view::ClusterView;
use etcd_facts::{LiveMember, Outcome, Restart, hex};
use serde::Serialize;

/// The result of starting, stopping or changing a member.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ServiceReport {
    pub(super) actions: Vec<&'static str>,
    #[serde(flatten)]
    pub(super) restart: Restart,
    /// The member, if it was waited for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) member: Option<LiveMember>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) cluster_id: Option<String>,
}

impl ServiceReport {
    /// Adds the member that serves, and its cluster.
    pub(super) fn add_serving(&mut self, view: &ClusterView, id: u64) {
        self.member = view.member_facts(id);
        self.cluster_id = Some(hex(view.id));
    }
}

/// The result of a state that has no plan, and at most one action.
pub(super) fn outcome_of(action: Option<&'static str>) -> Outcome<ServiceReport> {
    Outcome::of(action.is_some(), ServiceReport { actions: Vec::from_iter(action), ..ServiceReport::default() })
}
