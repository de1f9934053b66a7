//! Results that repeat the steps. Earlier releases returned them, and no role reads them.

use super::{Action, Request};
use crate::steps::StepList;
use serde_json::{Value, json};

pub(super) fn flags(steps: &StepList<Action>, request: &Request) -> Value {
    let outage = steps.iter().any(|(action, _)| matches!(action, Action::Stop | Action::Start));
    let mut result = json!({ "outage": outage, "hosts": {} });
    for host in request.clusters.values().flat_map(|cluster| &cluster.hosts) {
        for (flag, action) in [("saves", Action::Snapshot), ("stops", Action::Stop), ("starts", Action::Start)] {
            result["hosts"][host][flag] = steps.has(action, host).into();
        }
    }
    result
}
