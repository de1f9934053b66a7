//! A member that is removed from a cluster, in a removal or a recovery.

use etcd_cluster::membership::Roster;
use etcd_errors::Refusal;
use etcd_facts::Context;
use serde::Serialize;

/// A member, and the host that removes it.
#[derive(Debug, Serialize)]
pub(crate) struct Leaving {
    pub(crate) cluster: String,
    pub(crate) cluster_id: String,
    /// The host that removes the member from the cluster.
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

/// The order in which these members leave, or the risk to the quorum that forbids it.
pub(crate) fn order(cluster: &str, roster: &Roster, ids: &[u64], forced: bool) -> Result<Vec<u64>, Refusal> {
    roster.removal_order(ids, forced).map_err(|refusal| Refusal { subject: cluster.to_owned(), ..refusal })
}
