//! Keys of etcd's v2 API. They are in the WAL and in etcd's own snapshot files, not in the database, so no backup has them.

use super::cluster::ClusterFacts;
use super::observed::Observed;
use etcd_facts::{V2_ADVICE, V2_KEYS};

fn has_keys(facts: &ClusterFacts<'_>) -> bool {
    facts.views().any(|live| live.v2_keys)
}

/// The finding of the status.
pub(crate) fn finding(facts: &ClusterFacts<'_>) -> Option<String> {
    has_keys(facts).then(|| format!("cluster {} has {V2_KEYS}: {V2_ADVICE}", facts.cluster.name))
}

/// The warning of a restore. If the cluster does not answer, only its configuration is known.
pub(crate) fn lost_by_restore(facts: &ClusterFacts<'_>) -> Option<String> {
    let answers = facts.seen.values().any(|host| host.cluster.is_some());
    let mut configured = facts.seen.values().filter_map(Observed::configured);
    let has = if has_keys(facts) {
        "has"
    } else if !answers && configured.any(|settings| settings.enables_v2) {
        "may have"
    } else {
        return None;
    };
    Some(format!(
        "cluster {} {has} {V2_KEYS}: the restored cluster lacks them, so each member saves them to a file beside its data directory",
        facts.cluster.name
    ))
}
