//! A member that is removed from a cluster, in a removal or a recovery.

use ansible_protocol::Context;
use serde::Serialize;

/// The step in the format of the roles.
#[derive(Debug, Serialize)]
pub(crate) struct Leaving {
    pub(crate) cluster: String,
    pub(crate) cluster_id: String,
    /// The host that removes the member from the cluster.
    #[serde(rename = "speaker")]
    pub(crate) delegate: String,
    pub(crate) id: String,
    pub(crate) label: String,
    pub(crate) forced: bool,
}

/// The members to remove in this run. In check mode only the first one: it is not really removed, so the next removal
/// would be refused. All of them were checked by the plan.
pub(crate) fn in_turn(mut leaving: Vec<Leaving>, context: &Context) -> Vec<Leaving> {
    if context.check_mode {
        leaving.truncate(1);
    }
    leaving
}
