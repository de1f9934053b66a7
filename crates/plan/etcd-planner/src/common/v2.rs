//! Keys of etcd's v2 API. They are in the WAL and in etcd's own snapshot files, not in the database, so no backup has them.

use super::observed::Observed;
use etcd_facts::{Cluster, V2_ADVICE, V2_KEYS};
use std::collections::BTreeMap;

fn has_keys(observed: &BTreeMap<&str, Observed>) -> bool {
    observed.values().filter_map(|host| host.cluster.as_ref()).any(|live| live.v2_keys)
}

/// The finding of the status.
pub(crate) fn finding(cluster: &Cluster, observed: &BTreeMap<&str, Observed>) -> Option<String> {
    has_keys(observed).then(|| format!("cluster {} has {V2_KEYS}: {V2_ADVICE}", cluster.name))
}

/// The warning of a restore. If the cluster does not answer, only its configuration is known.
pub(crate) fn lost_by_restore(cluster: &Cluster, observed: &BTreeMap<&str, Observed>) -> Option<String> {
    let answers = observed.values().any(|host| host.cluster.is_some());
    let mut configured = observed.values().filter_map(Observed::configured);
    let has = if has_keys(observed) {
        "has"
    } else if !answers && configured.any(|settings| settings.enables_v2) {
        "may have"
    } else {
        return None;
    };
    Some(format!(
        "cluster {} {has} {V2_KEYS}: the restored cluster lacks them, so each member saves them to a file beside its data directory",
        cluster.name
    ))
}
