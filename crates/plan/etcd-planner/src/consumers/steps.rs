//! The steps of role `etcd_consumers`. The first host of each cluster takes them, because the applications' hosts need not be in the run.

use super::ending::Ending;
use super::updates::Plan;
use crate::common::steps::{Row, StepList};
use serde::Serialize;

/// What a step does, in the order in which a run does it.
#[derive(Clone, Copy, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(tag = "name", rename_all = "snake_case")]
pub(super) enum Action {
    /// First, because the files get the names of the users.
    UpdateUsers,
    Inspect,
    PlanAgain,
    Update,
    /// Wait until the applications know an endpoint that remains, and refuse to go on otherwise.
    Wait,
    /// Delete the users of old passwords.
    DeleteUsers,
    /// Set the variables for later plays.
    Export,
    GiveUp,
}

/// Adds those for one cluster.
pub(super) fn add(ending: &Ending<'_, '_>, plan: &Plan<'_>, check_mode: bool, steps: &mut StepList<Action>) {
    let (request, host) = (ending.request, &ending.first.host);
    let waits = (Action::Wait, !plan.waits.is_empty());
    let due = match (request.inspected, request.leaving.is_empty()) {
        _ if !request.moving.is_empty() => vec![waits],
        (false, all_stay) => vec![(Action::UpdateUsers, all_stay && plan.creates_users), (Action::Inspect, true)],
        // A removal changes users only after it has found nothing to refuse.
        (true, false) => vec![(Action::UpdateUsers, ending.loses_members() && !check_mode), waits],
        (true, true) => vec![(Action::DeleteUsers, plan.deletes_users), (Action::Export, true)],
    };
    steps.add_due(due, host);
    if steps.has(Action::Inspect, host) {
        steps.add(Action::PlanAgain, host);
    }
    if request.inspected && !(plan.due.is_empty() && plan.controller.is_empty()) {
        let rows = plan
            .due
            .iter()
            .map(|due| Row::new(&due.item.host, format!("update {}", due.item.name), due.actions.join(", ")));
        steps.add(Action::Update, host).rows(rows);
    }
    steps.refuse(Action::GiveUp, host, plan.refusals.iter().filter(|_| request.inspected));
}
