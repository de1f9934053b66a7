//! Findings about the logins on members.

use crate::common::cluster::ClusterFacts;
use crate::common::logins::{Problem, problems};
use crate::health::{Check, Finding};

/// The problems for the status.
pub(super) fn findings(facts: &ClusterFacts<'_>) -> Vec<Finding> {
    let finding =
        |problem: Problem| Finding::new(Check::Logins, problem.urgency(), problem.refusal(&facts.cluster.name).message);
    // The comparison has logged in with the previous password, and reports the change.
    let is_changing =
        facts.cluster.changes_password && facts.seen.values().any(|seen| seen.authentication_effects.sets_password);
    problems(facts).into_iter().filter(|problem| !(is_changing && *problem == Problem::Rejected)).map(finding).collect()
}
