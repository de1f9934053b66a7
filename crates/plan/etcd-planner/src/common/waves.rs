//! What clients notice when members restart in waves, each with at most one member of a cluster.

use etcd_errors::Force;
use etcd_facts::Cluster;
use std::collections::BTreeMap;

/// Warnings about clusters that have no quorum while one of these hosts restarts.
pub(crate) fn interruptions(clusters: &BTreeMap<String, Cluster>, waves: &BTreeMap<String, usize>) -> Vec<String> {
    let is_interrupted = |cluster: &&Cluster| {
        let voters: Vec<_> = cluster.voters().collect();
        voters.len() < 3 && voters.iter().any(|member| waves.contains_key(&member.host))
    };
    let warning = |cluster: &Cluster| {
        format!(
            "cluster {} has fewer than three voters, so it does not serve while one restarts: Patroni may demote PostgreSQL for some seconds, unless it is paused (patronictl pause) or has failsafe_mode",
            cluster.name
        )
    };
    clusters.values().filter(is_interrupted).map(warning).collect()
}

/// Whether restarts wait for Patroni. After members have changed, it may know only one of them.
pub(crate) fn awaits_consumers(cluster: &Cluster) -> bool {
    cluster.has_consumers && cluster.voters().count() > 2 && !cluster.is_forced(Force::InUse)
}
