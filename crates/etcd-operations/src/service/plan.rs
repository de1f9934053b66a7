//! Plans the states `started`, `restarted` and `stopped`.

use super::params::{Params, RestartWhen, State};
use super::start::{self, QuorumRole, Request};
use super::step::Step;
use super::{record, stop};
use ansible_protocol::{Context, Diff, Failure, Outcome};
use etcd_facts::Restart;
use etcd_host::systemd::Unit;
use etcd_host::{datadir, running};

/// The current state of the unit, and the steps to apply.
pub(super) struct Plan {
    pub(super) unit: Unit,
    pub(super) pending: Vec<String>,
    pub(super) steps: Vec<Step>,
    pub(super) quorum_role: QuorumRole,
}

impl Plan {
    /// The result of the plan.
    pub(super) fn outcome(&self) -> Outcome {
        let mut outcome = Outcome::new(!self.steps.is_empty());
        outcome.diff.extend(diff(self));
        outcome.with("actions", &self.steps).with_fields(self.restart(false))
    }

    /// What decides about restarts, once this is carried out.
    pub(super) fn restart(&self, is_leader: bool) -> Restart {
        Restart { restart_needed: if self.restarts() { vec![] } else { self.pending.clone() }, is_leader }
    }

    pub(super) fn has(&self, step: Step) -> bool {
        self.steps.contains(&step)
    }

    fn restarts(&self) -> bool {
        self.has(Step::Restart) || self.has(Step::RestartNotServing)
    }

    /// Whether a member that does not serve is restarted while the others serve.
    pub(super) fn takes_turn(&self) -> bool {
        self.has(Step::RestartNotServing) && self.quorum_role == QuorumRole::Dispensable
    }

    pub(super) fn starts(&self) -> bool {
        self.has(Step::Start) || self.restarts()
    }
}

/// Plans the steps. It compares the configuration files with those that the process was started with, and if they
/// differ, checks whether the member has a leader.
pub(super) async fn plan(params: &Params, unit: Unit, context: &Context) -> Result<Plan, Failure> {
    let mut pending = running::pending(&params.files, &unit);
    if context.check_mode && unit.is_running() {
        let more: Vec<String> = params.predicted.iter().flat_map(|written| written.pending(&unit)).collect();
        pending.extend(more.into_iter().filter(|key| !pending.contains(key)).collect::<Vec<_>>());
    }
    if params.state == State::Stopped {
        let steps = stop::steps(params.enabled, params.force, &unit);
        return Ok(Plan { unit, pending, steps, quorum_role: QuorumRole::Needed });
    }
    let quorum_role = if pending.is_empty() || !unit.is_running() {
        QuorumRole::Needed
    } else {
        start::quorum_role(params, &unit, &params.session()?).await?
    };
    let request = Request {
        restarts: params.state == State::Restarted,
        always: params.restart_when == RestartWhen::Always,
        enabled: params.enabled,
    };
    let mut steps = start::steps(request, &unit, !pending.is_empty(), quorum_role);
    // Once the member serves, the mark of force-new-cluster is no longer needed.
    steps.extend((params.wait && datadir::is_marked_force_new_cluster(&params.data_dir)).then_some(Step::Unmark));
    steps.extend((params.wait && record::is_due(params, &unit)).then_some(Step::Note));
    Ok(Plan { unit, pending, steps, quorum_role })
}

fn diff(plan: &Plan) -> Option<Diff> {
    if plan.steps.is_empty() {
        return None;
    }
    let running = |yes: bool| if yes { "running" } else { "stopped" };
    let enabled = |yes: bool| if yes { "enabled" } else { "disabled" };
    let now = (plan.unit.is_running(), plan.unit.is_enabled());
    let mut then = now;
    let mut remark = String::new();
    for step in &plan.steps {
        match step {
            Step::Enable => then.1 = true,
            Step::Disable => then.1 = false,
            Step::Start => then.0 = true,
            Step::Stop => then.0 = false,
            Step::Reset => remark = "no longer failed\n".into(),
            Step::Unmark | Step::Note => {}
            Step::Restart | Step::RestartNotServing if plan.pending.is_empty() => remark = "restarted\n".into(),
            Step::Restart | Step::RestartNotServing => remark = format!("restarted for: {}\n", plan.pending.join(", ")),
        }
    }
    let text = |state: (bool, bool)| format!("{}, {}\n", running(state.0), enabled(state.1));
    Some(Diff::of(plan.unit.name.clone(), text(now), text(then) + &remark))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn unit(active: bool, enabled: bool) -> Unit {
        Unit {
            active_state: if active { "active" } else { "inactive" }.into(),
            unit_file_state: if enabled { "enabled" } else { "disabled" }.into(),
            main_pid: u32::from(active),
            ..Unit::default()
        }
    }

    fn after(unit: &Unit, steps: &[Step]) -> Unit {
        let mut state = (unit.is_running(), unit.is_enabled());
        for step in steps {
            match step {
                Step::Enable => state.1 = true,
                Step::Disable => state.1 = false,
                Step::Start | Step::Restart | Step::RestartNotServing => state.0 = true,
                Step::Stop => state.0 = false,
                Step::Reset | Step::Unmark | Step::Note => {}
            }
        }
        self::unit(state.0, state.1)
    }

    proptest! {
        /// The steps reach the desired state, and a second plan is empty.
        #[test]
        fn steps_reach_the_state(active: bool, enabled: bool, want_enabled: bool, pending: bool, pick in 0..3usize) {
            let state = [State::Started, State::Restarted, State::Stopped][pick];
            let before = unit(active, enabled);
            let steps = |unit: &Unit, pending| match state {
                State::Stopped => stop::steps(want_enabled, false, unit),
                _ => {
                    let request = Request { restarts: state == State::Restarted, always: false, enabled: want_enabled };
                    start::steps(request, unit, pending, QuorumRole::Needed)
                }
            };
            let planned = steps(&before, pending && active);
            let after = after(&before, &planned);
            prop_assert_eq!(after.is_running(), state != State::Stopped);
            prop_assert_eq!(steps(&after, false), vec![]);
            // A running member is never restarted by `started`, or without a reason.
            if state == State::Started || !pending {
                prop_assert!(!planned.contains(&Step::Restart));
            }
        }
    }

    #[test]
    fn the_diff_names_the_reason_for_a_restart() {
        let plan = Plan {
            unit: unit(true, true),
            pending: vec!["log-level".into()],
            steps: vec![Step::Restart],
            quorum_role: QuorumRole::Needed,
        };
        let diff = diff(&plan).unwrap();
        assert_eq!(
            (diff.before.as_str(), diff.after.as_str()),
            ("running, enabled\n", "running, enabled\nrestarted for: log-level\n")
        );
    }
}
