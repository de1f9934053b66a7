//! Results that repeat the steps. Earlier releases returned them, and no role reads them.

use super::tasks::Action;
use crate::steps::StepList;
use serde_json::Value;

/// Each list in `recovery`, the flag of the hosts in it, and its steps. The next plan reads `start` and `join`.
const LISTS: [(&str, &str, &[Action]); 6] = [
    ("logins", "repairs_logins", &[Action::RepairLogins]),
    ("reset", "resets_password", &[Action::ResetPassword]),
    ("start", "starts", &[Action::Start]),
    ("stop", "stops", &[Action::Stop]),
    ("alone", "survives", &[Action::ForceNewCluster]),
    ("join", "joins", &[Action::Join, Action::JoinSupervised, Action::PredictJoin]),
];

pub(super) fn with_lists(mut result: Value, steps: &StepList<Action>, hosts: &[String]) -> Value {
    result["recovery"]["acts"] = (!steps.is_empty()).into();
    for (list, flag, actions) in LISTS {
        let mut due: Vec<&str> =
            steps.iter().filter_map(|(action, host)| actions.contains(&action).then_some(host)).collect();
        if actions == [Action::Stop] {
            due.sort_unstable();
        }
        for host in hosts {
            result["hosts"][host][flag] = due.contains(&host.as_str()).into();
        }
        result["recovery"][list] = due.into();
    }
    for host in hosts {
        result["hosts"][host]["moves"] = steps.has(Action::RenameData, host).into();
    }
    result
}
