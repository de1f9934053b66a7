//! Findings about the logins on members.

use crate::common::logins::{Problem, problems};
use crate::common::observed::Observed;
use crate::health::{Check, Finding};
use etcd_facts::Cluster;
use std::collections::BTreeMap;

/// The problems for the status.
pub(super) fn findings(cluster: &Cluster, seen: &BTreeMap<&str, Observed>) -> Vec<Finding> {
    let finding =
        |problem: Problem| Finding::new(Check::Logins, problem.urgency(), problem.refusal(&cluster.name).message);
    // The comparison has logged in with the previous password, and reports the change.
    let is_changing = cluster.changes_password && seen.values().any(|seen| seen.authentication_effects.sets_password);
    problems(cluster, seen)
        .into_iter()
        .filter(|problem| !(is_changing && *problem == Problem::Rejected))
        .map(finding)
        .collect()
}
