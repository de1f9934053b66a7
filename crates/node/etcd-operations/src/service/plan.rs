//! Plans the states `started`, `restarted` and `stopped`.

use super::params::{Desired, RestartWhen, Service};
use super::quorum::{self, QuorumRole};
use super::record;
use super::report::ServiceReport;
use super::step::{self, Request, Step};
use etcd_errors::Failure;
use etcd_facts::{Diff, Outcome, Restart};
use etcd_host::running;
use etcd_host::supervisor::SupervisedState;
use etcd_local::datadir;
use itertools::Itertools;

/// The current state of the member, and the steps to apply.
pub(super) struct Plan {
    pub(super) state: SupervisedState,
    pub(super) pending: Vec<String>,
    pub(super) steps: Vec<Step>,
    pub(super) quorum_role: QuorumRole,
}

impl Plan {
    /// The result of the plan.
    pub(super) fn outcome(&self) -> Outcome<ServiceReport> {
        let restart_needed = if self.restarts() { vec![] } else { self.pending.clone() };
        let report = ServiceReport {
            actions: self.steps.iter().map(Into::into).collect(),
            restart: Restart { restart_needed, is_leader: false },
            ..ServiceReport::default()
        };
        Outcome { diff: Vec::from_iter(diff(self)), ..Outcome::of(!self.steps.is_empty(), report) }
    }

    pub(super) fn has(&self, step: Step) -> bool {
        self.steps.contains(&step)
    }

    fn restarts(&self) -> bool {
        self.has(Step::Restart) || self.has(Step::RestartNotServing)
    }

    /// Whether a member that does not serve is restarted while the others serve.
    pub(super) fn needs_lock(&self) -> bool {
        self.has(Step::RestartNotServing) && self.quorum_role == QuorumRole::Dispensable
    }

    pub(super) fn starts(&self) -> bool {
        self.has(Step::Start) || self.restarts()
    }
}

/// Plans the steps. It compares the configuration files with those that the process was started with, and if they
/// differ, checks whether the member has a leader.
pub(super) async fn plan(service: &Service<'_>, state: SupervisedState) -> Result<Plan, Failure> {
    let pending = pending(service, &state);
    if service.state == Desired::Stopped {
        let steps = step::to_stop(service.enabled, service.force, &state);
        return Ok(Plan { state, pending, steps, quorum_role: QuorumRole::Needed });
    }

    let quorum_role = if pending.is_empty() {
        QuorumRole::Needed
    } else {
        quorum::quorum_role(service, &state, &service.session()?).await?
    };
    let request = Request {
        restarts: service.state == Desired::Restarted,
        always: service.restart_when == RestartWhen::Always,
        enabled: service.enabled,
    };

    let mut steps = step::to_start(request, &state, !pending.is_empty(), quorum_role);
    // Once the member serves, the mark of force-new-cluster is no longer needed.
    steps.extend((service.wait && datadir::is_marked_force_new_cluster(&service.data_dir)).then_some(Step::Unmark));
    steps.extend((service.wait && record::is_due(service, &state)).then_some(Step::Note));
    Ok(Plan { state, pending, steps, quorum_role })
}

/// The changes that a restart would apply.
fn pending(service: &Service<'_>, state: &SupervisedState) -> Vec<String> {
    let Some(unit) = state.configurable().ok().filter(|_| state.may_run()) else { return Vec::new() };
    let predicted = service.predicted.iter().filter(|_| service.check_mode).flat_map(|written| written.pending(unit));
    running::pending(&service.files, unit).into_iter().chain(predicted).unique().collect()
}

fn diff(plan: &Plan) -> Option<Diff> {
    if plan.steps.is_empty() {
        return None;
    }
    let now = (plan.state.may_run() && !plan.has(Step::Start), plan.state.is_enabled);
    let mut then = now;
    let mut remark = String::new();
    for step in &plan.steps {
        match step {
            Step::Enable => then.1 = Some(true),
            Step::Disable => then.1 = Some(false),
            Step::Start => then.0 = true,
            Step::Stop => then.0 = false,
            Step::Reset => remark = "no longer failed\n".into(),
            Step::Unmark | Step::Note => {}
            Step::Restart | Step::RestartNotServing if plan.pending.is_empty() => remark = "restarted\n".into(),
            Step::Restart | Step::RestartNotServing => remark = format!("restarted for: {}\n", plan.pending.join(", ")),
        }
    }
    Some(Diff::of(plan.state.header(), described(now), described(then) + &remark))
}

fn described((runs, is_enabled): (bool, Option<bool>)) -> String {
    let at_boot = is_enabled.map_or("", |is_enabled| if is_enabled { ", enabled" } else { ", disabled" });
    format!("{}{at_boot}\n", if runs { "running" } else { "stopped" })
}

#[cfg(test)]
mod tests {
    use super::*;
    use etcd_facts::Unit;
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
            let state = [Desired::Started, Desired::Restarted, Desired::Stopped][pick];
            let before = unit(active, enabled);
            let steps = |unit: &Unit, pending| match state {
                Desired::Stopped => step::to_stop(want_enabled, false, &unit.clone().into()),
                _ => {
                    let request = Request { restarts: state == Desired::Restarted, always: false, enabled: want_enabled };
                    step::to_start(request, &unit.clone().into(), pending, QuorumRole::Needed)
                }
            };
            let planned = steps(&before, pending && active);
            let after = after(&before, &planned);
            prop_assert_eq!(after.is_running(), state != Desired::Stopped);
            prop_assert_eq!(steps(&after, false), vec![]);
            // A running member is never restarted by `started`, or without a reason.
            if state == Desired::Started || !pending {
                prop_assert!(!planned.contains(&Step::Restart));
            }
        }
    }

    #[test]
    fn the_diff_names_the_reason_for_a_restart() {
        let plan = Plan {
            state: unit(true, true).into(),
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
