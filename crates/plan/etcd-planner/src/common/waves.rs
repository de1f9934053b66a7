//! The order of restarts. Each wave has at most one member of each cluster, and the leader comes last.

use super::steps::StepList;
use crate::start::Action;
use etcd_errors::Force;
use etcd_facts::{Cluster, Restart};
use std::collections::BTreeMap;

/// The wave of each host that restarts, counted from 0.
pub(crate) fn order(
    clusters: &BTreeMap<String, Cluster>,
    restarts: &BTreeMap<String, Restart>,
) -> BTreeMap<String, usize> {
    let mut waves = BTreeMap::new();
    for cluster in clusters.values() {
        let mut due: Vec<(bool, &str)> = cluster
            .members
            .iter()
            .filter_map(|member| Some((restarts.get(&member.host)?, member.host.as_str())))
            .filter(|(restart, _)| !restart.restart_needed.is_empty())
            .map(|(restart, host)| (restart.is_leader, host))
            .collect();
        // The sort is stable, so followers keep the order of `etcd_seq`.
        due.sort_by_key(|(leader, _)| *leader);
        waves.extend(due.into_iter().enumerate().map(|(wave, (_, host))| (host.to_owned(), wave)));
    }
    waves
}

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

/// The restarts as steps.
pub(crate) fn steps(
    clusters: &BTreeMap<String, Cluster>,
    restarts: &BTreeMap<String, Restart>,
    waves: &BTreeMap<String, usize>,
) -> StepList<Action> {
    let mut steps = StepList::default();
    let awaiting = clusters.values().filter(|cluster| awaits_consumers(cluster)).flat_map(|cluster| &cluster.hosts);
    steps.add_all(Action::AwaitConsumers, awaiting.filter(|host| waves.contains_key(*host)));
    for (host, &wave) in waves {
        let reasons = restarts.get(host).map(|restart| restart.restart_needed.join(", ")).unwrap_or_default();
        let why = format!("started before the changes of {reasons}");
        steps.add(Action::Restart { wave }, host).changes(format!("restart in wave {}", wave + 1), why);
    }
    steps
}
