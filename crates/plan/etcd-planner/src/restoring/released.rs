//! Results that repeat the steps. Earlier releases returned them, and no role reads them.

use super::tasks::{Action, Planned, Step};
use crate::steps::StepList;
use serde_json::{Value, json};

pub(super) fn result(planned: &Planned<'_>, steps: &StepList<Step>) -> Value {
    let mut result = json!(planned);
    for host in &planned.restore.hosts {
        let flags = &mut result["hosts"][host];
        flags["empties"] = steps.has(Step::Replacing(Action::Empty), host).into();
        flags["starts"] = steps.has(Step::Starting(Action::Start), host).into();
        flags["noted"] = steps.has(Step::Starting(Action::Finish), host).into();
    }
    result
}
